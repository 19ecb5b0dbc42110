// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses files that become manifests only when a tool has filled them in, for {@link YamlReader}. */
final class Templates {
    /** What only charts of Helm have; Compose and rules of Prometheus have braces, too. */
    private static final Pattern CHART = Pattern.compile(
            "\\{\\{-?\\s*(?:\\.(?:Values|Release|Chart|Capabilities|Files)\\b|(?:include|template|if|range|with|define|end)\\b)");

    private static final Pattern ANY = Pattern.compile("\\{\\{|\\{%|<%");

    private Templates() {}

    static void refuseCharts(String text) {
        Matcher matcher = CHART.matcher(text);
        if (matcher.find()) {
            throw new UnreadableFile(
                    line(text, matcher.start()),
                    "it is a Helm chart template. Lint the output of helm template instead");
        }
    }

    /** Throws if the text has a marker of any template language. Call it only after a syntax error, because valid files use braces too. */
    static void refuseAnyTemplate(String text) {
        Matcher matcher = ANY.matcher(text);
        if (matcher.find()) {
            throw new UnreadableFile(line(text, matcher.start()), "it is a template. Lint the rendered file instead");
        }
    }

    private static int line(String text, int position) {
        return (int) text.substring(0, position)
                        .chars()
                        .filter(each -> each == '\n')
                        .count()
                + 1;
    }
}

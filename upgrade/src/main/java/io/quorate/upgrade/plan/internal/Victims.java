// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The findings that name topics which may lose records or availability. An approver must see each different one. */
public final class Victims {
    /** Of the topics with an equal change, this many are named, and the rest counted. */
    public static final int NAMED = 100;

    private Victims() {}

    public static boolean areNamedBy(PreflightCheck check) {
        return switch (check) {
            case DATA_LOSS, CLIENT_BREAK, CONFIGS, NEXT_START, REDUNDANCY, UNCLEAN_ELECTION -> true;
            default -> false;
        };
    }

    /** Merges lines of the form "TOPIC has ..." that differ only in the topic. */
    public static List<String> merged(List<String> lines) {
        Map<String, List<String>> topics = new LinkedHashMap<>();
        for (String line : lines.stream().distinct().toList()) {
            int end = line.startsWith(" has ", line.indexOf(' ')) ? line.indexOf(' ') : 0;
            topics.computeIfAbsent(line.substring(end), any -> new ArrayList<>())
                    .add(line.substring(0, end));
        }
        List<String> merged = new ArrayList<>();
        topics.forEach(
                (text, names) -> merged.add((names.size() > 1 ? "each of " : "") + Text.list(names, NAMED) + text));
        return merged;
    }

    /** What a line of {@code DATA_LOSS} says will happen, without its explanation and its topics. Tickets store these words. */
    public static String cause(String line) {
        return line.split(": |\\. Topics: ", 2)[0];
    }

    /** The causes of the losses that a plan shows. */
    public static List<String> causes(PreflightReport report) {
        return report.findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.DATA_LOSS)
                .flatMap(finding -> finding.saw().stream())
                .map(Victims::cause)
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes a policy document as YAML in block style, with one line for each value. Readers of YAML 1.1 and of 1.2 get the same values. */
final class YamlPolicyText {
    private YamlPolicyText() {}

    static String of(Map<String, Object> root) {
        DumpSettings settings = settings();
        return new Dump(settings, new YamlQuoting(settings)).dumpToString(root);
    }

    /** The text that releases without {@code verbatim} wrote, which left all quoting to the engine. It serves only to recognize their files. */
    static String ofEarlierReleases(Map<String, Object> root) {
        return new Dump(settings()).dumpToString(root);
    }

    private static DumpSettings settings() {
        return DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndent(4)
                .setIndicatorIndent(2)
                .setWidth(Integer.MAX_VALUE)
                .build();
    }
}

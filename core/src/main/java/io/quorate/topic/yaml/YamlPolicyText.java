// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Writes a policy document as YAML in block style, with one line for each value. */
final class YamlPolicyText {
    private YamlPolicyText() {}

    static String of(Map<String, Object> root) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndent(4)
                .setIndicatorIndent(2)
                .setWidth(Integer.MAX_VALUE)
                .build();
        return new Dump(settings).dumpToString(root);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.text.Text;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/** Writes a policy document as YAML in block style, with one line for each value. Readers of YAML 1.1 and of 1.2 get the same values. */
final class YamlPolicyText {
    /** What a reader of either version may take for a boolean, null, a merge, a number or a date, unless it is quoted. */
    private static final Pattern OTHER_TYPE = Pattern.compile(
            "y|n|yes|no|on|off|true|false|null|~|<<|="
                    + "|[-+]?(\\.inf|\\.nan|0[xob][\\da-f_]++|[\\d_:]*+(\\.[\\d_]*+)?(e[-+]?\\d++)?)"
                    + "|\\d{4}-\\d\\d?-\\d\\d?([t ].*)?",
            Pattern.CASE_INSENSITIVE);

    private YamlPolicyText() {}

    static String of(Map<String, Object> root) {
        DumpSettings settings = settings();
        return new Dump(settings, new QuotingRepresenter(settings)).dumpToString(root);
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

    /** The engine itself adds quotes where the syntax needs them. Only double quotes have escapes. */
    private static ScalarStyle styleOf(String text) {
        if (!Text.printable(text).equals(text)) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        return OTHER_TYPE.matcher(text).matches() ? ScalarStyle.SINGLE_QUOTED : ScalarStyle.PLAIN;
    }

    private static final class QuotingRepresenter extends StandardRepresenter {
        QuotingRepresenter(DumpSettings settings) {
            super(settings);
            representers.put(String.class, text -> representScalar(Tag.STR, text.toString(), styleOf(text.toString())));
        }
    }
}

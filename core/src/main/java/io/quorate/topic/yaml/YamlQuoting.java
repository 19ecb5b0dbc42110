// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.text.Text;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/** Chooses the quotes of each text that {@link YamlPolicyText} writes. */
final class YamlQuoting extends StandardRepresenter {
    /** What a reader of either version may take for a boolean, null, a merge, a number or a date, unless it is quoted. */
    private static final Pattern OTHER_TYPE = Pattern.compile(
            "y|n|yes|no|on|off|true|false|null|~|<<|="
                    + "|[-+]?(\\.inf|\\.nan|0[xob][\\da-f_]++|[\\d_:]*+(\\.[\\d_]*+)?(e[-+]?\\d++)?)"
                    + "|\\d{4}-\\d\\d?-\\d\\d?([t ].*)?",
            Pattern.CASE_INSENSITIVE);

    YamlQuoting(DumpSettings settings) {
        super(settings);
        representers.put(String.class, text -> representScalar(Tag.STR, text.toString(), styleOf(text.toString())));
    }

    /** The engine itself adds quotes where the syntax needs them. Only double quotes have escapes. */
    private static ScalarStyle styleOf(String text) {
        if (!Text.printable(text).equals(text)) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        return OTHER_TYPE.matcher(text).matches() ? ScalarStyle.SINGLE_QUOTED : ScalarStyle.PLAIN;
    }
}

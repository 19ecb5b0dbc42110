// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.List;

/** Splits the short form of a Compose volume or port, such as {@code data:/var/lib/kafka:ro}, for {@link Mount} and {@link ComposeRules}. */
final class ComposeShortSyntax {
    private ComposeShortSyntax() {}

    /** Returns at least one field. A colon in {@code ${NAME:-default}}, or after the letter of a Windows drive, separates nothing. */
    static List<String> fields(String text) {
        List<String> fields = new ArrayList<>();
        int start = 0;
        int depth = 0;
        for (int i = 0; i < text.length(); i++) {
            if (text.startsWith("${", i)) {
                depth++;
            } else if (text.charAt(i) == '}' && depth > 0) {
                depth--;
            } else if (text.charAt(i) == ':' && depth == 0 && !(i == 1 && startsWithDrive(text))) {
                fields.add(text.substring(start, i));
                start = i + 1;
            }
        }
        fields.add(text.substring(start));
        return fields;
    }

    /** A volume may have a name of one letter, so a drive must be followed by a second absolute path. */
    private static boolean startsWithDrive(String text) {
        return text.matches("[A-Za-z]:[\\\\/][^:]*:/.*");
    }
}

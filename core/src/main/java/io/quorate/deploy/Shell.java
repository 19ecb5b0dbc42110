// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes text for a POSIX shell, in the commands that this package generates. */
final class Shell {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");
    private static final Pattern EXPANDED = Pattern.compile("^~/|\\$\\{[A-Za-z_]\\w*}|\\$[A-Za-z_]\\w*");

    private Shell() {}

    /** One word with exactly this text. */
    static String word(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** A path in which the shell expands a leading {@code ~/} and variables, and nothing else. */
    static String path(String text) {
        StringBuilder result = new StringBuilder();
        Matcher expanded = EXPANDED.matcher(text);
        int from = 0;
        while (expanded.find()) {
            result.append(from == expanded.start() ? "" : word(text.substring(from, expanded.start())));
            result.append(expanded.group());
            from = expanded.end();
        }
        return from > 0 && from == text.length() ? result.toString() : result + word(text.substring(from));
    }

    /** Exactly this text, for use between double quotes. */
    static String inDoubleQuotes(String text) {
        return text.replaceAll("[\\\\\"$`]", "\\\\$0");
    }
}

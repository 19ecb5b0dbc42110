// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a file of environment variables in the form that Docker and shells accept: {@code export NAME="value"}. */
final class VariableLines {
    private static final Pattern LINE = Pattern.compile("\\s*(?:export\\s+)?([A-Za-z_][A-Za-z0-9_.-]*)=(.*)");

    private VariableLines() {}

    static Map<String, String> read(String text) {
        Map<String, String> variables = new LinkedHashMap<>();
        int number = 0;
        for (String line : text.split("\\R", -1)) {
            number++;
            if (line.isBlank() || line.stripLeading().startsWith("#")) {
                continue;
            }
            Matcher variable = LINE.matcher(line);
            if (!variable.matches()) {
                throw new IllegalArgumentException("line " + number + " is not of the form NAME=value");
            }
            variables.put(variable.group(1), value(variable.group(2).strip()));
        }
        return variables;
    }

    /** Returns the text between the quotes or, if the value is not quoted, the text without a trailing comment. */
    private static String value(String text) {
        char first = text.isEmpty() ? 0 : text.charAt(0);
        int end = first == '"' || first == '\'' ? text.indexOf(first, 1) : -1;
        return end > 0 ? text.substring(1, end) : text.replaceFirst("(?<!\\s)\\s++#.*", "");
    }
}

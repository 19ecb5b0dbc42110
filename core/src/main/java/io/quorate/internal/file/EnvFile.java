// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses a file of environment variables for the lint and the audit, in the form that Docker Compose and shells accept:
 * {@code export NAME="value" # comment}. A quoted value may have several lines. References to variables are not expanded.
 */
public final class EnvFile {
    private static final Pattern ENTRY = Pattern.compile("""
            [\\ \\t]*+ (?: \\#[^\\n]*+ | (?:export[\\ \\t]++)? (?<name>[\\w.\\[\\]-]++) [\\ \\t]*+ (?: = [\\ \\t]*+ (?:
                (?: "(?<double>(?:[^"\\\\]|\\\\.)*+)" | '(?<single>[^']*+)' ) [\\ \\t]*+ (?:\\#[^\\n]*+)?
                | (?<plain>[^\\n]*+) ) )? )? \\n""", Pattern.COMMENTS | Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("(?s)(?<!\\s)\\s++#.*");

    private EnvFile() {}

    /** A variable, and the line in which it begins. */
    public record Variable(int line, String name, String value) {}

    /**
     * Parses a text. A name without {@code =} is left out, because Docker takes its value from the shell.
     *
     * @throws IllegalArgumentException if a line has another form
     */
    public static List<Variable> parse(String content) {
        List<Variable> variables = new ArrayList<>();
        String text = content.lines().collect(Collectors.joining("\n", "", "\n"));
        Matcher entry = ENTRY.matcher(text);
        for (int line = 1, start = 0; start < text.length(); start = entry.end()) {
            if (!entry.region(start, text.length()).lookingAt()) {
                throw new IllegalArgumentException("line " + line + " is not of the form NAME=value");
            }
            String value = valueOf(entry);
            if (value != null) {
                variables.add(new Variable(line, entry.group("name"), value));
            }
            line += (int) entry.group().lines().count();
        }
        return variables;
    }

    private static @Nullable String valueOf(Matcher entry) {
        if (entry.group("double") != null) {
            return ESCAPE.matcher(entry.group("double")).replaceAll("$1");
        }
        String plain = entry.group("plain");
        return plain == null
                ? entry.group("single")
                : TRAILING_COMMENT.matcher(plain.strip()).replaceFirst("");
    }
}

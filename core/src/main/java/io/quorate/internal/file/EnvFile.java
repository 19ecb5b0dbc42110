// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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

    /** Receives the variables of a file in their order. */
    @FunctionalInterface
    public interface Receiver {
        void accept(int line, String name, String value);
    }

    /**
     * Parses a text. A name without {@code =} is left out, because Docker takes its value from the shell.
     *
     * @throws IllegalArgumentException if a line has another form
     */
    public static void parse(String content, Receiver receiver) {
        String text = content.lines().collect(Collectors.joining("\n", "", "\n"));
        Matcher entry = ENTRY.matcher(text);
        for (int line = 1, start = 0; start < text.length(); start = entry.end()) {
            if (!entry.region(start, text.length()).lookingAt()) {
                throw new IllegalArgumentException("line " + line + " is not of the form NAME=value"
                        + (text.indexOf(0) < 0 ? "" : ", and " + TextFile.NOT_UTF_8));
            }
            String name = entry.group("name");
            if (entry.group("double") != null) {
                receiver.accept(
                        line, name, ESCAPE.matcher(entry.group("double")).replaceAll("$1"));
            } else if (entry.group("single") != null) {
                receiver.accept(line, name, entry.group("single"));
            } else if (entry.group("plain") != null) {
                receiver.accept(
                        line,
                        name,
                        TRAILING_COMMENT.matcher(entry.group("plain").strip()).replaceFirst(""));
            }
            line += (int) entry.group().lines().count();
        }
    }
}

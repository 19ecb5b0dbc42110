// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rewrites the comments, variables and conditions of a Windows batch file in shell syntax, so that {@link ScriptTopics} can read it. The
 * order of its {@link Mentions} is preserved.
 */
final class BatchText {
    private static final Pattern CONTINUED = Pattern.compile("(?im)^(?![ \\t@]*+rem\\b)(.*)\\^\\n");
    private static final Pattern NOT_RUN =
            Pattern.compile("(?i)\"[^\"]*+\"|(?<![^\\s@&|(])(?:(?<remark>(?:rem(?![\\w-])|::).*)"
                    + "|echo(?![\\w-])(?<printed>(?:\"[^\"]*+\"|\\^.|(?!\\)\\s*+else)[^&|>])*+))");
    private static final Pattern CONDITION = Pattern.compile("(?i)(if|else|for)\\b(.*)");

    private BatchText() {}

    static String asShell(String batch) {
        return CONTINUED
                .matcher(batch)
                .replaceAll("$1")
                .lines()
                .map(BatchText::line)
                .collect(Collectors.joining("\n"));
    }

    private static String line(String written) {
        StringBuilder code = new StringBuilder();
        String remark = "";
        Matcher part = NOT_RUN.matcher(written);
        // Move a REM or :: comment to the end of the line, and replace the special characters in echoed text.
        while (part.find()) {
            String printed = part.group("printed");
            remark = part.group("remark") == null ? "" : " #" + part.group();
            String kept = printed == null ? part.group() : "echo " + printed.replaceAll("[^\\w -]", "_");
            part.appendReplacement(code, remark.isEmpty() ? Matcher.quoteReplacement(kept) : "");
        }
        // Rewrite %VAR% and !VAR! as $VAR, make exit and goto commands of their own, and drop a leading @.
        String line = part.appendTail(code)
                .toString()
                .replace('\\', '/')
                .replaceAll("[%!]([\\w~:=,-]++)[%!]|%++", "\\$$1")
                .replaceAll("(?i)(?<![^\\s@&|(])exit(\\s++/b)?(?![^\\s)])", ";exit")
                .replaceAll("(?i)(?<![^\\s@&|(])goto\\b", ";goto")
                .replaceAll("(^|[&|(])[\\s@;]++", "$1")
                .strip();
        // The parentheses of a block that spans lines become braces.
        String closed = line.startsWith(")") ? "}; " : "";
        boolean opens = line.endsWith("(");
        line = line.replaceAll("^\\)\\s*+|\\($", "");
        Matcher condition = CONDITION.matcher(line);
        if (condition.matches()) {
            // IF, ELSE and FOR become "test && { ... }". For ERRORLEVEL, the test is of the last exit status.
            String test = line.matches("(?i)if\\s++(not\\s++)?\\W*+errorlevel.*") ? "test $?" : "test";
            return closed + test + " && { " + condition.group(2).replaceAll("[()]", ";") + (opens ? "" : "; }")
                    + remark;
        }
        return closed + line + (opens ? "{" : "") + remark;
    }
}

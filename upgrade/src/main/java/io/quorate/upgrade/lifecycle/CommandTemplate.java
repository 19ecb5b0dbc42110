// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command as an argument list, with placeholders such as {@code {host}} that are filled in for each call. It is run without a local
 * shell.
 */
record CommandTemplate(List<String> arguments) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([A-Za-z]+)}");

    /** Characters that have no special meaning in a shell. With {@code ssh}, a shell on the host reads the arguments. */
    private static final Pattern SHELL_SAFE = Pattern.compile("[A-Za-z0-9._:@/+=-]+");

    CommandTemplate {
        arguments = List.copyOf(arguments);
        if (arguments.isEmpty()) {
            throw new IllegalArgumentException("A command must not be empty: expected a program and its arguments.");
        }
    }

    /** Fails if the command uses a placeholder that is not filled in for this kind of command. */
    void requireKnownPlaceholders(CommandKind step) {
        Set<String> unknown = new TreeSet<>();
        for (String argument : arguments) {
            Matcher names = PLACEHOLDER.matcher(argument);
            while (names.find()) {
                if (!step.hasPlaceholder(names.group(1))) {
                    unknown.add("{" + names.group(1) + "}");
                }
            }
        }
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("The command " + arguments + " uses " + unknown
                    + ", which is not available to the command for " + step.describe() + ".");
        }
    }

    /** Returns the arguments with their placeholders replaced. */
    List<String> fill(Map<String, String> values) {
        List<String> filled = new ArrayList<>();
        for (String argument : arguments) {
            Matcher names = PLACEHOLDER.matcher(argument);
            StringBuilder text = new StringBuilder();
            while (names.find()) {
                names.appendReplacement(text, Matcher.quoteReplacement(requireSafeValue(values, names.group(1))));
            }
            filled.add(names.appendTail(text).toString());
        }
        return filled;
    }

    private String requireSafeValue(Map<String, String> values, String name) {
        String value = values.getOrDefault(name, "");
        if (!SHELL_SAFE.matcher(value).matches()) {
            throw new IllegalArgumentException("Could not run " + arguments.getFirst() + ": {" + name + "} is '" + value
                    + "', which is not safe to pass to a remote shell.");
        }
        if (name.equals("host") && value.startsWith("-")) {
            throw new IllegalArgumentException(
                    "Could not run " + arguments.getFirst() + ": host '" + value + "' would be read as an option.");
        }
        return value;
    }
}

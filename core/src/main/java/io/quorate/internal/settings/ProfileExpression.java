// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import java.util.Set;

/** An expression such as {@code prod & !(eu | us)}, as Spring's {@code Profiles} reads it: not, then and or or, parentheses. */
final class ProfileExpression {
    private static final int DEEPEST = 100;

    private final String text;
    private final Set<String> active;
    private int at;
    private int depth;

    private ProfileExpression(String text, Set<String> active) {
        this.text = text;
        this.active = active;
    }

    static boolean matches(String text, Set<String> active) {
        ProfileExpression reader = new ProfileExpression(text, active);
        boolean matches = reader.joined();
        if (reader.at < text.length()) {
            throw reader.malformed();
        }
        return matches;
    }

    /** Terms with one kind of operator between them; Spring refuses to mix them without parentheses. */
    private boolean joined() {
        boolean matches = term();
        char operator = 0;
        while (next() == '&' || next() == '|') {
            if (operator != 0 && operator != next()) {
                throw malformed();
            }
            operator = next();
            at++;
            boolean other = term();
            matches = operator == '&' ? matches && other : matches || other;
        }
        return matches;
    }

    private boolean term() {
        depth++;
        if (depth > DEEPEST) {
            throw new IllegalArgumentException(
                    "spring.config.activate.on-profile is nested more than " + DEEPEST + " levels deep");
        }
        boolean matches = operand();
        depth--;
        return matches;
    }

    private boolean operand() {
        if (next() == '!') {
            at++;
            return !term();
        }
        if (next() == '(') {
            at++;
            boolean inner = joined();
            if (next() != ')') {
                throw malformed();
            }
            at++;
            next();
            return inner;
        }
        int begin = at;
        while (at < text.length() && "()&|!".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        String profile = text.substring(begin, at).strip();
        if (profile.isEmpty()) {
            throw malformed();
        }
        return active.contains(profile);
    }

    private char next() {
        while (at < text.length() && text.charAt(at) == ' ') {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private IllegalArgumentException malformed() {
        return new IllegalArgumentException(
                "spring.config.activate.on-profile: '" + text + "' is not a valid profile expression");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.util.Set;

/**
 * Evaluates an expression such as {@code prod & !(eu | us)} against the active profiles, as Spring's {@code Profiles} does. It is a
 * recursive descent parser in which {@code !} binds more tightly than {@code &} and {@code |}.
 */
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
        boolean matches = reader.readExpression();
        if (reader.at < text.length()) {
            throw reader.malformed();
        }
        return matches;
    }

    /** Terms with one kind of operator between them; Spring refuses to mix them without parentheses. */
    private boolean readExpression() {
        boolean matches = readTerm();
        char operator = 0;
        while (skipSpacesAndPeek() == '&' || skipSpacesAndPeek() == '|') {
            if (operator != 0 && operator != skipSpacesAndPeek()) {
                throw malformed();
            }
            operator = skipSpacesAndPeek();
            at++;
            boolean other = readTerm();
            matches = operator == '&' ? matches && other : matches || other;
        }
        return matches;
    }

    private boolean readTerm() {
        depth++;
        if (depth > DEEPEST) {
            throw new IllegalArgumentException(
                    "spring.config.activate.on-profile is nested more than " + DEEPEST + " levels deep");
        }
        boolean matches = readOperand();
        depth--;
        return matches;
    }

    private boolean readOperand() {
        if (skipSpacesAndPeek() == '!') {
            at++;
            return !readTerm();
        }
        if (skipSpacesAndPeek() == '(') {
            at++;
            boolean inner = readExpression();
            if (skipSpacesAndPeek() != ')') {
                throw malformed();
            }
            at++;
            skipSpacesAndPeek();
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

    private char skipSpacesAndPeek() {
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

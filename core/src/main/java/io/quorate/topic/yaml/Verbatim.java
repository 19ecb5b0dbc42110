// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the values of a policy file that are likely mistakes, such as an ACL that can never match. Each is a problem, unless the file
 * lists the value in its section {@code verbatim} to say that it is meant as written.
 */
final class Verbatim {
    static final String KEY = "verbatim";

    private static final int MOST_PROBLEMS = 1_000;

    private record LikelyMistake(Declared at, String what, String value, String why) {
        String message() {
            return at.place() + ": " + what + " '" + value + "' " + why;
        }
    }

    private final List<LikelyMistake> likelyMistakes = new ArrayList<>();
    private final Set<String> acceptedValues = new HashSet<>();

    void addLikelyMistake(Declared at, String what, String value, String why) {
        likelyMistakes.add(new LikelyMistake(at, what, value, why));
    }

    void acceptAsWritten(String value) {
        acceptedValues.add(value);
    }

    /** Returns the values that are likely mistakes, sorted, whether or not the file lists them. */
    List<String> values() {
        return likelyMistakes.stream()
                .map(LikelyMistake::value)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns a message for each likely mistake that the file does not list under {@code verbatim}. */
    List<String> problems() {
        return likelyMistakes.stream()
                .filter(doubt -> !acceptedValues.contains(doubt.value()))
                .map(LikelyMistake::message)
                .distinct()
                .limit(MOST_PROBLEMS)
                .toList();
    }
}

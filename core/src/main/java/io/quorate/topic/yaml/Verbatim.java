// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The values of a file that look like slips, and those of them that its section {@code verbatim} insists on. */
final class Verbatim {
    static final String KEY = "verbatim";

    private static final int MOST_PROBLEMS = 1_000;

    private record Doubt(Declared at, String what, String value, String why) {
        String message() {
            return at.place() + ": " + what + " '" + value + "' " + why;
        }
    }

    private final List<Doubt> doubts = new ArrayList<>();
    private final Set<String> meant = new HashSet<>();

    void doubt(Declared at, String what, String value, String why) {
        doubts.add(new Doubt(at, what, value, why));
    }

    void insistOn(String value) {
        meant.add(value);
    }

    /** The doubtful values, sorted. */
    List<String> values() {
        return doubts.stream().map(Doubt::value).distinct().sorted().toList();
    }

    /** A message for each doubtful value that the file does not insist on. */
    List<String> problems() {
        return doubts.stream()
                .filter(doubt -> !meant.contains(doubt.value()))
                .map(Doubt::message)
                .distinct()
                .limit(MOST_PROBLEMS)
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Finds the known name that a misspelled topic, user or config key probably means, for the suggestions in error messages. */
public final class NearestName {
    private NearestName() {}

    /**
     * Returns the candidate nearest to the name, other than the name itself, or empty if none is near enough. Case and separators do not
     * count. Beyond those, one edit is allowed, and one more for every five characters, up to three in all. A tie goes to the candidate
     * that sorts first.
     */
    public static Optional<String> find(String name, Collection<String> candidates) {
        String wanted = normalize(name);
        int maxEdits = Math.min(3, 1 + wanted.length() / 5);
        return candidates.stream()
                .filter(candidate -> !candidate.equals(name)
                        && Math.abs(normalize(candidate).length() - wanted.length()) <= maxEdits)
                .map(candidate -> Map.entry(candidate, editDistance(wanted, normalize(candidate))))
                .filter(entry -> entry.getValue() <= maxEdits)
                .min(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    /** How many characters must be inserted, deleted, replaced or swapped with their neighbour to turn one text into the other. */
    public static int editDistance(String from, String to) {
        // Cell [i][j] of the table is the distance between the first i characters of "from" and the first j of "to".
        // Only the last three rows are kept, because a text may come from a file and be long.
        int[][] rows = new int[3][to.length() + 1];
        Arrays.setAll(rows[0], j -> j);
        for (int i = 1; i <= from.length(); i++) {
            int[] row = rows[i % 3];
            int[] above = rows[(i - 1) % 3];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = above[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
                // Two swapped neighbours count as one edit.
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    row[j] = Math.min(row[j], 1 + rows[(i - 2) % 3][j - 2]);
                }
            }
        }
        return rows[from.length() % 3][to.length()];
    }

    /** Returns only the letters and digits of the name, in lower case. */
    public static String normalize(String name) {
        StringBuilder normalized = new StringBuilder(name.length());
        name.codePoints()
                .filter(Character::isLetterOrDigit)
                .map(Character::toLowerCase)
                .forEach(normalized::appendCodePoint);
        return normalized.toString();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Finds the name that was probably meant. */
public final class NearestName {
    private NearestName() {}

    /** Case and separators do not count. Beyond those, one edit is allowed, and one more for every five characters, up to three. */
    public static Optional<String> of(String name, Collection<String> candidates) {
        String wanted = uniform(name);
        int allowed = Math.min(3, 1 + wanted.length() / 5);
        return candidates.stream()
                .filter(other -> !other.equals(name) && Math.abs(uniform(other).length() - wanted.length()) <= allowed)
                .map(other -> Map.entry(other, BrokerKeys.distance(wanted, uniform(other))))
                .filter(entry -> entry.getValue() <= allowed)
                .min(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    /** The letters and digits, in lower case. */
    public static String uniform(String name) {
        StringBuilder plain = new StringBuilder(name.length());
        name.codePoints()
                .filter(Character::isLetterOrDigit)
                .map(Character::toLowerCase)
                .forEach(plain::appendCodePoint);
        return plain.toString();
    }
}

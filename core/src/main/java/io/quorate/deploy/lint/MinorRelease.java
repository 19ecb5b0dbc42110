// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release line of Kafka, or of an image. */
record MinorRelease(int major, int minor) implements Comparable<MinorRelease> {
    /** Some tags begin with the release of Scala, as in 2.13-2.8.1. */
    private static final Pattern TAG = Pattern.compile("(?:2\\.1\\d-)?v?(\\d{1,4})(?:\\.(\\d{1,4}))?(?:[.-].*)?");

    private static final int ANY = 9_999;

    /** Reads the tag of an image, or a version; a tag like {@code 3} is the newest of that line. */
    static Optional<MinorRelease> in(String text) {
        Matcher matcher = TAG.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        int minor = matcher.group(2) == null ? ANY : Integer.parseInt(matcher.group(2));
        return Optional.of(new MinorRelease(Integer.parseInt(matcher.group(1)), minor));
    }

    boolean isBefore(int otherMajor, int otherMinor) {
        return compareTo(new MinorRelease(otherMajor, otherMinor)) < 0;
    }

    @Override
    public int compareTo(MinorRelease other) {
        return Comparator.comparingInt(MinorRelease::major)
                .thenComparingInt(MinorRelease::minor)
                .compare(this, other);
    }
}

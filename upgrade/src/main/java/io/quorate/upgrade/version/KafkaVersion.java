// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A release of Kafka: major, minor and patch, for example 4.3.1. Ordered from old to new.
 *
 * <p>Only final releases since 1.0 are supported. Release candidates and vendor suffixes are rejected, because their contents are unknown.
 *
 * @param major the major number; must be at least 1
 * @param minor the minor number; must be at least 0
 * @param patch the patch number; must be at least 0
 */
public record KafkaVersion(int major, int minor, int patch) implements Comparable<KafkaVersion> {
    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,2})\\.([0-9]{1,3})\\.([0-9]{1,3})");

    private static final Comparator<KafkaVersion> OLD_TO_NEW = Comparator.comparingInt(KafkaVersion::major)
            .thenComparingInt(KafkaVersion::minor)
            .thenComparingInt(KafkaVersion::patch);

    /**
     * Checks the numbers.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    public KafkaVersion {
        if (major < 1 || minor < 0 || patch < 0) {
            throw new IllegalArgumentException("Invalid Kafka version: " + major + "." + minor + "." + patch
                    + ". Expected three numbers, such as 4.3.1.");
        }
    }

    /**
     * Parses a version.
     *
     * @param text the version string, for example {@code 4.3.1}
     * @return the version
     * @throws IllegalArgumentException if the text is not three dot-separated numbers
     */
    public static KafkaVersion of(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException(
                    "Invalid Kafka version: '" + text + "'. Expected three numbers, such as 4.3.1.");
        }
        return new KafkaVersion(
                Integer.parseInt(form.group(1)), Integer.parseInt(form.group(2)), Integer.parseInt(form.group(3)));
    }

    /** {@return the minor release that this version belongs to, for example 4.3 for version 4.3.1} */
    public ReleaseLine line() {
        return new ReleaseLine(major, minor);
    }

    @Override
    public int compareTo(KafkaVersion other) {
        return OLD_TO_NEW.compare(this, other);
    }

    /**
     * Returns whether this version is equal to or newer than another version.
     *
     * @param other the version to compare with
     * @return {@code true} if it is not older
     */
    public boolean isAtLeast(KafkaVersion other) {
        return compareTo(other) >= 0;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}

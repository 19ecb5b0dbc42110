// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A minor release of Kafka with all its patch releases, for example 4.3. The Kafka protocol reveals only the major and minor numbers of a
 * node's version, because patch releases do not change the protocol.
 *
 * @param major the major number; at least 1
 * @param minor the minor number; at least 0
 */
public record ReleaseLine(int major, int minor) implements Comparable<ReleaseLine> {
    private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,2})\\.([0-9]{1,3})");

    private static final Comparator<ReleaseLine> OLD_TO_NEW =
            Comparator.comparingInt(ReleaseLine::major).thenComparingInt(ReleaseLine::minor);

    /**
     * Checks the numbers.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    public ReleaseLine {
        if (major < 1 || minor < 0) {
            throw new IllegalArgumentException(
                    "Invalid Kafka minor release: " + major + "." + minor + ". Expected two numbers, such as 4.3.");
        }
    }

    /**
     * Parses a minor release.
     *
     * @param text the major and minor numbers, for example {@code 4.3}
     * @return the minor release
     * @throws IllegalArgumentException if the text is not two dot-separated numbers
     */
    public static ReleaseLine of(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException(
                    "Invalid Kafka minor release: '" + text + "'. Expected two numbers, such as 4.3.");
        }
        return new ReleaseLine(Integer.parseInt(form.group(1)), Integer.parseInt(form.group(2)));
    }

    @Override
    public int compareTo(ReleaseLine other) {
        return OLD_TO_NEW.compare(this, other);
    }

    /**
     * Returns whether this minor release is the same as or newer than the given release.
     *
     * @param other the version to compare with
     * @return {@code true} if it is not older
     */
    public boolean isAtLeast(ReleaseLine other) {
        return compareTo(other) >= 0;
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}

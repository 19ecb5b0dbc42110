// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Kafka release of a topology. A topology is the declared layout of a cluster.
 *
 * @param major the major version
 * @param minor the minor version
 * @param patch the patch version
 */
public record Release(int major, int minor, int patch) implements Comparable<Release> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(?:\\.(\\d{1,4}))?");
    private static final Comparator<Release> ORDER = Comparator.comparingInt(Release::major)
            .thenComparingInt(Release::minor)
            .thenComparingInt(Release::patch);

    /**
     * Parses a release number.
     *
     * @param text a release number, such as {@code 4.3.1} or {@code 4.3}
     * @return the release
     * @throws IllegalArgumentException if the text is not a release number
     */
    public static Release of(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "Invalid Kafka release \"" + text + "\". Expected two or three numbers, for example 4.3.1.");
        }
        String patch = matcher.group(3);
        return new Release(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                patch == null ? 0 : Integer.parseInt(patch));
    }

    /**
     * Returns whether this release belongs to the given minor version or a later one.
     *
     * @param otherMajor the major version
     * @param otherMinor the minor version
     * @return {@code true} if this release is at least that version
     */
    public boolean isAtLeast(int otherMajor, int otherMinor) {
        return major > otherMajor || (major == otherMajor && minor >= otherMinor);
    }

    @Override
    public int compareTo(Release other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version number of a Kafka release.
 *
 * @param major the major version
 * @param minor the minor version
 * @param patch the patch version
 * @param qualifier the suffix, such as {@code -rc1}, or an empty string
 */
public record KafkaRelease(int major, int minor, int patch, String qualifier) implements Comparable<KafkaRelease> {
    private static final Pattern FORM =
            Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})((?:[-.][0-9A-Za-z.-]+)?)");
    private static final Comparator<KafkaRelease> ORDER = Comparator.comparingInt(KafkaRelease::major)
            .thenComparingInt(KafkaRelease::minor)
            .thenComparingInt(KafkaRelease::patch)
            .thenComparing(KafkaRelease::qualifier);

    /**
     * Parses a release number.
     *
     * @param text a release as Kafka writes it, such as {@code 3.9.2}
     * @return its number
     * @throws IllegalArgumentException if the text is not a three-part version number
     */
    public static KafkaRelease of(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("Not a Kafka release: \"" + text
                    + "\". Use the three-part version from Maven Central, for example 3.9.2.");
        }
        return new KafkaRelease(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Integer.parseInt(matcher.group(3)),
                matcher.group(4));
    }

    /**
     * Returns whether this release has at least the given major and minor version.
     *
     * @param otherMajor the major version to compare with
     * @param otherMinor the minor version to compare with
     * @return {@code true} if this release is {@code otherMajor.otherMinor} or later
     */
    public boolean isAtLeast(int otherMajor, int otherMinor) {
        return major > otherMajor || (major == otherMajor && minor >= otherMinor);
    }

    @Override
    public int compareTo(KafkaRelease other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch + qualifier;
    }
}

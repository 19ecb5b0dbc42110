// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * The range of partition counts allowed for a topic.
 *
 * @param minimum the minimum count, at least 1; a new topic is created with this count
 * @param maximum the maximum count; {@link Integer#MAX_VALUE} for no limit
 */
public record PartitionRange(int minimum, int maximum) {
    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if the minimum is less than 1 or exceeds the maximum
     */
    public PartitionRange {
        if (minimum < 1 || maximum < minimum) {
            throw new IllegalArgumentException("Invalid partition range " + minimum + " to " + maximum
                    + ": the minimum must be at least 1 and must not exceed the maximum" + ".");
        }
    }

    /** The range with its noun: {@code 1 partition}, {@code 12 to 24 partitions}. */
    String counted() {
        return this + (minimum == 1 && (maximum == 1 || maximum == Integer.MAX_VALUE) ? " partition" : " partitions");
    }

    @Override
    public String toString() {
        if (maximum == Integer.MAX_VALUE) {
            return "at least " + minimum;
        }
        return minimum == maximum ? String.valueOf(minimum) : minimum + " to " + maximum;
    }
}

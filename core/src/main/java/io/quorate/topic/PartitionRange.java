// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * How many partitions a topic may have.
 *
 * @param minimum the fewest, at least 1; also how many a topic is created with
 * @param maximum the most; {@link Integer#MAX_VALUE} for no limit
 */
public record PartitionRange(int minimum, int maximum) {
    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if there is no such number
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

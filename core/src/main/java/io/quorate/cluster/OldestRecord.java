// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.time.Instant;
import java.util.Objects;

/**
 * What is known about the first record of a log. It decides whether a shorter retention time deletes records, because Kafka deletes from
 * the start of a log, and stops at the first segment that is too young. A log that is missing from a map of these values counts as
 * {@link Unknown}.
 */
public sealed interface OldestRecord {
    /** The log has no records. */
    record Empty() implements OldestRecord {}

    /**
     * The log has a record with a timestamp.
     *
     * @param timestamp the timestamp of the first record that has one
     */
    record At(Instant timestamp) implements OldestRecord {
        /** Requires a timestamp. */
        public At {
            Objects.requireNonNull(timestamp, "timestamp");
        }
    }

    /** The log has only records without a timestamp. Kafka takes their age from the segment files, which no request reports. */
    record Untimed() implements OldestRecord {}

    /** The log could not be read, so it may hold records of any age. */
    record Unknown() implements OldestRecord {}
}

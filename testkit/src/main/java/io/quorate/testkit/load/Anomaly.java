// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import org.apache.kafka.common.TopicPartition;

/**
 * A correctness violation in one record or committed offset, found by the test producers and consumer group of a {@link Workload}.
 *
 * @param kind the kind of violation
 * @param partition the partition
 * @param producer the producer's name, or {@code "?"} if the record could not be identified
 * @param sequence the record's sequence number for its producer and partition, starting at 0; -1 if unknown
 * @param offset the offset at which the record was read, or -1 if there is none. For {@link Kind#COMMIT_REGRESSED}, the value is the
 *     committed offset that was observed
 */
public record Anomaly(Kind kind, TopicPartition partition, String producer, int sequence, long offset) {
    /** The kinds of anomaly. */
    public enum Kind {
        /** The record was acknowledged but is not in the log. */
        LOST,
        /** The record appears at more than one offset. */
        DUPLICATED,
        /** The record appears after a later record of the same producer. */
        REORDERED,
        /** The record differs from what was sent, or was never sent. */
        CORRUPT,
        /** A {@code read_committed} consumer received a record of an aborted transaction. */
        ABORTED_READ,
        /** A consumed record was later replaced by another at the same offset. Reported only as a count. */
        REWRITTEN,
        /** The group's committed offset fell below an acknowledged commit. This kind of anomaly does not refer to a record. */
        COMMIT_REGRESSED
    }

    /** {@return a one-line description with the kind of anomaly, the record and its location} */
    public String describe() {
        if (kind == Kind.COMMIT_REGRESSED) {
            return "commit regressed: the group's committed offset of %s %s"
                    .formatted(partition, offset < 0 ? "disappeared" : "went back to " + offset);
        }
        String record = sequence < 0 ? "an unidentifiable record" : "record %s of %s".formatted(sequence, producer);
        String place = offset < 0 ? partition.toString() : "%s at offset %s".formatted(partition, offset);
        return "%s: %s in %s"
                .formatted(kind.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' '), record, place);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import org.apache.kafka.common.TopicPartition;

/** The offsets of a partition that are still to be read. Not thread-safe. */
final class Span {
    final TopicPartition partition;

    /** Everything before this offset has been dealt with. */
    long next;

    /** The first offset that is not wanted. */
    long end;

    /** How far the log is known to reach. A read in follow mode that waits at this offset does not count as stalled. */
    long available;

    /** Whether a deletion of the records at {@link #next} is reported as a gap. If not, the span silently moves to the new log start. */
    boolean deletionIsGap;

    /** Whether the rest was given up, with a gap. */
    boolean failed;

    Span(TopicPartition partition, long next, long end) {
        this.partition = partition;
        this.next = next;
        this.end = end;
        this.available = end;
    }

    boolean isOpen() {
        return !failed && next < end;
    }
}

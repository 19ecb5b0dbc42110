// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

/**
 * A partition's log at one poll.
 *
 * @param nanos when the end offset arrived, on the monotonic clock
 * @param start the log start offset
 * @param end the high watermark
 * @param broker the broker whose replica has {@code size}
 * @param size in bytes, or {@link #UNKNOWN}
 */
record LogReading(long nanos, long start, long end, int broker, long size) {
    static final long UNKNOWN = -1;

    /** Replicas roll, delete and compact their segments independently, so only sizes of the same one can be compared. */
    boolean isComparableTo(LogReading earlier) {
        return broker == earlier.broker && size != UNKNOWN && earlier.size != UNKNOWN;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

/**
 * Counts of the anomalies that a {@link Workload} found in records and committed offsets. A workload writes test records, and reads them
 * back with a consumer group. Each anomaly is counted once.
 *
 * @param lost acknowledged records that are missing from the log. They count only if the group read their partition to its end
 * @param duplicated extra copies of a record that already appears at an earlier offset
 * @param reordered records that appear after a later record of the same producer in the same partition
 * @param corrupt records that have a wrong magic number, length or checksum, or that were never sent. A corrupted record that was
 *     acknowledged also counts as lost, because the original is not in the log
 * @param abortedRead records that a {@code read_committed} consumer received although their transaction was aborted
 * @param rewritten offsets at which a second read returned a different record than the first read. This means that log truncation removed
 *     records that had already been consumed
 * @param commitRegressions how often the group's committed offset fell below an acknowledged commit, or disappeared. Resetting the group's
 *     offsets while the workload runs is also reported as a regression
 */
public record RecordFaults(
        long lost,
        long duplicated,
        long reordered,
        long corrupt,
        long abortedRead,
        long rewritten,
        long commitRegressions) {
    static final RecordFaults NONE = new RecordFaults(0, 0, 0, 0, 0, 0, 0);

    /** {@return whether every count is 0} */
    public boolean isNone() {
        return equals(NONE);
    }

    RecordFaults plus(RecordFaults other) {
        return new RecordFaults(
                lost + other.lost,
                duplicated + other.duplicated,
                reordered + other.reordered,
                corrupt + other.corrupt,
                abortedRead + other.abortedRead,
                rewritten + other.rewritten,
                commitRegressions + other.commitRegressions);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

/**
 * The records of a workload, counted by outcome. A workload is test traffic: its producers write records with sequence numbers, and its
 * consumer group reads those records.
 *
 * @param sent records that got a sequence number and were passed to a producer
 * @param acknowledged records that the broker acknowledged; in a transaction, the commit must be acknowledged too
 * @param aborted records in a transaction whose commit was never requested
 * @param unacknowledged records whose send failed or got no response, or whose commit is in doubt; they may or may not be in the log
 * @param read offsets that the group has read, each counted once
 * @param redelivered offsets read again with the same content, as happens when the group rebalances
 * @param foreign valid records of another workload
 * @param unverified acknowledged but unread records in partitions that the group did not read to the end; they may have been lost
 */
public record RecordCounts(
        long sent,
        long acknowledged,
        long aborted,
        long unacknowledged,
        long read,
        long redelivered,
        long foreign,
        long unverified) {
    static final RecordCounts NONE = new RecordCounts(0, 0, 0, 0, 0, 0, 0, 0);

    RecordCounts plus(RecordCounts other) {
        return new RecordCounts(
                sent + other.sent,
                acknowledged + other.acknowledged,
                aborted + other.aborted,
                unacknowledged + other.unacknowledged,
                read + other.read,
                redelivered + other.redelivered,
                foreign + other.foreign,
                unverified + other.unverified);
    }
}

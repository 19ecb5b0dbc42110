// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/**
 * Whether a consumer group keeps up, judged by consecutive polls of the health monitor. The status needs no lag threshold, which would
 * differ for every group.
 *
 * <p>The lag is compared from commit to commit, because it always grows in between. A group has caught up if a poll finds no lag, or if it
 * commits everything that was written before its previous commit. Ten polls later, it is {@link #LAGGING} if none of the commits of the last
 * ten polls has lowered the lag. It is also {@link #LAGGING} if all of them left more lag than any commit of ten earlier polls, and then stays
 * so until the lag has clearly fallen. If input comes in bursts that are more than about ten polls apart, a group that works off a part of
 * each can be {@link #OK} in between.
 *
 * <p>Stream processors often consume without joining their group, and commit offsets only at checkpoints. Once the monitor has seen a group
 * commit while the group had no members, it reports {@link #STOPPED} or {@link #STALLED} only if the next commit is overdue. The following
 * limits count only the polls at which the group has lag:
 *
 * <ul>
 *   <li>After the first commit that the monitor sees, the next commit is due within 30 polls.
 *   <li>After later commits, the next is due within twice the longest observed interval between commits, or 10 polls if that is longer.
 *   <li>If more than 360 polls pass between two commits, the monitor forgets the observed intervals, and again allows 30 polls.
 * </ul>
 *
 * <p>Resetting the offsets forward looks like a commit to the monitor, so a reset can also delay these two statuses.
 *
 * <p>A lag of up to 100 offsets may be only transaction markers. If such a lag stays, the monitor checks the partition's producers once,
 * which needs {@code READ} on the topic and Kafka 2.8. Groups that keep committing or have no lag cause no such request. After a check
 * that found no records, the partition is checked within 360 polls only to prevent a false alarm.
 *
 * <p>If only markers wait, the group is {@link #OK}, also without members, and after a check its lag is 0. If records wait in a partition
 * without transactional producers, a group with members is {@link #STALLED}. A single record counts only once the group was seen without
 * lag, because some consumers commit the last offset instead of the next.
 *
 * <p>What waits is unknown without {@code READ}, among transactions, and if the partition has no idempotent producer and had no write for
 * an hour. A group with members is then {@link #STALLED} if the log has grown since the commit, and otherwise {@link #OK}.
 *
 * <p>In a partition without a commit, the lag is 0 if the log is empty, and otherwise unknown, because the consumer may have started at
 * either end. If a member owns such a partition, the group is {@link #UNKNOWN}, and {@link #STALLED} ten polls after new records have
 * arrived there (more than 100 offsets, if they may be markers). A group that never commits stays {@link #UNKNOWN}.
 *
 * <p>A topic that is deleted and created again starts with no history. The monitor recognizes it by its id (Kafka 2.8), or else by a
 * commit and a log end that both went back.
 */
public enum GroupStatus {
    /** The group has recently caught up, or its lag is not growing and falls at some commits. */
    OK,
    /**
     * The group is consuming, but does not catch up on some partition, or it
     * {@linkplain GroupHealth#isLosingRecords() is losing records}.
     */
    LAGGING,
    /** The group has members, but its committed offset is not advancing on a partition with lag, or is missing while records arrive. */
    STALLED,
    /** The group has lag and no members. A group that commits without members has this status only if its next commit is overdue. */
    STOPPED,
    /**
     * The group's committed offset moved backwards, and the group has neither caught up since, nor got back to its former lag. If it stops
     * committing, it is {@link #STALLED} or {@link #STOPPED} instead.
     */
    REWOUND,
    /** There is not enough data: too few polls so far, no committed offset, or a failed read. */
    UNKNOWN;

    /** {@return whether the status needs an operator's attention: {@link #STALLED}, {@link #STOPPED} or {@link #REWOUND}} */
    public boolean isAlarming() {
        return this == STALLED || this == STOPPED || this == REWOUND;
    }
}

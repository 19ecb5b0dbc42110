// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.records;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Where, in one partition's log, the records begin whose leader epoch is later than that of a plan. {@link TruncationSearch} narrows it
 * down by bisection. The boundary does not depend on a cut, so one search serves all plans that were made in the same epoch.
 *
 * <p>Kafka searches only the first segment that seems recent enough, and dates a segment without records by its file. So after the cleaner
 * has emptied a segment, lookups of all earlier times find nothing, just as those after the last record do. The log's highest timestamp
 * tells the two apart.
 */
public final class EpochBoundary {
    private final TopicPartition partition;
    private final int plannedEpoch;

    /** The timestamps that remain to be searched, both inclusive. */
    private long low;

    /** Stays below the largest {@code long}, because the search ends when {@link #low} has passed it. */
    private long high = Long.MAX_VALUE - 1;

    private boolean knowsHighestTimestamp;
    private boolean foundRecord;

    /** Whether the lookup just below {@link #low} found nothing, although the log has a record that recent. */
    private boolean followsHiddenRecords;

    /** No record before this offset is newer than the plan. */
    private long oldBefore;

    private long firstNewOffset = Long.MAX_VALUE;
    private @Nullable Gap failure;

    EpochBoundary(TopicPartition partition, int plannedEpoch) {
        this.partition = partition;
        this.plannedEpoch = plannedEpoch;
    }

    /** Comes first. A cut at or before the log start passes no record, so it needs no lookup. */
    void acceptLogStart(Observed<ListOffsetsResultInfo> answer) {
        answer.value()
                .ifPresentOrElse(
                        start -> oldBefore = Math.max(0, start.offset()),
                        () -> failure = answer.gaps().getFirst());
    }

    /**
     * The search goes on without a highest timestamp: Kafka reports none before 3.0, or while that record is above the high watermark. It
     * also reports a deleted record until the record's segment is gone, which says nothing about the records that the log still has.
     */
    void acceptHighestTimestamp(Observed<ListOffsetsResultInfo> answer) {
        failure = answer.gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.UNREACHABLE)
                .findFirst()
                .orElse(null);
        answer.value()
                .filter(found -> found.offset() >= oldBefore && found.timestamp() >= 0)
                .ifPresent(found -> {
                    knowsHighestTimestamp = true;
                    high = Math.min(high, found.timestamp());
                    // A later epoch proves nothing here, because a broker may report its current epoch with this
                    // answer.
                    if (found.leaderEpoch()
                            .filter(epoch -> epoch <= plannedEpoch)
                            .isPresent()) {
                        acceptOldRecord(found);
                    }
                });
    }

    boolean needsLookup() {
        return failure == null && low <= high && oldBefore < firstNewOffset;
    }

    long nextTime() {
        return low + (high - low) / 2;
    }

    /** Takes the answer to a lookup of {@link #nextTime}. */
    void acceptLookup(Observed<ListOffsetsResultInfo> answer) {
        ListOffsetsResultInfo found = answer.value().orElse(null);
        if (found == null) {
            failure = answer.gaps().getFirst();
        } else if (found.offset() < 0 && knowsHighestTimestamp) {
            followsHiddenRecords = true;
            low = nextTime() + 1;
        } else if (found.offset() < 0) {
            high = nextTime() - 1;
        } else if (found.leaderEpoch().orElse(-1) > plannedEpoch) {
            foundRecord = true;
            firstNewOffset = Math.min(firstNewOffset, found.offset());
            high = nextTime() - 1;
        } else {
            acceptOldRecord(found);
        }
    }

    private void acceptOldRecord(ListOffsetsResultInfo found) {
        foundRecord = true;
        followsHiddenRecords = false;
        oldBefore = Math.max(oldBefore, found.offset() + 1);
        low = Math.min(high, Math.max(nextTime(), found.timestamp())) + 1;
    }

    /** Whether the lookups answered, but could not see the records just before the boundary. */
    private boolean isBlind() {
        return failure == null && (followsHiddenRecords || !foundRecord);
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Returns why the records before the cut may not be the planned ones. */
    public Optional<Reason> objectionTo(long cut) {
        Subject subject = new Subject.Partition(partition);
        if (firstNewOffset < cut) {
            return Optional.of(Reason.outdated(
                    subject,
                    partition + " was truncated after the plan was made, as by an unclean election, and offset "
                            + firstNewOffset + " now holds a newer record; plan again"));
        }
        if (cut <= oldBefore) {
            return Optional.empty();
        }
        String unchecked =
                partition + " has a new leader epoch, and could not be checked for newer records; plan again: ";
        if (failure != null) {
            return Optional.of(
                    failure.withMessage(unchecked + failure.describe()).about(subject));
        }
        return isBlind()
                ? Optional.of(Reason.outdated(
                        subject, unchecked + "lookups by time do not find the records before offset " + cut))
                : Optional.empty();
    }
}

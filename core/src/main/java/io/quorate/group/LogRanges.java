// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The start and end offsets of partitions' logs, from which lag and resets are computed. Creating an instance sends the requests, and each
 * lookup waits for its response. A partition without a leader gets a gap, and does not delay the others.
 */
final class LogRanges {
    private final ByPartition<Supplier<Observed<Long>>> starts;
    private final ByPartition<Supplier<Observed<Long>>> ends = new ByPartition<>();
    private final Replies<TopicPartition, ListOffsetsResultInfo> endReplies;

    /** The same as {@link #ends}, unless those are last stable offsets. */
    private final ByPartition<Supplier<Observed<Long>>> highWatermarks;

    private LogRanges(
            ByPartition<Supplier<Observed<Long>>> starts,
            LeaderCalls leaders,
            Collection<TopicPartition> partitions,
            IsolationLevel isolation) {
        this.starts = starts;
        OffsetQuery endQuery = OffsetQuery.end(isolation);
        this.endReplies = leaders.listOffsets(endQuery, partitions, answer -> answer);
        endReplies.forEach((partition, reply) -> ends.put(
                partition, () -> reply.map(ListOffsetsResultInfo::offset).observed(() -> endQuery.subject(partition))));
        this.highWatermarks =
                isolation == IsolationLevel.READ_UNCOMMITTED ? ends : OffsetQuery.END.send(leaders, partitions);
    }

    static LogRanges ask(LeaderCalls leaders, Collection<TopicPartition> partitions) {
        return ask(leaders, partitions, IsolationLevel.READ_UNCOMMITTED);
    }

    static LogRanges ask(LeaderCalls leaders, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        return new LogRanges(OffsetQuery.START.send(leaders, partitions), leaders, partitions, isolation);
    }

    /** Keeps the starts, and asks again for the ends of some of the partitions. */
    LogRanges withLaterEnds(LeaderCalls leaders, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        return new LogRanges(starts, leaders, partitions, isolation);
    }

    Observed<ResetObservation.Range> range(TopicPartition partition) {
        Observed<Long> start = starts.get(partition).get();
        Observed<Long> end = ends.get(partition).get();
        List<Gap> gaps = new ArrayList<>(end.gaps());
        gaps.addAll(start.gaps());
        return gaps.isEmpty()
                ? Observed.present(new ResetObservation.Range(
                        start.value().orElseThrow(), end.value().orElseThrow()))
                : Observed.unavailable(gaps.getFirst());
    }

    /** Returns the ends with their leader epochs. A partition is missing if its leader did not answer. */
    Map<TopicPartition, ListOffsetsResultInfo> answeredEnds() {
        return endReplies.observed(Subject.Partition::new).orElse(Map.of());
    }

    /** Returns the leader epochs that were reported together with the ends. A partition is missing if its leader reported none. */
    Map<TopicPartition, Integer> leaderEpochs() {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        answeredEnds().forEach((partition, end) -> end.leaderEpoch().ifPresent(epoch -> epochs.put(partition, epoch)));
        return epochs;
    }

    /** The partition must be one of those that were asked about. */
    PartitionLag lag(TopicPartition partition, long committed) {
        Observed<Long> start = starts.get(partition).get();
        Observed<Long> end = ends.get(partition).get();
        if (end instanceof Observed.Present<Long> stable && committed > stable.content()) {
            // A commit after the start of an open transaction has nothing to read yet, and is within the log.
            Observed<Long> high = highWatermarks.get(partition).get();
            end = high.value()
                    .map(offset -> Observed.present(Math.min(offset, committed)))
                    .orElse(high);
        }
        if (start instanceof Observed.Present<Long> first && end instanceof Observed.Present<Long> next) {
            return PartitionLag.between(committed, first.content(), next.content());
        }
        return new PartitionLag.EndUnknown(
                (end.isComplete() ? start : end).gaps().getFirst());
    }

    /** False if the start is unknown, or was not asked for. */
    boolean startsAfter(TopicPartition partition, long offset) {
        return starts.contains(partition) && starts.get(partition).get().orElse(offset) > offset;
    }
}

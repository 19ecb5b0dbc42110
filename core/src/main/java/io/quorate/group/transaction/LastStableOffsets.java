// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Finds for {@link OpenTransactions} the partitions whose last stable offset is behind the end of the log. */
final class LastStableOffsets {
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    private LastStableOffsets() {}

    /** Returns the last stable offset of each partition in which a transaction is open. Adds failed reads to {@code gaps}. */
    static Map<TopicPartition, Long> heldBack(AdminCalls calls, List<Topic> topics, List<Gap> gaps) {
        LeaderCalls leaders = calls.leaders(topics);
        List<TopicPartition> partitions = LeaderCalls.allPartitionsOf(topics);
        // Read the ends first: a stable offset that is still behind them afterwards is not due to writes in between.
        var ends = new OffsetQuery(
                        "transactions", "in", partition -> OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
                .send(leaders, partitions);
        List<TopicPartition> written = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            Observed<Long> end = ends.get(partition).get();
            gaps.addAll(end.gaps());
            if (end.orElse(0L) > 0) {
                written.add(partition);
            }
        }
        var stable = OffsetQuery.end(IsolationLevel.READ_COMMITTED).send(leaders, written);
        Map<TopicPartition, Long> held = new LinkedHashMap<>();
        for (TopicPartition partition : written) {
            Observed<Long> last = stable.get(partition).get();
            gaps.addAll(last.gaps());
            if (last.orElse(Long.MAX_VALUE) < ends.get(partition).get().orElse(0L)) {
                held.put(partition, last.orElseThrow());
            }
        }
        return held;
    }

    /**
     * The partitions whose oldest open transaction began after {@code since}: its first record, or an earlier one, is that new. This needs
     * only DESCRIBE. A timestamp from the future proves nothing.
     */
    static Set<TopicPartition> heldOnlySince(
            LeaderCalls leaders, Map<TopicPartition, Long> held, Instant since, Instant now) {
        var recent = OffsetQuery.atTime(partition -> since.toEpochMilli()).send(leaders, held.keySet());
        var future = OffsetQuery.atTime(partition -> now.plus(CLOCK_SKEW).toEpochMilli())
                .send(leaders, held.keySet());
        Set<TopicPartition> young = new HashSet<>();
        held.forEach((partition, stable) -> {
            // The last stable offset is where the oldest open transaction begins. A lookup by time returns the first
            // offset that is at least that new, or -1 if there is none.
            Predicate<Long> upToStable = offset -> offset >= 0 && offset <= stable;
            if (recent.get(partition).get().value().filter(upToStable).isPresent()
                    && future.get(partition)
                            .get()
                            .value()
                            .filter(upToStable.negate())
                            .isPresent()) {
                young.add(partition);
            }
        });
        return young;
    }
}

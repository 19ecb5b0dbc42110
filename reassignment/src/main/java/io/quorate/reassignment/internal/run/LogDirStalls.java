// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.plan.LogDirMove;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds brokers whose log dir copies have all stopped. One copy says nothing, because Kafka queues them. {@code LogDirPlacement} gives it
 * each poll. Not thread-safe.
 */
final class LogDirStalls {
    private final Map<Integer, Long> advancedAt = new HashMap<>();
    private final Map<LogDirMove, Long> caughtUpAt = new HashMap<>();
    private Map<LogDirMove, ReplicaInfo> before = Map.of();

    /** {@code futures} were read after {@code dirs}. A copy that has caught up grows with its producers, which is not progress. */
    void poll(Map<Integer, List<LogDir>> dirs, Map<LogDirMove, ReplicaInfo> futures, long now) {
        caughtUpAt.values().removeIf(at -> now - at > RunControl.THROTTLE_PAUSE.toNanos());
        futures.forEach((copy, future) -> {
            ReplicaInfo last = before.get(copy);
            // -1 marks a copy that the previous poll did not show. Its appearance counts as progress.
            long earlier = last == null ? -1 : last.size();
            long bytes = future.size();
            long source =
                    ProgressMeter.replicaSize(dirs, copy.broker(), new TopicPartition(copy.topic(), copy.partition()));
            // Neither sign is enough alone. Steady writes can keep the lag above 0 at each poll,
            // and a complete copy lacks the deleted records that are still in the source's first segment.
            if (earlier >= 0 && (future.offsetLag() == 0 || (earlier <= source && source <= bytes))) {
                caughtUpAt.put(copy, now);
            } else if (earlier < 0 || (bytes != earlier && !caughtUpAt.containsKey(copy))) {
                advancedAt.put(copy.broker(), now);
            }
        });
        before.keySet().stream()
                .filter(copy -> !futures.containsKey(copy))
                .forEach(ended -> advancedAt.put(ended.broker(), now));
        before = Map.copyOf(futures);
    }

    /** The copies that were complete at a recent poll, and only wait for their broker to promote them. */
    List<LogDirMove> caughtUp() {
        return List.copyOf(caughtUpAt.keySet());
    }

    /** A value that changes whenever a broker makes progress. */
    Object progressMark() {
        return Map.copyOf(advancedAt);
    }

    /**
     * Returns advice for each broker whose copies have not advanced for {@code limit}. The advice is to restart the broker only after the
     * run has ended: at startup, a broker promotes even an incomplete copy if the controller has recorded its log dir.
     */
    List<String> describe(List<LogDirMove> own, Duration limit, long now) {
        return own.stream()
                .filter(before::containsKey)
                .map(LogDirMove::broker)
                .distinct()
                .filter(broker -> now - advancedAt.getOrDefault(broker, now) >= limit.toNanos())
                .map(broker -> "the log dir copies on broker " + broker + " are stalled (see its log for an offset"
                        + " mismatch before Kafka 3.5, or an error of its AssignmentsManager on 3.7.1 to 3.8.1). Once"
                        + " the run has timed out or was cancelled, restart broker " + broker + ", and plan again."
                        + " On 3.7.1 to 3.8.1, a restart during a copy can lose records")
                .toList();
    }
}

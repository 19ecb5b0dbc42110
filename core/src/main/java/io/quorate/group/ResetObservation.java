// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The state of a group and its logs that {@link ResetReader} has read, and from which {@link ResetDecision} plans or checks a reset.
 *
 * @param group the group's type and state; present but empty if there is no such group
 * @param commits the group's committed offsets
 * @param logs the range of the log of each partition that is to be reset; before a write, also of those that were added to a topic that
 *     is reset as a whole
 * @param leftOut the other partitions of the topics that are reset; while planning, empty if the request selects topics or partitions
 *     itself
 * @param atTime the first offset that is not older than the target's time, or -1 if all are older; empty unless the target is a time
 * @param wholeCommits the commits with their leader epochs and metadata; empty while planning
 */
record ResetObservation(
        Observed<Optional<Standing>> group,
        Observed<Map<TopicPartition, Long>> commits,
        Map<TopicPartition, Observed<Range>> logs,
        Set<TopicPartition> leftOut,
        Map<TopicPartition, Observed<Long>> atTime,
        Map<TopicPartition, CommittedOffset> wholeCommits) {
    ResetObservation(
            Observed<Optional<Standing>> group,
            Observed<Map<TopicPartition, Long>> commits,
            Map<TopicPartition, Observed<Range>> logs,
            Set<TopicPartition> leftOut,
            Map<TopicPartition, Observed<Long>> atTime) {
        this(group, commits, logs, leftOut, atTime, Map.of());
    }

    /** Compares the type by name, because older clients lack the constant. */
    boolean isShare() {
        return group.value()
                .flatMap(found -> found)
                .filter(found -> found.type().name().equals("SHARE"))
                .isPresent();
    }

    /** {@code protocol} is empty for a group that never had members; {@code members} is -1 if they are unknown. */
    record Standing(GroupType type, GroupPhase phase, int members, String protocol) {}

    /**
     * A log's start and end offsets. {@code acknowledged} counts the offsets that a share group has acknowledged after its own start
     * offset.
     */
    record Range(long start, long end, long acknowledged) {
        Range(long start, long end) {
            this(start, end, 0);
        }
    }
}

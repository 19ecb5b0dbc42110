// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds, for backups, lag and resets, the start offsets of share groups that an outage may have hidden. Kafka reports no start offset, and
 * no error, for a partition that has no leader or whose share coordinator is unavailable, so the group seems not to have begun it.
 *
 * <p>A leader can also hide an offset while the metadata still names it, because it has not been fenced yet or cannot report its log end
 * yet. That is noticed only in topics in which another partition of the group is known, because asking about every topic for every group
 * would be slow. A share coordinator in that state is not noticed.
 *
 * @param offline the partitions without a leader, among the topics that are searched
 * @param partitionCount gives 0 for an unknown topic
 */
public record HiddenShareOffsets(AdminCalls calls, List<TopicPartition> offline, ToIntFunction<String> partitionCount) {
    /** The leaders of this topic's partitions are the share coordinators. */
    public static final String SHARE_GROUP_STATE = "__share_group_state";

    private static final Set<String> NOT_CONSUMED = Set.of("__consumer_offsets", "__transaction_state");

    /**
     * The result for one group.
     *
     * @param starts the start offsets that Kafka has reported now
     * @param hidden the partitions in which the group may have a start offset that Kafka does not report
     * @param gaps why offsets may be missing; not empty if any partition is hidden
     */
    public record Outcome(
            Map<TopicPartition, ShareOffsets.Start> starts, List<TopicPartition> hidden, List<Gap> gaps) {}

    public boolean isAnyCoordinatorOffline() {
        return offline.stream().anyMatch(partition -> partition.topic().equals(SHARE_GROUP_STATE));
    }

    /** Returns false also if the principal may not describe the coordinators' topic. */
    public static boolean isAnyCoordinatorOffline(LeaderCalls leaders) {
        return !leaders.offlinePartitions(SHARE_GROUP_STATE).isEmpty();
    }

    /**
     * Asks once more, for all groups together, about each partition whose start offset may be hidden. A group without such a partition is
     * left out of the request and the result.
     *
     * @param known by group, the partitions that need no second look
     */
    public Map<String, Outcome> recheck(Map<String, Set<TopicPartition>> known) {
        Map<String, List<TopicPartition>> doubtful = new TreeMap<>();
        known.forEach((id, partitions) -> doubtful.put(id, doubtfulPartitions(partitions)));
        Map<String, Outcome> outcomes = new TreeMap<>();
        if (isAnyCoordinatorOffline()) {
            // Asking would not help, because Kafka reports an unavailable share coordinator as a missing offset.
            List<TopicPartition> leaderless = doubtfulPartitions(Set.of());
            known.keySet()
                    .forEach(id -> outcomes.put(id, new Outcome(Map.of(), List.of(), List.of(gap(id, leaderless)))));
            return outcomes;
        }
        doubtful.values().removeIf(List::isEmpty);
        if (!doubtful.isEmpty()) {
            ShareOffsets.readPartitions(calls, doubtful)
                    .forEach((id, reply) -> outcomes.put(
                            id,
                            toOutcome(
                                    id,
                                    requireNonNull(doubtful.get(id)),
                                    reply.observed(GapSubjects.hiddenShareOffsetsSubject(id)))));
        }
        return outcomes;
    }

    /** Among the offline partitions and those of the group's topics, returns the ones that are not known. */
    private List<TopicPartition> doubtfulPartitions(Set<TopicPartition> known) {
        Stream<TopicPartition> ofOwnTopics = known.stream()
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(topic -> IntStream.range(0, partitionCount.applyAsInt(topic))
                        .mapToObj(index -> new TopicPartition(topic, index)));
        return Stream.concat(
                        offline.stream().filter(partition -> !NOT_CONSUMED.contains(partition.topic())), ofOwnTopics)
                .filter(partition -> !known.contains(partition))
                .distinct()
                .sorted(ByPartition.ORDER)
                .toList();
    }

    /** The outcome has a gap if the answer is an error or omits any of the doubtful partitions. */
    private static Outcome toOutcome(
            String groupId,
            List<TopicPartition> doubtful,
            Observed<Map<TopicPartition, Optional<ShareOffsets.Start>>> answer) {
        Map<TopicPartition, Optional<ShareOffsets.Start>> answered = answer.orElse(Map.of());
        Map<TopicPartition, ShareOffsets.Start> starts = new HashMap<>();
        doubtful.forEach(partition ->
                answered.getOrDefault(partition, Optional.empty()).ifPresent(start -> starts.put(partition, start)));
        List<TopicPartition> hidden = doubtful.stream()
                .filter(partition -> !answered.containsKey(partition))
                .toList();
        List<Gap> gaps = new ArrayList<>(answer.gaps());
        if (answer.isComplete() && !hidden.isEmpty()) {
            gaps.add(gap(groupId, hidden));
        }
        return new Outcome(starts, hidden, gaps);
    }

    private static Gap gap(String groupId, List<TopicPartition> leaderless) {
        return new Gap(
                GapSubjects.hiddenShareOffsetsSubject(groupId),
                Gap.Category.UNREACHABLE,
                "Kafka may hide start offsets while it can reach no leader for " + Text.list(leaderless));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupCommits.Commit;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.HiddenShareOffsets;
import io.quorate.internal.admin.LeaderCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Applies {@link HiddenShareOffsets} to the offsets that lag and reset plans are computed from, so that they do not take a partition in an
 * outage for one that the share group has not begun.
 */
record ShareGroupOutages(AdminCalls calls, LeaderCalls leaders) {
    /** Replaces the entries of the affected share groups in {@code commits}. Sends nothing if there is no readable share group. */
    void addHiddenOffsets(Map<String, ListedGroup> groups, Map<String, Observed<Map<TopicPartition, Commit>>> commits) {
        Map<String, Set<TopicPartition>> reported = new HashMap<>();
        commits.forEach((id, found) -> {
            if (groups.containsKey(id) && GroupCommits.isShare(groups.get(id))) {
                found.value().ifPresent(partitions -> reported.put(id, partitions.keySet()));
            }
        });
        if (reported.isEmpty()) {
            return;
        }
        // All topics are needed, because nothing else names a topic whose partitions are all offline.
        Observed<Set<String>> names = calls.topics().listNames().observed("topics");
        PartitionCounts topics = PartitionCounts.ask(leaders, names.orElse(Set.of()));
        List<TopicPartition> offline = topics.counts().keySet().stream()
                .flatMap(topic ->
                        leaders.offlinePartitions(topic).stream().map(index -> new TopicPartition(topic, index)))
                .toList();
        var search =
                new HiddenShareOffsets(calls, offline, topic -> topics.counts().getOrDefault(topic, 0));
        boolean coordinatorIsOffline = search.isAnyCoordinatorOffline();
        Map<String, HiddenShareOffsets.Outcome> outcomes = search.recheck(reported);
        for (String id : reported.keySet()) {
            Map<TopicPartition, Commit> partitions =
                    new HashMap<>(requireNonNull(commits.get(id)).orElse(Map.of()));
            List<Gap> gaps = new ArrayList<>(names.gaps());
            gaps.addAll(topics.gaps());
            HiddenShareOffsets.Outcome outcome = outcomes.get(id);
            if (outcome != null) {
                gaps.addAll(outcome.gaps());
                addOutcome(outcome, coordinatorIsOffline, partitions);
            }
            commits.put(id, Observed.of(partitions, gaps));
        }
    }

    private static void addOutcome(
            HiddenShareOffsets.Outcome outcome, boolean coordinatorIsOffline, Map<TopicPartition, Commit> partitions) {
        outcome.starts()
                .forEach(
                        (partition, start) -> partitions.put(partition, GroupCommits.ofShareStart(Optional.of(start))));
        Commit hidden = new Commit(
                Optional.empty(),
                OptionalLong.empty(),
                false,
                outcome.gaps().stream().findFirst());
        outcome.hidden().forEach(partition -> partitions.put(partition, hidden));
        if (coordinatorIsOffline) {
            partitions.replaceAll((partition, found) -> found.commit().isPresent() ? found : hidden);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupCommits.Commit;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ClusterCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.HiddenShareOffsets;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.client.ClientFeature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Applies {@link HiddenShareOffsets} to the offsets that lag and reset plans are computed from, so that they do not take a partition in an
 * outage for one that the share group has not begun.
 */
record ShareGroupOutages(AdminCalls calls, LeaderCalls leaders, TopicScope scope) {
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
        Observed<Set<String>> names = topicsToSearch(reported);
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
            // DESCRIBE on the coordinators' topic is optional.
            topics.gaps().stream().filter(gap -> !isDenialOfCoordinators(gap)).forEach(gaps::add);
            HiddenShareOffsets.Outcome outcome = outcomes.get(id);
            if (outcome != null) {
                gaps.addAll(outcome.gaps());
                addOutcome(outcome, coordinatorIsOffline, partitions);
            }
            commits.put(id, Observed.of(partitions, gaps));
        }
    }

    /** Kafka's client drops the partitions that it hides, so only a search of all topics finds one whose partitions are all offline. */
    private Observed<Set<String>> topicsToSearch(Map<String, Set<TopicPartition>> reported) {
        Set<String> topics = new HashSet<>(scope.named());
        reported.values().forEach(partitions -> partitions.forEach(partition -> topics.add(partition.topic())));
        topics.add(HiddenShareOffsets.SHARE_GROUP_STATE);
        boolean needsAllTopics = switch (scope.extent()) {
            case CLUSTER -> true;
            case READ_BY_GROUPS -> mayHaveOutage(topics);
            case NAMED -> false;
        };
        return needsAllTopics ? calls.topics().listNames().observed("topics") : Observed.present(topics);
    }

    /**
     * Whether a broker is fenced, or a replica of these topics or of the coordinators' topics is missing, or either is unknown. The
     * coordinators' many partitions usually also reveal a failed log dir, and a broker that is no longer registered.
     */
    private boolean mayHaveOutage(Set<String> topics) {
        leaders.describeWithNextTopics(topics);
        return !leaders.isFullyInSync(GroupCalls.OFFSETS_TOPIC)
                || !topics.stream().allMatch(leaders::isFullyInSync)
                || calls.cluster()
                        .describeWithFenced()
                        .map(ShareGroupOutages::mayHaveFencedBroker)
                        .observed("brokers")
                        .orElse(true);
    }

    private static boolean mayHaveFencedBroker(ClusterCalls.Description cluster) {
        return !ClientFeature.FENCED_BROKERS.isAvailable()
                || cluster.nodes().stream().anyMatch(Node::isFenced);
    }

    private static boolean isDenialOfCoordinators(Gap gap) {
        return gap.category() == Gap.Category.DENIED
                && gap.subject().equals(Gap.topicSubject(HiddenShareOffsets.SHARE_GROUP_STATE));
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

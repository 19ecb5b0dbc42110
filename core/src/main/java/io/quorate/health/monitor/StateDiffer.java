// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Turns changes of the active controller, the brokers and the topics into events for listeners. {@link MonitorCycle} passes it the state of
 * each poll that reached the cluster. The first state causes no events.
 *
 * <p>Each poll may be answered by another broker, and some brokers have outdated metadata. A plain comparison of two polls would therefore
 * report changes that never happened. So a changed ISR or leader, and a partition or broker that is back, are reported only at the second
 * poll in a row that shows a difference. An offline partition and a fenced broker are reported at once. Two observations are ignored,
 * because they can only be outdated: a topic with the id that it had before it was created again, and a controller of an older epoch.
 *
 * <p>Whatever a poll could not read is assumed to be unchanged. Not thread-safe.
 */
final class StateDiffer {
    private static final MetadataQuorum.Leadership NO_CONTROLLER =
            new MetadataQuorum.Leadership(Partition.NO_LEADER, -1, -1);

    private final Map<String, Topic> previousTopics = new HashMap<>();

    /**
     * By topic name and partition index, the partitions whose change at the previous poll awaits confirmation. Each value is the partition
     * as it was before that change.
     */
    private final Map<String, Map<Integer, Partition>> unconfirmedBaselines = new HashMap<>();

    /** By topic name, the id that the topic had before it was last created again. */
    private final Map<String, Uuid> replacedTopicIds = new HashMap<>();

    /** The brokers that are online according to the first poll and the events since. Null until a poll has listed the brokers. */
    private @Nullable Set<Integer> reportedOnline;

    /** The brokers that the previous poll showed online, and that were not in {@link #reportedOnline} before that poll. */
    private Set<Integer> appearedAtPreviousPoll = Set.of();

    private String clusterId = "";
    private MetadataQuorum.Leadership activeController = NO_CONTROLLER;

    /** Returns the events that {@code state} causes, and remembers that state for the next call. */
    List<HealthEvent> updateAndListChanges(ClusterState state) {
        List<HealthEvent> events = new ArrayList<>();
        trackController(state, events);
        trackBrokers(state, events);
        state.topics().value().ifPresent(observedTopics -> {
            if (state.topics().isComplete()) {
                // Only a complete list proves that a missing topic was deleted.
                previousTopics.keySet().retainAll(observedTopics.keySet());
                unconfirmedBaselines.keySet().retainAll(observedTopics.keySet());
                replacedTopicIds.keySet().retainAll(observedTopics.keySet());
            }
            observedTopics.values().forEach(topic -> trackTopic(topic, state.observedAt(), events));
        });
        return events;
    }

    private void trackController(ClusterState state, List<HealthEvent> events) {
        if (!state.clusterId().equals(clusterId)) {
            clusterId = state.clusterId();
            activeController = NO_CONTROLLER; // in a cluster that was wiped, epochs begin again
        }
        MetadataQuorum.Leadership observed =
                state.quorum().value().map(MetadataQuorum::leadership).orElse(activeController);
        // Keep the last known controller while there is no leader, or if the observation is from an older epoch.
        if (observed.leaderId() < 0 || observed.epoch() < activeController.epoch()) {
            return;
        }
        if (activeController.leaderId() >= 0 && activeController.leaderId() != observed.leaderId()) {
            events.add(new HealthEvent.QuorumLeaderChanged(
                    state.observedAt(), activeController.leaderId(), observed.leaderId()));
        }
        activeController = observed;
    }

    private void trackBrokers(ClusterState state, List<HealthEvent> events) {
        if (state.brokers().value().isEmpty()) {
            return;
        }
        Set<Integer> observedOnline = state.onlineBrokers();
        if (reportedOnline == null) {
            reportedOnline = new TreeSet<>(observedOnline);
            return;
        }
        Set<Integer> gone = new TreeSet<>(reportedOnline);
        gone.removeAll(observedOnline);
        gone.forEach(nodeId -> events.add(new HealthEvent.BrokerFenced(state.observedAt(), nodeId)));
        reportedOnline.removeAll(gone);
        // A broker that has appeared counts as online only if the previous poll showed it too.
        Set<Integer> appeared = new TreeSet<>(observedOnline);
        appeared.removeAll(reportedOnline);
        Set<Integer> confirmed = new TreeSet<>(appeared);
        confirmed.retainAll(appearedAtPreviousPoll);
        confirmed.forEach(nodeId -> events.add(new HealthEvent.BrokerReturned(state.observedAt(), nodeId)));
        reportedOnline.addAll(confirmed);
        appearedAtPreviousPoll = appeared;
    }

    private void trackTopic(Topic topic, Instant at, List<HealthEvent> events) {
        // The id of the deleted topic can only come from a broker with outdated metadata.
        if (topic.id().equals(replacedTopicIds.get(topic.name()))) {
            return;
        }
        Topic previous = previousTopics.put(topic.name(), topic);
        if (previous == null) {
            return;
        }
        // A new id means that the topic was created again, so its partitions are not compared. The exception is a
        // topic that had no id (ZERO_UUID) before.
        if (!previous.id().equals(topic.id()) && !previous.id().equals(Uuid.ZERO_UUID)) {
            unconfirmedBaselines.remove(topic.name());
            replacedTopicIds.put(topic.name(), previous.id());
            events.add(new HealthEvent.TopicRecreated(at, topic.name(), previous.id(), topic.id()));
            return;
        }
        Map<Integer, Partition> pendingBaselines = unconfirmedBaselines.remove(topic.name());
        // Nothing to compare if no change awaits confirmation, and all leaders and ISRs are as at the previous poll.
        if (pendingBaselines == null && topic.leadsLike(previous)) {
            return;
        }
        TopicDiffer differ = new TopicDiffer(topic, at, pendingBaselines == null ? Map.of() : pendingBaselines);
        int commonPartitionCount = Math.min(previous.partitionCount(), topic.partitionCount());
        for (int index = 0; index < commonPartitionCount; index++) {
            differ.comparePartition(previous.partition(index), topic.partition(index));
        }
        events.addAll(differ.events());
        if (!differ.unconfirmedBaselines().isEmpty()) {
            unconfirmedBaselines.put(topic.name(), differ.unconfirmedBaselines());
        }
    }
}

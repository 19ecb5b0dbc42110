// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.gap.StoredSubjects;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Clusters built by hand, for tests. */
public final class Clusters {
    public static final Instant NOW = Instant.parse("2026-11-20T12:00:00Z");

    private Clusters() {}

    /** Brokers 1 to {@code count}, all online. */
    public static Observed<List<Broker>> brokers(int count) {
        Broker[] brokers = new Broker[count];
        Arrays.setAll(brokers, i -> broker(i + 1));
        return Observed.present(List.of(brokers));
    }

    public static Broker broker(int nodeId) {
        return new Broker(nodeId, new Endpoint("localhost", 9000 + nodeId), null, false);
    }

    /** A voter that was last caught up this long before now. */
    public static QuorumReplica voter(int nodeId, Duration behind) {
        return new QuorumReplica(
                nodeId,
                Uuid.ZERO_UUID,
                new QuorumReplica.Progress(100, Optional.of(NOW), Optional.of(NOW.minus(behind))));
    }

    /** A voter of which nobody knows how far it is. */
    public static QuorumReplica silentVoter(int nodeId) {
        return new QuorumReplica(
                nodeId, Uuid.ZERO_UUID, new QuorumReplica.Progress(-1, Optional.empty(), Optional.empty()));
    }

    /** A quorum that the first voter leads. */
    public static MetadataQuorum quorum(QuorumReplica... voters) {
        return new MetadataQuorum(
                new MetadataQuorum.Leadership(voters[0].nodeId(), 7, 100), List.of(voters), List.of(), Map.of());
    }

    /** Voters 1 to {@code count}, all caught up, led by 1. */
    public static MetadataQuorum quorum(int count) {
        QuorumReplica[] voters = new QuorumReplica[count];
        Arrays.setAll(voters, i -> voter(i + 1, Duration.ZERO));
        return quorum(voters);
    }

    /** The next partition of a topic, led by the first of its ISR. */
    public static Partition partition(int index, List<Integer> replicas, List<Integer> isr) {
        return Partition.builder(index)
                .replicas(replicas)
                .isr(isr)
                .leader(isr.isEmpty() ? Partition.NO_LEADER : isr.getFirst())
                .build();
    }

    public static Topic topic(String name, Partition... partitions) {
        Topic.Builder topic = Topic.builder(name);
        Arrays.stream(partitions).forEach(topic::partition);
        return topic.build();
    }

    public static Observed<Map<String, Topic>> topics(Topic... topics) {
        Map<String, Topic> byName = new HashMap<>();
        Arrays.stream(topics).forEach(topic -> byName.put(topic.name(), topic));
        return Observed.present(byName);
    }

    public static ConfigSet minIsr(int value) {
        return new ConfigSet(Map.of(
                "min.insync.replicas", new ConfigValue(String.valueOf(value), ConfigValue.Source.DYNAMIC_TOPIC)));
    }

    /** The topics, each with the same {@code min.insync.replicas}, on as many caught-up combined nodes as are asked for. */
    public static ClusterState healthy(int nodes, int minIsr, Topic... topics) {
        Map<String, ConfigSet> configs = new HashMap<>();
        Arrays.stream(topics).forEach(topic -> configs.put(topic.name(), minIsr(minIsr)));
        return ClusterState.builder("cluster", NOW)
                .brokers(brokers(nodes))
                .quorum(Observed.present(quorum(nodes)))
                .topics(topics(topics))
                .topicConfigs(Observed.present(configs))
                .build();
    }

    /** The state in which one partition, whose replica list already holds the old and the new replicas, moves to a target. */
    public static ClusterState reassigning(ClusterState state, String topic, int index, List<Integer> target) {
        Partition seen = state.topic(topic).orElseThrow().partition(index);
        return state.toBuilder()
                .reassignments(Observed.present(List.of(new OngoingReassignment(
                        new TopicPartition(topic, index),
                        seen.replicas(),
                        target.stream().filter(id -> !seen.isr().contains(id)).toList(),
                        seen.replicas().stream()
                                .filter(id -> !target.contains(id))
                                .toList()))))
                .build();
    }

    public static Gap gap(String subject) {
        return new Gap(StoredSubjects.parse(subject), Gap.Category.UNREACHABLE, "TimeoutException: no answer");
    }

    /** The topic {@code ledger} is hidden. */
    public static TopicVisibility hidden() {
        return TopicVisibility.partial(Set.of("ledger"));
    }

    public static TopicVisibility unverified(Gap.Category kind) {
        return TopicVisibility.unknown(new Gap("log dirs", kind, "no"));
    }

    /** A topic as Event Hubs reports it: with a leader, and without replicas. */
    public static Topic withoutReplicas(String name) {
        return topic(name, Partition.builder(0).leader(1).build());
    }
}

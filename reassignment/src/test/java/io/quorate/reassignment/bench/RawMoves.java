// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.Quorate;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** What somebody does who has no Quorate, is in a hurry, and meets no trouble: one request of each kind, and a look every 20 ms. */
record RawMoves(Admin admin) {
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final String MIN_ISR = "min.insync.replicas";

    /** Everything at once. */
    void reassign(Map<TopicPartition, List<Integer>> targets) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> request = new HashMap<>();
        targets.forEach(
                (partition, replicas) -> request.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        if (!request.isEmpty()) {
            admin.alterPartitionReassignments(request).all().get();
            until(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        }
    }

    /** Waits until a broker shows these replicas, as the {@code --verify} of Kafka's tool does. Brokers lag behind the controller. */
    void awaitReplicas(Map<TopicPartition, List<Integer>> targets) throws Exception {
        Set<String> topics =
                targets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        until(() -> admin.describeTopics(topics).allTopicNames().get().values().stream()
                .allMatch(topic -> topic.partitions().stream()
                        .allMatch(found -> found.replicas().stream()
                                .map(Node::id)
                                .toList()
                                .equals(targets.get(new TopicPartition(topic.name(), found.partition()))))));
    }

    /** Throttles the new replicas and their sources as Kafka's tool does, or takes that away again. */
    void throttle(Map<TopicPartition, List<Integer>> from, int receiver, DataRate rate, AlterConfigOp.OpType type)
            throws Exception {
        Map<ConfigResource, Map<String, String>> values = new HashMap<>();
        from.forEach((name, sources) -> Stream.concat(sources.stream(), Stream.of(receiver))
                .forEach(node -> {
                    String bytes = String.valueOf(rate.bytesPerSecond());
                    values.put(
                            new ConfigResource(ConfigResource.Type.BROKER, node.toString()),
                            Map.of(ThrottleGateway.LEADER_RATE, bytes, ThrottleGateway.FOLLOWER_RATE, bytes));
                    values.computeIfAbsent(
                                    new ConfigResource(ConfigResource.Type.TOPIC, name.topic()), _ -> new HashMap<>())
                            .merge(
                                    node == receiver
                                            ? ThrottleGateway.FOLLOWER_REPLICAS
                                            : ThrottleGateway.LEADER_REPLICAS,
                                    name.partition() + ":" + node,
                                    (list, more) -> list + "," + more);
                }));
        Map<ConfigResource, Collection<AlterConfigOp>> ops = new HashMap<>();
        values.forEach((resource, configs) ->
                configs.forEach((key, value) -> ops.computeIfAbsent(resource, _ -> new ArrayList<>())
                        .add(new AlterConfigOp(new ConfigEntry(key, value), type))));
        admin.incrementalAlterConfigs(ops).all().get();
    }

    /** Waits until each partition of a topic that is written to has acknowledged more than it has now. */
    void awaitWrites(String topic, int partitions) throws Exception {
        Map<TopicPartition, Long> before = ends(topic, partitions);
        until(() -> ends(topic, partitions).entrySet().stream()
                .allMatch(end -> end.getValue() > before.getOrDefault(end.getKey(), Long.MAX_VALUE)));
    }

    /** The high watermarks. */
    private Map<TopicPartition, Long> ends(String topic, int partitions) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            asked.put(new TopicPartition(topic, i), OffsetSpec.latest());
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(asked).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** The steps of a plan in its order; those of a kind in one request. It ends when the result can be read back. */
    void carryOut(DurabilityPlan plan) throws Exception {
        Map<TopicPartition, List<Integer>> grown = new HashMap<>();
        Map<TopicPartition, List<Integer>> reordered = new HashMap<>();
        Map<ConfigResource, Collection<AlterConfigOp>> configs = new HashMap<>();
        for (DurabilityStep step : plan.steps()) {
            if (step instanceof DurabilityStep.AddVoter voter) {
                add(voter);
            } else if (step instanceof DurabilityStep.GrowReplicas grow) {
                grow.moves().forEach(move -> grown.put(move.partition(), move.to()));
            } else if (step instanceof DurabilityStep.RaiseMinIsr raise) {
                configs.put(new ConfigResource(ConfigResource.Type.TOPIC, raise.topic()), minIsr(raise.to()));
            } else if (step instanceof DurabilityStep.RaiseDefaultMinIsr raise) {
                configs.put(new ConfigResource(ConfigResource.Type.BROKER, ""), minIsr(raise.to()));
            } else if (step instanceof DurabilityStep.SpreadLeaders leaders) {
                leaders.reorders().forEach(move -> reordered.put(move.partition(), move.to()));
            }
        }
        reassign(grown);
        ClusterObserver topics =
                ClusterObserver.builder(admin).sections(Set.of(Section.TOPICS)).build();
        until(() -> ClusterConditions.everyIsrFull(name -> true)
                .missing(topics.observe())
                .isEmpty());
        if (!configs.isEmpty()) {
            admin.incrementalAlterConfigs(configs).all().get();
        }
        reassign(reordered);
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        until(() -> DurabilityChecklist.of(plan.policy(), Quorate.using(admin).observe())
                .isMet());
    }

    private void add(DurabilityStep.AddVoter voter) throws Exception {
        admin.addRaftVoter(
                        voter.nodeId(),
                        voter.directoryId(),
                        voter.endpoints().stream()
                                .map(found -> new RaftVoterEndpoint(
                                        found.listener(),
                                        found.endpoint().host(),
                                        found.endpoint().port()))
                                .collect(Collectors.toSet()))
                .all()
                .get();
        until(() -> admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                .anyMatch(found -> found.replicaId() == voter.nodeId()));
    }

    private static List<AlterConfigOp> minIsr(int value) {
        return List.of(new AlterConfigOp(new ConfigEntry(MIN_ISR, String.valueOf(value)), AlterConfigOp.OpType.SET));
    }

    static void until(Callable<Boolean> done) throws Exception {
        for (int looks = 0; !done.call(); looks++) {
            if (looks == 20_000) {
                throw new IllegalStateException("The cluster did not get there");
            }
            Time.system().sleep(PAUSE);
        }
    }
}

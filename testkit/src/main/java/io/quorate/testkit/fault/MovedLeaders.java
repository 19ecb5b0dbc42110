// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;

/**
 * The fault of {@link Faults#moveLeaders}. Moves leadership away from a node by putting another in-sync replica first in each replica list,
 * and then electing the preferred leaders.
 */
final class MovedLeaders extends AdminFault {
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private final Admin admin;
    private final int nodeId;
    private final Map<TopicPartition, List<Integer>> originalOrders;
    private final Map<TopicPartition, List<Integer>> movedOrders;

    private MovedLeaders(
            Admin admin,
            int nodeId,
            Map<TopicPartition, List<Integer>> originalOrders,
            Map<TopicPartition, List<Integer>> movedOrders,
            Consumer<Fault> whenClosed) {
        super(whenClosed);
        this.admin = admin;
        this.nodeId = nodeId;
        this.originalOrders = Map.copyOf(originalOrders);
        this.movedOrders = Map.copyOf(movedOrders);
    }

    static MovedLeaders awayFrom(int nodeId, Admin admin, Consumer<Fault> whenClosed) {
        Map<TopicPartition, List<Integer>> originalOrders = new HashMap<>();
        Map<TopicPartition, List<Integer>> movedOrders = new HashMap<>();
        partitions(admin).forEach((partition, info) -> {
            Optional<Integer> successor = ids(info.isr()).stream()
                    .filter(replica -> replica != nodeId)
                    .findFirst();
            if (info.leader() != null && info.leader().id() == nodeId && successor.isPresent()) {
                originalOrders.put(partition, ids(info.replicas()));
                movedOrders.put(partition, withFirstReplica(successor.get(), ids(info.replicas())));
            }
        });
        if (movedOrders.isEmpty()) {
            throw new FaultException(
                    "No leader was moved: node " + nodeId + " leads no partition that another replica in the ISR could"
                            + " lead. Choose another node, or a topic with more replicas.",
                    null);
        }
        MovedLeaders moved = new MovedLeaders(admin, nodeId, originalOrders, movedOrders, whenClosed);
        moved.reorderAndElect(movedOrders);
        return moved;
    }

    private static List<Integer> withFirstReplica(int first, List<Integer> replicas) {
        return Stream.concat(Stream.of(first), replicas.stream().filter(replica -> replica != first))
                .toList();
    }

    private static Map<TopicPartition, TopicPartitionInfo> partitions(Admin admin) {
        Map<TopicPartition, TopicPartitionInfo> all = new HashMap<>();
        Roles.topics(admin, ANSWER)
                .forEach((topic, description) -> description
                        .partitions()
                        .forEach(info -> all.put(new TopicPartition(topic, info.partition()), info)));
        return all;
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private void reorderAndElect(Map<TopicPartition, List<Integer>> orders) {
        if (orders.isEmpty()) {
            return;
        }
        Roles.get(
                "replica reordering",
                ANSWER,
                admin.alterPartitionReassignments(orders.entrySet().stream()
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        order -> Optional.of(new NewPartitionReassignment(order.getValue())))))
                        .all());
        Set<TopicPartition> partitions = new HashSet<>(orders.keySet());
        Roles.get(
                        "leader election",
                        ANSWER,
                        admin.electLeaders(ElectionType.PREFERRED, partitions).partitions())
                .forEach((partition, failure) -> failure.filter(e -> !(e instanceof ElectionNotNeededException))
                        .ifPresent(e -> {
                            throw new FaultException("No leader was elected for " + partition + ": " + e, e);
                        }));
    }

    /** Restores the replica orders and the preferred leaders. Skips a partition whose replicas somebody else has changed since. */
    @Override
    void restoreMetadata() {
        Map<TopicPartition, TopicPartitionInfo> now = partitions(admin);
        reorderAndElect(originalOrders.entrySet().stream()
                .filter(order -> {
                    TopicPartitionInfo info = now.get(order.getKey());
                    return info != null && ids(info.replicas()).equals(movedOrders.get(order.getKey()));
                })
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public String describe() {
        return "moved the leaders of " + Texts.count(movedOrders.size(), "partition") + " away from node " + nodeId;
    }
}

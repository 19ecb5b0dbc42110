// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Runs the worked examples in the Javadoc of this package. Node ids start at 1, so a broker's index is its node id minus 1. */
class SpreadExamplesTest {
    private static final long GIB = 1L << 30;

    @Test
    void aNewBrokerGetsItsShareOfEachTopic() {
        ReassignmentPlan plan =
                ReassignmentPlanner.plan("", ordersAndIdle(), ReassignmentRequest.of(ReassignmentGoal.addBrokers(4)));

        assertThat(leaderCounts(ordersAndIdle(), "orders")).containsExactly(2, 1, 1, 0);
        assertThat(leaderCounts(ordersAndIdle(), "idle")).containsExactly(1, 2, 1, 0);
        for (String topic : List.of("orders", "idle")) {
            assertThat(replicaCounts(plan.after(), topic)).containsExactly(3, 3, 3, 3);
            assertThat(leaderCounts(plan.after(), topic)).containsExactly(1, 1, 1, 1);
        }
        assertThat(plan.bound().moves()).isEqualTo(6);
        assertThat(plan.bound().movesLowerBound()).isEqualTo(6);
        assertThat(plan.bound().bytesLowerBound()).isEqualTo(30 * GIB);
    }

    @Test
    void byTotalsAloneTheNewBrokerGetsMostlyIdleReplicas() {
        ReassignmentRequest request = ReassignmentRequest.builder(ReassignmentGoal.addBrokers(4))
                .strategy(PlacementStrategy.TOTALS_ONLY)
                .build();

        ReassignmentPlan plan = ReassignmentPlanner.plan("", ordersAndIdle(), request);

        assertThat(replicaCounts(plan.after(), "idle")).endsWith(4);
        assertThat(replicaCounts(plan.after(), "orders")).endsWith(2);
        assertThat(plan.bound().moves()).isEqualTo(6);
    }

    @Test
    void eachMoveToTheNewBrokerGainsLessAndTheFourthLoses() {
        ReplicaMap cluster = ordersAndIdle();
        Layout layout = new Layout(slotsOf(cluster, ReassignmentGoal.addBrokers(4)));
        layout.countTopicReplicas(topicNamed(cluster, "orders"));
        List<Long> gains = new ArrayList<>();

        for (int oldBroker : new int[] {0, 1, 2, 0}) {
            long before = layout.topicReplicas.penalty();
            layout.topicReplicas.add(oldBroker, -1);
            layout.topicReplicas.add(3, 1);
            gains.add(before - layout.topicReplicas.penalty());
        }

        assertThat(gains).containsExactly(6L, 4L, 2L, -2L);
    }

    @Test
    void aChainEvensOutLeadersWhereNoSingleChangeHelps() {
        ReplicaMap cluster = clusterThatNeedsAChain();
        SpreadRun run = new SpreadRun(slotsOf(cluster, ReassignmentGoal.balanceLeaders()), null);
        BalancedCount leaders = new BalancedCount.Leaders(run.layout, run.objective);

        new ChainBalancer(run.layout, leaders).spreadTopics(run.visitOrder);

        assertThat(leaderCounts(cluster, "orders")).containsExactly(2, 1, 0);
        assertThat(nodeIds(run.layout.leader)).containsExactly(1, 2, 3);
        assertThat(run.layout.sumTopicLeaderPenalties()).isZero();
    }

    @Test
    void singleLeaderChangesDoNotLowerThePenaltyOfTheChainExample() {
        ReplicaMap cluster = clusterThatNeedsAChain();
        SpreadRun run = new SpreadRun(slotsOf(cluster, ReassignmentGoal.balanceLeaders()), null);
        assertThat(run.layout.sumTopicLeaderPenalties()).isEqualTo(2);

        run.search.spreadLeaders();

        assertThat(nodeIds(run.layout.leader)).containsExactly(1, 1, 2);
    }

    @Test
    void aDetourIsRemovedIfThePartitionsHaveTheSameSize() {
        ReplicaSlots slots = slotsWithDetour(10 * GIB);
        assertThat(slots.movedBytes()).isEqualTo(20 * GIB);

        removeDetours(slots);

        assertThat(nodeIds(slots.currentBroker(0), slots.currentBroker(1))).containsExactly(1, 2);
        assertThat(slots.movedBytes()).isEqualTo(10 * GIB);
    }

    @Test
    void aDetourStaysIfRemovingItWouldUnbalanceTheDisks() {
        ReplicaSlots slots = slotsWithDetour(GIB);

        removeDetours(slots);

        assertThat(nodeIds(slots.currentBroker(0), slots.currentBroker(1))).containsExactly(2, 1);
        assertThat(IntStream.range(0, 3).mapToLong(slots::storedBytes).toArray())
                .containsOnly(10 * GIB);
    }

    @Test
    void thePartitionsOfOneLeaderGetDifferentSuccessors() {
        ReplicaMap cluster = brokers(3)
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(10 * GIB, 2, 1, 3)
                .partition(10 * GIB, 2, 1, 3)
                .build();
        SpreadRun run = new SpreadRun(slotsOf(cluster, ReassignmentGoal.balanceLeaders()), null);
        ReplicaOrder lists = ReplicaOrder.of(cluster);
        for (int partition : run.visitOrder) {
            run.objective.changeLeader(partition, 0);
            lists.bringToFront(partition, 0);
        }
        assertThat(nodeIds(lists.brokerAt)).containsExactly(1, 2, 3, 1, 2, 3);

        new FailoverOrder(run.layout, run.objective, lists).reorderFollowers(run.visitOrder);

        assertThat(nodeIds(lists.brokerAt)).containsExactly(1, 2, 3, 1, 3, 2);
    }

    private static ReplicaMap ordersAndIdle() {
        return brokers(4)
                .topic("idle", Uuid.ZERO_UUID, 1)
                .partition(0, 2, 3, 1)
                .partition(0, 3, 1, 2)
                .partition(0, 1, 2, 3)
                .partition(0, 2, 3, 1)
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(10 * GIB, 1, 2, 3)
                .partition(10 * GIB, 2, 3, 1)
                .partition(10 * GIB, 3, 1, 2)
                .partition(10 * GIB, 1, 2, 3)
                .build();
    }

    private static ReplicaMap clusterThatNeedsAChain() {
        return brokers(3)
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(10 * GIB, 1, 2)
                .partition(GIB, 1, 2)
                .partition(10 * GIB, 2, 3)
                .build();
    }

    /** Moves orders-0 from broker 1 to 2, and orders-1 from broker 3 to 1. Every broker then stores 10 GiB. */
    private static ReplicaSlots slotsWithDetour(long sizeOfSecondPartition) {
        ReplicaMap cluster = brokers(3)
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(10 * GIB, 1)
                .partition(sizeOfSecondPartition, 3)
                .partition(10 * GIB, 3)
                .topic("other", Uuid.ZERO_UUID, 1)
                .partition(10 * GIB - sizeOfSecondPartition, 1)
                .build();
        ReplicaSlots slots = slotsOf(cluster, ReassignmentGoal.rebalance());
        slots.put(0, 0, 1);
        slots.put(1, 1, 0);
        return slots;
    }

    private static void removeDetours(ReplicaSlots slots) {
        Layout layout = new Layout(slots);
        Objective objective = new Objective(layout);
        new Detours(layout, objective, new BalancedCount.Replicas(layout, objective, new MoveRules(slots, null)))
                .removeDetours();
    }

    private static ReplicaMapBuilder brokers(int count) {
        return new ReplicaMapBuilder(IntStream.rangeClosed(1, count)
                .mapToObj(nodeId -> PlacementBroker.available(nodeId, null))
                .toList());
    }

    private static ReplicaSlots slotsOf(ReplicaMap cluster, ReassignmentGoal goal) {
        return new ReplicaSlots(new PlacementTask(cluster, ReassignmentRequest.of(goal), (firstSlots, brokers) -> {
            throw new AssertionError("These examples read the slots, and build no replica map");
        }));
    }

    private static int[] nodeIds(int... brokerIndexes) {
        return Arrays.stream(brokerIndexes).map(index -> index + 1).toArray();
    }

    private static ReplicaMap.Topic topicNamed(ReplicaMap cluster, String name) {
        return cluster.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static int[] replicaCounts(ReplicaMap cluster, String name) {
        ReplicaMap.Topic topic = topicNamed(cluster, name);
        int[] counts = new int[cluster.brokers().size()];
        for (int i = 0; i < topic.partitionCount(); i++) {
            for (int nodeId : cluster.replicas(topic.firstPartition() + i)) {
                counts[nodeId - 1]++;
            }
        }
        return counts;
    }

    private static int[] leaderCounts(ReplicaMap cluster, String name) {
        ReplicaMap.Topic topic = topicNamed(cluster, name);
        int[] counts = new int[cluster.brokers().size()];
        for (int i = 0; i < topic.partitionCount(); i++) {
            counts[cluster.replicas(topic.firstPartition() + i).getFirst() - 1]++;
        }
        return counts;
    }
}

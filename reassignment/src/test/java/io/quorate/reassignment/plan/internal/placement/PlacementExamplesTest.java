// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The worked examples in the comments of this package. */
class PlacementExamplesTest {
    private static final long GB = 1_000_000_000L;

    private static final ReplicaMap CLUSTER = new ReplicaMapBuilder(brokers("a", "a", "a", "b", "b"))
            .topic("audit", Uuid.ZERO_UUID, 0)
            .partition(GB, 11, 14)
            .topic("orders", Uuid.ZERO_UUID, 0)
            .partition(GB, 11, 14)
            .partition(GB, 15, 11)
            .partition(GB, 11, 14)
            .partition(GB, 12, 15)
            .build();

    private static final ReassignmentRequest REQUEST = ReassignmentRequest.builder(
                    new ReassignmentGoal.Decommission(Set.of(15)))
            .movement(MovementPolicy.FULL_BALANCE)
            .strategy(PlacementStrategy.TOTALS_ONLY)
            .topics("orders"::equals)
            .build();

    @Test
    void theClusterAndTheRequestBecomeArrays() {
        PlacementTask task = task(CLUSTER, REQUEST);
        ReplicaSlots slots = new ReplicaSlots(task);

        assertThat(task.rackOf).containsExactly(0, 0, 0, 1, 1);
        assertThat(task.keeps).containsExactly(true, true, true, true, false);
        assertThat(task.receives).containsExactly(true, true, true, true, false);
        assertThat(task.frozen.stream().toArray()).containsExactly(0);
        assertThat(IntStream.range(0, 5).map(slots::firstSlot).toArray()).containsExactly(0, 2, 4, 6, 8);
        assertThat(brokersInSlots(slots)).containsExactly(0, 3, 0, 3, 4, 0, 0, 3, 1, 4);
        assertThat(IntStream.range(0, 5).map(slots::replicaCount).toArray()).containsExactly(4, 1, 0, 3, 2);
    }

    @Test
    void theLeavingBrokerLeavesTwoHolesThatGoToTheOtherBrokerOfItsRack() {
        PlacementTask task = task(CLUSTER, REQUEST);
        ReplicaSlots slots = new ReplicaSlots(task);
        Drops drops = new Drops(slots);

        drops.run();

        assertThat(brokersInSlots(slots)).containsExactly(0, 3, 0, 3, -1, 0, 0, 3, 1, -1);
        assertThat(drops.forcedMoves()).isEqualTo(2);

        Bands bands = FairShares.replicaCountBands(slots);
        BrokerHeaps heaps = new BrokerHeaps(task, broker -> slots.replicaCount(broker) - bands.share[broker]);
        new HoleFilling(slots, heaps, new PlacementFindings()).fillHoles();

        assertThat(brokersInSlots(slots)).containsExactly(0, 3, 0, 3, 3, 0, 0, 3, 1, 3);
        assertThat(IntStream.range(0, 5).map(slots::replicaCount).toArray()).containsExactly(4, 1, 0, 5, 0);
    }

    @Test
    void eachRackBecomesAPoolWithItsOwnLevel() {
        ReplicaSlots slots = new ReplicaSlots(task(CLUSTER, REQUEST));
        new Drops(slots).run();

        Bands bands = FairShares.replicaCountBands(slots);

        assertThat(bands.share).containsExactly(new double[] {5 / 3.0, 5 / 3.0, 5 / 3.0, 5, 0}, within(1e-5));
        assertThat(bands.low).containsExactly(1, 1, 1, 5, 0);
        assertThat(bands.high).containsExactly(2, 2, 2, 5, 0);
        assertThat(bands.poolOf).containsExactly(0, 0, 0, 1, 2);
    }

    @Test
    void thePlanMakesTwoForcedMovesAndTwoForTheBalance() {
        ReassignmentPlan plan = ReassignmentPlanner.plan("", CLUSTER, REQUEST);

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(2, 2, 1, 5, 0);
        assertThat(plan.after().replicas(0)).containsExactly(11, 14);
        assertThat(plan.bound().moves()).isEqualTo(4);
        assertThat(plan.bound().movesLowerBound()).isEqualTo(4);
    }

    @Test
    void aRackWithOneBrokerHoldsOneReplicaAndTheOthersShareTheRest() {
        RackSpread spread = new RackSpread(emptyTask("a", "b", "b", "b", "c", "c", "c"));

        spread.computeForFactor(new int[] {1, 3, 3}, 6);

        assertThat(spread.level()).isEqualTo(2);
        assertThat(spread.extraReplicas()).isEqualTo(1);
    }

    @Test
    void oneOfTwoRacksHoldsAtMostTwoOfThreeReplicas() {
        BrokerSetLimits limits = new BrokerSetLimits(
                emptyTask("a", "a", "a", "b", "b", "b"), new double[] {0, 0, 0, 6}, new int[] {3, 3});

        assertThat(limits.findMaxExcess(new double[] {7, 0, 0, 0, 0, 0})).isEqualTo(7.0 - 6);
        assertThat(limits.findMaxExcess(new double[] {5, 5, 0, 5, 5, 0})).isEqualTo(20.0 - 18);
        assertThat(limits.findMaxExcess(new double[] {5, 5, 5, 1, 1, 1})).isEqualTo(15.0 - 12);
        assertThat(IntStream.range(0, 6).filter(limits::isInWorstSet).toArray()).containsExactly(0, 1, 2);
    }

    @Test
    void factorsFourAndFiveOnThreeRacksGiveThreeCases() {
        List<boolean[]> cases = ExtraReplicaCases.listCases(new int[] {1, 1}, new int[] {1, 2}, new int[] {2, 2, 2});

        assertThat(cases.stream().map(Arrays::toString))
                .containsExactly("[true, true]", "[true, false]", "[false, false]");
    }

    @Test
    void moreReplicasFitUnevenDisksIfThePlanChoosesTheLogDirs() {
        List<LogDirRoom> logDirs = List.of(
                new LogDirRoom("/a", OptionalLong.of(100 * GB), false, OptionalLong.of(1000 * GB)),
                new LogDirRoom("/b", OptionalLong.of(900 * GB), false, OptionalLong.of(1000 * GB)));
        ReplicaMap cluster = new ReplicaMapBuilder(
                        List.of(new PlacementBroker(11, null, PlacementBroker.Status.AVAILABLE, 1, logDirs)))
                .build();

        // The plan never chooses log dirs for an explicit target.
        assertThat(replicasThatFit(new IncomingBytes(cluster, ReassignmentGoal.explicitTarget())))
                .isEqualTo(2);
        assertThat(replicasThatFit(new IncomingBytes(cluster, new ReassignmentGoal.Rebalance())))
                .isEqualTo(16);
    }

    private static int replicasThatFit(IncomingBytes disks) {
        int replicas = 0;
        while (replicas < 100 && disks.fits(0, 50 * GB)) {
            disks.addIncoming(0, 50 * GB);
            replicas++;
        }
        return replicas;
    }

    private static int[] brokersInSlots(ReplicaSlots slots) {
        return IntStream.range(0, slots.slotCount()).map(slots::currentBroker).toArray();
    }

    /** Returns one broker for each rack name, with node ids from 11. */
    private static List<PlacementBroker> brokers(String... racks) {
        return IntStream.range(0, racks.length)
                .mapToObj(broker -> PlacementBroker.available(11 + broker, racks[broker]))
                .toList();
    }

    private static PlacementTask emptyTask(String... racks) {
        return task(
                new ReplicaMapBuilder(brokers(racks)).build(),
                ReassignmentRequest.of(new ReassignmentGoal.Rebalance()));
    }

    /** Returns a task that cannot build a result, which only the package of {@link ReplicaMap} can do. */
    private static PlacementTask task(ReplicaMap cluster, ReassignmentRequest request) {
        return new PlacementTask(cluster, request, (firstSlot, brokers) -> cluster);
    }
}

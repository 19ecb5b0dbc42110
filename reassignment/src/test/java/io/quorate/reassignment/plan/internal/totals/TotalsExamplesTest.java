// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Runs the worked examples in the comments of this package. Brokers are numbered from 0, so a broker's id is its index. */
class TotalsExamplesTest {
    private static final long MB = 1_000_000;

    @Test
    void countPlacementFillsAnEmptyBrokerWithFollowersOfTheSmallestPartitions() {
        ReplicaMap cluster = cluster(4, "0,1 / 1,2 / 2,0 / 0,1 / 1,2 / 2,0", 10, 20, 30, 40, 50, 60);

        Placement placement = CountPlacement.place(task(cluster, fullBalance(new ReassignmentGoal.Rebalance())));

        assertThat(text(placement.after())).isEqualTo("0,3 / 1,3 / 2,3 / 0,1 / 1,2 / 2,0");
        assertThat(placement.bound())
                .isEqualTo(new MovementBound(3, 3, 60 * MB, 40 * MB, MovementBound.Proof.OVERFLOW, List.of(0, 1, 2)));
    }

    @Test
    void flowRepairPassesASurplusAlongAPathThatAddsNoMove() {
        ReplicaSlots slots = slotsWithoutBroker3();
        Bands bands = FairShares.replicaCountBands(slots);
        slots.put(0, 1, 1);
        slots.put(1, 3, 0);
        assertThat(text(slots.toReplicaMap())).isEqualTo("0,1 / 2,0 / 0,1");
        assertThat(slots.moveCount()).isEqualTo(2);

        assertThat(new FlowRepair(slots, bands, Long.MAX_VALUE).repairToOptimum())
                .isTrue();

        assertThat(text(slots.toReplicaMap())).isEqualTo("0,2 / 2,1 / 0,1");
        assertThat(slots.moveCount()).isEqualTo(2);
    }

    @Test
    void flowRepairSavesAMoveByCancellingANegativeCycle() {
        ReplicaSlots slots = slotsWithoutBroker3();
        Bands bands = FairShares.replicaCountBands(slots);
        slots.put(0, 1, 1);
        slots.put(1, 3, 0);
        slots.put(2, 4, 2);
        assertThat(text(slots.toReplicaMap())).isEqualTo("0,1 / 2,0 / 2,1");
        assertThat(slots.moveCount()).isEqualTo(3);

        assertThat(new FlowRepair(slots, bands, Long.MAX_VALUE).repairToOptimum())
                .isTrue();

        assertThat(text(slots.toReplicaMap())).isEqualTo("0,2 / 2,1 / 0,1");
        assertThat(slots.moveCount()).isEqualTo(2);
    }

    @Test
    void bytePlacementMovesTheLargestReplicasThatFitAndFinishesWithTheSmallest() {
        ReplicaMap cluster = cluster(3, "0 / 0 / 0 / 1 / 1 / 1", 100, 42, 8, 106, 30, 14);
        ReassignmentRequest.Builder request = fullBalance(new ReassignmentGoal.Rebalance())
                .weight(BalanceWeight.BYTES)
                .byteTolerance(0.1);

        Placement placement = BytePlacement.place(task(cluster, request));

        assertThat(text(placement.after())).isEqualTo("0 / 2 / 2 / 1 / 2 / 2");
        assertThat(placement.bound().bytes()).isEqualTo(94 * MB);
        assertThat(placement.bound().bytesLowerBound()).isCloseTo(90 * MB, within(100L));
        assertThat(placement.bound().proof()).isEqualTo(MovementBound.Proof.UNDERFLOW);
        assertThat(placement.warnings()).isEmpty();
    }

    /** Partition p has the slots 2p and 2p + 1. The slots 1 and 3 are holes. */
    private static ReplicaSlots slotsWithoutBroker3() {
        ReplicaMap cluster = cluster(4, "0,3 / 2,3 / 0,1", 1, 1, 1);
        ReplicaSlots slots = new ReplicaSlots(task(cluster, fullBalance(new ReassignmentGoal.Decommission(Set.of(3)))));
        new Drops(slots).run();
        return slots;
    }

    private static ReassignmentRequest.Builder fullBalance(ReassignmentGoal goal) {
        return ReassignmentRequest.builder(goal)
                .strategy(PlacementStrategy.TOTALS_ONLY)
                .movement(MovementPolicy.FULL_BALANCE);
    }

    private static PlacementTask task(ReplicaMap cluster, ReassignmentRequest.Builder request) {
        return new PlacementTask(cluster, request.build(), (firstSlot, brokers) -> {
            ReplicaMapBuilder builder = new ReplicaMapBuilder(cluster.brokers()).topic("t", Uuid.ZERO_UUID, 0);
            for (int partition = 0; partition < cluster.partitionCount(); partition++) {
                builder.partition(
                        cluster.size(partition),
                        Arrays.copyOfRange(brokers, firstSlot[partition], firstSlot[partition + 1]));
            }
            return builder.build();
        });
    }

    private static ReplicaMap cluster(int brokerCount, String partitions, int... megabytes) {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(IntStream.range(0, brokerCount)
                        .mapToObj(id -> PlacementBroker.available(id, null))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 0);
        String[] replicas = partitions.split(" / ", -1);
        for (int partition = 0; partition < replicas.length; partition++) {
            builder.partition(
                    megabytes[partition] * MB,
                    Arrays.stream(replicas[partition].split(",", -1))
                            .mapToInt(Integer::parseInt)
                            .toArray());
        }
        return builder.build();
    }

    private static String text(ReplicaMap cluster) {
        return IntStream.range(0, cluster.partitionCount())
                .mapToObj(partition -> cluster.replicas(partition).stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(",")))
                .collect(Collectors.joining(" / "));
    }
}

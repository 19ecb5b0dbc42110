// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.IntBinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.Uuid;

/** Plans use all four disks of a receiver, and overfill none in any order of the copies. */
class AllDisksProperties {
    private static final long GB = 1_000_000_000L;
    private static final long DISK = 1000 * GB;
    private static final List<PlacementStrategy> STRATEGIES =
            List.of(PlacementStrategy.SPREAD_TOPICS, PlacementStrategy.TOTALS_ONLY);

    @Example
    void twoEmptyBrokersRelieveSixFullOnes() {
        ReplicaMap map = cluster(8, (broker, dir) -> broker < 6 ? 900 : 0, () -> 9);
        for (PlacementStrategy strategy : STRATEGIES) {
            ReassignmentPlan plan = Clusters.plan(
                    map,
                    ReassignmentRequest.builder(ReassignmentGoal.relieveDisks(0.75))
                            .strategy(strategy)
                            .build());

            assertThat(plan.after().loads()).allMatch(load -> load.bytes() <= 3 * DISK);
            assertThat(fullestReceiver(plan, new Random(1))).isBetween(0.4, 0.75);
            assertThat(plan.warnings()).noneMatch(warning -> warning.kind() == PlanWarning.Kind.BALANCE);
        }
    }

    @Example
    void aFullDiskDoesNotBlockTheOtherDisksOfItsBroker() {
        ReplicaMap map = cluster(2, (broker, dir) -> broker == 0 ? 500 : dir == 0 ? 990 : 0, () -> 10);
        for (ReassignmentGoal goal : List.of(
                ReassignmentGoal.decommission(0),
                ReassignmentGoal.replaceBroker(0, 1),
                ReassignmentGoal.changeReplicationFactor(2),
                ReassignmentGoal.moveTopics(Set.of("t"), 1),
                ReassignmentGoal.addBrokers(1),
                ReassignmentGoal.rebalance(),
                ReassignmentGoal.relieveBrokers(1.1))) {
            for (PlacementStrategy strategy : STRATEGIES) {
                ReassignmentPlan plan = Clusters.plan(
                        map,
                        ReassignmentRequest.builder(goal).strategy(strategy).build());

                assertThat(plan.after().loads().get(1).replicas())
                        .as("%s", goal)
                        .isGreaterThan(130);
                assertThat(fullestReceiver(plan, new Random(1))).isLessThan(0.85);
                assertThat(plan.warnings()).noneMatch(warning -> warning.kind() == PlanWarning.Kind.SIZES);
            }
        }
    }

    @Example
    void aPlanSaysWhenAllDisksTogetherAreTooSmall() {
        ReplicaMap map = cluster(2, (broker, dir) -> 600, () -> 10);

        assertThat(Clusters.plan(map, ReassignmentGoal.decommission(0)).problems())
                .hasExactlyElementsOfTypes(PlanProblem.NoRoom.class);
        assertThat(Clusters.plan(map, ReassignmentGoal.relieveDisks(0.5)).describe())
                .contains("Usage stays above the limit")
                .doesNotContain("no disk is above");
    }

    @Example
    void anExplicitTargetNeedsRoomInTheLogDirThatItNames() {
        ReplicaMap map = cluster(2, (broker, dir) -> dir == 0 ? 990 : 0, () -> 10);

        assertThat(List.of("/0", "/1", TargetReplicas.ANY_LOG_DIR))
                .filteredOn(dir -> Clusters.plan(
                                map,
                                ReassignmentGoal.explicitTarget(new TargetReplicas("t", 0, List.of(1), List.of(dir))))
                        .isExecutable())
                .containsExactly("/1");
    }

    @Example
    void aHigherFactorWarnsOnlyOfDisksThatGetNearlyFull() {
        ReassignmentGoal goal = ReassignmentGoal.changeReplicationFactor(2);

        assertThat(Clusters.plan(cluster(3, (broker, dir) -> 300, () -> 10), goal)
                        .warnings())
                .isEmpty();
        assertThat(Clusters.plan(cluster(2, (broker, dir) -> 450, () -> 10), goal)
                        .describe())
                .contains("beyond 85 %", "A log dir may get up to 90 %");
    }

    @Property(tries = 300)
    void aReliefFillsNoDiskBeyondItsLimit(@ForAll long seed) {
        Random random = new Random(seed);
        double limit = 0.5 + 0.45 * random.nextDouble();

        assertThat(fullestReceiver(randomPlan(ReassignmentGoal.relieveDisks(limit), random), random))
                .isLessThanOrEqualTo(limit);
    }

    @Property(tries = 300)
    void aDecommissionLeavesRoomToStartEachCopy(@ForAll long seed) {
        Random random = new Random(seed);

        assertThat(fullestReceiver(randomPlan(ReassignmentGoal.decommission(0), random), random))
                .isLessThan(1);
    }

    private static ReassignmentPlan randomPlan(ReassignmentGoal goal, Random random) {
        int largest = 20 + random.nextInt(200);
        ReplicaMap map = cluster(
                2 + random.nextInt(5), (broker, dir) -> random.nextInt(1000), () -> 1 + random.nextInt(largest));
        return Clusters.plan(
                map,
                ReassignmentRequest.builder(goal)
                        .strategy(STRATEGIES.get(random.nextInt(2)))
                        .build());
    }

    /** Copies in a random order, and frees nothing. Unless the plan names a log dir, the one with the fewest replicas receives. */
    private static double fullestReceiver(ReassignmentPlan plan, Random random) {
        ReplicaMap map = plan.before();
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
        int[][] counts = new int[map.brokers().size()][4];
        long[][] used = new long[counts.length][4];
        for (int slot = 0; slot < map.slotCount(); slot++) {
            counts[map.brokerAt(slot)][map.logDirAt(slot)]++;
            used[map.brokerAt(slot)][map.logDirAt(slot)] += map.size(slot);
        }
        Map<Integer, Integer> chosen = new HashMap<>();
        plan.logDirMoves()
                .forEach(move -> chosen.put(
                        move.partition(), Integer.valueOf(move.logDir().substring(1))));
        List<PartitionMove> moves = new ArrayList<>(plan.moves());
        Collections.shuffle(moves, random);
        long most = 0;
        for (PartitionMove move : moves) {
            int partition = move.partition().partition();
            int broker = move.adding().getFirst();
            int dir = chosen.getOrDefault(
                    partition,
                    Collections.min(List.of(0, 1, 2, 3), Comparator.comparingInt(any -> counts[broker][any])));
            assertThat(DISK - used[broker][dir])
                    .as("the room that the executor requires")
                    .isGreaterThanOrEqualTo(map.size(partition) + Math.min(map.size(partition), DISK / 10));
            counts[broker][dir]++;
            used[broker][dir] += map.size(partition);
            most = Math.max(most, used[broker][dir]);
        }
        return (double) most / DISK;
    }

    /** Fills each disk with partitions that have one replica. */
    private static ReplicaMap cluster(int brokers, IntBinaryOperator usedGb, LongSupplier sizeGb) {
        long[] used = IntStream.range(0, 4 * brokers)
                .mapToLong(disk -> GB * usedGb.applyAsInt(disk / 4, disk % 4))
                .toArray();
        List<LogDirRoom> dirs = IntStream.range(0, used.length)
                .mapToObj(disk -> new LogDirRoom(
                        "/" + disk % 4, OptionalLong.of(DISK - used[disk]), false, OptionalLong.of(DISK)))
                .toList();
        ReplicaMapBuilder map = new ReplicaMapBuilder(IntStream.range(0, brokers)
                        .mapToObj(id -> new PlacementBroker(
                                id, null, PlacementBroker.Status.AVAILABLE, 1, dirs.subList(4 * id, 4 * id + 4)))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 1);
        for (int disk = 0; disk < used.length; disk++) {
            while (used[disk] > 0) {
                long size = Math.min(used[disk], GB * sizeGb.getAsLong());
                map.partition(size, disk / 4).logDir(0, disk % 4);
                used[disk] -= size;
            }
        }
        return map.build();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Relieving the fullest brokers, disks and log dirs, and nobody else. */
class ReliefTest {
    private static final long DISK = 1000;

    private static PlacementBroker broker(int id, long... usable) {
        List<LogDirRoom> dirs = new ArrayList<>();
        for (int dir = 0; dir < usable.length; dir++) {
            dirs.add(new LogDirRoom("/d" + dir, OptionalLong.of(usable[dir]), false, OptionalLong.of(DISK)));
        }
        return new PlacementBroker(id, null, PlacementBroker.Status.AVAILABLE, 1, dirs);
    }

    @Test
    void takesFromTheFullestBrokerTheFewestBytesThatAreEnough() {
        ReplicaMap map = new ReplicaMapBuilder(IntStream.range(0, 3)
                        .mapToObj(id -> PlacementBroker.available(id, null))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(50, 0)
                .partition(30, 0)
                .partition(20, 0)
                .partition(7, 0)
                .partition(40, 1)
                .partition(33, 2)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, new RelieveBrokers(1.2));

        // 180 bytes, 60 each: broker 0 may keep 72 of its 107, so 35 must go.
        assertThat(plan.moves())
                .extracting(move -> move.partition().partition())
                .containsExactly(1, 3);
        assertThat(plan.bound().bytes()).isEqualTo(37);
        assertThat(plan.bound().bytesLowerBound()).isEqualTo(35);
        assertThat(plan.bound().cut()).containsExactly(0);
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
        assertThat(Clusters.plan(map, new RelieveBrokers(2)).whyEmpty())
                .contains("No broker and no disk is above the limit.");
    }

    @Test
    void takesFromTheFullestDiskWhatIsInItAndLeavesTheOtherOfTheSameBroker() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(0, 100, 900), broker(1, 900, 900), broker(2, 150, 900)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(300, 0)
                .logDir(0, 0)
                .partition(120, 0)
                .logDir(0, 0)
                .partition(110, 0)
                .logDir(0, 1)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, new RelieveDisks(0.85));

        // 900 of 1000 are used, 850 may be. Broker 2 has a log dir without room, and brokers choose the log dir.
        assertThat(plan.moves()).containsExactly(new PartitionMove(map.name(1), List.of(0), List.of(1)));
        assertThat(plan.bound().bytesLowerBound()).isEqualTo(120);
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }

    @Test
    void saysWhatKeepsABrokerAboveTheLimit() {
        ReplicaMap map = Clusters.of("0,1/0,1/0,1", 0, 2);
        ReassignmentRequest pinned = ReassignmentRequest.builder(new RelieveBrokers(1))
                .pin((topic, partition) -> true)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, pinned);

        assertThat(plan.isEmpty()).isTrue();
        assertThat(plan.warnings())
                .extracting(PlanWarning::text)
                .anyMatch(text -> text.contains("stays above the limit on brokers 0 and 1"));
        assertThat(Clusters.plan(map, new RelieveDisks(0.8)).problems())
                .extracting(PlanProblem::describe)
                .singleElement()
                .asString()
                .contains("disk sizes");
    }

    @Test
    void evensOutTheLogDirsOfABrokerWithoutTheNetwork() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(0, 300, 1000), broker(1, 900)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(100, 0)
                .logDir(0, 0)
                .partition(100, 0)
                .logDir(0, 0)
                .partition(100, 0, 1)
                .logDir(0, 0)
                .partition(100, 0)
                .logDir(0, 0)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, new EvenLogDirs(Set.of()));

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.logDirMoves()).hasSize(2).allMatch(move -> move.logDir().equals("/d1"));
        assertThat(plan.bound())
                .extracting(MovementBound::moves, MovementBound::bytes)
                .containsExactly(2L, 200L);
        assertThat(plan.bound().movesLowerBound()).isEqualTo(2);
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
        assertThat(Clusters.plan(map, new EvenLogDirs(Set.of(1))).whyEmpty()).isPresent();
        assertThat(Clusters.plan(map, new EvenLogDirs(Set.of(9))).problems()).hasSize(1);
    }

    @Test
    void evenLogDirsFillsNoDiskThatHoldsOtherFiles() {
        assertThat(evenWithFreeBytes(500, 100).logDirMoves()).isEmpty();
        assertThat(evenWithFreeBytes(500, 100).describe()).contains("too little space below 85 %");
        assertThat(evenWithFreeBytes(500, 200).logDirMoves()).hasSize(5);
        assertThat(evenWithFreeBytes(100, 100).logDirMoves())
                .as("1 % of a shared disk")
                .hasSize(1);
        assertThat(evenWithFreeBytes(0, 750).logDirMoves()).hasSize(10);
        assertThat(evenWithFreeBytes(0, 750).warnings()).isEmpty();
    }

    private static ReassignmentPlan evenWithFreeBytes(long... usable) {
        ReplicaMapBuilder map = new ReplicaMapBuilder(List.of(broker(0, usable))).topic("t", Uuid.ZERO_UUID, 1);
        for (int partition = 0; partition < 75; partition++) {
            map.partition(10, 0).logDir(0, partition < 49 ? 0 : 1);
        }
        return Clusters.plan(map.build(), ReassignmentGoal.evenLogDirs());
    }

    @Test
    void trafficGivesEvenLogDirsNoNewWork() {
        assertThat(evenLogDirs(List.of(520, 8), 472).logDirMoves())
                .as("just past the limit of 525")
                .isEmpty();
        assertThat(evenLogDirs(List.of(520, 8), 472).warnings()).isEmpty();
        assertThat(evenLogDirs(List.of(520, 25), 455).logDirMoves()).hasSize(1);

        ReassignmentPlan stuck = evenLogDirs(List.of(900, 2), 98);
        assertThat(stuck.logDirMoves()).isEmpty();
        assertThat(stuck.describe()).contains("stays above its share").doesNotContain("they are even");
    }

    @Property(tries = 2000)
    void aLittleTrafficAfterEvenLogDirsLeavesNothingToDo(@ForAll long seed) {
        Random random = new Random(seed);
        int dirs = 2 + random.nextInt(3);
        long[] sizes = random.longs(6L * dirs, 1000, 1_000_000).toArray();
        int[] places = random.ints(sizes.length, 0, dirs).toArray();
        ReassignmentPlan plan = evenTwoBrokers(dirs, sizes, places);
        Assume.that(!plan.isEmpty());

        plan.logDirMoves()
                .forEach(move -> places[move.partition()] =
                        Integer.parseInt(move.logDir().substring("/d".length())));
        Arrays.setAll(sizes, partition -> Math.round(sizes[partition] * (1 + random.nextDouble(0.005))));

        assertThat(evenTwoBrokers(dirs, sizes, places).logDirMoves())
                .as(plan::describe)
                .isEmpty();
    }

    private static ReassignmentPlan evenTwoBrokers(int dirs, long[] sizes, int[] places) {
        long[] usable = new long[dirs];
        Arrays.fill(usable, 1L << 30);
        ReplicaMapBuilder builder =
                new ReplicaMapBuilder(List.of(broker(0, usable), broker(1, usable))).topic("t", Uuid.ZERO_UUID, 1);
        for (int partition = 0; partition < sizes.length; partition++) {
            builder.partition(sizes[partition], partition % 2).logDir(0, places[partition]);
        }
        return Clusters.plan(builder.build(), new EvenLogDirs(Set.of()));
    }

    @Test
    void trafficGivesRelieveBrokersNoNewWork() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(0, 1000), broker(1, 1000)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(570, 0)
                .partition(33, 0)
                .partition(397, 1)
                .build();

        ReassignmentPlan justPast = Clusters.plan(map, new RelieveBrokers(1.2));

        assertThat(justPast.isEmpty()).isTrue();
        assertThat(justPast.describe()).contains("barely relieve broker 0");
        assertThat(Clusters.plan(map, new RelieveBrokers(1.15)).moves()).hasSize(1);
        ReassignmentRequest exact = ReassignmentRequest.builder(new RelieveBrokers(1.2))
                .byteTolerance(0.01)
                .build();
        assertThat(Clusters.plan(map, exact).moves()).as("the warning's remedy").hasSize(1);
    }

    @Test
    void aBrokerThatGaveALargeReplicaTakesWhatFitsNowhereElse() {
        ReplicaMap map = new ReplicaMapBuilder(IntStream.range(0, 3)
                        .mapToObj(id -> PlacementBroker.available(id, null))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(70, 0)
                .partition(70, 0)
                .partition(95, 1)
                .partition(30, 1)
                .partition(35, 2)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, new RelieveBrokers(1.1));

        assertThat(plan.after().loads()).extracting(BrokerLoad::bytes).containsExactly(100L, 95L, 105L);
        assertThat(plan.describe()).doesNotContain("stays above");
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }

    @Test
    void aReliefThatIsNotWorthItsMovesStillChecksRacks() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(
                        PlacementBroker.available(0, "a"),
                        PlacementBroker.available(1, "a"),
                        PlacementBroker.available(2, "b")))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(570, 0)
                .partition(33, 0)
                .partition(397, 1)
                .partition(500, 2)
                .partition(0, 0, 1)
                .build();

        ReassignmentPlan plan = Clusters.plan(
                map,
                ReassignmentRequest.builder(new RelieveBrokers(1.2))
                        .racks(RackRule.STRICT)
                        .build());

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.warnings()).anyMatch(warning -> warning.text().contains("two replicas in one rack (t-4)"));
        assertThat(plan.warnings()).anyMatch(warning -> warning.text().contains("barely relieve broker 0"));
    }

    private static ReassignmentPlan evenLogDirs(List<Integer> inFirst, int inSecond) {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(List.of(broker(0, 500, 500))).topic("t", Uuid.ZERO_UUID, 1);
        inFirst.forEach(size -> builder.partition(size, 0).logDir(0, 0));
        return Clusters.plan(builder.partition(inSecond, 0).logDir(0, 1).build(), new EvenLogDirs(Set.of()));
    }

    @Test
    void refusesLimitsThatMeanNothing() {
        assertThatIllegalArgumentException().isThrownBy(() -> new RelieveBrokers(0.9));
        assertThatIllegalArgumentException().isThrownBy(() -> new RelieveBrokers(Double.NaN));
        assertThatIllegalArgumentException().isThrownBy(() -> new RelieveDisks(80));
    }

    @Property(tries = 400)
    void leavesNobodyAboveTheLimitAndMovesNothingElse(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 12, 60);
        double most = 1 + cluster.random.nextInt(10) / 5.0;

        ReassignmentPlan plan = Clusters.plan(cluster.map, new RelieveBrokers(most));

        assertThat(PlanVerifier.verify(plan, cluster.map).findings())
                .as(OptimalityProperties.describe(cluster.map))
                .isEmpty();
        assertThat(plan.bound().bytes()).isGreaterThanOrEqualTo(plan.bound().bytesLowerBound());
        plan.moves().forEach(move -> assertThat(plan.bound().cut()).containsAll(move.removing()));
        if (cluster.brokers.stream().allMatch(broker -> broker.status() == PlacementBroker.Status.AVAILABLE)) {
            double share = plan.before().loads().stream()
                    .mapToLong(BrokerLoad::bytes)
                    .average()
                    .orElse(0);
            boolean warned = plan.warnings().stream().anyMatch(warning -> warning.kind() == PlanWarning.Kind.BALANCE);
            for (int broker = 0; broker < cluster.brokers.size(); broker++) {
                long before = plan.before().loads().get(broker).bytes();
                long after = plan.after().loads().get(broker).bytes();
                assertThat(after <= share * most + 1 || (warned && after <= before))
                        .isTrue();
                assertThat(after >= before || before > share * most - 1).isTrue();
            }
        }
    }

    @Property(tries = 400)
    void evensOutLogDirsOfAnyCluster(@ForAll long seed) {
        Random random = new Random(seed);
        List<PlacementBroker> brokers = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            long[] usable = random.longs(1 + random.nextInt(4), 100, 100_000).toArray();
            brokers.add(broker(id, usable));
        }
        ReplicaMapBuilder builder = new ReplicaMapBuilder(brokers).topic("t", Uuid.ZERO_UUID, 1);
        for (int partition = 0; partition < 60; partition++) {
            int one = random.nextInt(4);
            builder.partition(1 + random.nextInt(500), one, (one + 1) % 4);
            builder.logDir(0, random.nextInt(brokers.get(one).logDirs().size()));
            builder.logDir(
                    1, random.nextInt(brokers.get((one + 1) % 4).logDirs().size()));
        }
        ReplicaMap map = builder.build();

        ReassignmentPlan plan = Clusters.plan(map, new EvenLogDirs(Set.of()));

        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.bound().bytes()).isGreaterThanOrEqualTo(plan.bound().bytesLowerBound());
    }
}

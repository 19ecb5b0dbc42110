// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans on awkward clusters do no harm, or say what they do. */
class SurprisesTest {
    private static final long GIB = 1L << 30;

    @Test
    void aNearlyFullDiskReceivesOnlyWhatFitsNowhereElse() {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(disks(800, 800, 800, 100)).topic("t", Uuid.ZERO_UUID, 1);
        IntStream.range(0, 30).forEach(partition -> builder.partition(20 * GIB, partition % 3));
        ReplicaMap map = builder.build();

        assertThat(Clusters.plan(map, ReassignmentGoal.decommission(2)).after().loads())
                .extracting(BrokerLoad::replicas)
                .containsExactly(15, 15, 0, 0);
        assertThat(Clusters.plan(map, ReassignmentGoal.addBrokers(3)).describe())
                .contains("Nothing to do", "free disk space");
        ReplicaMap one = new ReplicaMapBuilder(disks(800, 100))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(20 * GIB, 0)
                .build();
        assertThat(Clusters.plan(one, ReassignmentGoal.decommission(0)).describe())
                .contains("[0] -> [1]", "may fill disks on brokers [1] beyond 85 %");
    }

    @Test
    void aLargePartitionThatStaysBlocksNoOtherMove() {
        ReplicaMap map = new ReplicaMapBuilder(disks(400, 690, 500))
                .topic("large", Uuid.ZERO_UUID, 1)
                .partition(600 * GIB, 0)
                .topic("small", Uuid.ZERO_UUID, 1)
                .partition(GIB, 1)
                .build();

        assertThat(Clusters.plan(map, ReassignmentGoal.moveTopics(Set.of("small"), 2))
                        .moves())
                .hasSize(1);
        assertThat(Clusters.plan(map, ReassignmentGoal.moveTopics(Set.of("large"), 1))
                        .problems())
                .hasOnlyElementsOfType(PlanProblem.NoRoom.class)
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "720, true", "719, false"})
    void aLargePartitionReservesAtMostATenthOfTheDiskOfAReplacement(long free, boolean fits) {
        ReplicaMapBuilder map = new ReplicaMapBuilder(disks(380, 380, free)).topic("t", Uuid.ZERO_UUID, 1);
        IntStream.of(400, 150, 60, 10).forEach(size -> map.partition(size * GIB, 0, 1));

        assertThat(Clusters.plan(map.build(), ReassignmentGoal.replaceBroker(1, 2))
                        .isExecutable())
                .isEqualTo(fits);
    }

    @Test
    void aPlanThatTakesReplicasOffAnOfflineBrokerSaysSo() {
        ReplicaMap map = Clusters.of(
                "0,2 / 1,2 / 2",
                List.of(
                        PlacementBroker.available(0, null),
                        PlacementBroker.available(1, null),
                        PlacementBroker.offline(2, null)));

        assertThat(Clusters.plan(map, ReassignmentGoal.rebalance()).describe())
                .contains("offline or not listed: [2]", "No replica of t-2 is online and in sync", "planUnclean");
        assertThat(Clusters.plan(map, ReassignmentGoal.decommission(2)).describe())
                .doesNotContain("offline or not listed");
    }

    @ParameterizedTest
    @CsvSource({"a, true", "b, false"})
    void aReplacementThatIsPassedOverIsWarnedOf(String rack, boolean warns) {
        ReplicaMap map = Clusters.of(
                "0,1",
                List.of(
                        PlacementBroker.available(0, "a"),
                        PlacementBroker.offline(1, "b"),
                        PlacementBroker.available(2, rack),
                        PlacementBroker.available(3, "b")));
        String text = Clusters.plan(map, ReassignmentGoal.replaceBroker(1, 2)).describe();

        assertThat(text.contains("other brokers than the replacement")).as(text).isEqualTo(warns);
        assertThat(text).doesNotContain("catch up");
    }

    @ParameterizedTest
    @CsvSource({"25, true", "90, false"})
    void theOtherDiskOfABrokerIsNamedIfItGetsFullOrHasRoom(long free, boolean full) {
        List<LogDirRoom> dirs = List.of(
                new LogDirRoom("/a", OptionalLong.of(5 * GIB), false, OptionalLong.of(100 * GIB)),
                new LogDirRoom("/b", OptionalLong.of(free * GIB), false, OptionalLong.of(100 * GIB)));
        ReplicaMap map = new ReplicaMapBuilder(
                        List.of(new PlacementBroker(0, null, PlacementBroker.Status.AVAILABLE, 1, dirs)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(20 * GIB, 0)
                .logDir(0, 0)
                .build();

        assertThat(Clusters.plan(map, ReassignmentGoal.emptyLogDir(0, "/a"))
                        .describe()
                        .contains("fills /b beyond 85 %"))
                .isEqualTo(full);
        assertThat(Clusters.plan(map, ReassignmentGoal.relieveDisks(0.8))
                        .describe()
                        .contains("EvenLogDirs would"))
                .isEqualTo(!full);
    }

    @Test
    void theOnlyBrokerOfANewRackIsWarnedOf() {
        ReplicaMap map = Clusters.of("0,1 / 1,2 / 2,3 / 3,4 / 4,5 / 5,0", 0, 6, node -> node == 6 ? "b" : "a");

        assertThat(Clusters.plan(map, ReassignmentGoal.addBrokers(6)).describe())
                .contains("Broker 6 gets 6 replicas, but its share is 2", "racks(IGNORE)");
    }

    @Test
    void aTrickleOfTrafficIsNotWorthACopy() {
        ReplicaMap map = Clusters.of("0 / 1 / 0 / 1", 0, 1);
        TrafficRates.Rate trickle = new TrafficRates.Rate(3, 3);
        TrafficRates rates = TrafficRates.of(Map.of(map.name(0), trickle, map.name(2), trickle));

        assertThat(Clusters.plan(
                                map,
                                ReassignmentRequest.builder(ReassignmentGoal.rebalance())
                                        .traffic(rates)
                                        .build())
                        .describe())
                .contains("Nothing to do", "bytes per second");
    }

    @Test
    void pinsAndOddCapacitiesAreNamed() {
        ReassignmentRequest request = ReassignmentRequest.builder(ReassignmentGoal.moveTopics(Set.of("t"), 1))
                .pin((topic, partition) -> partition == 0)
                .capacities(Map.of(1, 2000.0))
                .build();

        assertThat(Clusters.plan(Clusters.of("0 / 0", 0, 1), request).describe())
                .contains("Pinned partitions that stay", "from 1.0 to 2000.0");
    }

    @Test
    void growthIsAWarningOnlyIfItFallsOnFewBrokers() {
        ReplicaMap map = Plans.map(
                6, 0, IntStream.range(0, 60).mapToObj(i -> new int[] {i % 6}).toArray(int[][]::new));
        TrafficRates rates = TrafficRates.of(IntStream.range(0, 60)
                .boxed()
                .collect(Collectors.toMap(map::name, _ -> new TrafficRates.Rate(1e6, 1e6))));

        for (ReassignmentGoal goal :
                List.of(ReassignmentGoal.changeReplicationFactor(2), ReassignmentGoal.decommission(0))) {
            ReassignmentRequest.Builder request =
                    ReassignmentRequest.builder(goal).traffic(rates);

            assertThat(Clusters.plan(map, request.build()).describe()).doesNotContain("Check that it can");
            assertThat(Clusters.plan(map, request.exclude(Set.of(2, 3, 4, 5)).build())
                            .describe())
                    .contains("stores most", "receives and sends most");
        }
    }

    /** Brokers with one disk of 1,000 GiB each. */
    private static List<PlacementBroker> disks(long... freeGib) {
        return IntStream.range(0, freeGib.length)
                .mapToObj(id -> new PlacementBroker(
                        id,
                        null,
                        PlacementBroker.Status.AVAILABLE,
                        1,
                        List.of(new LogDirRoom(
                                "/data", OptionalLong.of(freeGib[id] * GIB), false, OptionalLong.of(1_000 * GIB)))))
                .toList();
    }
}

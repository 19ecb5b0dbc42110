// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several disks, unequal disks, failed disks, restarting brokers, and topics on consecutive brokers. */
class DisksAndLayoutsTest {
    private static final long GB = 1_000_000_000L;

    @Test
    void allDisksOfABrokerReceive() {
        ReplicaMapBuilder map = brokers(12, id -> withDisks(id, 12, 1000 * GB, id < 9 ? 500 * GB : 1000 * GB));
        ReplicaMap cluster = topics(map, 50, 36, 9, 10 * GB);

        assertThat(load(plan(cluster, ReassignmentGoal.addBrokers(9, 10, 11)), 9)
                        .replicas())
                .isEqualTo(450);
        assertThat(load(plan(cluster, ReassignmentGoal.replaceBroker(0, 9)), 9).replicas())
                .isEqualTo(600);
        ReassignmentPlan remove = plan(request(ReassignmentGoal.decommission(8)).exclude(Set.of(9, 10, 11)), cluster);
        assertThat(load(remove, 8).replicas()).isZero();
        assertThat(remove.moves()).allMatch(move -> move.adding().getFirst() % 3 == 2);
    }

    @Test
    void sharesFollowDiskSizesUnlessCapacitiesAreGiven() {
        ReplicaMapBuilder map = brokers(6, id -> withDisks(id, 1, (id < 3 ? 2000 : 6000) * GB, 1500 * GB));
        ReplicaMap cluster = topics(map, 10, 12, 6, GB);

        ReassignmentPlan plan = plan(request(ReassignmentGoal.rebalance()).weight(BalanceWeight.BYTES), cluster);

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(30, 30, 30, 90, 90, 90);
        assertThat(plan(request(ReassignmentGoal.rebalance()).capacities(Map.of(0, 1.0)), cluster)
                        .moves())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void anExcludedBrokerGetsNoLeaders(PlacementStrategy strategy) {
        ReplicaMap cluster = topics(brokers(6, id -> PlacementBroker.available(id, null)), 10, 12, 6, GB);
        ReplicaMap demoted =
                plan(cluster, ReassignmentGoal.evacuateLeadership(5)).after();

        for (ReassignmentGoal goal : List.of(
                ReassignmentGoal.rebalance(),
                ReassignmentGoal.decommission(4),
                ReassignmentGoal.evacuateLeadership(4))) {
            ReassignmentPlan plan = plan(request(goal).strategy(strategy).exclude(Set.of(5)), demoted);
            assertThat(load(plan, 5).leaders()).as("%s", goal).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void anOfflineBrokerIsEmptiedOnlyIfTheGoalNamesIt(PlacementStrategy strategy) {
        ReplicaMapBuilder map =
                brokers(6, id -> id == 2 ? PlacementBroker.offline(id, null) : PlacementBroker.available(id, null));
        ReplicaMap cluster = topics(map, 1, 10, 5, GB);

        assertThat(plan(request(ReassignmentGoal.decommission(4)).strategy(strategy), cluster)
                        .moves())
                .isNotEmpty()
                .allMatch(move -> move.removing().equals(List.of(4)));
        for (ReassignmentGoal goal : List.of(ReassignmentGoal.decommission(2), ReassignmentGoal.replaceBroker(2, 5))) {
            assertThat(load(plan(request(goal).strategy(strategy), cluster), 2).replicas())
                    .isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void restartingBrokersWithoutKnownRacksKeepTheirReplicasBesideADeadOne(PlacementStrategy strategy) {
        ReplicaMapBuilder map = brokers(
                8,
                id -> id >= 2 && id <= 4
                        ? PlacementBroker.offline(id, null)
                        : PlacementBroker.available(id, "r" + id % 3));
        ReplicaMap cluster = map.topic("t", Uuid.ZERO_UUID, 1)
                .partition(GB, 0, 2, 4)
                .partition(GB, 1, 2, 3)
                .build();

        ReassignmentPlan plan = plan(request(ReassignmentGoal.decommission(4)).strategy(strategy), cluster);

        assertThat(plan.moves()).singleElement().matches(move -> move.removing().equals(List.of(4)));
        assertThat(plan.describe()).contains("offline broker 2", "The rack of an offline broker is unknown");
    }

    @Test
    void thePlanChoosesLogDirsIfTheOneWithFewerReplicasHasNoRoomForAll() {
        ReplicaMapBuilder map =
                brokers(2, id -> withDisks(id, 2, 100 * GB, 15 * GB)).topic("t", Uuid.ZERO_UUID, 1);
        for (int i = 0; i < 20; i++) {
            map.partition(GB, 0).logDir(0, i % 2).partition(GB, 1).logDir(0, 0);
        }
        ReplicaMap cluster = map.build();

        assertThat(plan(cluster, ReassignmentGoal.decommission(0)).logDirMoves())
                .hasSize(20)
                .filteredOn(move -> move.logDir().equals("/d1"))
                .hasSize(10);
        assertThat(plan(cluster, ReassignmentGoal.decommission(1)).moves()).hasSize(20);
    }

    @Test
    void replicasInAFailedLogDirAreRepairedIfThereIsASource() {
        ReplicaMap cluster = brokers(3, id -> withDisks(id, 1, 100 * GB, 90 * GB))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(GB, 0, 1)
                .failedLogDir(0)
                .partition(GB, 0, 2)
                .partition(GB, 0)
                .failedLogDir(0)
                .build();

        ReassignmentPlan plan = plan(cluster, ReassignmentGoal.repairLogDirs());

        assertThat(plan.moves()).hasSize(1);
        assertThat(plan.after().replicas(0)).containsExactlyInAnyOrder(1, 2);
        assertThat(plan.warnings()).anyMatch(warning -> warning.text().contains("1 replica stays in failed log dirs"));
    }

    @Test
    void aLogDirIsEmptiedOrThePlanSaysWhyNot() {
        ReplicaMapBuilder map = brokers(1, id -> withDisks(id, 3, 100 * GB, 10 * GB));
        map.topic("t", Uuid.ZERO_UUID, 1).partition(6 * GB, 0).logDir(0, 0);
        map.partition(5 * GB, 0).logDir(0, 0).partition(20 * GB, 0).logDir(0, 1);
        ReplicaMap cluster = map.build();

        assertThat(plan(cluster, ReassignmentGoal.emptyLogDir(0, "/d0")).logDirMoves())
                .containsExactly(new LogDirMove("t", 0, 0, "/d1"), new LogDirMove("t", 1, 0, "/d2"));
        assertThat(Clusters.plan(cluster, ReassignmentGoal.emptyLogDir(0, "/d1"))
                        .problems())
                .hasExactlyElementsOfTypes(PlanProblem.NoRoom.class);
        assertThat(Clusters.plan(cluster, ReassignmentGoal.emptyLogDir(0, "/d9"))
                        .problems())
                .hasExactlyElementsOfTypes(PlanProblem.UnusableBroker.class);
    }

    @Test
    void anEvenClusterWithTopicsOnConsecutiveBrokersStays() {
        ReplicaMap cluster = topics(brokers(60, id -> PlacementBroker.available(id, null)), 300, 12, 60, 10 * GB);

        assertThat(plan(cluster, ReassignmentGoal.rebalance()).bound().moves()).isZero();
        assertThat(plan(request(ReassignmentGoal.rebalance()).traffic(ratesBySize(cluster)), cluster)
                        .bound()
                        .moves())
                .isZero();
    }

    @Test
    void newBrokersDoNotCollectTheSmallTopics() {
        ReplicaMapBuilder map = brokers(33, id -> PlacementBroker.available(id, "r" + id % 3));
        for (int topic = 0; topic < 300; topic++) {
            map.topic("t" + (100 + topic), Uuid.ZERO_UUID, 2);
            for (int i = 0; i < (topic < 60 ? 3 : 6); i++) {
                map.partition(topic < 60 ? GB : (20 + topic / 30 * 7) * GB, consecutive(topic + 3 * i, 30));
            }
        }

        ReplicaMap after =
                plan(map.build(), ReassignmentGoal.addBrokers(30, 31, 32)).after();

        // Each old broker had 18 of them.
        assertThat(List.of(30, 31, 32))
                .allSatisfy(broker -> assertThat(IntStream.range(0, 180)
                                .filter(partition -> after.replicas(partition).contains(broker))
                                .count())
                        .isBetween(14L, 20L));
    }

    @Test
    @Tag("sweep")
    void newBrokersOfALargeClusterAreFilledWithRates() {
        Random random = new Random(1);
        ReplicaMapBuilder map = brokers(99, id -> PlacementBroker.available(id, "r" + id % 3));
        for (int topic = 0; topic < 13_000; topic++) {
            map.topic("t" + (100_000 + topic), Uuid.ZERO_UUID, 2);
            long size = (long) (8.64 * GB * Math.exp(1.5 * random.nextGaussian()));
            int first = random.nextInt(90);
            for (int i = 0; i < 4; i++) {
                map.partition(size, consecutive(first + 4 * i, 90));
            }
        }
        ReplicaMap cluster = map.build();
        ReassignmentGoal goal =
                ReassignmentGoal.addBrokers(IntStream.range(90, 99).toArray());

        ReassignmentPlan plan = plan(request(goal).traffic(ratesBySize(cluster)), cluster);

        assertThat(plan.after().loads().subList(90, 99))
                .allSatisfy(
                        load -> assertThat(load.replicas() / (156_000 / 99.0)).isBetween(0.85, 1.15));
    }

    private static TrafficRates ratesBySize(ReplicaMap cluster) {
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        for (int partition = 0; partition < cluster.partitionCount(); partition++) {
            double rate = cluster.size(partition) / 86_400.0;
            rates.put(cluster.name(partition), new TrafficRates.Rate(rate, 2 * rate));
        }
        return TrafficRates.of(rates);
    }

    private static PlacementBroker withDisks(int id, int disks, long total, long free) {
        List<LogDirRoom> dirs = IntStream.range(0, disks)
                .mapToObj(dir -> new LogDirRoom("/d" + dir, OptionalLong.of(free), false, OptionalLong.of(total)))
                .toList();
        return new PlacementBroker(id, "r" + id % 3, PlacementBroker.Status.AVAILABLE, 1, dirs);
    }

    private static ReplicaMapBuilder brokers(int count, IntFunction<PlacementBroker> broker) {
        return new ReplicaMapBuilder(IntStream.range(0, count).mapToObj(broker).toList());
    }

    private static ReplicaMap topics(ReplicaMapBuilder map, int topics, int partitions, int brokers, long size) {
        for (int topic = 0; topic < topics; topic++) {
            map.topic("t" + (100 + topic), Uuid.ZERO_UUID, 2);
            for (int partition = 0; partition < partitions; partition++) {
                map.partition(size, consecutive(topic + partition, brokers));
            }
        }
        return map.build();
    }

    private static int[] consecutive(int first, int brokers) {
        return new int[] {first % brokers, (first + 1) % brokers, (first + 2) % brokers};
    }

    private static ReassignmentRequest.Builder request(ReassignmentGoal goal) {
        return ReassignmentRequest.builder(goal);
    }

    private static ReassignmentPlan plan(ReplicaMap cluster, ReassignmentGoal goal) {
        return plan(request(goal), cluster);
    }

    private static ReassignmentPlan plan(ReassignmentRequest.Builder request, ReplicaMap cluster) {
        ReassignmentPlan plan = ReassignmentPlanner.plan("c", cluster, request.build());
        assertThat(plan.problems()).isEmpty();
        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
        return plan;
    }

    private static BrokerLoad load(ReassignmentPlan plan, int broker) {
        return plan.after().loads().get(broker);
    }
}

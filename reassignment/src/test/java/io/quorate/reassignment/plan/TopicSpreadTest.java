// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static io.quorate.reassignment.plan.ReassignmentGoal.addBrokers;
import static io.quorate.reassignment.plan.ReassignmentGoal.moveTopics;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TopicSpreadTest {
    private static final long GIB = 1L << 30;

    @Test
    void theWorkedExampleHolds() {
        ReassignmentPlan plan = Clusters.plan(striped(3, 4, 4, 10 * GIB, 0), addBrokers(3));

        for (int topic = 0; topic < 2; topic++) {
            assertThat(replicas(plan, topic)).containsExactly(3, 3, 3, 3);
            assertThat(leaders(plan, topic)).containsExactly(1, 1, 1, 1);
        }
        assertThat(plan.describe())
                .contains(
                        "6 replicas to copy, 30.0 GiB; the lower bound for this balance is 6 replicas and 30.0 GiB.",
                        "The plan balances each topic's replicas and leaders, and the brokers' replica counts.",
                        "       3    0 -> 6   0 -> 2       0 B -> 30.0 GiB",
                        "The plan copies 30.0 GiB between brokers, 25 % of the 120 GiB that they store.",
                        "At 50 MB/s, the busiest broker needs at least 11 min for its 30.0 GiB.",
                        "Most data is copied for t0 (30.0 GiB, 100 %).");
    }

    @ParameterizedTest
    @EnumSource
    void newBrokersGetTheirShareOfEachTopic(BalanceWeight weight) {
        ReassignmentPlan plan = Clusters.plan(
                striped(6, 9, 36, 5 * GIB, 4 * GIB, 2 * GIB, 0),
                ReassignmentRequest.builder(addBrokers(6, 7, 8)).weight(weight).build());

        for (int topic = 0; topic < 4; topic++) {
            assertThat(replicas(plan, topic)).containsOnly(12);
            assertThat(leaders(plan, topic)).containsOnly(4);
        }
        assertThat(plan.bound().gap()).isZero();
        assertThat(plan.warnings()).isEmpty();
    }

    @Test
    void oneTopicInScopeIsSpreadAndDoesNotFillTheNewBrokersAlone() {
        ReassignmentPlan plan = Clusters.plan(
                striped(6, 9, 36, GIB, GIB, GIB, GIB),
                ReassignmentRequest.builder(addBrokers(6, 7, 8))
                        .topics("t0"::equals)
                        .build());

        assertThat(replicas(plan, 0)).containsOnly(12);
        assertThat(leaders(plan, 0)).containsOnly(4);
        assertThat(plan.warnings()).singleElement().asString().contains("out of scope");
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void bytesReachTheTolerance(PlacementStrategy strategy) {
        ReplicaMapBuilder map = new ReplicaMapBuilder(brokers(4, 1)).topic("t", Uuid.ZERO_UUID, 2);
        new Random(1).longs(400, GIB, 2 * GIB).forEach(size -> map.partition(size, 0, 1, 2));

        ReassignmentPlan plan = Clusters.plan(
                map.build(),
                ReassignmentRequest.builder(addBrokers(3))
                        .weight(BalanceWeight.BYTES)
                        .strategy(strategy)
                        .build());

        double share =
                plan.after().loads().stream().mapToLong(BrokerLoad::bytes).sum() / 4.0;
        assertThat(plan.after().loads().get(3).bytes() / share).isBetween(0.95, 1.05);
        assertThat(plan.warnings()).isEmpty();
    }

    @Test
    void evenTotalsDoNotHideTopicsThatArePiledUp() {
        ReplicaMapBuilder map = new ReplicaMapBuilder(brokers(2, 1));
        for (int topic = 0; topic < 2; topic++) {
            map.topic("t" + topic, Uuid.ZERO_UUID, 1)
                    .partition(0, topic, 1 - topic)
                    .partition(0, topic, 1 - topic);
        }

        ReassignmentPlan plan = Clusters.plan(map.build(), ReassignmentGoal.balanceLeaders());

        assertThat(leaders(plan, 0)).containsExactly(1, 1);
        assertThat(leaders(plan, 1)).containsExactly(1, 1);
    }

    @Test
    void leadershipIsHandedAlongAChain() {
        ReassignmentPlan plan =
                Clusters.plan(Clusters.of("0,1 / 0,1 / 1,2 / 2,3", 0, 3), ReassignmentGoal.balanceLeaders());

        assertThat(Clusters.leaders(plan)).containsExactly(1, 1, 1, 1);
    }

    @Test
    void replicasThatMustMoveAreSpreadByTopic() {
        ReplicaMap map = striped(9, 9, 36, GIB, 0);

        ReassignmentPlan out = Clusters.plan(map, ReassignmentGoal.decommission(6, 7, 8));
        ReassignmentPlan fewer = Clusters.plan(map, ReassignmentGoal.changeReplicationFactor(2));

        for (int topic = 0; topic < 2; topic++) {
            assertThat(replicas(out, topic)).containsExactly(18, 18, 18, 18, 18, 18, 0, 0, 0);
            assertThat(replicas(fewer, topic)).containsOnly(8);
        }
        assertThat(out.bound().moves()).isEqualTo(72);
        assertThat(fewer.bound().moves()).isZero();
    }

    @Test
    void topicsMoveOntoTheNamedBrokersOnly() {
        ReplicaMap map = striped(6, 9, 36, GIB, GIB);

        ReassignmentPlan plan = Clusters.plan(map, moveTopics(Set.of("t1"), 3, 4, 5, 6, 7, 8));

        assertThat(replicas(plan, 1)).containsExactly(0, 0, 0, 18, 18, 18, 18, 18, 18);
        assertThat(leaders(plan, 1)).containsExactly(0, 0, 0, 6, 6, 6, 6, 6, 6);
        assertThat(plan.moves()).allMatch(move -> move.partition().topic().equals("t1"));
        assertThat(plan.bound().moves()).isEqualTo(54);
        assertThat(plan.warnings()).isEmpty();
        assertThat(Clusters.plan(map, moveTopics(Set.of("t1", "typo"), 3, 4, 99))
                        .describe())
                .contains("typo", "Broker 99");
        assertThat(Clusters.plan(map, moveTopics(Set.of("t1"), 3, 4)).problems())
                .singleElement()
                .isInstanceOf(PlanProblem.TooFewBrokers.class);
    }

    @Test
    void leaderChangesComeBeforeCopies() {
        ReplicaMap map = striped(3, 3, 6, GIB);
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        IntStream.range(0, 6)
                .forEach(partition -> rates.put(
                        map.name(partition),
                        new TrafficRates.Rate(0, partition % 3 == 0 ? 2e6 : partition == 1 ? 2e6 : 0)));

        ReassignmentPlan plan = Clusters.plan(
                map, withRates(ReassignmentGoal.rebalance(), rates).build());

        assertThat(plan.bound().moves()).isZero();
        assertThat(TrafficRates.of(rates).byBroker(plan.after())).allMatch(broker -> broker.bytesOut() == 2e6);
        assertThat(plan.describe()).contains("bytes out/s", "3.81 MiB -> 1.91 MiB");
    }

    @Test
    void ratesThatDoNotFitTheClusterAreReported() {
        ReplicaMap map = striped(3, 4, 4, GIB, GIB);
        TrafficRates.Rate busy = new TrafficRates.Rate(1e6, 1e6);
        var foreign = Map.of(new TopicPartition("other", 0), busy);
        var partial = Map.of(new TopicPartition("t0", 0), busy, new TopicPartition("typo", 0), busy);

        assertThat(Clusters.plan(map, withRates(addBrokers(3), foreign).build()).problems())
                .singleElement()
                .asString()
                .contains("no rate matches a partition of this cluster (1 rate given)");
        assertThat(Clusters.plan(map, withRates(addBrokers(3), partial).build()).describe())
                .contains(
                        "No traffic rate for 7 of 8 partitions",
                        "No matching partition for 1 of 2",
                        "still sends 4.0 times its share");
        assertThat(Clusters.plan(
                                map,
                                ReassignmentRequest.builder(addBrokers(3))
                                        .strategy(PlacementStrategy.TRAFFIC_ONLY)
                                        .build())
                        .problems())
                .singleElement()
                .asString()
                .contains("needs rates");
    }

    @Test
    void theWarningOfABusyBrokerDescribesThePlanAndNotADiscardedSearch() {
        Random random = new Random(1);
        int warned = 0;
        for (int round = 0; round < 300; round++) {
            ReplicaMap map = striped(4, 4, 2 + round % 4, GIB, GIB);
            Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
            IntStream.range(0, map.partitionCount())
                    .forEach(partition -> rates.put(
                            map.name(partition), new TrafficRates.Rate(0, 1e7 * Math.pow(random.nextDouble(), 3))));

            ReassignmentPlan plan = Clusters.plan(
                    map, withRates(ReassignmentGoal.rebalance(), rates).build());

            List<TrafficRates.BrokerTraffic> brokers = TrafficRates.of(rates).byBroker(plan.after());
            TrafficRates.BrokerTraffic busiest =
                    Collections.max(brokers, Comparator.comparingDouble(TrafficRates.BrokerTraffic::bytesOut));
            double share = brokers.stream()
                    .mapToDouble(TrafficRates.BrokerTraffic::bytesOut)
                    .average()
                    .orElseThrow();
            if (busiest.bytesOut() > 1.2 * share) {
                warned++;
                assertThat(plan.describe())
                        .contains(String.format(
                                Locale.ROOT,
                                "Broker %d still sends %.1f times",
                                busiest.broker(),
                                busiest.bytesOut() / share));
            } else {
                assertThat(plan.describe()).doesNotContain("still sends");
            }
        }
        assertThat(warned).isPositive();
    }

    private static ReassignmentRequest.Builder withRates(
            ReassignmentGoal goal, Map<TopicPartition, TrafficRates.Rate> rates) {
        return ReassignmentRequest.builder(goal).traffic(TrafficRates.of(rates));
    }

    /** One topic for each size, with three replicas on consecutive brokers of the first {@code used}. */
    private static ReplicaMap striped(int used, int all, int partitions, long... sizes) {
        ReplicaMapBuilder map = new ReplicaMapBuilder(brokers(all, all % 3 == 0 ? 3 : 1));
        for (int topic = 0; topic < sizes.length; topic++) {
            map.topic("t" + topic, Uuid.ZERO_UUID, 1);
            for (int first = topic; first < topic + partitions; first++) {
                map.partition(sizes[topic], first % used, (first + 1) % used, (first + 2) % used);
            }
        }
        return map.build();
    }

    private static List<PlacementBroker> brokers(int count, int racks) {
        return IntStream.range(0, count)
                .mapToObj(id -> PlacementBroker.available(id, "r" + id % racks))
                .toList();
    }

    private static int[] replicas(ReassignmentPlan plan, int topic) {
        return count(plan.after(), topic, Integer.MAX_VALUE);
    }

    private static int[] leaders(ReassignmentPlan plan, int topic) {
        return count(plan.after(), topic, 1);
    }

    static int[] count(ReplicaMap map, int topic, int positions) {
        int[] counts = new int[map.brokers().size()];
        IntStream.range(0, map.partitionCount())
                .filter(partition -> map.topicOf(partition) == topic)
                .forEach(partition ->
                        map.replicas(partition).stream().limit(positions).forEach(broker -> counts[broker]++));
        return counts;
    }
}

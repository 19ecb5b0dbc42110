// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plans beside failed log dirs, excluded brokers, and large or full disks. */
class NoHarmTest {
    private static final long GIB = 1L << 30;

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void aFailedReplicaDoesNotBecomeThePreferredLeader(PlacementStrategy strategy) {
        ReplicaMapBuilder map = topic(2, id -> PlacementBroker.available(id, null));
        for (int i = 0; i < 4; i++) {
            map.partition(GIB, 0, 1).partition(GIB, 0, 1).failedLogDir(1);
        }
        ReplicaMap cluster = map.build();

        for (ReassignmentGoal goal : List.of(
                ReassignmentGoal.balanceLeaders(),
                ReassignmentGoal.rebalance(),
                ReassignmentGoal.evacuateLeadership(0))) {
            ReplicaMap after = plan(request(goal).strategy(strategy), cluster).after();
            assertThat(IntStream.range(0, 8)
                            .map(i -> after.replicas(i).getFirst())
                            .toArray())
                    .as("%s", goal)
                    .containsExactly(1, 0, 1, 0, 1, 0, 1, 0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void aLowerFactorDropsAFailedPreferredLeader(PlacementStrategy strategy) {
        ReplicaMap cluster = topic(3, id -> PlacementBroker.available(id, null))
                .partition(GIB, 1, 0, 2)
                .failedLogDir(0)
                .build();

        ReassignmentPlan plan =
                plan(request(ReassignmentGoal.changeReplicationFactor(2)).strategy(strategy), cluster);

        assertThat(plan.after().replicas(0)).containsExactly(0, 2);
    }

    @Test
    void aRebalanceMovesFailedReplicasAndNotHealthyOnes() {
        ReplicaMapBuilder map = topic(3, id -> PlacementBroker.available(id, null));
        for (int i = 0; i < 4; i++) {
            map.partition(GIB, 0, 2).partition(GIB, 1, 2);
        }
        map.partition(GIB, 0, 2).failedLogDir(1).partition(GIB, 1, 2).failedLogDir(1);
        map.partition(GIB, 0, 1).partition(GIB, 1, 0);

        ReplicaMap after =
                plan(request(ReassignmentGoal.rebalance()), map.build()).after();

        assertThat(IntStream.range(0, 12)
                        .filter(i -> after.replicas(i).contains(2))
                        .toArray())
                .containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void aPartitionOnEveryBrokerDoesNotBlockTheRepairOfOthers() {
        ReplicaMapBuilder map = topic(3, id -> PlacementBroker.available(id, null));
        map.partition(GIB, 0, 1, 2).failedLogDir(2).partition(GIB, 0, 2).failedLogDir(1);

        ReassignmentPlan plan = plan(request(ReassignmentGoal.repairLogDirs()), map.build());

        assertThat(plan.moves()).hasSize(1);
        assertThat(plan.after().replicas(1)).containsExactlyInAnyOrder(0, 1);
        assertThat(plan.describe()).contains("add a broker", "every eligible broker already has a replica");
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void anExcludedBrokerKeepsItsLeaders(PlacementStrategy strategy) {
        ReplicaMap cluster = onSixBrokers(topic(7, id -> PlacementBroker.available(id, null)));

        ReassignmentPlan plan = plan(
                request(ReassignmentGoal.decommission(0)).strategy(strategy).exclude(Set.of(1, 2, 3, 4, 5)), cluster);

        assertThat(plan.after().loads()).extracting(BrokerLoad::leaders).containsExactly(0, 10, 10, 10, 10, 10, 10);
        assertThat(plan(
                                request(ReassignmentGoal.balanceLeaders())
                                        .strategy(strategy)
                                        .exclude(Set.of(5)),
                                cluster)
                        .moves())
                .isEmpty();
    }

    @Test
    void aPlanSaysWhenLargerDisksAttractTraffic() {
        ReplicaMap cluster = onSixBrokers(topic(6, id -> withDisk(id, id == 5 ? 4000 : 1000, 30)));
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        IntStream.range(0, 60).forEach(i -> rates.put(cluster.name(i), new TrafficRates.Rate(1e6, 2e6)));
        ReassignmentRequest.Builder request = request(ReassignmentGoal.rebalance());

        assertThat(plan(request, cluster).describe()).contains("larger disks leads", "capacities(...)");
        assertThat(plan(request.traffic(TrafficRates.of(rates)), cluster).describe())
                .contains("larger disks receives and sends", "capacities(...)");
        assertThat(plan(request.capacities(Map.of(5, 4.0)), cluster).describe()).doesNotContain("capacities(...)");
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void aSmallCopyToAFullDiskIsNamed(PlacementStrategy strategy) {
        ReplicaMapBuilder map = topic(2, id -> withDisk(id, 1000, id == 0 ? 5 : 970));

        assertThat(plan(
                                request(ReassignmentGoal.decommission(0)).strategy(strategy),
                                map.partition(5 * GIB, 0).build())
                        .describe())
                .contains("may fill disks on brokers [1] beyond 85 %");
    }

    @Test
    void evenBytesAreNotGivenUpForEvenCounts() {
        ReplicaMapBuilder map = topic(3, id -> withDisk(id, 400, 300));
        int[] counts = {10, 4, 6};
        for (int broker = 0; broker < counts.length; broker++) {
            for (int i = 0; i < counts[broker]; i++) {
                map.partition(300 * GIB / counts[broker], broker);
            }
        }

        assertThat(plan(request(ReassignmentGoal.rebalance()).weight(BalanceWeight.BYTES), map.build())
                        .moves())
                .isEmpty();
    }

    private static PlacementBroker withDisk(int id, long total, long used) {
        LogDirRoom dir =
                new LogDirRoom("/d", OptionalLong.of((total - used) * GIB), false, OptionalLong.of(total * GIB));
        return new PlacementBroker(id, null, PlacementBroker.Status.AVAILABLE, 1, List.of(dir));
    }

    private static ReplicaMapBuilder topic(int brokers, IntFunction<PlacementBroker> broker) {
        return new ReplicaMapBuilder(
                        IntStream.range(0, brokers).mapToObj(broker).toList())
                .topic("t", Uuid.ZERO_UUID, 1);
    }

    private static ReplicaMap onSixBrokers(ReplicaMapBuilder map) {
        for (int i = 0; i < 60; i++) {
            map.partition(GIB, i % 6, (i + 1) % 6, (i + 2) % 6);
        }
        return map.build();
    }

    private static ReassignmentRequest.Builder request(ReassignmentGoal goal) {
        return ReassignmentRequest.builder(goal);
    }

    private static ReassignmentPlan plan(ReassignmentRequest.Builder request, ReplicaMap cluster) {
        ReassignmentPlan plan = ReassignmentPlanner.plan("c", cluster, request.build());
        assertThat(plan.problems()).isEmpty();
        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
        return plan;
    }
}

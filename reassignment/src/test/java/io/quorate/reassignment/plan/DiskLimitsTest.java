// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which bytes count for a disk, and which moves may take it beyond 85 %. All disks have 1,000 GB. */
class DiskLimitsTest {
    private static final long GB = 1_000_000_000L;
    private static final TopicPartition COPYING = new TopicPartition("t", 0);
    private static final TopicPartition OTHER = new TopicPartition("t", 1);

    @ParameterizedTest
    @EnumSource(BalanceWeight.class)
    void balancingTotalsStopsBeforeHighUsage(BalanceWeight weight) {
        ReplicaMap map = fourReplicasBesideADiskAt80Percent();

        ReassignmentPlan plan = Clusters.plan(map, byTotals(weight).build());

        assertThat(plan.moves()).hasSize(1);
        assertThat(plan.warnings()).extracting(PlanWarning::kind).contains(PlanWarning.Kind.BALANCE);
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(BalanceWeight.class)
    void theBrokerCapMayTakeADiskToHighUsageWithAWarning(BalanceWeight weight) {
        ReassignmentPlan plan = Clusters.plan(
                fourReplicasBesideADiskAt80Percent(),
                byTotals(weight).maxReplicasPerBroker(2).build());

        assertThat(plan.moves()).hasSize(2);
        assertThat(plan.warnings()).anyMatch(warning -> warning.text().contains("beyond 85 %"));
    }

    @Test
    void evenCountsAreNoReasonToRedirectAForcedMoveToANearlyFullDisk() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(0, 900), broker(1, 900), broker(2, 200)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(90 * GB, 0)
                .partition(GB, 1)
                .partition(GB, 1)
                .build();

        ReassignmentPlan plan = Clusters.plan(
                map,
                ReassignmentRequest.builder(ReassignmentGoal.decommission(0))
                        .strategy(PlacementStrategy.TOTALS_ONLY)
                        .weight(BalanceWeight.COUNT)
                        .build());

        assertThat(plan.after().replicas(0)).containsExactly(1);
    }

    @Test
    void aReplicaInAFailedLogDirDoesNotRelieveTheHealthyOne() {
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(0, 170), broker(1, 700), broker(2, 900)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(30 * GB, 0, 1)
                .failedLogDir(0)
                .partition(50 * GB, 0, 1)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, ReassignmentRequest.of(ReassignmentGoal.relieveDisks(0.8)));

        assertThat(plan.moves()).extracting(PartitionMove::partition).containsExactly(OTHER);
    }

    @Test
    void theRestOfACopyInFlightIsNotFreeSpace() {
        assertThat(freeGbOfReceiver(dir("/a", 500, Map.of()), dir("/b", 500, Map.of(COPYING, 30 * GB))))
                .containsExactly(500L, 330L);
        assertThat(freeGbOfReceiver(dir("/a", 100, Map.of(COPYING, 30 * GB)))).containsExactly(0L);
    }

    @Test
    void aCopyThatHasNotStartedCountsForTheLogDirWithTheFewestReplicas() {
        assertThat(freeGbOfReceiver(dir("/a", 500, Map.of(OTHER, GB)), dir("/b", 500, Map.of())))
                .containsExactly(500L, 300L);
    }

    /** Broker 2 has these log dirs, and is receiving a partition of 200 GB from broker 1. */
    private static List<Long> freeGbOfReceiver(LogDir... dirs) {
        ClusterState state = States.withTopic(States.cluster(1, 2), "t", List.of(1), List.of(2));
        state = States.reassigning(state, COPYING, List.of(2), List.of());
        state = States.withLogDirs(state, 1, dir("/a", 800, Map.of(COPYING, 200 * GB)));
        ReplicaMap map = ReplicaMap.of(States.withLogDirs(state, 2, dirs));
        assertThat(map.brokers().get(0).logDirs().getFirst().usableBytes()).hasValue(800 * GB);
        return map.brokers().get(1).logDirs().stream()
                .map(dir -> dir.usableBytes().orElseThrow() / GB)
                .toList();
    }

    private static ReplicaMap fourReplicasBesideADiskAt80Percent() {
        ReplicaMapBuilder map =
                new ReplicaMapBuilder(List.of(broker(0, 800), broker(1, 200))).topic("t", Uuid.ZERO_UUID, 1);
        for (int partition = 0; partition < 4; partition++) {
            map.partition(40 * GB, 0);
        }
        return map.build();
    }

    private static ReassignmentRequest.Builder byTotals(BalanceWeight weight) {
        return ReassignmentRequest.builder(ReassignmentGoal.rebalance())
                .strategy(PlacementStrategy.TOTALS_ONLY)
                .weight(weight);
    }

    private static PlacementBroker broker(int id, long freeGb) {
        LogDirRoom dir = new LogDirRoom("/a", OptionalLong.of(freeGb * GB), false, OptionalLong.of(1000 * GB));
        return new PlacementBroker(id, null, PlacementBroker.Status.AVAILABLE, 1, List.of(dir));
    }

    private static LogDir dir(String path, long freeGb, Map<TopicPartition, Long> sizes) {
        return new LogDir(path, Optional.empty(), Optional.of(new LogDir.Space(1000 * GB, freeGb * GB)), sizes);
    }
}

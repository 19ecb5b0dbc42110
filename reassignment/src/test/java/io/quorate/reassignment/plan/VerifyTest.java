// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** What {@link PlanVerifier} makes of disk limits, strict racks, and bounds that are not about all brokers and topics. */
class VerifyTest {
    private static final long GIB = 1L << 30;

    @Test
    void acceptsADiskReliefByCountInWhichARelievedBrokerAlsoReceives() {
        ReplicaMap cluster = new ReplicaMapBuilder(List.of(broker(0, 900, 100), broker(1, 900, 190)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(20 * GIB, 0)
                .logDir(0, 1)
                .partition(20 * GIB, 1)
                .logDir(0, 1)
                .build();
        var request =
                ReassignmentRequest.builder(ReassignmentGoal.relieveDisks(0.8)).weight(BalanceWeight.COUNT);

        ReassignmentPlan plan = ReassignmentPlanner.plan("", cluster, request.build());

        assertThat(plan.moves()).hasSize(2);
        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
    }

    @Test
    void findsAReceiverThatPassesTheLimitOfADiskRelief() {
        List<PlacementBroker> brokers = List.of(broker(0, 100), broker(1, 210));
        ReplicaMap before = new ReplicaMapBuilder(brokers)
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(20 * GIB, 0)
                .build();
        ReplicaMap after = new ReplicaMapBuilder(brokers)
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(20 * GIB, 1)
                .build();

        assertThat(PlanVerifier.verify(Plans.of(ReassignmentGoal.relieveDisks(0.8), before, after, 0), before)
                        .findings())
                .singleElement()
                .asString()
                .startsWith("Broker 1 would receive");
    }

    @Test
    void acceptsAChangeOfTheFactorThatLeavesAnotherTopicCrowded() {
        ReplicaMap cluster = new ReplicaMapBuilder(Plans.map(4, 2, new int[0][]).brokers())
                .topic("crowded", Uuid.ZERO_UUID, 1)
                .partition(GIB, 0, 2)
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(GIB, 1)
                .build();
        var request = ReassignmentRequest.builder(ReassignmentGoal.changeReplicationFactor("t", 2))
                .movement(MovementPolicy.FULL_BALANCE);

        ReassignmentPlan plan = ReassignmentPlanner.plan("", cluster, request.build());

        assertThat(plan.moves()).hasSize(1);
        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
    }

    @Test
    void findsAPartitionThatAStrictPlanCrowds() {
        ReplicaMap before = Plans.map(4, 2, new int[][] {{0, 1}});
        var request =
                ReassignmentRequest.builder(ReassignmentGoal.explicitTarget(TargetReplicas.of("t", 0, List.of(0, 2))));
        ReassignmentPlan lenient = ReassignmentPlanner.plan("", before, request.build());
        ReassignmentPlan strict = new ReassignmentPlan(
                "",
                request.racks(RackRule.STRICT).build(),
                before,
                lenient.after(),
                new ReassignmentPlan.Explanation(
                        lenient.bound(), lenient.reasons(), List.of(), List.of(), List.of(), lenient.whyEmpty()));

        assertThat(PlanVerifier.verify(strict, before).findings())
                .containsExactly("t-0 gets two replicas in one rack: [0, 2] is [r0, r0]");
    }

    /** A broker with one disk of 1,000 GiB for each amount of free GiB. */
    private static PlacementBroker broker(int id, long... freeGib) {
        List<LogDirRoom> dirs = new ArrayList<>();
        for (long free : freeGib) {
            dirs.add(
                    new LogDirRoom("/" + dirs.size(), OptionalLong.of(free * GIB), false, OptionalLong.of(1000 * GIB)));
        }
        return new PlacementBroker(id, null, PlacementBroker.Status.AVAILABLE, 1, dirs);
    }
}

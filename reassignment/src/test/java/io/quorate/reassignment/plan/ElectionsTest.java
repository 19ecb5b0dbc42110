// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import io.quorate.reassignment.report.ReassignmentReport;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** After a restart of broker 2, broker 1 leads both partitions. */
class ElectionsTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final ClusterState even = States.withTopic(States.cluster(1, 2), "orders", List.of(1, 2), List.of(2, 1));
    private final ClusterState restarted = States.edit(even, SECOND, partition -> partition.leader(1));

    @Test
    void aPlanThatOnlyElectsIsNotEmpty() {
        ReassignmentPlan plan = plan(restarted, ReassignmentGoal.balanceLeaders());

        assertThat(plan.isEmpty()).isFalse();
        assertThat(plan.whyEmpty()).isEmpty();
        assertThat(plan.moves()).isEmpty();
        assertThat(PlanVerifier.verify(plan, plan.before()).findings()).isEmpty();
        assertThat(plan.describe())
                .isEqualTo("The run elects the preferred leader of 1 partition.\n  orders-1: broker 2");
        ReassignmentReport report = ReassignmentReport.of(plan);
        assertThat(List.of(report.describe(), report.html()))
                .allSatisfy(text ->
                        assertThat(text).contains("1 leader to elect", "Broker 2 becomes the leader of 1 partition"));
        assertThat(plan(even, ReassignmentGoal.balanceLeaders()).describe()).startsWith("Nothing to do");
    }

    @Test
    void anEvacuationElectsWhereverItsBrokersLead() {
        assertThat(plan(restarted, ReassignmentGoal.evacuateLeadership(1)).elections())
                .isEqualTo(Map.of(FIRST, 2, SECOND, 2));
        assertThat(plan(restarted, ReassignmentGoal.evacuateLeadership(2)).elections())
                .isEmpty();
    }

    @Test
    void otherGoalsElectOnlyWhereTheyChangeThePreferredLeader() {
        assertThat(plan(
                                restarted,
                                ReassignmentGoal.explicitTarget(
                                        new TargetReplicas("orders", 0, List.of(2, 1), List.of())))
                        .elections())
                .isEqualTo(Map.of(FIRST, 2));
        assertThat(plan(restarted, ReassignmentGoal.rebalance()).describe())
                .contains("Nothing to do", "BalanceLeaders");
        assertThat(plan(even, ReassignmentGoal.rebalance()).warnings()).isEmpty();
    }

    @Test
    void pinnedAndOutOfScopePartitionsKeepTheirLeaders() {
        assertThat(List.of(
                        ReassignmentRequest.builder(ReassignmentGoal.balanceLeaders())
                                .pin((topic, index) -> index == 1),
                        ReassignmentRequest.builder(ReassignmentGoal.balanceLeaders())
                                .topics(topic -> false)))
                .allMatch(request ->
                        ReassignmentPlanner.plan(restarted, request.build()).isEmpty());
    }

    @Test
    void aPreferredLeaderThatIsOutOfSyncGetsAWarningInstead() {
        ClusterState lagging =
                States.edit(even, SECOND, partition -> partition.leader(1).isr(List.of(1)));

        assertThat(plan(lagging, ReassignmentGoal.balanceLeaders()).describe())
                .contains("Nothing to do", "cannot be elected");
    }

    @Test
    void aStoredPlanSurvivesLeaderChangesAndShowsTheCurrentElections() {
        ReassignmentPlan idle = plan(even, ReassignmentGoal.balanceLeaders());
        ReassignmentPlan electing = plan(restarted, ReassignmentGoal.balanceLeaders());

        assertThat(electing.fingerprint()).isEqualTo(idle.fingerprint());
        assertThat(Tickets.restore(idle.toJson(), restarted).elections()).isEqualTo(Map.of(SECOND, 2));
        assertThat(Tickets.restore(electing.toJson(), even).isEmpty()).isTrue();
    }

    private static ReassignmentPlan plan(ClusterState state, ReassignmentGoal goal) {
        return ReassignmentPlanner.plan(state, ReassignmentRequest.of(goal));
    }
}

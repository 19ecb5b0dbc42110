// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Success means that the goal holds on the cluster. */
class GoalReachedTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final ReassignmentGoal DRAIN = new ReassignmentGoal.Decommission(Set.of(1));
    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 1, List.of(List.of(1, 2), List.of(2, 1)))
            .topic("ledger", 1, List.of(List.of(1, 2)));

    static List<ReassignmentGoal> goalsThatCopy() {
        return List.of(
                DRAIN,
                new ReassignmentGoal.AddBrokers(Set.of(3, 4)),
                new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("orders", 3)),
                new ReassignmentGoal.ExplicitTarget(List.of(TargetReplicas.of("orders", 0, List.of(1, 3)))));
    }

    @ParameterizedTest
    @MethodSource("goalsThatCopy")
    void aKilledToolThatPlansAgainFinishesItsCopiesUnderTheThrottle(ReassignmentGoal goal) {
        cluster.allowingAtOnce(2).copying(0);
        rig.with(builder -> builder.allReplicasAtOnce());
        ReassignmentPlan first = Plans.observed(cluster, goal);
        for (int kills = 0; kills < 2; kills++) {
            rig.atFirstFlight(CallFault.kill());
            assertThatThrownBy(() -> run(goal)).isInstanceOf(CallFault.Killed.class);
            assertThat(cluster.throttles.set()).isNotEmpty();
        }
        rig.atFirstFlight(() -> cluster.copying(40));

        run(goal).throwIfFailed();

        assertThat(first.moves())
                .isNotEmpty()
                .allSatisfy(move -> assertThat(cluster.replicas()).containsEntry(move.partition(), move.to()));
        assertThat(cluster.submitted())
                .as("no copy is cancelled or started twice")
                .isEqualTo(first.moves().size());
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aStalePlanDoesNotLowerAReplicationFactor() {
        ReassignmentPlan old = Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 3)));
        rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 2, 3)))).throwIfFailed();

        assertThatThrownBy(rig.run(cluster, old)::throwIfFailed).hasMessageContaining("orders-0 drifted");
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2, 3);
    }

    @Test
    void anExplicitTargetIsNotRerouted() {
        rig.atFirstFlight(() -> cluster.kill(3));

        ReassignmentResult result = rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 3))));

        assertThatThrownBy(result::throwIfFailed).hasMessageContaining("is waiting for broker 3");
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2);
    }

    @Test
    void leaderGoalsElectWhereTheOrderIsRightAlready() {
        for (ReassignmentGoal goal :
                List.of(new ReassignmentGoal.BalanceLeaders(), new ReassignmentGoal.EvacuateLeadership(Set.of(1)))) {
            cluster.partition("orders", 1).leader = 1;

            run(goal).throwIfFailed();

            assertThat(cluster.partition("orders", 1).leader).isEqualTo(2);
        }
    }

    @Test
    void anEvacuationIsIncompleteWhileTheBrokerLeads() {
        cluster.topic("single", 1, List.of(List.of(1)));

        assertThatThrownBy(run(new ReassignmentGoal.EvacuateLeadership(Set.of(1)))::throwIfFailed)
                .hasMessageContaining("single-0 is still led by broker 1");
    }

    @Test
    void aDecommissionWaitsForAnotherReassignmentAndKeepsItsReplicationFactor() {
        cluster.meddle("ledger", 0, List.of(3, 2));
        cluster.partition("ledger", 0).copied.put(3, -2_000 * ControllerModel.MB);

        run(DRAIN).throwIfFailed();

        assertThat(cluster.partition("ledger", 0).replicas).containsExactly(3, 2);
    }

    @Test
    void aSecondThrottledRunOnTheSameBrokersIsRefused() {
        ReassignmentPlan second = Plans.of(cluster, Map.of(new TopicPartition("ledger", 0), List.of(1, 4)));
        List<String> refusals = new ArrayList<>();
        rig.atFirstFlight(() -> {
            try {
                new Rig().run(cluster, second);
            } catch (RefusedException e) {
                e.problems().forEach(problem -> refusals.add(problem.message()));
            }
        });

        rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 3)))).throwIfFailed();

        assertThat(refusals).singleElement().asString().contains("uses the throttle of broker 1");
        new Rig().run(cluster, second).throwIfFailed();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void namesARateAndACordonOfAnotherClientThatItLeaves() {
        cluster.throttles.set(new ConfigResource(ConfigResource.Type.BROKER, "1"), ThrottleGateway.LEADER_RATE, "777");
        cluster.cordoned.put(1, Optional.of("*"));
        rig.atFirstFlight(rig::cancel);

        assertThat(run(DRAIN).describe())
                .contains("broker 1 keeps leader.replication.throttled.rate=777", "broker 1 stays cordoned");
    }

    @Test
    void aKillWhileTheCleanupIsRetriedDoesNotLoseTheCordon() {
        ReassignmentPlan plan = Plans.observed(cluster, DRAIN);
        rig.on(event -> {
            if (event.equals(new ReassignmentEvent.PhaseChanged(ReassignmentPhase.CLEANING_UP))) {
                cluster.failing(6, CallFault.before(CallFault.kill())).kill(1);
            }
        });
        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);
        cluster.start(1);
        rig.on(event -> rig.cancel());

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.cordoned).isEmpty();
    }

    private ReassignmentResult run(ReassignmentGoal goal) {
        return rig.run(cluster, Plans.observed(cluster, goal));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.TargetReplicas;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ForeignPlanTest {
    @Test
    void aMoveForAnotherClusterIsRefusedAsOutdated() {
        ClusterState state = States.withTopic(States.cluster(1, 2, 3), "orders", List.of(List.of(1, 2)));
        var request =
                ReassignmentRequest.of(ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(1, 3))));
        ReassignmentPlan foreign = ReassignmentPlanner.plan(
                "elsewhere", ReassignmentPlanner.plan(state, request).before(), request);
        SimulatedCluster cluster = new SimulatedCluster(state);
        ReassignmentExecutor executor = ReassignmentExecutor.builder(cluster, SimulatedCluster.NO_THROTTLES)
                .build();

        assertThatThrownBy(() -> executor.start(foreign))
                .satisfies(Failures.refused(Problem.Kind.OUTDATED))
                .hasMessageContaining(ClusterMismatch.find("elsewhere", state.clusterId())
                        .orElseThrow()
                        .message())
                .hasCauseInstanceOf(OutdatedPlanException.class);
        assertThat(cluster.writes()).isZero();
    }

    @Test
    void emptyingTheOnlyBrokerIsInvalid() {
        ClusterState state = States.withTopic(States.cluster(1), "orders", List.of(List.of(1)));

        ReassignmentPlan plan =
                ReassignmentPlanner.plan(state, ReassignmentRequest.of(new ReassignmentGoal.Decommission(Set.of(1))));

        assertThat(plan.decisiveProblem().map(Problem::kind)).contains(Problem.Kind.INVALID);
    }
}

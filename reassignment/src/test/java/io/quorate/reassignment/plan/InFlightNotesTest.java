// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class InFlightNotesTest {
    private static final ClusterState AT_REST = States.withTopic(States.cluster(1, 2, 3, 4), "orders", List.of(3, 1));
    private static final ClusterState DRAINING =
            States.reassigning(AT_REST, new TopicPartition("orders", 0), List.of(2), List.of(3));

    @Test
    void aBrokerIsNotCalledEmptyWhileReplicasAreMovedOffIt() {
        assertThat(decommission(DRAINING, 3).describe())
                .contains("1 partition in scope is still being reassigned", "still being moved off broker 3")
                .doesNotContain("host no replicas");
    }

    @Test
    void anUnrelatedPlanSaysThatItCancelsAnInterruptedRun() {
        ReassignmentPlan plan = decommission(DRAINING, 4);

        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.describe())
                .contains("cancels the copies", "call resume() first")
                .doesNotContain("moved off");
    }

    @Test
    void aBrokerIsCalledEmptyIfNothingIsInFlight() {
        assertThat(decommission(AT_REST, 4).describe())
                .contains("host no replicas")
                .doesNotContain("in flight");
    }

    @Test
    void aCopyToAnOfflineBrokerIsNamedWithItsWayOut() {
        ReassignmentPlan plan = decommission(States.fence(DRAINING, 2), 2);

        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.describe()).contains("Copies of orders-0 wait for offline broker 2", "cancel the copies to it");
        assertThat(decommission(DRAINING, 2).describe()).doesNotContain("wait for offline");
    }

    private static ReassignmentPlan decommission(ClusterState state, int broker) {
        return ReassignmentPlanner.plan(state, ReassignmentRequest.of(ReassignmentGoal.decommission(broker)));
    }
}

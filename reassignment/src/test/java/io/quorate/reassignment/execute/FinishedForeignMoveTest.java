// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** When the move of another client has ended, a broker may still show its old and new replicas together. */
class FinishedForeignMoveTest {
    @Test
    void aRollbackDoesNotTakeOutdatedReplicasForTheResultOfItsOwnStep() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1)));
        PartitionModel partition = cluster.partition("orders", 0);
        ReassignmentPlan plan = Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(1, 2, 3)));
        Rig rig = new Rig();
        AtomicInteger callsSinceCancellation = new AtomicInteger();
        cluster.copying(10);
        rig.atFirstFlight(rig::cancel);
        cluster.under(() -> {
            // The second request cancels the step to [1, 2]. Some calls later, the rollback is polling.
            if (cluster.submitted() == 2 && callsSinceCancellation.incrementAndGet() == 5) {
                cluster.meddle("orders", 0, List.of(2));
            }
            return CallFault.none();
        });

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(partition.replicas).as(result.describe()).containsExactly(2);
        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The journal of a run that has ended {@code INCOMPLETE} claims only the copies that the run has left in flight. */
class IncompleteRunTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final List<Integer> TARGET = List.of(1, 3);

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3)
            .topic("orders", 2, List.of(List.of(1, 2)))
            .topic("events", 1, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, TARGET));

    @Test
    void anotherPlanLeavesACopyThatSomebodyStartsLater() {
        stall();
        cluster.meddle("orders", 0, TARGET);

        ReassignmentResult result = runAnotherPlan();

        assertThat(cluster.ongoing()).extracting(OngoingReassignment::target).containsExactly(TARGET);
        assertThat(result.describe()).doesNotContain("orders-0");
    }

    @Test
    void aCancellationOfTheSamePlanLeavesThatCopy() {
        stall();
        cluster.meddle("orders", 0, TARGET);
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.Started) {
                rig.cancel();
            }
        });

        rig.run(cluster, plan);

        assertThat(cluster.ongoing()).extracting(OngoingReassignment::target).containsExactly(TARGET);
    }

    @Test
    void theRunOwnsTheCopyThatItRequestsAfterItWasStartedAgain() {
        stall();
        rig.atFirstFlight(rig::detach);
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);

        assertThat(runAnotherPlan().describe()).contains("reassigning orders-0.", "were cancelled");
        assertThat(cluster.ongoing()).isEmpty();
    }

    @Test
    void theRunOwnsACopyThatItCouldNotCancel() {
        cluster.copying(0);
        rig.atFirstFlight(() -> {
            cluster.kill(2);
            // The model's brokers show the smaller ISR one read late.
            cluster.observe(Set.of(), name -> false);
            rig.stop(Stop.ABANDON);
        });
        rig.run(cluster, plan);
        assertThat(cluster.ongoing()).hasSize(1);
        cluster.start(2);

        assertThat(runAnotherPlan().describe()).contains("reassigning orders-0.");
    }

    private void stall() {
        cluster.copying(0);
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(cluster.ongoing()).isEmpty();
    }

    private ReassignmentResult runAnotherPlan() {
        return new Rig(rig.journal).run(cluster, Plans.of(cluster, Map.of(EVENTS, List.of(2, 1))));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's cancellation of {@code [1, 2] -> [3, 2]} leaves {@code [2, 1]}, and the run puts the order right. */
@Tag("sweep")
class ReplicaOrderTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.UP_TO_4_2, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2)));
    private final PartitionModel orders = cluster.partition("orders", 0);

    @Test
    void isRestoredAfterTheReceiverWasLost() {
        rig.atFirstFlight(() -> cluster.kill(3));

        assertThat(rig.run(cluster, slowMove()).outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void isRestoredAfterAStall() {
        orders.lagging.add(3);

        assertThat(rig.run(cluster, slowMove()).outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void isRestoredOnceTheCordonOfADecommissionIsLifted() {
        orders.lagging.addAll(List.of(3, 4));

        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.decommission(1)));

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).doesNotContain("could not be restored");
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void isRestoredWhenTheRunIsAbandoned() {
        rig.atFirstFlight(() -> rig.stop(Stop.ABANDON));

        assertThat(rig.run(cluster, slowMove()).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void isRestoredIfTheFirstAttemptTimesOut() {
        orders.lagging.add(3);
        failOnceAfterTheCancellation(CallFault.timeout());

        assertThat(rig.run(cluster, slowMove()).outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void aStalledRunThatCannotRestoreItDoesNotCallTheClusterConsistent() {
        orders.lagging.add(3);
        cluster.under(() -> orders.replicas.equals(List.of(2, 1)) ? CallFault.refusal() : CallFault.none());

        ReassignmentResult result = rig.run(cluster, slowMove());

        assertThat(orders.replicas).containsExactly(2, 1);
        assertThat(result.describe()).doesNotContain("is consistent");
    }

    @Test
    void anAbandonedRunThatCannotRestoreItIsIncomplete() {
        rig.atFirstFlight(() -> rig.stop(Stop.ABANDON));
        cluster.under(() -> orders.replicas.equals(List.of(2, 1)) ? CallFault.refusal() : CallFault.none());

        ReassignmentResult result = rig.run(cluster, slowMove());

        assertThat(orders.replicas).containsExactly(2, 1);
        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.failure().orElseThrow()).hasMessageContaining("orders-0 to [1, 2]");
    }

    @Test
    void isRestoredByTheProcessThatResumes() {
        killBetweenCancellationAndRestoration();

        assertThat(rig.resume(cluster).orElseThrow().outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void isRestoredByTheRunOfAnotherPlan() {
        cluster.topic("other", 1, List.of(List.of(1)));
        killBetweenCancellationAndRestoration();
        cluster.start(3);

        rig.run(cluster, Plans.of(cluster, Map.of(new TopicPartition("other", 0), List.of(4))))
                .requireSuccess();

        assertThat(orders.replicas).containsExactly(1, 2);
    }

    @Test
    void theFirstStepDropsALaggingReplicaAlthoughItIsThePreferredLeader() {
        orders.lagging.add(1);
        orders.isr.remove(Integer.valueOf(1));
        orders.leader = 2;

        rig.run(cluster, moveTo(List.of(3, 4))).requireSuccess();

        assertThat(orders.replicas).containsExactly(3, 4);
    }

    @Test
    void twoLaggingReplicasAreReplacedOneAtATime() {
        ControllerModel recent = withTwoLaggingReplicas(Rules.FROM_4_3).allowingAtOnce(1);

        rig.run(recent, replaceBothLaggingReplicas(recent)).requireSuccess();

        assertThat(recent.partition("orders", 0).replicas).containsExactly(1, 4, 5);
    }

    @Test
    void twoLaggingReplicasStallUpTo42UnlessAllAreReplacedAtOnce() {
        ControllerModel old = withTwoLaggingReplicas(Rules.UP_TO_4_2).allowingAtOnce(2);
        assertThat(rig.run(old, replaceBothLaggingReplicas(old)).outcome()).isEqualTo(Outcome.INCOMPLETE);

        new Rig()
                .with(builder -> builder.limits(
                        AdmissionLimits.builder().allReplicasAtOnce().build()))
                .run(old, replaceBothLaggingReplicas(old))
                .requireSuccess();

        assertThat(old.partition("orders", 0).replicas).containsExactly(1, 4, 5);
    }

    private static ControllerModel withTwoLaggingReplicas(Rules rules) {
        ControllerModel model = new ControllerModel(rules, 1, 2, 3, 4, 5).topic("orders", 1, List.of(List.of(1, 2, 3)));
        PartitionModel partition = model.partition("orders", 0);
        partition.lagging.addAll(List.of(2, 3));
        partition.isr.removeAll(partition.lagging);
        return model;
    }

    private static ReassignmentPlan replaceBothLaggingReplicas(ControllerModel model) {
        return Plans.of(model, Map.of(new TopicPartition("orders", 0), List.of(1, 4, 5)));
    }

    private void killBetweenCancellationAndRestoration() {
        ReassignmentPlan plan = slowMove();
        rig.atFirstFlight(() -> cluster.kill(3));
        failOnceAfterTheCancellation(CallFault.kill());
        assertThat(catchThrowable(() -> rig.run(cluster, plan))).isNotNull();
        assertThat(orders.replicas).containsExactly(2, 1);
    }

    private void failOnceAfterTheCancellation(Runnable failure) {
        AtomicBoolean failed = new AtomicBoolean();
        cluster.under(() -> orders.replicas.equals(List.of(2, 1)) && !failed.getAndSet(true)
                ? CallFault.before(failure)
                : CallFault.none());
    }

    private ReassignmentPlan slowMove() {
        cluster.copying(1);
        return moveTo(List.of(3, 2));
    }

    private ReassignmentPlan moveTo(List<Integer> target) {
        return Plans.of(cluster, Map.of(new TopicPartition("orders", 0), target));
    }
}

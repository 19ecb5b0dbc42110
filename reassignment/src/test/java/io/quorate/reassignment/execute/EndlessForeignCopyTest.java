// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Another client copies orders-0 from broker 2 to broker 3. The stall timeout is five minutes. */
class EndlessForeignCopyTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final ControllerModel cluster =
            new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2)));
    private final Rig rig = new Rig().with(builder -> builder.pollInterval(Duration.ofSeconds(30)));

    @Test
    void decommissioningTheDeadReceiverEndsAndSucceedsOnceTheCopyIsCancelled() {
        startCopy();
        cluster.kill(3);

        assertGivesUp(Plans.observed(cluster, ReassignmentGoal.decommission(3)), "it needs broker 3");

        cluster.meddleByCancelling("orders", 0);
        ReassignmentResult again = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.decommission(3)));
        assertThat(again.isSuccess()).as(again.describe()).isTrue();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aReceiverThatDiesAfterThePlanIsGivenUpToo() {
        ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, List.of(1, 4)));
        startCopy();
        cluster.kill(3);

        assertGivesUp(plan, "it needs broker 3");
    }

    @Test
    void aReassignmentThatAddsAndRemovesTheSameBrokerIsGivenUp() {
        ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, List.of(1, 4)));
        startCopy();
        cluster.meddle("orders", 0, List.of(1, 2));

        assertGivesUp(plan, "it adds and removes the same broker");
    }

    @Test
    void aCopyToALiveBrokerIsAwaitedBeyondTheStallTimeoutEvenIfItsOldReplicaIsDead() {
        startCopy();
        cluster.kill(2);
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.decommission(3));
        after(Duration.ofMinutes(20), () -> cluster.copying(40));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
    }

    private void startCopy() {
        cluster.copying(0);
        cluster.meddle("orders", 0, List.of(1, 3));
    }

    private void assertGivesUp(ReassignmentPlan plan, String why) {
        after(Duration.ofHours(1), rig::detach);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains(why, "cancel that reassignment");
        assertThat(cluster.partition("orders", 0).adding).containsExactly(3);
    }

    private void after(Duration time, Runnable action) {
        Instant due = rig.time.now().plus(time);
        cluster.under(() -> {
            if (rig.time.now().isAfter(due)) {
                action.run();
            }
            return CallFault.none();
        });
    }
}

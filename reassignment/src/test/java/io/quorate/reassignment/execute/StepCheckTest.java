// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The two questions before each step and election. Records are ten days old, and brokers keep 30 days unless a test says otherwise. */
class StepCheckTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String SEVEN_DAYS = "168";
    private static final String LOSS = "Broker 1: with log.retention.hours=168, it would delete records";

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4, 5);

    @Test
    void choosesAStepThatKeepsTheLeadFromABrokerThatDeletesRecords() {
        PartitionModel orders = orders(1, 1, 2);
        orders.leader = 2;
        cluster.retentionHours.put(1, SEVEN_DAYS);
        Set<Integer> leaders = watchLeaders(orders);

        rig.run(cluster, planTo(3, 4)).requireSuccess();

        assertThat(leaders).doesNotContain(1);
        assertThat(steps()).containsExactly(List.of(2, 3), List.of(3, 4));
    }

    @Test
    void putsTheNewReplicaFirstIfTheLeaderMustLeaveAtOnce() {
        PartitionModel orders = orders(1, 2, 1);
        cluster.retentionHours.put(1, SEVEN_DAYS);
        cluster.cordon(2, Optional.of("*"), warning -> {});
        Set<Integer> leaders = watchLeaders(orders);

        rig.run(cluster, planTo(3, 4)).requireSuccess();

        assertThat(leaders).doesNotContain(1);
        assertThat(steps()).containsExactly(List.of(3, 1), List.of(3, 4));
    }

    @Test
    void takesTheUsualStepIfTheLossIsAllowed() {
        orders(1, 1, 2).leader = 2;
        cluster.retentionHours.put(1, SEVEN_DAYS);
        var request = ReassignmentRequest.builder(
                        ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(3, 4))))
                .allowDataLossOn(Set.of(1))
                .build();

        rig.run(cluster, Plans.observed(cluster, request)).requireSuccess();

        assertThat(steps()).containsExactly(List.of(1, 3), List.of(3, 4));
    }

    @Test
    void drainsALeaderThatKeepsLess() {
        orders(1, 1, 2);
        cluster.retentionHours.put(1, SEVEN_DAYS);

        rig.run(cluster, planTo(3, 4)).requireSuccess();

        assertThat(steps()).containsExactly(List.of(1, 3), List.of(3, 4));
    }

    @Test
    void haltsIfTheLastStepWouldElectSuchABrokerInPlaceOfOneThatIsDown() {
        PartitionModel orders = orders(1, 2, 3, 1);
        cluster.retentionHours.put(1, SEVEN_DAYS);
        ReassignmentPlan plan = planTo(3, 1, 4);
        stop(3);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains(LOSS);
        assertThat(orders.leader).isEqualTo(2);
    }

    @Test
    void aRollbackSkipsAStepThatWouldHandOverTheLeadAndFinishesTheRest() {
        cluster.topic("orders", 1, List.of(List.of(1, 2), List.of(2, 5)));
        ReassignmentPlan plan =
                Plans.of(cluster, Map.of(ORDERS, List.of(3, 4), new TopicPartition("orders", 1), List.of(2, 4)));
        rig.on(event -> {
            if (cluster.partition("orders", 0).replicas.equals(List.of(3, 4))) {
                cluster.retentionHours.put(1, SEVEN_DAYS);
                rig.time.advance(Duration.ofMinutes(1));
                rig.on(later -> {}).cancel();
            }
        });

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("orders-0", "not rolled back to [1, 2]", LOSS);
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(3, 4);
        assertThat(cluster.partition("orders", 1).replicas).containsExactly(2, 5);
    }

    @Test
    void aRollbackReturnsAFollowerToABrokerThatKeepsLess() {
        PartitionModel orders = orders(1, 2, 1);
        cluster.retentionHours.put(1, SEVEN_DAYS);
        onceMovedTo(List.of(2, 3), rig::cancel);

        assertThat(rig.run(cluster, planTo(2, 3)).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(orders.replicas).containsExactly(2, 1);
    }

    @Test
    void aRollbackSkipsAnElectionThatWouldDeleteRecords() {
        PartitionModel orders = orders(1, 1, 2);
        orders.leader = 2;
        cluster.retentionHours.put(1, SEVEN_DAYS);
        cluster.copying(0);
        // The other client's change is what lets the rollback find the original order without a step of its own.
        rig.atFirstFlight(() -> {
            cluster.meddleByCancelling("orders", 0);
            cluster.meddle("orders", 0, List.of(1, 2));
            rig.cancel();
        });

        ReassignmentResult result = rig.run(cluster, planTo(2, 3));

        assertThat(result.outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(result.describe()).contains("The preferred leader of orders-0 was not elected", LOSS);
        assertThat(orders.leader).isEqualTo(2);
    }

    @Test
    void aRollbackLeavesTheLeaderOfAPartitionThatItNeverMoved() {
        PartitionModel orders = orders(1, 1, 2);
        orders.leader = 2;
        rig.on(event -> rig.stop(RunControl.Stop.CANCEL));

        assertThat(rig.run(cluster, planTo(2, 3)).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.submitted()).isZero();
        assertThat(orders.leader).isEqualTo(2);
    }

    @Test
    void removesNoReplicaThatMinIsrNeeds() {
        orders(2, 1, 2, 3);
        ReassignmentPlan plan = planTo(1, 2);
        stop(2);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(cluster.submitted()).isZero();
        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe())
                .contains("orders-0 is waiting for broker 2 to join its ISR")
                .doesNotContain("corrupt");
    }

    @Test
    void theRollbackOfAGrowthWaitsUntilTheLaggingReplicaIsBack() {
        PartitionModel orders = orders(2, 1, 2);
        ReassignmentPlan plan = planTo(1, 2, 3);
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MoveSettled && !rig.control().wasCancelled()) {
                stop(2);
                rig.cancel();
            } else if (event instanceof ReassignmentEvent.Holding holding
                    && holding.reasons().toString().contains("broker 2 to join its ISR")) {
                assertThat(steps()).hasSize(1);
                cluster.start(2);
            }
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(orders.isr).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void dropsADeadReplicaAtOnceEvenBelowMinIsr() {
        PartitionModel orders = orders(3, 1, 2, 3);
        ReassignmentPlan plan = planTo(1, 2, 4);
        stop(3);

        rig.run(cluster, plan).requireSuccess();

        assertThat(orders.replicas).containsExactly(1, 2, 4);
        assertThat(rig.events.toString()).doesNotContain("to join its ISR");
    }

    @Test
    void aRemovalThatKafkaHoldsNamesTheLaggingReplica() {
        orders(1, 1, 2, 3);
        ReassignmentPlan plan = planTo(1, 2);
        stop(2);

        assertThat(rig.run(cluster, plan).describe())
                .contains("orders-0 is being reassigned to [1, 2], and waits for broker 2 to join its ISR")
                .doesNotContain("corrupt");
    }

    @CanIgnoreReturnValue
    private PartitionModel orders(int minIsr, Integer... replicas) {
        return cluster.topic("orders", minIsr, List.of(List.of(replicas))).partition("orders", 0);
    }

    private ReassignmentPlan planTo(Integer... target) {
        cluster.observe(Set.of(), name -> false); // brokers answer one poll late
        return Plans.of(cluster, Map.of(ORDERS, List.of(target)));
    }

    private void stop(int broker) {
        cluster.kill(broker);
        cluster.observe(Set.of(), name -> false);
    }

    private void onceMovedTo(List<Integer> replicas, Runnable action) {
        rig.on(event -> {
            if (cluster.partition("orders", 0).replicas.equals(replicas)) {
                action.run();
            }
        });
    }

    private Set<Integer> watchLeaders(PartitionModel partition) {
        Set<Integer> leaders = new HashSet<>();
        cluster.under(() -> {
            leaders.add(partition.leader);
            return CallFault.none();
        });
        return leaders;
    }

    private List<List<Integer>> steps() {
        return rig.events.stream()
                .filter(ReassignmentEvent.MovesStarted.class::isInstance)
                .map(event -> ((ReassignmentEvent.MovesStarted) event)
                        .moves()
                        .getFirst()
                        .to())
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Brokers keep 30 days unless a test says otherwise, and every partition has a record that is ten days old. */
class ReceiverGuardTest {
    private static final String LOSS =
            "Broker 3: with log.retention.hours=168, it would delete records of topic orders";
    private static final ReassignmentGoal REPLACE = ReassignmentGoal.replaceBroker(1, 3);

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2)));

    @Test
    void refusesToStartIfTheReceiverHasChangedSinceThePlan() {
        ReassignmentPlan plan = Plans.observed(cluster, REPLACE);
        cluster.retentionHours.put(3, "168");

        assertThatThrownBy(() -> rig.run(cluster, plan))
                .satisfies(Failures.refused(Problem.Kind.NEEDS_CONSENT))
                .hasMessageContaining(LOSS);
        assertThat(cluster.submitted()).isZero();
    }

    @Test
    void refusesToStartIfALossCannotBeRuledOut() {
        cluster.retentionHours.put(3, "168");
        cluster.unknownAges.add(ORDERS);

        assertThatThrownBy(() -> rig.run(cluster, Plans.observed(cluster, REPLACE)))
                .satisfies(Failures.refused(Problem.Kind.NEEDS_CONSENT))
                .hasMessageContainingAll("The age of the records could not be read", "allowDataLossOn(Set.of(3))");
        assertThat(cluster.submitted()).isZero();
    }

    @Test
    void anUnknownAgeDelaysOnlyItsPartitionUntilItIsKnown() {
        cluster.topic("other", 1, List.of(List.of(1, 2)));
        var other = new TopicPartition("other", 0);
        cluster.retentionHours.put(3, "168");
        cluster.partitions.values().forEach(partition -> partition.hasOldRecords = false);
        rig.on(event -> {
            if (cluster.submitted() == 0) {
                cluster.unknownAges.add(ORDERS);
            } else if (cluster.unknownAges.contains(ORDERS)
                    && !cluster.partition("other", 0).replicas.contains(1)) {
                assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2);
                cluster.unknownAges.clear();
            }
        });

        rig.run(cluster, Plans.of(cluster, Map.of(ORDERS, List.of(3, 2), other, List.of(3, 2))))
                .requireSuccess();

        assertThat(rig.events)
                .filteredOn(ReassignmentEvent.Holding.class::isInstance)
                .anyMatch(event -> event.toString().contains("orders-0 is waiting. Broker 3"));
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(3, 2);
    }

    @Test
    void aDoubtThatNeverEndsStopsTheRunAndAPlanWithConsentFinishesIt() {
        cluster.topic("other", 1, List.of(List.of(1, 2)));
        cluster.retentionHours.put(3, "168");
        cluster.partitions.values().forEach(partition -> partition.hasOldRecords = false);
        rig.on(event -> cluster.unknownAges.add(ORDERS));

        ReassignmentResult stopped = rig.run(cluster, Plans.observed(cluster, REPLACE));

        assertThat(stopped.describe()).contains("orders-0 is waiting", "allowDataLossOn(Set.of(3))");
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2);
        assertThat(cluster.partition("other", 0).replicas).containsExactly(3, 2);

        ReassignmentRequest consenting =
                ReassignmentRequest.builder(REPLACE).allowDataLossOn(Set.of(3)).build();
        rig.run(cluster, Plans.observed(cluster, consenting)).requireSuccess();
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(3, 2);
    }

    @Test
    void anUnknownAgeCancelsNoCopyButHoldsBackTheElection() {
        cluster.copying(1);
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, Plans.of(cluster, Map.of(ORDERS, List.of(3, 1, 2))));
        cluster.retentionHours.put(3, "168");
        cluster.unknownAges.add(ORDERS);

        assertThat(rig.resume(cluster).orElseThrow().describe())
                .startsWith("INCOMPLETE")
                .contains("The election of orders-0 is waiting");
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(3, 1, 2);
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(1);
    }

    @Test
    void anUnknownAgeDelaysNoRollback() {
        cluster.retentionHours.put(1, "168");
        cluster.unknownAges.add(ORDERS);
        rig.on(event -> {
            if (!cluster.partition("orders", 0).replicas.contains(1)) {
                rig.cancel();
            }
        });

        assertThat(rig.run(cluster, Plans.observed(cluster, REPLACE)).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(1);
    }

    @Test
    void cancelsItsCopyIfTheReceiverChangesDuringTheRun() {
        cluster.copying(0);
        rig.atFirstFlight(() -> cluster.retentionHours.put(3, "168"));

        assertTakenBack(rig.run(cluster, Plans.observed(cluster, REPLACE)));
    }

    @Test
    void aResumedRunCancelsItsCopy() {
        detach(ReassignmentRequest.of(REPLACE));

        assertTakenBack(rig.resume(cluster).orElseThrow());
    }

    @Test
    void aResumedRunKeepsItsConsent() {
        detach(ReassignmentRequest.builder(REPLACE).allowDataLossOn(Set.of(3)).build());

        rig.resume(cluster).orElseThrow().requireSuccess();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void rollsBackToALeaderThatKeepsLessIfTheLossIsAllowed() {
        cluster.retentionHours.put(1, "168");
        rig.on(event -> {
            if (!cluster.partition("orders", 0).replicas.contains(1)) {
                rig.cancel();
            }
        });

        var request =
                ReassignmentRequest.builder(REPLACE).allowDataLossOn(Set.of(1)).build();

        assertThat(rig.run(cluster, Plans.observed(cluster, request)).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(1);
    }

    @Test
    void makesNoElectionThatWouldDeleteRecordsEvenIfThePlanDidNotListIt() {
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.balanceLeaders());
        cluster.partition("orders", 0).leader = 2;
        cluster.retentionHours.put(1, "168");

        assertThat(rig.run(cluster, plan).describe()).contains("Broker 1: with log.retention.hours=168");
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(2);
    }

    @Test
    void movesALaterTopicToABrokerThatKeepsItsRecords() {
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.decommission(4));
        cluster.topic("later", 1, List.of(List.of(4)));
        cluster.retentionHours.put(3, "168");

        rig.run(cluster, plan).requireSuccess();
        assertThat(cluster.partition("later", 0).replicas).containsExactly(1);
    }

    @Test
    void aDurabilityRunNeedsConsent() {
        ClusterState state = States.withBrokerConfig(
                States.withTopic(States.cluster(1, 2, 3), "orders", List.of(List.of(1))),
                1,
                "log.retention.hours",
                "720");
        SimulatedCluster small = new SimulatedCluster(state);
        DurabilityExecutor executor = new DurabilityExecutor(
                ReassignmentExecutor.builder(small, SimulatedCluster.NO_THROTTLES)
                        .time(ManualTime.startingAt(States.NOW)),
                event -> {});
        DurabilityPolicy.Builder policy = DurabilityPolicy.builder();
        DurabilityPlan unasked = DurabilityPlanner.targeting(policy.build()).plan(state);

        assertThatThrownBy(() -> executor.start(unasked))
                .satisfies(Failures.refused(Problem.Kind.NEEDS_CONSENT))
                .hasMessageContaining(LOSS);
        assertThat(small.writes()).isZero();

        String stored = DurabilityPlanner.targeting(
                        policy.allowDataLossOn(Set.of(2, 3)).build())
                .plan(state)
                .toJson();
        DurabilityPlan allowed = DurabilityPlanner.following(stored).plan(state, small::oldestRecords);
        assertThat(allowed.describe()).contains("Note: " + LOSS);
        assertThatThrownBy(() -> allowed.requireSameAs(unasked.toJson())).hasMessageContaining("data loss on broker 3");
        executor.start(allowed).await(Duration.ofMinutes(1)).requireSuccess();
    }

    private void detach(ReassignmentRequest request) {
        cluster.copying(1);
        rig.atFirstFlight(rig::detach);
        assertThat(rig.run(cluster, Plans.observed(cluster, request)).outcome()).isEqualTo(Outcome.DETACHED);
        cluster.retentionHours.put(3, "168");
    }

    private void assertTakenBack(ReassignmentResult result) {
        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains(LOSS);
        assertThat(result.pendingCleanup()).isEmpty();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 2);
    }
}

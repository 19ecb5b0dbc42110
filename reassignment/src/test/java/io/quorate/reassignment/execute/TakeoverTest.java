// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tool is killed while it copies, and then starts another plan. */
class TakeoverTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final TopicPartition LEDGER_0 = new TopicPartition("ledger", 0);
    private static final ConfigResource ORDERS = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    private static final ConfigResource BROKER_3 = new ConfigResource(ConfigResource.Type.BROKER, "3");
    private static final ReassignmentGoal MOVE =
            ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(2, 3)));

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 1, List.of(List.of(1, 2)))
            .topic("ledger", 1, List.of(List.of(1, 2)));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsAnEarlierThrottleOnADeadBrokerUntilItReturns(boolean returns) {
        kill(rig, ReassignmentGoal.decommission(1));
        cluster.kill(1);
        rig.events.clear();
        rig.atFirstFlight(() -> {
            cluster.copying(40);
            if (returns) {
                cluster.start(1);
            }
        });

        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.decommission(1)));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(rig.events).anyMatch(event -> event.describe().contains("pending: the throttle of broker 1"));
        if (returns) {
            assertThat(result.pendingCleanup()).isEmpty();
            assertThat(result.describe()).doesNotContain("broker 1 keeps");
            assertThat(cluster.throttles.set()).isEmpty();
        } else {
            assertThat(result.describe()).contains("Cleanup pending: the throttle of broker 1");
            assertThat(rig.events).noneMatch(event -> event.describe().contains("expected value"));
        }
    }

    @Test
    void namesTheCopiesThatItCancels() {
        kill(rig, MOVE);
        cluster.copying(10);

        ReassignmentResult result = rig.run(cluster, Plans.of(cluster, Map.of(LEDGER_0, List.of(1, 4))));

        assertThat(result.isSuccess()).isTrue();
        assertThat(result.facts()).singleElement().asString().contains("reassigning orders-0.", "were cancelled");
        assertThat(rig.events)
                .anyMatch(event -> event.describe().contains(result.facts().getFirst()));
    }

    @Test
    void warnsOfRestoresOfTheEarlierRunThatABrokerHasNotConfirmed() {
        kill(rig, ReassignmentGoal.decommission(1));
        cluster.copying(10);
        cluster.restrictions.lagging.add(1);
        rig.throttle = Optional.empty();

        ReassignmentResult result = rig.run(cluster, Plans.of(cluster, Map.of(LEDGER_0, List.of(2, 1))));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.facts()).contains("unconfirmed: DELETE rate of 1", "unconfirmed: uncordon of 1");
    }

    @Test
    void aThirdPlanCancelsTheCopyThatTheSecondHadAdopted() {
        kill(rig, MOVE);
        kill(rig, MOVE);

        assertThat(rig.run(cluster, Plans.of(cluster, Map.of(LEDGER_0, List.of(2, 1))))
                        .describe())
                .contains("reassigning orders-0.", "were cancelled");
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anAdoptedCopyIsThrottledAtEveryCall(int finalBroker) {
        cluster.throttles.set(BROKER_3, ThrottleGateway.LEADER_RATE, "777");
        kill(rig, MOVE);
        ReassignmentPlan plan = Plans.observed(
                cluster, ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(2, finalBroker))));
        List<Integer> gaps = watchForGaps();
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(20));
        cluster.copying(5);

        rig.run(cluster, plan).throwIfFailed();

        assertThat(gaps).isEmpty();
        assertThat(cluster.throttles.set()).isEqualTo(Map.of(BROKER_3, Map.of(ThrottleGateway.LEADER_RATE, "777")));
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void aKillWhileTheThrottleChangesJournalsLeavesNoGapAndNoThrottle(int write) {
        kill(rig, MOVE);
        List<Integer> gaps = watchForGaps();
        rig.killAtWrite(write, true);
        kill(rig, MOVE);
        rig.killAtWrite(0, true);
        rig.atFirstFlight(() -> cluster.copying(40));

        assertThat(rig.run(cluster, Plans.observed(cluster, MOVE)).facts()).isEmpty();

        assertThat(gaps).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @Test
    void aCancellationRestoresTheOrderOfAnAdoptedCopyAndNamesWhatStays() {
        var both = ReassignmentGoal.explicitTarget(
                TargetReplicas.of("orders", 0, List.of(2, 3)), TargetReplicas.of("ledger", 0, List.of(2, 1)));
        kill(rig, both);
        kill(rig, both);
        rig.atFirstFlight(rig::cancel);
        rig.run(cluster, Plans.observed(cluster, both));
        assertThat(cluster.replicas()).containsEntry(ORDERS_0, List.of(1, 2)).containsEntry(LEDGER_0, List.of(2, 1));

        var back = ReassignmentGoal.explicitTarget(
                TargetReplicas.of("orders", 0, List.of(2, 3)), TargetReplicas.of("ledger", 0, List.of(1, 2)));
        kill(rig, back);
        rig.atFirstFlight(rig::cancel);
        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, back));

        assertThat(result.outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(result.describe()).contains("are not rolled back. That run had started to move ledger-0;");
    }

    @Test
    void aCancellationSaysRolledBackInsteadOfDone() {
        rig.atFirstFlight(rig::cancel);

        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, MOVE));

        assertThat(rig.events)
                .map(ReassignmentEvent::describe)
                .contains("orders-0 rolled back to [1, 2]")
                .anyMatch(text -> text.startsWith("rolling back: 1 of 1 moves rolled back"))
                .noneMatch(text -> text.contains("orders-0 done") || text.contains("1 of 1 moves done"));
        assertThat(result.describe()).contains("1 of 1 moves rolled back");
    }

    @Test
    void namesTheThrottleOfARunWithoutAJournal() {
        kill(new Rig(), MOVE);
        ReassignmentPlan plan = Plans.observed(cluster, MOVE);
        cluster.copying(10);
        String rate = "broker 3 keeps follower.replication.throttled.rate=10000000";

        assertThat(rig.run(cluster, plan).throwIfFailed().describe())
                .contains(rate, "topic orders keeps its throttled replicas", "ThrottleJanitor");
        assertThat(rig.run(cluster, Plans.observed(cluster, MOVE)).describe())
                .as("also once the copy has ended")
                .contains(rate);
    }

    @Test
    void aReplacedPlanIsOverAlthoughItsCleanupIsPending() {
        kill(rig, ReassignmentGoal.moveTopics(Set.of("orders"), 1, 3));
        cluster.kill(3);
        cluster.copying(40);

        ReassignmentResult result =
                rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.moveTopics(Set.of("orders"), 1, 2)));
        cluster.start(3);

        assertThat(result.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(result.pendingCleanup()).singleElement().asString().contains("the throttle of broker 3");
        assertThat(rig.resume(cluster)).isEmpty();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 2);
        assertThat(cluster.throttles.set()).isEmpty();
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @Test
    void theRemovalOfADeadReceiverSucceedsAndEndsThePlanThatWaitedForIt() {
        kill(rig, MOVE);
        cluster.kill(3);
        cluster.copying(40);

        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.decommission(3)));
        cluster.start(3);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(rig.resume(cluster)).isEmpty();
        assertThat(cluster.partition("orders", 0).replicas).hasSize(2).doesNotContain(3);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aPlanBackToTheOriginalsCancelsTheCopyInsteadOfWaitingForIt() {
        kill(rig, MOVE);
        rig.with(builder -> builder.foreignReassignments(ForeignReassignments.REFUSE));

        rig.run(
                        cluster,
                        Plans.observed(
                                cluster,
                                ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(1, 2)))))
                .requireSuccess();

        assertThat(cluster.replicas()).containsEntry(ORDERS_0, List.of(1, 2));
        assertThat(rig.events).noneMatch(event -> event.describe().contains("another client"));
    }

    @Test
    void aSuccessorLiftsTheCordonOfItsPredecessorToRollBack() {
        kill(rig, ReassignmentGoal.decommission(1));
        rig.atFirstFlight(rig::cancel);

        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.decommission(1)));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas().values()).containsOnly(List.of(1, 2));
        assertThat(cluster.cordoned).isEmpty();
    }

    @Test
    void planningAgainSucceedsAfterAnAdoptedCopyHasDrifted() {
        ReassignmentGoal goal = ReassignmentGoal.decommission(1);
        kill(rig, goal);
        rig.atFirstFlight(() -> {
            cluster.meddleByCancelling("orders", 0);
            cluster.meddle("orders", 0, List.of(3, 4));
            cluster.copying(40);
        });
        assertThat(rig.run(cluster, Plans.observed(cluster, goal)).outcome()).isEqualTo(Outcome.INCOMPLETE);

        assertThat(rig.run(cluster, Plans.observed(cluster, goal)).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    private void kill(Rig tool, ReassignmentGoal goal) {
        cluster.copying(0);
        tool.atFirstFlight(CallFault.kill());
        assertThatThrownBy(() -> tool.run(cluster, Plans.observed(cluster, goal)))
                .isInstanceOf(CallFault.Killed.class);
        tool.on(event -> {});
    }

    /** Collects the calls at which the copy to broker 3 is not throttled. */
    private List<Integer> watchForGaps() {
        List<Integer> gaps = new ArrayList<>();
        cluster.under(() -> {
            var set = cluster.throttles.set();
            boolean throttled = set.getOrDefault(BROKER_3, Map.of()).containsKey(ThrottleGateway.FOLLOWER_RATE)
                    && set.getOrDefault(ORDERS, Map.of())
                            .getOrDefault(ThrottleGateway.FOLLOWER_REPLICAS, "")
                            .contains("0:3");
            if (!throttled && cluster.partition("orders", 0).adding.contains(3)) {
                gaps.add(cluster.calls());
            }
            return CallFault.none();
        });
        return gaps;
    }
}

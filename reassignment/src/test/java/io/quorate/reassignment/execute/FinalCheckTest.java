// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.TopicVisibility;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All moves are done, and the cluster decides whether the goal holds. */
class FinalCheckTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 1, List.of(List.of(1, 2), List.of(2, 1)))
            .topic("ledger", 1, List.of(List.of(1, 2), List.of(2, 1)));

    static List<ReassignmentGoal> goalsThatCopy() {
        return List.of(
                ReassignmentGoal.addBrokers(3, 4),
                ReassignmentGoal.rebalance(),
                new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("orders", 3)),
                ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(1, 3))));
    }

    @ParameterizedTest
    @MethodSource("goalsThatCopy")
    void waitsForCopiesThatThePlanCountsAsDoneAlthoughNoJournalKnowsThem(ReassignmentGoal goal) {
        ReassignmentPlan plan = planAfterAKill(goal);
        // They take longer than the stall timeout.
        cluster.copying(1);
        rig.with(builder -> builder.pollInterval(Duration.ofSeconds(2)).stallTimeout(Duration.ofSeconds(10)));

        rig.run(cluster, plan).throwIfFailed();

        assertThat(cluster.ongoing()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("goalsThatCopy")
    void isIncompleteIfThoseCopiesWereCancelled(ReassignmentGoal goal) {
        ReassignmentPlan plan = planAfterAKill(goal);
        TopicPartition dropped = cluster.ongoing().getFirst().partition();
        cluster.meddleByCancelling(dropped.topic(), dropped.partition());
        cluster.copying(40);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains(dropped + ": expected");
        assertThat(result.toJson()).contains("\"success\": false", "\"outcome\": \"INCOMPLETE\"");
    }

    @Test
    void aNewBrokerWhoseShareWentElsewhereIsNoSuccess() {
        cluster.allowingAtOnce(2);
        for (ReassignmentGoal goal : List.of(ReassignmentGoal.addBrokers(3, 4), ReassignmentGoal.rebalance())) {
            cluster.start(4);
            rig.atFirstFlight(() -> cluster.kill(4));

            ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, goal));

            assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.INCOMPLETE);
        }
    }

    @Test
    void newTopicsDeletedTopicsAndUnrelatedMovesDoNotFailANewBroker() {
        cluster.topic("scratch", 1, List.of(List.of(1, 2), List.of(2, 1)));
        rig.atFirstFlight(() -> {
            cluster.delete("scratch");
            cluster.topic("new", 1, List.of(List.of(1), List.of(1)));
            cluster.meddle("new", 0, List.of(2));
            cluster.partition("new", 0).copied.put(2, -1_000_000 * ControllerModel.MB);
        });

        rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.addBrokers(3)))
                .throwIfFailed();

        assertThat(cluster.ongoing()).hasSize(1);
    }

    @Test
    void aRebalanceWhoseFinishedMoveWasUndoneIsIncomplete() {
        cluster.topic("more", 1, List.of(List.of(1, 2), List.of(2, 1)));
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.rebalance());
        PartitionMove move = firstCopy(plan);
        afterTheMoves(
                () -> cluster.meddle(move.partition().topic(), move.partition().partition(), move.from()));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains(move.partition() + ": expected replicas " + move.to());
    }

    @Test
    void anotherOrderAndADeletedOrRecreatedTopicDoNotUndoARebalance() {
        cluster.topic("removed", 1, List.of(List.of(1, 2), List.of(2, 1)));
        cluster.topic("renewed", 1, List.of(List.of(1, 2), List.of(2, 1)));
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.rebalance());
        PartitionMove move = firstCopy(plan);
        afterTheMoves(() -> {
            cluster.meddle(
                    move.partition().topic(),
                    move.partition().partition(),
                    List.of(move.to().get(1), move.to().get(0)));
            cluster.delete("removed");
            cluster.delete("renewed");
            cluster.topic("renewed", 1, List.of(List.of(1, 2), List.of(2, 1)));
        });

        rig.run(cluster, plan).throwIfFailed();
    }

    private static PartitionMove firstCopy(ReassignmentPlan plan) {
        return plan.moves().stream()
                .filter(move -> !move.adding().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private void afterTheMoves(Runnable action) {
        cluster.allowingAtOnce(2);
        rig.on(event -> {
            if (event.equals(new ReassignmentEvent.PhaseChanged(ReassignmentPhase.CHECKING))) {
                action.run();
            }
        });
    }

    @Test
    void aDecommissionOfSomeTopicsUncordonsTheBrokersThatStayInUse() {
        cluster.allowingAtOnce(2); // a step cannot keep one of two cordoned brokers
        cluster.topic("ledger", 1, List.of(List.of(1, 3), List.of(3, 1)));
        var request = ReassignmentRequest.builder(ReassignmentGoal.decommission(1, 2))
                .topics("orders"::equals)
                .build();

        ReassignmentResult result =
                rig.run(cluster, ReassignmentPlanner.plan(ControllerModel.CLUSTER, Plans.map(cluster), request));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.cordoned).containsOnlyKeys(2);
        assertThat(result.describe()).contains("broker 2 stays cordoned").doesNotContain("broker 1 stays cordoned");
    }

    @Test
    void changesThatABrokerHasNotConfirmedAreWarningsOfASuccessfulRun() {
        cluster.topic("ledger", 1, List.of(List.of(1, 3)));
        cluster.restrictions.lagging.add(1);
        var request = ReassignmentRequest.builder(ReassignmentGoal.decommission(1))
                .topics("orders"::equals)
                .build();

        ReassignmentResult result =
                rig.run(cluster, ReassignmentPlanner.plan(ControllerModel.CLUSTER, Plans.map(cluster), request));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.facts())
                .filteredOn(fact -> fact.startsWith("unconfirmed"))
                .containsExactly(
                        "unconfirmed: cordon of 1",
                        "unconfirmed: SET rate of 1",
                        "unconfirmed: DELETE rate of 1",
                        "unconfirmed: uncordon of 1");
    }

    @Test
    void movedTopicsEndOnTheNamedBrokersWithTheirNewPartitionsAndWithoutACordon() {
        cluster.allowingAtOnce(2);
        ReassignmentPlan plan = moveOrders(3, 4);
        cluster.grow("orders", List.of(1, 3));
        cluster.under(() -> {
            assertThat(cluster.cordoned).isEmpty();
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).throwIfFailed().facts())
                .anyMatch(fact -> fact.endsWith("did not list: orders-2"));

        assertThat(cluster.replicas())
                .hasSize(5)
                .allSatisfy((name, replicas) -> assertThat(replicas)
                        .containsExactlyInAnyOrderElementsOf(
                                name.topic().equals("orders") ? List.of(3, 4) : List.of(1, 2)));
    }

    @Test
    void aMovedTopicThatWasRecreatedIsAnotherTopicAndStaysWhereItIs() {
        ReassignmentPlan plan = moveOrders(3, 4);
        cluster.delete("orders");
        cluster.topic("orders", 1, List.of(List.of(1, 2), List.of(2, 1), List.of(1, 2)))
                .topicIds
                .put("orders", new Uuid(7, 7));

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.INCOMPLETE);

        assertThat(cluster.replicas().values())
                .allSatisfy(replicas -> assertThat(replicas).containsOnly(1, 2));
    }

    @Test
    void movedTopicsAreNotReroutedToOtherBrokers() {
        rig.atFirstFlight(() -> cluster.kill(4));

        assertThat(rig.run(cluster, moveOrders(2, 4)).outcome()).isEqualTo(Outcome.INCOMPLETE);

        assertThat(cluster.replicas().values()).noneMatch(replicas -> replicas.contains(3));
    }

    @Test
    void aNewPartitionThatDoesNotFitOnTheNamedBrokersIsReported() {
        ReassignmentPlan plan = moveOrders(1, 2);
        cluster.grow("orders", List.of(1, 2, 3));

        assertThatThrownBy(rig.run(cluster, plan)::throwIfFailed)
                .hasMessageContaining("orders-2 still has replicas on broker 3");
    }

    @Test
    void aMovedTopicThatIsHiddenIsNoSuccess() {
        ReassignmentPlan plan = moveOrders(1, 2);
        cluster.restrictions.visibility = TopicVisibility.partial(Set.of("orders"));

        assertThatThrownBy(rig.run(cluster, plan)::throwIfFailed).hasMessageContaining("orders");
    }

    private ReassignmentPlan moveOrders(int... brokers) {
        var request = ReassignmentRequest.builder(ReassignmentGoal.moveTopics(Set.of("orders"), brokers))
                .movement(MovementPolicy.FORCED_ONLY)
                .build();
        return ReassignmentPlanner.plan(ControllerModel.CLUSTER, Plans.map(cluster), request);
    }

    private ReassignmentPlan planAfterAKill(ReassignmentGoal goal) {
        cluster.allowingAtOnce(2).copying(0);
        Rig killed = new Rig().with(ReassignmentExecutor.Builder::allReplicasAtOnce);
        killed.throttle = Optional.empty();
        killed.atFirstFlight(CallFault.kill());
        assertThatThrownBy(() -> killed.run(cluster, Plans.observed(cluster, goal)))
                .isInstanceOf(CallFault.Killed.class);
        return Plans.observed(cluster, goal);
    }
}

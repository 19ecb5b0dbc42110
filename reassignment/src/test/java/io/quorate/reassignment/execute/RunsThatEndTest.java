// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A run ends, whoever is gone for good, and says what it did not do. */
class RunsThatEndTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    private final Rig rig = new Rig();

    @ParameterizedTest
    @EnumSource(Rules.class)
    void aPartitionThatNothingCanBringBackHoldsUpNobodyElse(Rules rules) {
        ControllerModel cluster = new ControllerModel(rules, 1, 2, 3)
                .topic("orders", 2, List.of(List.of(2, 3)))
                .topic("scratch", 1, List.of(List.of(3)));
        cluster.kill(3);

        ReassignmentResult alone = rig.run(cluster, drain(cluster, 3, "orders"));
        assertThat(alone.isSuccess()).as(alone.describe()).isTrue();
        assertThat(alone.took()).isLessThan(Duration.ofSeconds(20));
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(2, 1);

        cluster.partition("orders", 0).replicas.set(1, 3);
        cluster.partition("orders", 0).isr.remove((Object) 1);
        ReassignmentResult both = rig.run(cluster, drain(cluster, 3, ""));
        assertThat(both.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThatThrownBy(both::throwIfFailed).hasMessageContaining("scratch-0 impossible");
        assertThat(both.took()).isLessThan(Duration.ofSeconds(20));
        assertThat(both.unfinished()).singleElement().satisfies(move -> {
            assertThat(move.partition().topic()).isEqualTo("scratch");
            assertThat(move.state()).isEqualTo(MoveState.IMPOSSIBLE);
            assertThat(move.detail()).contains("no replica to copy from: all are on offline broker 3");
        });
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(2, 1);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void goingBackEndsThoughABrokerIsGoneThatHadAReplica() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(2, 3), List.of(1, 2)));
        cluster.kill(3);
        ReassignmentPlan plan = drain(cluster, 3, "");
        rig.on(event -> {
            if (event.equals(new ReassignmentEvent.PhaseChanged(ReassignmentPhase.CHECKING))) {
                rig.cancel();
            }
        });

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("the target needs offline broker 3");
        assertThat(result.took()).isLessThan(Duration.ofMinutes(1));
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aRemovalThatWaitsForABrokerIsOursAndIsTakenBack() {
        for (boolean cancelled : new boolean[] {true, false}) {
            ControllerModel cluster =
                    new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2, 3)));
            ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 2)));
            cluster.kill(2);
            Rig own = new Rig();
            own.on(event -> {
                if (cancelled
                        && event instanceof ReassignmentEvent.Advanced advanced
                        && advanced.progress().count(MoveState.IN_FLIGHT) > 0) {
                    own.cancel();
                }
            });

            ReassignmentResult result = own.run(cluster, plan);

            assertThat(result.outcome())
                    .as(result.describe())
                    .isEqualTo(cancelled ? Outcome.CANCELLED : Outcome.INCOMPLETE);
            assertThat(cluster.ongoing()).isEmpty();
            assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 2, 3);
            assertThat(result.progress().count(MoveState.IN_FLIGHT)).isZero();
            assertThat(result.describe()).doesNotContainPattern("Not done: \\S+ in flight");
        }
    }

    @ParameterizedTest
    @EnumSource(Rules.class)
    void repairsAPartitionThatHasLostTwoOfThreeReplicas(Rules rules) {
        ControllerModel cluster =
                new ControllerModel(rules, 1, 2, 3, 4, 5).topic("orders", 2, List.of(List.of(1, 2, 3)));
        cluster.kill(2);
        cluster.kill(3);

        assertThat(plan(cluster, rules, 2).problems())
                .hasSize(rules == Rules.UP_TO_4_2 ? 1 : 0)
                .allMatch(problem -> problem.describe().matches("Broker 3: .*name all lost brokers.*"));

        ReassignmentResult result = rig.run(cluster, plan(cluster, rules, 2, 3));
        assertThat(result.outcome()).as(result.describe()).isIn(Outcome.COMPLETED, Outcome.INCOMPLETE);
        assertThat(cluster.partition("orders", 0).isr).containsExactlyInAnyOrder(1, 4, 5);
    }

    @ParameterizedTest
    @EnumSource(Rules.class)
    void aRestartingBrokerKeepsItsReplicaBesideADeadOne(Rules rules) {
        ControllerModel cluster =
                new ControllerModel(rules, 1, 2, 3, 4, 5).topic("orders", 1, List.of(List.of(1, 2, 3)));
        cluster.kill(2);
        cluster.kill(3);

        if (rules == Rules.UP_TO_4_2) {
            assertThat(rig.run(cluster, plan(cluster, rules, 2)).describe())
                    .contains("offline broker 3", "name all lost brokers");
            assertThat(cluster.ongoing()).isEmpty();
            rig.atFirstFlight(() -> cluster.start(3));
        }
        ReassignmentResult result = rig.run(cluster, plan(cluster, rules, 2));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.partition("orders", 0).replicas).contains(1, 3).doesNotContain(2);
    }

    private static ReassignmentPlan plan(ControllerModel cluster, Rules rules, int... leaving) {
        var sections = Set.of(Section.TOPICS, Section.REASSIGNMENTS, Section.TOPIC_CONFIGS, Section.LOG_DIRS);
        var level = Map.of("metadata.version", rules == Rules.UP_TO_4_2 ? 29 : 30);
        cluster.observe(sections, name -> true);
        return ReassignmentPlanner.plan(
                cluster.observe(sections, name -> true).toBuilder()
                        .features(Observed.present(new ClusterFeatures(level)))
                        .build(),
                ReassignmentRequest.of(ReassignmentGoal.decommission(leaving)));
    }

    @Test
    void owesNoThrottleToABrokerThatWasUnregistered() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("orders", 1, List.of(List.of(1, 2)));
        rig.atFirstFlight(() -> cluster.kill(4));
        ReassignmentResult lost = rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 4))));
        assertThat(lost.pendingCleanup()).singleElement().asString().contains("broker 4", "unregister");

        rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 3))));
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).hasSize(1);

        cluster.unregister(4);
        assertThat(rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(2, 3))))
                        .isSuccess())
                .isTrue();
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @Test
    void emptiesABrokerWithoutACordonWhereTheMetadataVersionHasNone() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3)
                .topic("orders", 1, List.of(List.of(3, 1)))
                .withoutCordons();

        ReassignmentResult result = rig.run(cluster, drain(cluster, 3, ""));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.describe()).doesNotContain("cordoned");
        assertThat(rig.journal.unfinished(ControllerModel.CLUSTER)).isEmpty();
    }

    @Test
    void anErrorOfItsOwnEndsTheRunAtOnceAndLeavesNothingBehind() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2)));
        ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 3)));
        cluster.copying(0);
        for (int call = 2; call < 12; call++) {
            cluster.failing(call, CallFault.after(() -> {
                throw new IllegalStateException("a bug");
            }));

            ReassignmentResult result = rig.run(cluster, plan);

            assertThat(result.outcome()).as("call %s", call).isEqualTo(Outcome.FAILED);
            assertThat(result.failure().orElseThrow()).hasMessageContaining("a bug");
            assertThat(result.progress().phase()).isEqualTo(ReassignmentPhase.ENDED);
            assertThat(rig.events).last().isInstanceOf(ReassignmentEvent.Ended.class);
            assertThat(cluster.ongoing()).isEmpty();
            assertThat(cluster.throttles.set()).as("call %s", call).isEmpty();
        }
    }

    @Test
    void refusesAThrottleBelowTheLowestBeforeItBegins() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2);
        var builder = ReassignmentExecutor.builder(cluster, cluster.throttles).throttle(DataRate.parse("900 kB/s"));

        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("900 kB/s is below the minimum of 1 MB/s")
                .hasMessageContaining("lowestThrottle");
        builder.lowestThrottle(DataRate.parse("100 kB/s")).build();
    }

    @Test
    void anErrorThatNobodyCatchesStillEndsTheProgress() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2).topic("orders", 1, List.of(List.of(1)));
        ReassignmentPlan plan = drain(cluster, 1, "");
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.Started) {
                throw new CallFault.Killed();
            }
        });

        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);

        assertThat(rig.events).last().isInstanceOf(ReassignmentEvent.Ended.class);
    }

    @Test
    void takesBackTheMoveOfAPartitionThatCameAfterThePlan() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2)));
        ReassignmentPlan plan = drain(cluster, 3, "");
        cluster.topic("late", 1, List.of(List.of(1, 3))).copying(0);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(cluster.submitted()).isPositive();
        assertThat(cluster.ongoing()).isEmpty();
    }

    @Test
    void doesNotStartTogetherWhatFitsOnADiskOnlyOneByOne() {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, Collections.nCopies(5, List.of(1, 2)));
        ReassignmentPlan plan = drain(cluster, 2, "");
        cluster.usable(250);

        rig.run(cluster, plan);

        assertThat(rig.events)
                .filteredOn(ReassignmentEvent.MovesStarted.class::isInstance)
                .hasSize(5);
    }

    @Test
    void aDurabilityRunWithNothingToMoveRestoresTheThrottleOfOneThatWasKilled() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1)));
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MoveSettled) {
                CallFault.kill().run();
            }
        });
        assertThatThrownBy(() -> rig.run(cluster, Plans.of(cluster, Map.of(ORDERS_0, List.of(1, 2)))))
                .isInstanceOf(CallFault.Killed.class);
        DurabilityPlan noSteps = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().topics(name -> false).build())
                .plan(ClusterState.builder(ControllerModel.CLUSTER, States.NOW).build());
        ReassignmentExecutor executor = ReassignmentExecutor.builder(cluster, cluster.throttles)
                .journal(rig.journal)
                .time(ManualTime.startingAt(States.NOW))
                .build();
        Supplier<DurabilityResult> run =
                () -> new DurabilityRun(noSteps, executor, executor.newControl(), event -> {}).run();

        cluster.kill(2);
        assertThat(run.get().failure().orElseThrow()).hasMessageContaining("the broker is offline");
        cluster.start(2);
        assertThat(run.get().failure()).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    private static ReassignmentPlan drain(ControllerModel cluster, int broker, String topic) {
        return ReassignmentPlanner.plan(
                ControllerModel.CLUSTER,
                Plans.map(cluster),
                ReassignmentRequest.builder(new ReassignmentGoal.Decommission(Set.of(broker)))
                        .topics(name -> name.startsWith(topic))
                        .build());
    }
}

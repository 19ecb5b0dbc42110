// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.withSize;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.QuorumReplica;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.result.OperationResult;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every call of a run goes wrong once, in every way; whatever becomes of the run, the next one finishes the job. */
@CanIgnoreReturnValue
class DurabilityRunTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();
    private final List<DurabilityEvent> events = new ArrayList<>();

    @Test
    void meetsThePolicyAndSaysSo() {
        SimulatedCluster cluster = oneBrokerFullOfTopics();

        DurabilityResult result = run(cluster, new RunControl(time(), Duration.ofMinutes(1), Duration.ofMillis(250)));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.failure()).isEmpty();
        assertThat(result.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.ALL);
        assertThat(result.took()).isPositive();
        assertThat(plan(cluster).isEmpty()).isTrue();
        assertThat(events.getFirst().describe()).isEqualTo("step 1 of 12: Wait for brokers 2 and 3 to be online");
        assertThat(events).doesNotHaveDuplicates();
        assertThat(events).extracting(DurabilityEvent::describe).anyMatch(line -> line.contains("still has"));
        assertThat(events).extracting(DurabilityEvent::describe).anyMatch(line -> line.contains("of 3 done"));
    }

    @Test
    void confirmsItsElectionsOnceAndChecksForHiddenTopicsWithinOtherReads() {
        SimulatedCluster cluster =
                new SimulatedCluster(withTopic(cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1)));
        RecordedCalls calls = new RecordedCalls();

        DurabilityResult result = run(cluster, calls.of(cluster), control(), plan(cluster));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(calls.afterLast("electPreferredLeaders")).containsExactly("observe", "observeWithVisibility");
        assertThat(calls.all())
                .containsSequence("observeWithVisibility", "setMinIsr")
                .doesNotContain("topicVisibility");
    }

    @Test
    void writesNothingIntoAClusterThatMeetsThePolicy() {
        SimulatedCluster cluster = oneBrokerFullOfTopics();
        DurabilityPlan old = plan(cluster);
        run(cluster, control());
        int writes = cluster.writes();

        assertThat(run(cluster, control()).isSuccess()).isTrue();
        assertThat(cluster.writes()).isEqualTo(writes);
        // The plan of before, with all its steps: each sees that it is done.
        assertThat(run(cluster, control(), old).isSuccess()).isTrue();
        assertThat(cluster.writes()).isEqualTo(writes);
    }

    @Test
    void lowersMinIsrAndThenTakesReplicasAwayWhereThePolicyIsExact() {
        DurabilityPolicy exact = DurabilityPolicy.builder()
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .controllers(1)
                .exactly()
                .build();
        ClusterState state = withTopic(cluster(1, 2, 3), "orders", List.of(1, 2, 3), List.of(2, 3, 1));
        SimulatedCluster cluster = new SimulatedCluster(
                        States.withMinIsr(state, "orders", 3, ConfigValue.Source.DYNAMIC_TOPIC))
                .shrinking();
        DurabilityPlan plan = DurabilityPlanner.targeting(exact).plan(cluster.truth());

        DurabilityResult result = run(cluster, control(), plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.truth().minInSyncReplicas("orders")).hasValue(1);
        assertThat(cluster.truth().topic("orders").orElseThrow().partitions())
                .allSatisfy(partition -> assertThat(partition.replicas()).hasSize(2));
        // As if somebody had raised it again: then nothing is taken away.
        SimulatedCluster raised =
                new SimulatedCluster(States.withMinIsr(state, "orders", 3, ConfigValue.Source.DYNAMIC_TOPIC));
        DurabilityPlan onlyShrinks = DurabilityPlanner.targeting(exact)
                .plan(States.withMinIsr(state, "orders", 1, ConfigValue.Source.DYNAMIC_TOPIC));
        DurabilityResult refused = run(raised, control(), onlyShrinks);
        assertThat(refused.isSuccess()).isFalse();
        assertThat(refused.describe())
                .contains("its min.insync.replicas is 3: producers with acks=all could not write");
        assertThat(raised.truth().topic("orders").orElseThrow().replicationFactor(0))
                .isEqualTo(3);
    }

    /** Brokers answer one look late here, and each write makes the controller forget eligible leader replicas. */
    @Test
    void writesAllMinIsrInOneCallAndOnlyOnce() {
        ClusterState state =
                withTopic(cluster(1, 2, 3), "orders", List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2));
        SimulatedCluster cluster = new SimulatedCluster(
                withTopic(state, "payments", List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
        DurabilityPlan plan = plan(cluster);
        assertThat(plan.steps())
                .filteredOn(DurabilityStep.MinIsrChange.class::isInstance)
                .hasSize(3);

        DurabilityResult result = run(cluster, control(), plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.minIsrWrites()).isEqualTo(1);
    }

    @Test
    void keepsTheDefaultMinIsrIfItWouldHarmATopicThatIsNewerThanThePlan() {
        SimulatedCluster cluster = oneBrokerFullOfTopics();
        DurabilityPlan plan = plan(cluster);
        cluster.change(withTopic(cluster.truth(), "late", List.of(1, 2)));

        DurabilityResult result = run(cluster, control(), plan);

        assertThat(cluster.truth().minInSyncReplicas("late")).hasValue(1);
        assertThat(result.failure().orElseThrow())
                .satisfies(Failures.halted(Problem.Kind.OUTDATED))
                .hasMessageContaining("topic late has too few replicas");
        finishes(cluster, "a late topic");
    }

    @Test
    void raisesTheDefaultMinIsrIfANewerTopicHasEnoughReplicas() {
        SimulatedCluster cluster = oneBrokerFullOfTopics();
        DurabilityPlan plan = plan(cluster);
        cluster.change(withTopic(cluster.truth(), "late", List.of(1, 2, 3)));

        assertThat(run(cluster, control(), plan).outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.truth().minIsr().lowestDefault()).hasValue(2);
    }

    @Test
    void raisesWhatABrokerHasOfItsOwnToo() {
        SimulatedCluster cluster = new SimulatedCluster(
                States.withOwnMinIsr(oneBrokerFullOfTopics().truth(), 2, 1));

        DurabilityResult result = run(cluster, control());

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
    }

    @Test
    void replacesAVoterWithANewDiskAndForgetsWhatIsGone() {
        SimulatedCluster cluster = new SimulatedCluster(States.withNewDisk(
                States.fence(withTopic(cluster(1, 2, 3, 4), "orders", List.of(1, 2, 3)), 4), 3));
        DurabilityPolicy policy = DurabilityPolicy.builder().retire(Set.of(4)).build();

        DurabilityResult result =
                run(cluster, control(), DurabilityPlanner.targeting(policy).plan(cluster.truth()));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(DurabilityPlanner.targeting(policy).plan(cluster.truth()).isEmpty())
                .isTrue();
        assertThat(cluster.truth().broker(4)).isEmpty();
        assertThat(cluster.truth().quorum().value().orElseThrow().voters())
                .extracting(QuorumReplica::directoryId)
                .doesNotContain(States.OLD_DISK)
                .hasSize(3);
    }

    @Test
    @Tag("sweep")
    void survivesEveryFaultAtEveryCall() {
        Map<String, CallFault> faults = new LinkedHashMap<>();
        faults.put("time-out", CallFault.before(CallFault.timeout()));
        faults.put("answer lost", CallFault.after(CallFault.timeout()));
        faults.put("denied", CallFault.before(CallFault.denial()));
        faults.put("unreachable", CallFault.before(CallFault.unreachable()));
        faults.put("partitions refused", CallFault.refusal());
        int calls = callsOfARun();
        faults.forEach((name, fault) -> {
            for (int call = 1; call <= calls; call++) {
                SimulatedCluster cluster = oneBrokerFullOfTopics().failing(call, fault);

                DurabilityResult result = run(cluster, control());

                assertThat(result.outcome()).as("%s at call %s", name, call).isIn(Outcome.COMPLETED, Outcome.FAILED);
                if (!name.equals("denied") && !name.equals("partitions refused")) {
                    assertThat(result.isSuccess())
                            .as("%s at call %s passes: %s", name, call, result.describe())
                            .isTrue();
                }
                if (name.equals("denied")) {
                    assertThat(result.failure()).as("denied at call %s", call).isPresent();
                    assertThat(result.describe()).contains("not allowed");
                    assertThat(cluster.calls() - call)
                            .as("calls after a denial at call %s", call)
                            .isLessThan(10);
                }
                assertThat(result.failure().isPresent()).isEqualTo(result.outcome() == Outcome.FAILED);
                finishes(cluster, name + " at call " + call);
            }
        });
    }

    @Test
    @Tag("sweep")
    void isFinishedByTheNextRunWhereverItWasKilled() {
        everyCall(control -> CallFault.before(CallFault.kill()), true);
        everyCall(control -> CallFault.after(CallFault.kill()), true);
    }

    @Test
    @Tag("sweep")
    void isFinishedByTheNextRunWhereverItWasLetGo() {
        everyCall(control -> CallFault.before(() -> control.stop(RunControl.Stop.DETACH)), false);
    }

    @Test
    @Tag("sweep")
    void leavesNothingInFlightWhereverItIsCancelled() {
        int calls = callsOfARun();
        for (int call = 1; call <= calls; call++) {
            for (boolean lost : new boolean[] {false, true}) {
                RunControl control = control();
                Runnable cancel = () -> control.stop(RunControl.Stop.ABANDON);
                SimulatedCluster cluster = oneBrokerFullOfTopics()
                        .failing(
                                call,
                                CallFault.after(
                                        lost
                                                ? () -> {
                                                    cancel.run();
                                                    CallFault.timeout().run();
                                                }
                                                : cancel));

                DurabilityResult result = run(cluster, control);

                assertThat(result.outcome()).isIn(Outcome.CANCELLED, Outcome.COMPLETED);
                assertThat(cluster.truth().reassignments().orElse(List.of()))
                        .as("in flight after cancel at call %s", call)
                        .isEmpty();
                finishes(cluster, "cancel at call " + call);
            }
        }
    }

    @Test
    void cancelsWhatAnEarlierRunHadInFlightInATopicThatItHasNotComeTo() {
        TopicPartition later = new TopicPartition("orders", 1);
        SimulatedCluster cluster = new SimulatedCluster(
                        States.reassigning(oneBrokerFullOfTopics().truth(), later, List.of(2, 3), List.of()))
                .frozen();
        RunControl control = control();
        cluster.failing(1, CallFault.before(() -> control.stop(RunControl.Stop.ABANDON)));

        assertThat(run(cluster, control).outcome()).isEqualTo(Outcome.CANCELLED);

        assertThat(cluster.truth().reassignments().orElse(List.of())).isEmpty();
        assertThat(cluster.truth().topic("orders").orElseThrow().partition(1).replicas())
                .containsExactly(1);
    }

    @Test
    void triesTheCancellingAgainUntilItIsSo() {
        RunControl control = control();
        Runnable cancel = () -> control.stop(RunControl.Stop.ABANDON);
        int first = callOfTheFirstReassignment();
        SimulatedCluster cluster = oneBrokerFullOfTopics().failing(first, CallFault.after(cancel));
        // The look before going back, and then the first try of it, come to nothing.
        cluster.alsoFailing(first + 1, CallFault.before(CallFault.unreachable()));
        cluster.alsoFailing(first + 3, CallFault.before(CallFault.timeout()));

        assertThat(run(cluster, control).outcome()).isEqualTo(Outcome.CANCELLED);

        assertThat(cluster.truth().reassignments().orElse(List.of())).isEmpty();
    }

    @Test
    void doesNotSayCancelledWhereTheCancellingIsRefused() {
        RunControl control = control();
        int first = callOfTheFirstReassignment();
        SimulatedCluster cluster =
                oneBrokerFullOfTopics().failing(first, CallFault.after(() -> control.stop(RunControl.Stop.ABANDON)));
        cluster.alsoFailing(first + 2, CallFault.refusal());

        DurabilityResult result = run(cluster, control);

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure().orElseThrow()).hasMessageContaining("refused to cancel the reassignment of");
        finishes(cluster, "cancel refused");
    }

    @Test
    void leavesAPartitionInFlightWhoseOriginalReplicasAreAllOutOfSync() {
        TopicPartition stranded = new TopicPartition("orders", 0);
        ClusterState state = States.reassigning(oneBrokerFullOfTopics().truth(), stranded, List.of(2, 3), List.of());
        state = States.edit(state, stranded, found -> found.isr(List.of(2)).leader(2));
        SimulatedCluster cluster = new SimulatedCluster(state).frozen();
        RunControl control = control();
        cluster.failing(1, CallFault.before(() -> control.stop(RunControl.Stop.ABANDON)));

        assertThat(run(cluster, control).outcome()).isEqualTo(Outcome.CANCELLED);

        assertThat(cluster.truth().reassignments().orElse(List.of()))
                .extracting(found -> found.partition())
                .containsExactly(stranded);
    }

    @Test
    void leavesAPartitionInFlightThatOnlyItsNewReplicaKeepsAtMinIsr() {
        TopicPartition weak = new TopicPartition("half", 0);
        ClusterState state = States.reassigning(oneBrokerFullOfTopics().truth(), weak, List.of(3), List.of());
        state = States.withMinIsr(
                States.edit(state, weak, found -> found.isr(List.of(2, 3))),
                "half",
                2,
                ConfigValue.Source.DYNAMIC_TOPIC);
        SimulatedCluster cluster = new SimulatedCluster(state).frozen();
        RunControl control = control();
        control.stop(RunControl.Stop.ABANDON);

        assertThat(run(cluster, control).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.writes()).isZero();
    }

    @Test
    void aBrokerThatReturnsWhileTheRunWaitsForALoginIsNotUnregistered() {
        ClusterState online = withTopic(cluster(1, 2, 3, 4), "orders", List.of(1, 2, 3));
        ClusterState stopped = States.fence(online, 4);
        DurabilityPlan plan = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().retire(Set.of(4)).build())
                .plan(stopped);
        SimulatedCluster whole = new SimulatedCluster(stopped);
        run(whole, control(), plan).requireSuccess();
        assertThat(whole.truth().broker(4)).isEmpty();

        for (int call = 1; call <= whole.calls(); call++) {
            SimulatedCluster cluster = new SimulatedCluster(stopped);
            cluster.failing(call, CallFault.before(() -> {
                cluster.change(
                        cluster.truth().toBuilder().brokers(online.brokers()).build());
                throw new SaslAuthenticationException("The token has expired");
            }));

            String result = run(cluster, control(), plan).describe();

            assertThat(cluster.truth().broker(4))
                    .as("call %s: %s", call, result)
                    .isPresent();
        }
    }

    @Test
    void saysInItsLastEventWhyAStepFailed() {
        run(oneBrokerFullOfTopics().failing(1, CallFault.before(CallFault.denial())), control());

        assertThat(events.getLast().describe())
                .contains("Stopped while running the step \"Wait for brokers 2 and 3", "not allowed");
    }

    private void everyCall(Function<RunControl, CallFault> fault, boolean dies) {
        int calls = callsOfARun();
        for (int call = 1; call <= calls; call++) {
            RunControl control = control();
            SimulatedCluster cluster = oneBrokerFullOfTopics().failing(call, fault.apply(control));
            try {
                DurabilityResult result = run(cluster, control);
                assertThat(dies)
                        .as("killed at call %s and went on: %s", call, result)
                        .isFalse();
            } catch (CallFault.Killed _) {
                assertThat(dies).isTrue();
            }
            finishes(cluster, "ended at call " + call);
        }
    }

    private void finishes(SimulatedCluster cluster, String what) {
        cluster.unharmed();
        DurabilityResult result = run(cluster, control());
        assertThat(result.isSuccess())
                .as("%s, and then %s", what, result.describe())
                .isTrue();
        assertThat(plan(cluster).isEmpty()).as(what).isTrue();
    }

    private int callsOfARun() {
        SimulatedCluster cluster = oneBrokerFullOfTopics();
        assertThat(run(cluster, control()).isSuccess()).isTrue();
        return cluster.calls();
    }

    private int callOfTheFirstReassignment() {
        for (int call = 1; call < 100; call++) {
            SimulatedCluster cluster = oneBrokerFullOfTopics().failing(call, CallFault.after(CallFault.kill()));
            try {
                run(cluster, control());
            } catch (CallFault.Killed _) {
                if (!cluster.truth().reassignments().orElse(List.of()).isEmpty()) {
                    return call;
                }
            }
        }
        return fail("no reassignment was started");
    }

    private DurabilityResult run(SimulatedCluster cluster, RunControl control) {
        return run(cluster, control, plan(cluster));
    }

    private DurabilityResult run(SimulatedCluster cluster, RunControl control, DurabilityPlan plan) {
        return run(cluster, cluster, control, plan);
    }

    private DurabilityResult run(
            SimulatedCluster cluster, ClusterGateway gateway, RunControl control, DurabilityPlan plan) {
        assertThat(plan.problems()).isEmpty();
        events.clear();
        cluster.begin();
        return new DurabilityRun(plan, SimulatedCluster.executor(gateway, control.time()), control, event -> {
                    events.add(event);
                    if (event instanceof DurabilityEvent.StepStarted started) {
                        cluster.spreading(started.position().step() instanceof DurabilityStep.SpreadLeaders);
                    }
                })
                .run();
    }

    private static DurabilityPlan plan(SimulatedCluster cluster) {
        return DurabilityPlanner.targeting(POLICY).plan(cluster.truth());
    }

    private static SimulatedCluster oneBrokerFullOfTopics() {
        ClusterState state = withTopic(cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1));
        state = withTopic(withTopic(state, "__consumer_offsets", List.of(1), List.of(1)), "half", List.of(2, 1));
        return new SimulatedCluster(withSize(state, new TopicPartition("orders", 0), 1, 1 << 20));
    }

    private static RunControl control() {
        return new RunControl(time(), Duration.ofMinutes(1), Duration.ofMillis(250));
    }

    private static ManualTime time() {
        return ManualTime.startingAt(States.NOW);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.edit;
import static io.quorate.reassignment.plan.States.fence;
import static io.quorate.reassignment.plan.States.quorum;
import static io.quorate.reassignment.plan.States.withQuorum;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.QuorumReplica;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.error.OutdatedPlanException;
import io.quorate.error.RefusedException;
import io.quorate.error.StillRunningException;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.DurabilityListener;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** What somebody else changes between the plan and a step ends the run before harm is done. */
class DurabilityRefusalTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    private final SimulatedCluster cluster =
            new SimulatedCluster(withTopic(cluster(1, 2, 3, 4), "orders", List.of(1), List.of(1), List.of(1)));

    @Test
    void isStaleIfATopicWasDeleted() {
        assertStale(
                DurabilityStep.GrowReplicas.class::isInstance,
                state -> state.toBuilder().topics(Observed.present(Map.of())).build(),
                "topic orders was deleted");
        assertThat(cluster.truth().reassignments().orElse(List.of())).isEmpty();
    }

    @Test
    void isStaleIfATopicWasDeletedAndCreatedAgain() {
        assertStale(
                DurabilityStep.RaiseMinIsr.class::isInstance,
                state -> withTopic(
                        state,
                        Topic.builder("orders")
                                .id(new Uuid(1, 1))
                                .partition(Partition.builder(0)
                                        .replicas(List.of(1, 2, 3))
                                        .isr(List.of(1, 2, 3))
                                        .leader(1)
                                        .build())
                                .build()),
                "deleted and recreated");
        assertThat(cluster.truth().minInSyncReplicas("orders")).hasValue(1);
    }

    @Test
    void isStaleIfAPartitionGotOtherReplicas() {
        assertStale(
                DurabilityStep.GrowReplicas.class::isInstance,
                state -> edit(
                        state, ORDERS_0, found -> found.replicas(List.of(1, 4)).isr(List.of(1, 4))),
                "orders-0: found replicas [1, 4], but the plan expects [1] -> [1, 2, 3]");
    }

    @Test
    void isStaleIfATopicGotAPartitionWithTooFewReplicas() {
        assertStale(
                DurabilityStep.RaiseMinIsr.class::isInstance,
                state -> {
                    Topic.Builder more = Topic.builder("orders").id(States.idOf("orders"));
                    Topic before = state.topic("orders").orElseThrow();
                    before.partitions().forEach(more::partition);
                    more.partition(Partition.builder(3)
                            .replicas(List.of(4))
                            .isr(List.of(4))
                            .leader(4)
                            .build());
                    return withTopic(state, more.build());
                },
                "orders-3 has replicas [4], too few for min.insync.replicas=2");
        assertThat(cluster.truth().minInSyncReplicas("orders")).hasValue(1);
    }

    @Test
    void isStaleIfAControllerWasFormattedAgain() {
        assertStale(
                DurabilityStep.AddVoter.class::isInstance,
                state -> {
                    MetadataQuorum quorum = quorum(List.of(1), List.of(3));
                    QuorumReplica again = new QuorumReplica(
                            2, new Uuid(5, 5), States.caughtUp(2).progress());
                    return withQuorum(
                            state,
                            new MetadataQuorum(
                                    quorum.leadership(),
                                    quorum.voters(),
                                    List.of(again, quorum.observers().getFirst()),
                                    Map.of()));
                },
                "controller 2 has a different metadata log");
        assertThat(cluster.writes()).isZero();
    }

    @Test
    void copiesToAnotherBrokerInsteadOfOneThatIsGone() {
        DurabilityResult result = run(DurabilityStep.GrowReplicas.class::isInstance, state -> fence(state, 2));

        assertThat(result.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.truth().topic("orders").orElseThrow().partitions())
                .allSatisfy(partition -> assertThat(partition.isr()).containsExactlyInAnyOrder(1, 3, 4));
    }

    @Test
    void resumesWithoutADeadReceiverButGrowsNoOtherTopic() {
        SimulatedCluster three = new SimulatedCluster(
                withTopic(cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1), List.of(1)));
        var planner = DurabilityPlanner.targeting(DurabilityPolicy.builder()
                .controllers(1)
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .build());
        AtomicBoolean killed = new AtomicBoolean();
        DurabilityExecutor executor = new DurabilityExecutor(
                ReassignmentExecutor.builder(three, SimulatedCluster.NO_THROTTLES)
                        .time(ManualTime.startingAt(States.NOW))
                        .partitionsInFlight(1)
                        .journal(new MemoryJournal())
                        .listener(event -> {
                            if (event instanceof ReassignmentEvent.MovesStarted && !killed.getAndSet(true)) {
                                three.failing(1, CallFault.after(CallFault.kill()));
                            }
                        }),
                event -> {});
        three.spreading(true);
        assertThat(executor.start(planner.plan(three.truth())).completion()).failsWithin(Duration.ofMinutes(1));
        int receiver = three.truth()
                .reassignments()
                .orElse(List.of())
                .getFirst()
                .adding()
                .getFirst();
        ClusterState dead = fence(three.truth(), receiver);

        three.change(withTopic(dead, "later", List.of(1)));
        assertThatThrownBy(executor::resume)
                .satisfies(Failures.refused(Problem.Kind.OUTDATED))
                .hasMessageContaining("later-0")
                .hasMessageNotContaining("orders");
        three.change(dead);
        executor.resume().orElseThrow().await(Duration.ofMinutes(1)).requireSuccess();

        assertThat(three.truth().topic("orders").orElseThrow().partitions())
                .allSatisfy(partition -> assertThat(partition.isr()).hasSize(2).doesNotContain(receiver));
    }

    @Test
    void waitsForABrokerThatIsGoneAndSaysWhichWhenNobodyCanTakeItsPlace() {
        cluster.change(withTopic(cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1)));

        DurabilityResult result = run(DurabilityStep.GrowReplicas.class::isInstance, state -> fence(state, 2));

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure().orElseThrow())
                .satisfies(Failures.halted(Problem.Kind.FAILED))
                .hasMessageContaining("No progress for 60 s")
                .hasMessageContaining("orders-0 is waiting for broker 2, which is offline");
        assertThat(result.problems()).hasSizeGreaterThan(1);
        assertThat(result.isSuccess()).isFalse();
        assertThat(result.describe()).contains("FAILED after", "[FAIL] replication factor 3");
        assertThat(result.toJson()).contains("\"outcome\": \"FAILED\"", "\"met\": false");
        assertThatThrownBy(result::requireSuccess).satisfies(Failures.halted(Problem.Kind.FAILED));
    }

    @Test
    void doesNotRaiseMinIsrWhileAReplicaIsOutOfSync() {
        DurabilityResult result = run(
                DurabilityStep.RaiseMinIsr.class::isInstance,
                state -> fence(edit(state, ORDERS_0, found -> found.isr(List.of(1, 3))), 2));

        assertThat(result.failure().orElseThrow()).hasMessageContaining("orders-0 has ISR [1, 3] of replicas");
        assertThat(cluster.truth().minInSyncReplicas("orders")).hasValue(1);
    }

    @Test
    void doesNotAddAControllerThatIsBehindOrSilent() {
        MetadataQuorum quorum = quorum(List.of(1), List.of(2, 3));
        QuorumReplica behind = new QuorumReplica(
                2,
                new Uuid(9, 2),
                new QuorumReplica.Progress(1, Optional.of(States.NOW), Optional.of(States.NOW.minusSeconds(60))));
        MetadataQuorum lagging = new MetadataQuorum(
                quorum.leadership(),
                quorum.voters(),
                List.of(behind, quorum.observers().get(1)),
                Map.of());

        assertThat(run(DurabilityStep.AddVoter.class::isInstance, state -> withQuorum(state, lagging))
                        .failure()
                        .orElseThrow())
                .hasMessageContaining("controller 2 has not caught up");
        cluster.change(withQuorum(cluster.truth(), quorum));
        assertThat(run(
                                DurabilityStep.AddVoter.class::isInstance,
                                state -> withQuorum(state, quorum(List.of(1), List.of(3))))
                        .failure()
                        .orElseThrow())
                .hasMessageContaining("controller 2 is not an observer of the quorum");
        assertThat(cluster.writes()).isZero();
    }

    @Test
    void leavesTheOrderOfAPartitionAloneThatSomebodyReassigns() {
        DurabilityResult result = run(DurabilityStep.SpreadLeaders.class::isInstance, state -> {
            var removal = new OngoingReassignment(
                    ORDERS_0, state.topic("orders").orElseThrow().partition(0).replicas(), List.of(), List.of(3));
            var others = new OngoingReassignment(
                    new TopicPartition("orders", 1),
                    state.topic("orders").orElseThrow().partition(1).replicas(),
                    List.of(),
                    List.of(3));
            return state.toBuilder()
                    .reassignments(Observed.present(List.of(removal, others)))
                    .build();
        });

        assertThat(result.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.truth().reassignments().orElse(List.of())).hasSize(2);
        assertThat(cluster.truth().topic("orders").orElseThrow().partition(1).preferredLeader())
                .isEqualTo(1);
    }

    @Test
    void refusesToStartAPlanWithProblemsOrOfAnotherCluster() {
        DurabilityExecutor executor = executor(event -> {});
        DurabilityPlan refused = plan(withTopic(cluster(1, 2), "orders", List.of(1)));
        DurabilityPlan foreign = plan(ClusterState.builder("elsewhere", States.NOW)
                .brokers(cluster.truth().brokers())
                .quorum(cluster.truth().quorum())
                .features(cluster.truth().features())
                .topics(cluster.truth().topics())
                .topicConfigs(cluster.truth().topicConfigs())
                .brokerConfigs(cluster.truth().brokerConfigs())
                .clusterDefaults(cluster.truth().clusterDefaults())
                .reassignments(cluster.truth().reassignments())
                .logDirs(cluster.truth().logDirs())
                .build());

        assertThatThrownBy(() -> executor.start(refused))
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.problems()).isEqualTo(refused.problems()))
                .hasMessageEndingWith(refused.describe())
                .hasMessageContaining("Start 1 more");
        assertThatThrownBy(() -> executor.start(foreign))
                .satisfies(Failures.refused(Problem.Kind.OUTDATED))
                .hasMessageContaining(ClusterMismatch.find("elsewhere", "cluster")
                        .orElseThrow()
                        .message())
                .hasCauseInstanceOf(OutdatedPlanException.class);
        assertThat(cluster.writes()).isZero();
    }

    @Test
    void runsInAThreadOfItsOwnAndGoesOnWhenAListenerFails() {
        DurabilityExecutor executor = executor(event -> {
            if (event instanceof DurabilityEvent.StepStarted started) {
                cluster.spreading(started.position().step() instanceof DurabilityStep.SpreadLeaders);
            }
            throw new IllegalStateException("a listener that fails");
        });

        try (DurabilityExecution run = executor.start(plan(cluster.truth()))) {
            DurabilityResult result = run.await(Duration.ofSeconds(30));

            assertThat(result.isSuccess()).as(result.describe()).isTrue();
            assertThat(run.progress()).containsInstanceOf(DurabilityEvent.StepFinished.class);
            assertThat(run.completion().toCompletableFuture().join()).isSameAs(result);
            run.cancel();
        }
    }

    @Test
    void tellsThatItStillRunsAndHasEndedWhenItIsClosed() {
        DurabilityExecution run = new DurabilityExecutor(
                        ReassignmentExecutor.builder(cluster.frozen(), SimulatedCluster.NO_THROTTLES), event -> {})
                .start(plan(cluster.truth()));
        try (run) {
            assertThatThrownBy(() -> run.await(Duration.ZERO))
                    .isInstanceOf(StillRunningException.class)
                    .hasMessageContaining("The run continues");
        }
        assertThat(run.await(Duration.ZERO).outcome()).isEqualTo(Outcome.DETACHED);
        assertThat(run.await(Duration.ZERO).describe()).contains("call resumeDurability() with the same journal");
    }

    @Test
    void checksItsSettings() {
        ReassignmentExecutor.Builder builder = ReassignmentExecutor.builder(cluster, SimulatedCluster.NO_THROTTLES);

        assertThatThrownBy(() -> builder.stallTimeout(Duration.ZERO)).hasMessageContaining("PT0S");
        assertThatThrownBy(() -> builder.stallTimeout(Duration.ofSeconds(-1))).hasMessageContaining("PT-1S");
        assertThatThrownBy(() -> builder.partitionsInFlight(0)).hasMessageContaining("not 0");
    }

    @Test
    void doesNotRaiseTheDefaultMinIsrOnceTopicsAreHidden() {
        DurabilityPlan earlier = plan(cluster.truth());

        DurabilityResult result = run(
                DurabilityStep.RaiseMinIsr.class::isInstance,
                state -> state.toBuilder()
                        .topicVisibility(TopicVisibility.partial(Set.of("ledger")))
                        .build());

        assertThatThrownBy(result::requireSuccess).hasMessageContaining("hidden topics (ledger)");
        assertThat(cluster.minIsrWrites()).isZero();
        assertThatThrownBy(() -> executor(event -> {}).start(earlier))
                .satisfies(Failures.refused(Problem.Kind.DENIED))
                .hasMessageContaining("hidden topics (ledger)");
    }

    @Test
    void aStaticQuorumIsNeitherAFailureNorASuccess() {
        cluster.change(States.withKraftVersion(cluster.truth(), 0));

        DurabilityResult result = run(step -> false, state -> state);

        assertThat(result.failure()).isEmpty();
        assertThat(result.checklist()).isPresent();
        assertThat(result.isSuccess()).isFalse();
        assertThat(result.problems()).hasSize(1);
    }

    private void assertStale(Predicate<DurabilityStep> at, UnaryOperator<ClusterState> change, String message) {
        DurabilityResult result = run(at, change);

        assertThat(result.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(result.failure().orElseThrow())
                .satisfies(Failures.halted(Problem.Kind.OUTDATED))
                .hasMessageContaining(message)
                .hasMessageContaining("Plan again");
        assertThat(result.problems()).hasSize(1);
    }

    /** Runs, and changes the cluster when the first step of a kind begins. */
    private DurabilityResult run(Predicate<DurabilityStep> at, UnaryOperator<ClusterState> change) {
        boolean[] changed = {false};
        ManualTime time = ManualTime.startingAt(States.NOW);
        return new DurabilityRun(
                        plan(cluster.truth()),
                        cluster.executor(time),
                        new RunControl(time, Duration.ofMinutes(1), Duration.ofMillis(250)),
                        event -> {
                            if (event instanceof DurabilityEvent.StepStarted started) {
                                DurabilityStep step = started.position().step();
                                cluster.spreading(step instanceof DurabilityStep.SpreadLeaders);
                                if (!changed[0] && at.test(step)) {
                                    changed[0] = true;
                                    cluster.change(change.apply(cluster.truth()));
                                }
                            }
                        })
                .run();
    }

    private DurabilityExecutor executor(DurabilityListener listener) {
        return new DurabilityExecutor(
                ReassignmentExecutor.builder(cluster, SimulatedCluster.NO_THROTTLES)
                        .time(ManualTime.startingAt(States.NOW))
                        .stallTimeout(Duration.ofMinutes(1))
                        .partitionsInFlight(2),
                listener);
    }

    private static DurabilityPlan plan(ClusterState state) {
        return DurabilityPlanner.targeting(DurabilityPolicy.builder().build()).plan(state);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.JournalException;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.journal.InterceptedSession;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cancellation holds, whatever happens to the process or the journal right after the call. */
class JournaledCancellationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 2, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, List.of(1, 3)));

    JournaledCancellationTest() {
        cluster.copying(1);
    }

    @ParameterizedTest
    @ValueSource(classes = {ReassignmentEvent.Started.class, ReassignmentEvent.MovesStarted.class})
    void aMoveThatIsKilledAfterItsCancellationRollsBack(Class<? extends ReassignmentEvent> moment) {
        rig.on(event -> {
            if (moment.isInstance(event)) {
                rig.handle().cancel();
                rig.killAtWrite(1, false);
            }
        });
        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);

        assertThat(new Rig(rig.journal).resume(cluster).orElseThrow().outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
    }

    @Test
    void aFailedWriteDoesNotThrowAndTheCopyIsCancelled() {
        AtomicBoolean broken = new AtomicBoolean();
        AtomicBoolean returned = new AtomicBoolean();
        rig.with(builder -> builder.journal(beforeEachWrite(records -> {
            if (broken.get()) {
                throw new JournalException("the disk is full", null);
            }
        })));
        rig.atFirstFlight(() -> {
            broken.set(true);
            rig.handle().cancel();
            returned.set(true);
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.FAILED);
        assertThat(returned).isTrue();
        assertThat(cluster.ongoing()).isEmpty();
    }

    @Test
    void aWriteThatHangsHoldsUpNeitherTheCallerNorTheCancellation() {
        CompletableFuture<Void> copyCancelled = new CompletableFuture<>();
        AtomicBoolean hanging = new AtomicBoolean();
        rig.with(builder -> builder.journal(beforeEachWrite(records -> {
            if (hanging.get()) {
                copyCancelled
                        .copy()
                        .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        })));
        cluster.under(() -> {
            if (hanging.get() && cluster.ongoing().isEmpty()) {
                copyCancelled.complete(null);
            }
            return CallFault.none();
        });
        rig.atFirstFlight(() -> {
            hanging.set(true);
            rig.handle().cancel();
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
    }

    @Test
    void aPlanThatWasDrainedAndThenCancelledKeepsTheDrainedMovesAndRunsAgain() {
        cluster.topic("events", 1, Collections.nCopies(10, List.of(1, 2)));
        cluster.copying(100);
        ReassignmentPlan large = Plans.observed(cluster, ReassignmentGoal.decommission(2));
        onMovesStarted(rig::drain);
        assertThat(rig.run(cluster, large).outcome()).isEqualTo(Outcome.DRAINED);
        var drained = Map.copyOf(cluster.replicas());
        onMovesStarted(rig::cancel);

        ReassignmentResult cancelled = rig.run(cluster, large);

        assertThat(cancelled.outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cancelled.describe()).contains("an earlier run or another client made those moves");
        assertThat(cluster.replicas()).isEqualTo(drained);
        onMovesStarted(() -> {});
        assertThat(rig.run(cluster, large).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void aDurabilityRunHasJournaledItsCancellationWhenTheCallReturns() {
        AtomicBoolean dead = new AtomicBoolean();
        var run = startDurability(
                beforeEachWrite(records -> {
                    if (dead.get()) {
                        throw new CallFault.Killed();
                    }
                }),
                handle -> {
                    handle.cancel();
                    dead.set(true);
                });
        assertThatThrownBy(() -> run.await(PATIENCE)).hasCauseInstanceOf(CallFault.Killed.class);

        var resumed = new DurabilityExecutor(durability(rig.journal), event -> {})
                .resume()
                .orElseThrow();

        assertThat(resumed.await(PATIENCE).outcome()).isEqualTo(DurabilityResult.Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aCopyThatAClosedDurabilityRunCannotCancelKeepsItsThrottleUntilItEnds() {
        var run = startDurability(rig.journal, handle -> {
            cluster.kill(2);
            // The model's brokers show the smaller ISR one read late.
            cluster.observe(Set.of(), name -> false);
            handle.cancel();
            handle.close();
        });

        assertThat(run.await(PATIENCE).failure().orElseThrow()).hasMessageContaining("throttle of the run stays set");
        assertThat(cluster.ongoing()).hasSize(1);
        assertThat(cluster.throttles.set().keySet())
                .anyMatch(resource -> resource.name().equals("orders"));

        cluster.start(2);
        cluster.meddleByCancelling("orders", 0);
        assertThat(rig.resume(cluster)).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    private void onMovesStarted(Runnable action) {
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MovesStarted) {
                action.run();
            }
        });
    }

    private DurabilityExecution startDurability(
            ReassignmentJournal journal, Consumer<DurabilityExecution> whileCopying) {
        CompletableFuture<DurabilityExecution> run = new CompletableFuture<>();
        AtomicBoolean done = new AtomicBoolean();
        var policy = DurabilityPolicy.builder().controllers(1).build();
        var seen = cluster.observe(EnumSet.allOf(Section.class), name -> true);
        // The model has neither a quorum nor broker configs.
        var state = States.cluster(1, 2, 3).toBuilder()
                .topics(seen.topics())
                .topicConfigs(seen.topicConfigs())
                .build();
        run.complete(new DurabilityExecutor(
                        durability(journal).listener(event -> {
                            if (!cluster.ongoing().isEmpty() && !done.getAndSet(true)) {
                                whileCopying.accept(run.join());
                            }
                        }),
                        event -> {})
                .start(DurabilityPlanner.targeting(policy).plan(state)));
        return run.join();
    }

    private ReassignmentExecutor.Builder durability(ReassignmentJournal journal) {
        return ReassignmentExecutor.builder(cluster, cluster.throttles)
                .time(rig.time)
                .journal(journal)
                .throttle(DataRate.ofMegabytesPerSecond(10));
    }

    private ReassignmentJournal beforeEachWrite(Consumer<List<? extends JournalRecord>> action) {
        return new ReassignmentJournal() {
            @Override
            public JournalSession open(String clusterId, String planId) {
                JournalSession session = rig.journal.open(clusterId, planId);
                return new InterceptedSession(session, records -> {
                    action.accept(records);
                    session.append(records);
                });
            }

            @Override
            public List<String> unfinished(String clusterId) {
                return rig.journal.unfinished(clusterId);
            }
        };
    }
}

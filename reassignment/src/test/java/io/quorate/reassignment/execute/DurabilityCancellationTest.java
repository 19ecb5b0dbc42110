// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.States;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DurabilityCancellationTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final SimulatedCluster cluster =
            new SimulatedCluster(States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1))).frozen();
    private final MemoryJournal journal = new MemoryJournal();

    @Test
    void aRunThatIsCancelledAndClosedCancelsItsCopies() {
        Outcome outcome = runUntilCopying(run -> {
            run.cancel();
            run.close();
        });

        assertThat(outcome).isEqualTo(Outcome.CANCELLED);
        assertNothingIsLeft();
    }

    @Test
    void aCancellationThatCannotReachTheClusterIsFinishedByTheResumedRun() {
        Outcome outcome = runUntilCopying(run -> {
            for (int call = 1; call < 1_000; call++) {
                cluster.alsoFailing(call, CallFault.before(CallFault.unreachable()));
            }
            run.cancel();
            run.close();
        });
        assertThat(outcome).isEqualTo(Outcome.FAILED);
        assertThat(cluster.truth().reassignments().orElse(List.of())).hasSize(1);
        cluster.unharmed().frozen();

        assertThat(new DurabilityExecutor(builder(), event -> {})
                        .resume()
                        .orElseThrow()
                        .await(PATIENCE)
                        .outcome())
                .isEqualTo(Outcome.CANCELLED);
        assertNothingIsLeft();
    }

    @Test
    void aRunThatIsOnlyClosedLeavesItsCopies() {
        assertThat(runUntilCopying(DurabilityExecution::close)).isEqualTo(Outcome.DETACHED);
        assertThat(cluster.truth().reassignments().orElse(List.of())).hasSize(1);
        assertThat(journal.unfinished(cluster.truth().clusterId())).hasSize(1);
    }

    private void assertNothingIsLeft() {
        assertThat(cluster.truth().topic("orders").orElseThrow().partition(0).replicas())
                .containsExactly(1);
        assertThat(new DurabilityExecutor(builder(), event -> {}).resume()).isEmpty();
    }

    private Outcome runUntilCopying(Consumer<DurabilityExecution> action) {
        CompletableFuture<DurabilityExecution> run = new CompletableFuture<>();
        AtomicBoolean done = new AtomicBoolean();
        var plan =
                DurabilityPlanner.targeting(DurabilityPolicy.builder().build()).plan(cluster.truth());
        run.complete(new DurabilityExecutor(
                        builder().listener(event -> {
                            if (!cluster.truth()
                                            .reassignments()
                                            .orElse(List.of())
                                            .isEmpty()
                                    && !done.getAndSet(true)) {
                                action.accept(run.join());
                            }
                        }),
                        event -> {})
                .start(plan));
        return run.join().await(PATIENCE).outcome();
    }

    private ReassignmentExecutor.Builder builder() {
        return ReassignmentExecutor.builder(cluster, SimulatedCluster.NO_THROTTLES)
                .time(ManualTime.startingAt(States.NOW))
                .journal(journal);
    }
}

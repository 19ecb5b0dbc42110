// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.run.RunHandle;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs plans on a cluster in memory, in the thread of the test, one process after the other with the same journal. */
@CanIgnoreReturnValue
final class Rig {
    final MemoryJournal journal;
    final List<ReassignmentEvent> events = new ArrayList<>();
    final ManualTime time = ManualTime.startingAt(States.NOW);
    Optional<DataRate> throttle = Optional.of(DataRate.ofMegabytesPerSecond(10));
    private Consumer<ReassignmentEvent> listener = event -> {};
    private UnaryOperator<ReassignmentExecutor.Builder> settings = builder -> builder;
    private @Nullable RunContext running;
    private final KillingJournal killing;

    /** Completes when the run ends, with null if it is killed. */
    private CompletableFuture<ReassignmentResult> ended = new CompletableFuture<>();

    Rig() {
        this(new MemoryJournal());
    }

    Rig(MemoryJournal journal) {
        this.journal = journal;
        this.killing = new KillingJournal(journal);
    }

    Rig with(UnaryOperator<ReassignmentExecutor.Builder> more) {
        settings = more;
        return this;
    }

    Rig on(Consumer<ReassignmentEvent> event) {
        listener = event;
        return this;
    }

    ReassignmentResult run(ControllerModel cluster, ReassignmentPlan plan) {
        ReassignmentRun prepared = executor(cluster).prepare(plan);
        running = prepared.context();
        ended = new CompletableFuture<>();
        try {
            ended.complete(prepared.run());
            return ended.join();
        } finally {
            ended.complete(null);
        }
    }

    /** Resumes from the journal alone, on the run's own thread. */
    Optional<ReassignmentResult> resume(ControllerModel cluster) {
        return executor(cluster).resume().map(run -> run.await(Duration.ofMinutes(1)));
    }

    ReassignmentExecution handle() {
        return new ReassignmentExecution(
                "run", Objects.requireNonNull(running, "nothing runs"), RunHandle.start("rig", ended::join));
    }

    private ReassignmentExecutor executor(ControllerModel cluster) {
        ReassignmentExecutor.Builder builder = ReassignmentExecutor.builder(cluster, cluster.throttles)
                .journal(killing)
                .time(time)
                .stallTimeout(Duration.ofMinutes(5))
                .listener(event -> {
                    events.add(event);
                    listener.accept(event);
                });
        throttle.ifPresent(builder::throttle);
        return settings.apply(builder).build();
    }

    void cancel() {
        control().stop(RunControl.Stop.CANCEL);
    }

    void drain() {
        handle().drainAndStop();
    }

    void detach() {
        control().stop(RunControl.Stop.DETACH);
    }

    /** Does nothing if nothing runs. */
    void stop(RunControl.Stop stop) {
        if (running != null) {
            control().stop(stop);
        }
    }

    RunControl control() {
        return Objects.requireNonNull(running, "nothing runs").control();
    }

    int writes() {
        return killing.writes();
    }

    void killAtWrite(int write, boolean after) {
        killing.killAtWrite(write, after);
    }

    /** Runs an action once, when the first copy is in flight. */
    void atFirstFlight(Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        on(event -> {
            if (event instanceof ReassignmentEvent.Advanced advanced
                    && advanced.progress().count(MoveState.IN_FLIGHT) > 0
                    && !done.getAndSet(true)) {
                action.run();
            }
        });
    }
}

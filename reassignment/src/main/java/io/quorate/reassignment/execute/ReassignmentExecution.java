// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.run.RunHandle;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.result.Execution;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A handle to a running reassignment. Use it to wait for the run, pause it, change its throttle or cancel it. Thread-safe. */
public final class ReassignmentExecution implements Execution<ReassignmentResult> {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReassignmentExecution.class);

    private final RunContext context;
    private final String runId;
    private final RunHandle<ReassignmentResult> handle;

    ReassignmentExecution(String runId, RunContext context, RunHandle<ReassignmentResult> handle) {
        this.runId = runId;
        this.context = context;
        this.handle = handle;
    }

    @Override
    public String runId() {
        return runId;
    }

    /** {@return the progress when the run last polled the cluster; empty before the first poll} */
    public Optional<ReassignmentProgress> progress() {
        return context.reporter().last();
    }

    /** Starts no new moves until {@link #resume()}. Moves in flight continue and are monitored. */
    public void pause() {
        context.control().setPaused(true);
    }

    /** Resumes a paused run. Does nothing if it is not paused. */
    public void resume() {
        context.control().setPaused(false);
    }

    /**
     * Sets or changes the replication throttle. The new rate is applied to the brokers at the next poll.
     *
     * @param rate the rate at which each broker may send and receive throttled replication traffic
     * @throws IllegalArgumentException if the rate is below the executor's minimum throttle; nothing was changed
     */
    public void throttle(DataRate rate) {
        context.throttle().setWantedRate(rate);
    }

    /**
     * Requests a rollback. The run cancels the moves in flight, and then returns every moved partition to its original replicas, in their
     * original order. The run's limits and checks also apply to the rollback. If too few original replicas are in sync, cancelling a move
     * could leave the partition without a leader or under min ISR. The run lets that move continue, and rolls it back as soon as a rollback
     * is safe. Use {@link #await} to wait for the rollback. Does nothing if the run has ended.
     *
     * <p>Returns once the request is in the journal, so that a resumed run rolls back too. If that write fails or takes more than 5 seconds
     * (half a second in the run's listener), the method logs a warning and returns; the run still cancels its moves in flight.
     *
     * <p>A run cordons the brokers that it empties, to keep new replicas off them. The rollback restores their original
     * {@code cordoned.log.dirs}, so that replicas can move back. If an original broker is offline, the run waits for it, up to the
     * {@linkplain ReassignmentExecutor.Builder#stallTimeout(Duration) stall timeout} (the longest time allowed without progress). If the
     * process ends meanwhile, resuming the run or starting the same plan again continues the rollback. If you cancel outside the executor's
     * {@linkplain ReassignmentExecutor.Builder#window daily time window}, the run cancels the moves in flight at once, but copies replicas
     * back only when the window opens.
     *
     * <p>The rollback covers only the moves of this plan and the unfinished moves that the run took over from an earlier run. Completed
     * moves of other plans, moves that a drained run has kept, and completed moves between log dirs are not undone.
     *
     * <p>Before Kafka 4.2, cancelling a move between log dirs stops retention and compaction of that replica until its broker restarts
     * (KAFKA-19458). The result lists the affected replicas.
     */
    public void cancel() {
        boolean isRepeated = context.control().requested() == RunControl.Stop.CANCEL;
        context.control().stop(RunControl.Stop.CANCEL);
        if (context.journal() instanceof SharedSession journal) {
            RunThread.awaitJournaled(
                    journal.recordCancellation(
                            new JournalRecord.PhaseEntered(ReassignmentPhase.GOING_BACK.name(), context.now())),
                    handle,
                    isRepeated);
        }
    }

    /**
     * Asks the run to finish the moves in flight and then stop. Completed moves are kept. Returns immediately.
     * Does nothing if the run has ended.
     */
    public void drainAndStop() {
        context.control().stop(RunControl.Stop.DRAIN);
    }

    @Override
    public ReassignmentResult await(Duration timeout) {
        return RunThread.await(handle, timeout, "a reassignment", this::text);
    }

    @Override
    public CompletionStage<ReassignmentResult> completion() {
        return handle.completion();
    }

    /**
     * Detaches from an unfinished run: moves in flight continue in Kafka, under the throttle, and no new moves are started. Starting the
     * same plan again, with the same journal (the run's write-ahead log), finishes the run and restores the original throttle configs. Does
     * nothing if the run has ended.
     *
     * <p>This method blocks until the run has released the journal. The run first finishes its current call to Kafka or its pause between
     * two polls. If the run has not stopped after 2 minutes, the method logs a warning and returns anyway. It does not block if it is
     * called from the run's own listener or on an interrupted thread.
     */
    @Override
    public void close() {
        if (!handle.isDone()) {
            LOGGER.warn(
                    "Detaching from an unfinished reassignment; call resume() with the same journal to finish it (progress: {})",
                    text());
            context.control().stop(RunControl.Stop.DETACH);
            handle.awaitDetached();
        }
    }

    private String text() {
        return progress().map(ReassignmentProgress::describe).orElse("not started");
    }
}

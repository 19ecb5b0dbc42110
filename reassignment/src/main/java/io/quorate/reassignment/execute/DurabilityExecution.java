// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.run.RunHandle;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.result.Execution;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A handle to a run, which executes a plan to make a cluster tolerate failures. Use it to await or cancel the run. Thread-safe. */
public final class DurabilityExecution implements Execution<DurabilityResult> {
    private static final Logger LOGGER = LoggerFactory.getLogger(DurabilityExecution.class);

    private final DurabilityRun run;
    private final String runId;
    private final RunHandle<DurabilityResult> handle;

    DurabilityExecution(String runId, DurabilityRun run, RunHandle<DurabilityResult> handle) {
        this.runId = runId;
        this.run = run;
        this.handle = handle;
    }

    @Override
    public String runId() {
        return runId;
    }

    /** {@return the latest event; empty if there has been none yet} */
    public Optional<DurabilityEvent> progress() {
        return run.lastEvent();
    }

    /**
     * {@return the progress of the replica moves at the last poll, including bytes, copy rate and remaining time; empty before the first
     * step that moves replicas}
     */
    public Optional<ReassignmentProgress> moving() {
        return run.moving();
    }

    /**
     * Asks the run to stop in a consistent state. The run cancels its reassignments in flight, so those partitions return to their original
     * replicas. Completed changes are kept. If all original replicas of a partition are out of sync, its reassignment continues in Kafka,
     * because cancelling it would leave the partition without a leader. Use {@link #await} to wait for the stop. Does
     * nothing if the run has ended.
     *
     * <p>Returns once the request is in the journal, so that {@link DurabilityExecutor#resume()} finishes the cancellation and not the plan.
     * If that write fails or takes more than 5 seconds (half a second in a listener of the run), the method logs a warning and returns;
     * the run still cancels its reassignments.
     */
    public void cancel() {
        boolean isRepeated = run.isCancelled();
        run.stop(RunControl.Stop.ABANDON);
        if (!handle.isDone()) {
            RunThread.awaitJournaled(run.recordCancellation(handle.isOwnThread()), handle, isRepeated);
        }
    }

    @Override
    public DurabilityResult await(Duration timeout) {
        return RunThread.await(handle, timeout, "a durability run", this::text);
    }

    @Override
    public CompletionStage<DurabilityResult> completion() {
        return handle.completion();
    }

    /**
     * Detaches from an unfinished run: moves in flight continue in Kafka, and no further step starts. To finish the remaining steps, make a
     * new plan and start it. Like {@link ReassignmentExecution#close}, this method blocks until the run has released its journal. Does
     * nothing if the run has ended.
     *
     * <p>After {@link #cancel()}, the run still cancels its moves in flight, and this method waits for that. If the cluster cannot be
     * reached, the cancellation stays in the journal, and {@link DurabilityExecutor#resume()} finishes it.
     */
    @Override
    public void close() {
        if (!handle.isDone()) {
            if (!run.isCancelled()) {
                LOGGER.warn(
                        "Detaching from an unfinished durability run; plan and run again to finish it (progress: {})",
                        text());
            }
            run.stop(RunControl.Stop.DETACH);
            handle.awaitDetached();
        }
    }

    private String text() {
        return progress().map(DurabilityEvent::describe).orElse("not started");
    }
}

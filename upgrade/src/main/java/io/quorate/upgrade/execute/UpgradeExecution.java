// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.OperationInterruptedException;
import io.quorate.error.StillRunningException;
import io.quorate.internal.run.RunHandle;
import io.quorate.internal.text.Text;
import io.quorate.result.Execution;
import io.quorate.upgrade.internal.run.ProgressTracker;
import io.quorate.upgrade.internal.run.RunSignals;
import io.quorate.upgrade.progress.UpgradeProgress;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.state.RunControl;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A handle to a run: one execution of an upgrade, restart, rollback or migration. Use it to wait, pause, approve or abort. Thread-safe. */
public final class UpgradeExecution implements Execution<UpgradeResult> {
    private static final Logger LOGGER = LoggerFactory.getLogger(UpgradeExecution.class);
    private final String runId;
    private final RunSignals control;
    private final ProgressTracker tracker;
    private final RunHandle<UpgradeResult> handle;

    UpgradeExecution(String runId, RunSignals control, ProgressTracker tracker, RunHandle<UpgradeResult> handle) {
        this.runId = runId;
        this.control = control;
        this.tracker = tracker;
        this.handle = handle;
    }

    /** {@return the id of the run, which stays the same when another process resumes it} */
    @Override
    public String runId() {
        return runId;
    }

    /** {@return a snapshot of the current progress} */
    public UpgradeProgress progress() {
        return tracker.progress();
    }

    /**
     * Requests a pause. The run completes the restarts in progress, and does not stop another node until you call {@link #resume()}.
     * Returns immediately.
     */
    public void pause() {
        control.pause();
        if (!handle.isDone()) {
            tracker.setControl(RunControl.PAUSING, "the restarts in progress to finish");
        }
    }

    /** Resumes a paused run. Does nothing if it is not paused. */
    public void resume() {
        control.resume();
    }

    /**
     * Lets the run continue if it is waiting for approval after restarting the first node of a role, such as the first broker. Returns
     * immediately.
     *
     * <p>An approval that comes before this execution's first wait counts for that wait. After that, a call has no effect unless the run is
     * waiting, which {@link #progress()} shows as {@link RunControl#AWAITING_APPROVAL}.
     */
    public void approve() {
        control.approve();
    }

    /**
     * Requests an abort. The run first completes the restarts in progress. Nothing is rolled back, and starting the same plan again resumes
     * the run. Returns immediately.
     */
    public void abort() {
        control.abort();
    }

    /**
     * Waits for the run to end.
     *
     * @param timeout the maximum time to wait
     * @return the result, which may be a failure: check it, for example with {@link UpgradeResult#requireSuccess()}
     * @throws StillRunningException if the timeout expires; the run continues. The message says if the run is waiting for
     *     {@link #approve()}
     * @throws OperationInterruptedException if the calling thread is interrupted; the run continues
     */
    @Override
    public UpgradeResult await(Duration timeout) {
        return handle.await(
                timeout,
                "an upgrade",
                () -> "The run did not finish within " + Text.duration(timeout) + " and is still in progress. "
                        + control.awaitedApproval()
                                .map(subject -> "It is waiting for your approval of " + subject
                                        + ". Call approve() and then await again, or abort it.")
                                .orElse("Call await again, or pause or abort it.")
                        + " Progress: " + progress().describe());
    }

    /** {@return a stage that completes with the result, whether or not the run succeeded} */
    @Override
    public CompletionStage<UpgradeResult> completion() {
        return handle.completion();
    }

    /**
     * Stops executing an unfinished run. The restarts in progress are not completed, so nodes may be left down. If you start the same plan
     * again with the same journal (the stored progress of the run), the run brings those nodes back up and resumes. Does nothing if the run
     * has ended.
     *
     * <p>This method waits until the run has finished its current call to Kafka or to the
     * {@link io.quorate.upgrade.lifecycle.BrokerLifecycle} (which stops and starts nodes), and has released ownership of the journal. After
     * 2 minutes, it logs a warning and returns anyway. It does not wait if it is called from the run's own listener or
     * {@code BrokerLifecycle}, or on an interrupted thread.
     */
    @Override
    public void close() {
        if (!handle.isDone()) {
            LOGGER.warn(
                    "Detaching from an unfinished upgrade. Nodes may be down: start the"
                            + " same plan again as soon as possible (runId: {}, progress: {})",
                    runId,
                    progress().describe());
            control.detach();
            // The run cannot end while a listener holds the tracker, as it may on a thread that has called pause().
            if (!Thread.holdsLock(tracker)) {
                handle.awaitDetached();
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.error.OperationInterruptedException;
import io.quorate.error.StillRunningException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A handle to a run that works in the background: a reassignment, a durability change, a restart or an upgrade. Each kind of run adds its
 * own progress and its own ways to pause or stop. Thread-safe.
 *
 * @param <R> the result of the run
 */
public interface Execution<R extends OperationResult> extends AutoCloseable {
    /** {@return the id of the run, which stays the same when another process resumes it} */
    String runId();

    /**
     * Waits for the run to end.
     *
     * @param timeout the maximum time to wait
     * @return the result, whether the run succeeded or not
     * @throws StillRunningException if the run has not ended within the timeout; the run continues
     * @throws OperationInterruptedException if the calling thread is interrupted; the run continues
     */
    R await(Duration timeout);

    /** {@return a stage that completes with the result, whether the run succeeded or not} */
    CompletionStage<R> completion();

    /**
     * Detaches from an unfinished run, which then starts nothing new, and can be resumed from its journal. Does nothing if the run has ended.
     *
     * <p>Waits until the run has released its journal. After 2 minutes, it logs a warning and returns anyway. It does not wait if it is
     * called from the run's own listener, or on an interrupted thread.
     */
    @Override
    void close();
}

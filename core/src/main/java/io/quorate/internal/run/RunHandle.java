// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.run;

import io.quorate.error.OperationInterruptedException;
import io.quorate.error.StillRunningException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemon thread of a run, and its result to come. Each {@link io.quorate.result.Execution} waits through one. Thread-safe. */
public final class RunHandle<R> {
    private static final Logger LOGGER = LoggerFactory.getLogger(RunHandle.class);
    private static final Duration DETACH_LIMIT = Duration.ofMinutes(2);

    /** The run that the current thread works for. */
    private static final ScopedValue<RunHandle<?>> CURRENT = ScopedValue.newInstance();

    private final CompletableFuture<R> completion = new CompletableFuture<>();

    private RunHandle() {}

    /** Starts the work. It must release its journal and claims before it returns, so that whoever has waited can start the next run. */
    public static <R> RunHandle<R> start(String threadName, Supplier<R> work) {
        RunHandle<R> handle = new RunHandle<>();
        Thread.ofPlatform().daemon().name(threadName).start(() -> handle.complete(work));
        return handle;
    }

    /** Returns the handle of a run that had nothing to do. */
    public static <R> RunHandle<R> completed(R result) {
        RunHandle<R> handle = new RunHandle<>();
        handle.completion.complete(result);
        return handle;
    }

    /** Wraps a task that a run hands to another thread, so that this thread counts as one of the run's own. Call it in the run's thread. */
    public static Runnable inCurrentRun(Runnable task) {
        if (!CURRENT.isBound()) {
            return task;
        }
        ScopedValue.Carrier binding = ScopedValue.where(CURRENT, CURRENT.get());
        return () -> binding.run(task);
    }

    private void complete(Supplier<R> work) {
        try {
            completion.complete(ScopedValue.where(CURRENT, this).call(work::get));
        } catch (Throwable e) {
            completion.completeExceptionally(e);
            throw e;
        }
    }

    /** Whether the current thread works for this run, as it does in the run's listener. */
    public boolean isOwnThread() {
        return CURRENT.isBound() && equals(CURRENT.get());
    }

    public boolean isDone() {
        return completion.isDone();
    }

    /** Returns a stage that its holder cannot complete. */
    public CompletionStage<R> completion() {
        return completion.minimalCompletionStage();
    }

    /**
     * Waits for the end of the run.
     *
     * @param what the kind of run, such as {@code a reassignment}
     * @param stillRunning the whole message of the exception after the timeout
     */
    public R await(Duration timeout, String what, Supplier<String> stillRunning) {
        try {
            return completion.get(TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new StillRunningException(stillRunning.get());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(what);
        } catch (ExecutionException e) {
            throw new IllegalStateException("The thread of " + what + " ended with an unexpected error", e.getCause());
        }
    }

    /** Waits until a run that was told to detach has ended and freed its journal. A run cannot wait for itself. */
    public void awaitDetached() {
        if (isOwnThread()) {
            return;
        }
        try {
            completion.get(DETACH_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOGGER.warn("The closed run may still hold the journal; await it before you start another", e);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.OperationInterruptedException;
import io.quorate.reassignment.internal.run.RunClaims;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Starts the daemon thread of a reassignment or durability run, and waits for its result. The executors start it, and the executions that
 * they return wait for it.
 */
final class RunThread {
    private static final Duration DETACH_LIMIT = Duration.ofMinutes(2);

    /** How long {@code cancel()} waits for the journal. */
    private static final Duration JOURNAL_LIMIT = Duration.ofSeconds(5);

    /** The same in the run's listener, where the run cannot cancel its copies meanwhile. */
    private static final Duration LISTENER_JOURNAL_LIMIT = Duration.ofMillis(500);

    /** The result that the current thread is to produce, if it is the thread of a run. */
    private static final ThreadLocal<CompletableFuture<?>> OWN = new ThreadLocal<>();

    private RunThread() {}

    /** Returns the result to come. The claims are released before that completes. */
    static <R> CompletableFuture<R> start(String name, RunClaims claims, Supplier<R> run) {
        CompletableFuture<R> completion = new CompletableFuture<>();
        startDaemon(name, () -> {
            OWN.set(completion);
            try {
                R result;
                try (claims) {
                    result = run.get();
                }
                completion.complete(result);
            } catch (Throwable e) {
                completion.completeExceptionally(e);
                throw e;
            }
        });
        return completion;
    }

    static void startDaemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Whether the current thread is that of the run with this result, as it is in the run's listener. */
    @SuppressWarnings("ReferenceEquality") // a future is equal only to itself
    static boolean isCurrent(CompletableFuture<?> completion) {
        return completion == OWN.get();
    }

    /**
     * Waits briefly until the cancellation of the run with this result is journaled, and warns if it is not. It also waits on an interrupted
     * thread, as at a shutdown. The run's own thread does not wait again if its listener repeats the request.
     */
    static void awaitJournaled(CompletableFuture<?> recorded, CompletableFuture<?> completion, boolean isRepeated) {
        if (isCurrent(completion) && isRepeated) {
            return;
        }
        Duration limit = isCurrent(completion) ? LISTENER_JOURNAL_LIMIT : JOURNAL_LIMIT;
        try {
            recorded.copy().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            LoggerFactory.getLogger(RunThread.class)
                    .warn(
                            "The run is being cancelled, but the journal has not confirmed the request. If this process"
                                    + " ends before the run does, cancel the resumed run again",
                            e.getCause());
        }
    }

    /** Waits until a run that was told to detach has ended and freed its journal. A run cannot wait for itself. */
    static void awaitDetached(CompletableFuture<?> completion) {
        try {
            if (!isCurrent(completion)) {
                completion.get(DETACH_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LoggerFactory.getLogger(RunThread.class)
                    .warn("The closed run may still hold the journal; await it before you start another", e);
        }
    }

    /** Waits for the end of a run; {@code what} and {@code progress} are for the messages. */
    static <R> R await(CompletableFuture<R> completion, Duration timeout, String what, Supplier<String> progress) {
        try {
            return completion.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new StillRunningException(timeout, progress.get());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(what);
        } catch (ExecutionException e) {
            throw new IllegalStateException("The thread of " + what + " ended with an unexpected error", e.getCause());
        }
    }
}

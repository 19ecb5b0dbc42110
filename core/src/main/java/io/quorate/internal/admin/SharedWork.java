// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Daemon threads for this package's background work, such as a query that several callers share and that may outlast each of their
 * deadlines. A caller that stops waiting does not cancel the work.
 */
final class SharedWork {
    private SharedWork() {}

    static Thread newDaemonThread(Runnable work) {
        Thread thread = new Thread(work, "quorate-admin-guard");
        thread.setDaemon(true);
        return thread;
    }

    static <T> CompletableFuture<T> start(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> newDaemonThread(task).start());
    }

    /** Waits, and returns whether the work has ended, with or without an error. */
    static boolean endsWithin(Future<?> work, Duration limit) {
        try {
            work.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return work.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("a broker's response");
        }
    }
}

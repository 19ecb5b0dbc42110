// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.poll.BackgroundRead;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Daemon threads for the background work of calls and connections, such as a query that several callers share and that may outlast each of their
 * deadlines. A caller that stops waiting does not cancel the work.
 */
public final class SharedWork {
    private SharedWork() {}

    public static Thread newDaemonThread(Runnable work) {
        Thread thread = new Thread(work, "quorate-admin-guard");
        thread.setDaemon(true);
        return thread;
    }

    public static <T> CompletableFuture<T> start(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> newDaemonThread(task).start());
    }

    /** Waits, and returns whether the work has ended, with or without an error. */
    public static boolean endsWithin(Future<?> work, Duration limit) {
        return BackgroundRead.endsWithin(work, limit, "a broker's response");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.run.RunHandle;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Stops, updates and starts the nodes of a wave at the same time, each in a thread of its own. A controlled shutdown takes seconds, which
 * would otherwise add up. This is the coordinator's default runner. A wave of one node uses the calling thread.
 */
public final class ParallelRunner implements RunSettings.TaskRunner {
    /** The start of the name of every thread of a run, by which a call from one of the run's own threads is recognized. */
    public static final String THREAD_PREFIX = "quorate-upgrade-";

    @Override
    public void runAll(List<Runnable> tasks) {
        if (tasks.size() <= 1) {
            tasks.forEach(Runnable::run);
            return;
        }
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size(), task -> {
            Thread thread = new Thread(task, THREAD_PREFIX + "node");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Future<?>> running = new ArrayList<>();
            tasks.forEach(task -> running.add(threads.submit(RunHandle.inCurrentRun(task))));
            awaitAll(running);
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * Waits for every task, even after one has failed, so that no node is still being changed when the run reacts to the failure. Then
     * throws the first exception. Only an {@code Error} or an interrupt ends the wait early.
     */
    private static void awaitAll(List<Future<?>> running) {
        RuntimeException firstFailure = null;
        for (Future<?> future : running) {
            try {
                future.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                RuntimeException cause = e.getCause() instanceof RuntimeException unchecked
                        ? unchecked
                        : new IllegalStateException("A node restart failed with an unexpected error", e.getCause());
                firstFailure = firstFailure == null ? cause : firstFailure;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw RunStoppedException.bySignal(
                        Outcome.DETACHED,
                        "This process detached from the run. Nodes may be down:"
                                + " call resume() as soon as possible.");
            }
        }
        if (firstFailure != null) {
            throw firstFailure;
        }
    }
}

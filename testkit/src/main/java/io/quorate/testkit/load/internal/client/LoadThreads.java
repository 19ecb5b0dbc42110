// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs either the producers or the consumers of a workload on named daemon threads, and reports threads that crash or do not end. */
public final class LoadThreads {
    private final LoadContext context;
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> crashed = new ArrayList<>();

    public LoadThreads(LoadContext context) {
        this.context = context;
    }

    public void start(String name, Runnable work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException | Error e) {
                        context.recordFailure(name, "running its thread, which ended", e);
                        synchronized (crashed) {
                            crashed.add(name + " ended early: " + e);
                        }
                    }
                },
                "quorate-load-" + name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Waits for all threads, with one timeout for all of them. Returns a problem for each that crashed or is still running. */
    public List<String> join(Duration timeout) throws InterruptedException {
        long deadline = context.time().nanos() + timeout.toNanos();
        for (Thread thread : threads) {
            long left = Duration.ofNanos(deadline - context.time().nanos()).toMillis();
            thread.join(Math.max(1, left));
        }
        List<String> problems = new ArrayList<>();
        synchronized (crashed) {
            problems.addAll(crashed);
        }
        threads.stream()
                .filter(Thread::isAlive)
                .forEach(thread -> problems.add(thread.getName() + " did not end within " + timeout));
        return problems;
    }
}

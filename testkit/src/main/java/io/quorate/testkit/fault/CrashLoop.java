// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A fault that repeatedly kills and restarts a node. */
public final class CrashLoop implements Fault {
    /** More crashes than any test needs. The limit ends the loop of a test that forgets to close the fault. */
    private static final int MAX_CRASHES = 1_000;

    private final TestCluster cluster;
    private final int nodeId;
    private final Duration alive;
    private final Consumer<Fault> whenClosed;
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicInteger crashes = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread thread;
    private volatile @Nullable RuntimeException failure;

    private CrashLoop(TestCluster cluster, int nodeId, Duration alive, Consumer<Fault> whenClosed) {
        this.cluster = cluster;
        this.nodeId = nodeId;
        this.alive = alive;
        this.whenClosed = whenClosed;
        this.thread = new Thread(this::loop, "quorate-crash-loop-" + nodeId);
        thread.setDaemon(true);
    }

    static CrashLoop start(TestCluster cluster, int nodeId, Duration alive, Consumer<Fault> whenClosed) {
        if (!cluster.isOwn()) {
            throw new UnsupportedOperationException(
                    "Cannot kill node " + nodeId + " repeatedly: the testkit did not start this cluster.");
        }
        CrashLoop loop = new CrashLoop(cluster, nodeId, alive, whenClosed);
        loop.thread.start();
        return loop;
    }

    private void loop() {
        try {
            for (int i = 0; i < MAX_CRASHES && !end.await(alive.toMillis(), TimeUnit.MILLISECONDS); i++) {
                cluster.kill(nodeId);
                crashes.incrementAndGet();
                cluster.start(nodeId);
            }
        } catch (TestClusterException | IllegalStateException e) {
            failure = e; // reported by undo
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void end() {
        end.countDown();
    }

    /** {@return the number of times that the node was killed} */
    public int crashes() {
        return crashes.get();
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public String describe() {
        return "crash loop of node " + nodeId + ", killed " + Texts.count(crashes.get(), "time") + " so far";
    }

    /** {@inheritDoc} The node is left running. */
    @Override
    public void undo() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        whenClosed.accept(this);
        end();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("Interrupted while ending the crash loop of node " + nodeId, e);
        }
        cluster.start(nodeId);
        RuntimeException seen = failure;
        if (seen != null) {
            throw new FaultException(
                    "The crash loop of node " + nodeId + " failed after " + Texts.count(crashes.get(), "kill")
                            + ". The node is running.",
                    seen);
        }
    }

    @Override
    public String toString() {
        return describe();
    }
}

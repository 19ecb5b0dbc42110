// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The running cluster of a {@link KafkaTest}, which several tests may share. It hands out unique topic and group names, and tracks the
 * injected objects that are still open, so that they are closed before the cluster.
 */
final class SharedCluster implements StoreCloseable {
    static final int MAX_DEFAULT_REPLICAS = 3;

    private final ClusterSettings settings;
    private final TestCluster cluster;
    private final AtomicInteger nameCounter = new AtomicInteger();
    private final Deque<Runnable> pendingCleanups = new ConcurrentLinkedDeque<>();

    SharedCluster(ClusterSettings settings) {
        this(settings, UnaryOperator.identity());
    }

    /** Starts the cluster and creates its topics, whose names may have placeholders. */
    SharedCluster(ClusterSettings settings, UnaryOperator<String> placeholders) {
        DeclaredTopics topics = settings.topics().resolved(placeholders);
        topics.validate();
        this.settings = settings;
        this.cluster = settings.builder().start();
        try {
            topics.create(cluster, defaultReplicas());
        } catch (RuntimeException e) {
            StoreCloseable.withInterruptCleared(cluster::close).close();
            throw e;
        }
    }

    ClusterSettings settings() {
        return settings;
    }

    TestCluster cluster() {
        return cluster;
    }

    /** Returns a name that no other topic or group of this cluster has. */
    String uniqueName(String what, String test) {
        // Topic names have at most 249 characters. Shorten before appending the number, which makes the name unique.
        String readable = (what + "-" + test).replaceAll("[^a-zA-Z0-9._-]", "_");
        return readable.substring(0, Math.min(200, readable.length())) + "-" + nameCounter.incrementAndGet();
    }

    private int brokers() {
        return (int) cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER))
                .count();
    }

    int defaultReplicas() {
        return Math.min(MAX_DEFAULT_REPLICAS, brokers());
    }

    /**
     * Registers the cleanup of an injected object. It runs once: when the returned handle is closed at the end of the test, or in
     * {@link #closeInjectedObjects}, whichever comes first.
     */
    StoreCloseable registerCleanup(Runnable close) {
        pendingCleanups.addLast(close);
        return StoreCloseable.withInterruptCleared(() -> {
            if (pendingCleanups.remove(close)) {
                close.run();
            }
        });
    }

    @Override
    public void close() {
        try {
            closeInjectedObjects();
        } finally {
            cluster.close();
        }
    }

    /** Undoes the faults and closes the workloads and clients that are still open, newest first. Continues if one of them throws. */
    void closeInjectedObjects() {
        Runnable last = pendingCleanups.pollLast();
        if (last != null) {
            try {
                last.run();
            } finally {
                closeInjectedObjects();
            }
        }
    }
}

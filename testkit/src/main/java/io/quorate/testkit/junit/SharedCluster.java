// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A cluster that several tests use, with the numbers that keep their names apart, and what of theirs is still open. */
final class SharedCluster implements Closing {
    static final int MOST_REPLICAS = 3;

    private final ClusterSettings settings;
    private final TestCluster cluster;
    private final AtomicInteger names = new AtomicInteger();
    private final Deque<Runnable> users = new ConcurrentLinkedDeque<>();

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
            topics.create(cluster, replicas());
        } catch (RuntimeException e) {
            Closing.undisturbed(cluster::close).close();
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
    String name(String what, String test) {
        // Kafka takes up to 249 characters; the number at the end is what makes it the only one.
        String readable = (what + "-" + test).replaceAll("[^a-zA-Z0-9._-]", "_");
        return readable.substring(0, Math.min(200, readable.length())) + "-" + names.incrementAndGet();
    }

    private int brokers() {
        return (int) cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER))
                .count();
    }

    int replicas() {
        return Math.min(MOST_REPLICAS, brokers());
    }

    /** Ends something with its test; or before the cluster, should that be closed first. */
    Closing closedWithTest(Runnable close) {
        users.addLast(close);
        return Closing.undisturbed(() -> {
            if (users.remove(close)) {
                close.run();
            }
        });
    }

    @Override
    public void close() {
        try {
            endUsers();
        } finally {
            cluster.close();
        }
    }

    /** Ends what tests were given and is still open: faults are undone, workloads and clients closed. */
    void endUsers() {
        Runnable last = users.pollLast();
        if (last != null) {
            try {
                last.run();
            } finally {
                endUsers();
            }
        }
    }
}

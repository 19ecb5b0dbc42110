// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestCluster;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;

/** Tracks the open clusters of this JVM. A shutdown hook closes those that a test left open, also after Ctrl-C or SIGTERM. */
public final class OpenClusters {
    private static final Map<Object, Runnable> OPEN = new ConcurrentHashMap<>();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> OPEN.values().forEach(Runnable::run), "quorate-close-clusters"));
    }

    private OpenClusters() {}

    /** Registers a cluster, so that the shutdown hook closes it if it is still open. */
    public static void add(Object cluster, Runnable close) {
        OPEN.put(cluster, close);
    }

    /**
     * Forgets a cluster that is closed.
     *
     * @param cluster the cluster
     */
    public static void remove(Object cluster) {
        OPEN.remove(cluster);
    }

    /** Counts a cluster as open, but leaves it alone at the end of the JVM. */
    public static void addWithoutClosing(TestCluster cluster) {
        add(cluster, () -> {});
    }

    /** Returns the open cluster whose shared admin client this is. */
    public static Optional<TestCluster> ownerOf(Admin admin) {
        return OPEN.keySet().stream()
                .filter(TestCluster.class::isInstance)
                .map(TestCluster.class::cast)
                // A managed cluster that is still starting has no admin client, and throws if it is asked for one.
                .filter(cluster -> cluster instanceof ManagedCluster<?> managed
                        ? managed.hasAdmin(admin)
                        : admin.equals(cluster.admin()))
                .findFirst();
    }

    /** Returns the bootstrap addresses of all open clusters, separated by commas. It sends no request. */
    public static String addresses() {
        StringJoiner addresses = new StringJoiner(",");
        for (Object open : OPEN.keySet()) {
            if (open instanceof TestCluster cluster) {
                addresses.add(cluster.bootstrapServers());
            }
            if (open instanceof ManagedCluster<?> managed) {
                addresses.add(managed.nodes.addresses(ManagedNode::controllerEndpoint));
            }
        }
        return addresses.toString();
    }
}

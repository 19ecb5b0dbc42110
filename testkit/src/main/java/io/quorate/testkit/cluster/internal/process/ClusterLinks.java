// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.jvm.NodeSelectorProvider;
import io.quorate.testkit.cluster.internal.spec.NodePorts;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.link.Link;
import io.quorate.testkit.link.internal.Front;
import io.quorate.testkit.link.internal.Links;
import io.quorate.testkit.link.internal.NodeAddress;
import io.quorate.testkit.link.internal.Traffic;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the proxies for network faults in front of a cluster's listeners. If the cluster was built without links, nodes connect directly.
 * Used by {@link ProcessTestCluster}.
 */
final class ClusterLinks {
    private final @Nullable Links links;

    private ClusterLinks(@Nullable Links links) {
        this.links = links;
    }

    static ClusterLinks wired(Wiring wiring) {
        if (wiring == Wiring.DIRECT) {
            return new ClusterLinks(null);
        }
        if (!NodeAddress.isUsable()) {
            throw new TestClusterException(
                    "Cannot start a cluster with links: each node needs its own loopback address, and "
                            + NodeAddress.of(1)
                            + " cannot be bound here. Linux allows this by default. On other"
                            + " systems, add one loopback alias per node (ifconfig lo0 alias "
                            + NodeAddress.of(1)
                            + "), or remove links().");
        }
        return new ClusterLinks(Links.open());
    }

    /** Opens a proxy on each advertised port of the node, and leases other ports for the node to bind. Without links, changes nothing. */
    NodePorts openProxies(int nodeId, NodePorts advertised, Function<String, Endpoint> lease) {
        Links open = links;
        if (open == null) {
            return advertised;
        }
        return new NodePorts(
                advertised.client(),
                advertised.controller(),
                openProxies(open, nodeId, advertised.client(), Traffic.BROKER, lease),
                openProxies(open, nodeId, advertised.controller(), Traffic.CONTROLLER, lease),
                advertised.directoryId());
    }

    /** Returns the endpoint at which brokers reach ZooKeeper: a newly opened proxy or, without links, ZooKeeper itself. */
    Endpoint openZooKeeperProxy(Endpoint bound, Supplier<Endpoint> lease) {
        Links open = links;
        if (open == null) {
            return bound;
        }
        Endpoint advertised = lease.get();
        open.add(new Front(
                advertised.port(),
                Link.ZOOKEEPER,
                Traffic.CONTROLLER,
                new InetSocketAddress(bound.host(), bound.port())));
        return advertised;
    }

    private static Optional<Endpoint> openProxies(
            Links open, int nodeId, Optional<Endpoint> advertised, Traffic traffic, Function<String, Endpoint> lease) {
        return advertised.map(endpoint -> {
            Endpoint bound = lease.apply(endpoint.listener());
            open.add(new Front(endpoint.port(), nodeId, traffic, new InetSocketAddress(bound.host(), bound.port())));
            return bound;
        });
    }

    /** The JVM arguments that make the node connect from its own loopback address, by which the proxies identify it. */
    List<String> jvmArguments(int nodeId) {
        return links == null
                ? List.of()
                : List.of(
                        "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                        "-Djava.nio.channels.spi.SelectorProvider=" + NodeSelectorProvider.class.getName(),
                        "-D" + NodeJvm.SOURCE_ADDRESS + "=" + NodeAddress.of(nodeId));
    }

    Links links() {
        Links open = links;
        if (open == null) {
            throw new IllegalStateException("Cannot inject network faults: the nodes of this cluster are"
                    + " connected directly. Build it with TestCluster.builder().links()");
        }
        return open;
    }

    void close() {
        if (links != null) {
            links.close();
        }
    }
}

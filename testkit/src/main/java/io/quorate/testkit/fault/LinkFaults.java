// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.internal.HasLinks;
import io.quorate.testkit.link.internal.LinkCondition;
import io.quorate.testkit.link.internal.ProxiedLink;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Injects network faults on the links (connections) between one node and its peers. Requires a
 * cluster that was built with {@link io.quorate.testkit.cluster.TestClusterBuilder#links()}. A node's connections to itself are never
 * affected.
 *
 * <pre>{@code
 * faults.links(Target.leaderOf("orders", 0)).with(Peers.BROKERS).direction(Direction.OUTGOING).cut();
 * }</pre>
 */
public final class LinkFaults {
    private final Faults faults;
    private final Target target;
    private @Nullable Set<Peers> peers;
    private @Nullable Set<Integer> nodes;
    private Direction direction = Direction.BOTH;

    LinkFaults(Faults faults, Target target) {
        this.faults = faults;
        this.target = target;
    }

    /**
     * Limits the fault to connections with the given kinds of peer. By default, all kinds are affected.
     *
     * @param first one kind
     * @param more other kinds
     * @return this
     */
    public LinkFaults with(Peers first, Peers... more) {
        if (peers != null) {
            throw new IllegalStateException("The peers are already set to " + peers + ", so cannot add " + first
                    + Arrays.toString(more) + ": name all in one call");
        }
        peers = EnumSet.of(first, more);
        return this;
    }

    /**
     * Limits the fault to connections with the given nodes. By default, connections with all nodes and all clients are affected.
     *
     * @param nodeIds the ids of the peer nodes
     * @return this
     */
    public LinkFaults withNodes(int... nodeIds) {
        nodes = Arrays.stream(nodeIds).boxed().collect(Collectors.toCollection(TreeSet::new));
        return this;
    }

    /**
     * Selects connections by the side that opens them. The default is both sides.
     *
     * @param newDirection the direction, as seen from the node that you passed to {@code Faults.links}
     * @return this
     */
    public LinkFaults direction(Direction newDirection) {
        direction = newDirection;
        return this;
    }

    /**
     * Cuts the links silently, like a network that drops all packets. Connections are not closed, but either end may time out.
     *
     * @return the fault. Closing the fault restores the links
     */
    public Fault cut() {
        return impose("cut", LinkCondition.cut());
    }

    /**
     * Adds latency to all traffic on the links.
     *
     * @param oneWay the delay in each direction; a round trip is delayed by twice this value
     * @return the fault. Closing the fault removes the latency
     */
    public Fault slow(Duration oneWay) {
        return impose("slowed down by " + oneWay.toMillis() + " ms each way", LinkCondition.latency(oneWay));
    }

    /**
     * Limits the bandwidth of each link in each direction.
     *
     * @param bytesPerSecond the limit in bytes per second; must be at least 1
     * @return the fault. Closing the fault lifts the limit
     */
    public Fault throttle(long bytesPerSecond) {
        return impose("throttled to " + bytesPerSecond + " B/s", LinkCondition.bandwidth(bytesPerSecond));
    }

    /**
     * Resets the currently open connections. There is nothing to undo, because peers can reconnect immediately.
     *
     * @return how many connections were reset
     */
    public int reset() {
        return HasLinks.linksOf(faults.cluster()).reset(links(target.nodeId(faults.cluster())));
    }

    private Fault impose(String what, LinkCondition condition) {
        int nodeId = target.nodeId(faults.cluster());
        var suffering = HasLinks.linksOf(faults.cluster()).impose(links(nodeId), condition);
        return faults.register(
                nodeId, "links of node " + nodeId + " with " + describe() + " " + what, suffering::close);
    }

    private Predicate<ProxiedLink> links(int nodeId) {
        Set<Peers> kinds = peers == null ? EnumSet.allOf(Peers.class) : EnumSet.copyOf(peers);
        Set<Integer> others = nodes;
        Direction side = direction;
        return link -> link.touches(nodeId)
                && kinds.stream().anyMatch(kind -> kind.traffic() == link.traffic())
                && (side == Direction.BOTH || link.leaves(nodeId) == (side == Direction.OUTGOING))
                && (others == null || others.contains(otherEnd(link, nodeId)));
    }

    /** The id of the node at the other end of a link, or -1, which no node has, for a client. */
    private static int otherEnd(ProxiedLink link, int nodeId) {
        return link.leaves(nodeId) ? link.to() : link.from().orElse(-1);
    }

    private String describe() {
        return (peers == null ? "all peers" : peers.toString())
                + (nodes == null ? "" : " on nodes " + nodes)
                + (direction == Direction.BOTH ? "" : " (" + direction + ")");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import io.quorate.testkit.link.Link;
import java.util.OptionalInt;

/**
 * A network link: all connections that one side opens to another for one kind of traffic. Requests and responses use the same link.
 *
 * @param from the node that opens the connections, or empty for clients
 * @param to the node that accepts them, or {@link Link#ZOOKEEPER}
 * @param traffic the kind of traffic
 */
public record ProxiedLink(OptionalInt from, int to, Traffic traffic) {
    /**
     * Returns whether the given node is at exactly one end of this link.
     *
     * @param nodeId a node
     * @return whether a network fault on this node can affect the link
     */
    public boolean touches(int nodeId) {
        return !isWithin() && (to == nodeId || leaves(nodeId));
    }

    /**
     * Returns whether the given node opens the connections of this link.
     *
     * @param nodeId a node
     * @return whether it is the opening side
     */
    public boolean leaves(int nodeId) {
        return from.isPresent() && from.getAsInt() == nodeId;
    }

    /** {@return whether this link connects a node to itself, so that no network lies between its ends} */
    public boolean isWithin() {
        return leaves(to);
    }

    @Override
    public String toString() {
        return (from.isPresent() ? "node " + from.getAsInt() : "clients") + " -> "
                + (to == Link.ZOOKEEPER ? "ZooKeeper" : "node " + to) + " (" + traffic + ")";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.OptionalInt;

/**
 * Provides the loopback address from which a test cluster's node opens its connections.
 * All of 127.0.0.0/8 is loopback on Linux. The proxies of {@link Links} identify a node by this
 * address and never inspect the traffic. The proxies therefore work with TLS and SASL, and with releases that do not identify the node in
 * their requests.
 */
public final class NodeAddress {
    /** Avoids 127.0.0.1, from which clients connect, and 127.0.1.1, which Debian assigns to the host name. */
    private static final String NET = "127.77.";

    private static final int SIZE = 1 << 16;

    private NodeAddress() {}

    /**
     * Returns the address of a node.
     *
     * @param nodeId the node id; must be below 65536
     * @return an address of the loopback interface
     * @throws IllegalArgumentException if the id is too large
     */
    public static String of(int nodeId) {
        if (nodeId < 0 || nodeId >= SIZE) {
            throw new IllegalArgumentException("Links support node ids from 0 to " + (SIZE - 1) + ", found " + nodeId);
        }
        return NET + (nodeId >> 8) + "." + (nodeId & 0xff);
    }

    /** {@return whether this machine supports a separate loopback address for each node} The check binds a socket to such an address. */
    public static boolean isUsable() {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(of(1)), 0));
            return true;
        } catch (UnknownHostException e) {
            throw new IllegalStateException("Cannot parse a numeric address", e);
        } catch (IOException e) {
            return false;
        }
    }

    static OptionalInt nodeAt(InetAddress address) {
        byte[] bytes = address.getAddress();
        return address.getHostAddress().startsWith(NET)
                ? OptionalInt.of(((bytes[2] & 0xff) << 8) | (bytes[3] & 0xff))
                : OptionalInt.empty();
    }
}

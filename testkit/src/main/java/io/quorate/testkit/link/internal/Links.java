// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Proxies in front of the listeners of a cluster's nodes. One thread serves all proxies, and each connection uses only two sockets. A proxy
 * identifies a peer by its {@linkplain NodeAddress source address}, so all peers of a listener can use the same proxy port. A {@link ProxiedLink}
 * groups the connections from one peer to one node for one kind of traffic, and is created on first use.
 *
 * <p>Thread-safe.
 */
public final class Links implements AutoCloseable {
    private final LinkLoop loop;

    private Links(LinkLoop loop) {
        this.loop = loop;
    }

    /**
     * Starts the thread that serves the proxies. Initially, no proxy port is open.
     *
     * @return the instance, which the caller must close
     */
    public static Links open() {
        try {
            return new Links(LinkLoop.start(Time.system()));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot open links", e);
        }
    }

    /**
     * Opens a proxy port for a listener. The listener need not be up yet; connections are reset while it is down.
     *
     * @param front the proxy port and its destination
     * @throws UncheckedIOException if the port is taken
     */
    public void add(Front front) {
        try {
            ServerSocketChannel server = ServerSocketChannel.open();
            try {
                server.socket().setReuseAddress(true);
                server.bind(
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), front.port()), 256);
                server.configureBlocking(false);
            } catch (IOException e) {
                server.close();
                throw e;
            }
            loop.call(() -> server.register(loop.selector(), SelectionKey.OP_ACCEPT, front));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot listen on " + front, e);
        }
    }

    /**
     * Applies a network fault to all matching links, including those created later.
     *
     * @param which selects the links
     * @param condition the fault to apply
     * @return a handle; close the handle to remove the fault
     */
    public Suffering impose(Predicate<ProxiedLink> which, LinkCondition condition) {
        Suffering suffering = new Suffering(loop, which, condition);
        loop.call(() -> loop.impose(suffering));
        return suffering;
    }

    /**
     * Resets the open connections of the matching links. New connections are still accepted.
     *
     * @param which selects the links
     * @return how many connections were reset
     */
    public int reset(Predicate<ProxiedLink> which) {
        return loop.call(() -> loop.reset(which));
    }

    /** {@return the number of open connections per link} Links without an open connection are omitted. */
    public Map<ProxiedLink, Integer> connections() {
        return loop.call(loop::connections);
    }

    /** Closes all ports and connections, and waits until the thread has ended. */
    @Override
    public void close() {
        loop.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/**
 * Binds a node's outgoing connections to the node's own loopback address. The node's process loads this class
 * by name. The class depends only on the JDK, because it runs on the class path of any Kafka release. Every Kafka release opens
 * its sockets through the selector provider, so Kafka's classes need no changes.
 */
public final class NodeSelectorProvider extends SelectorProvider {

    private final SelectorProvider platform;
    private final InetAddress address;

    /**
     * Creates the provider. The JDK calls this constructor once.
     *
     * @throws ReflectiveOperationException if the JDK's default provider is not found at the location used since Java 5
     * @throws IOException if the configured source address is invalid
     */
    public NodeSelectorProvider() throws ReflectiveOperationException, IOException {
        platform = (SelectorProvider) Class.forName("sun.nio.ch.DefaultSelectorProvider")
                .getMethod("get")
                .invoke(null);
        address = InetAddress.getByName(System.getProperty(NodeJvm.SOURCE_ADDRESS));
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return bound(platform.openSocketChannel());
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
        SocketChannel channel = platform.openSocketChannel(family);
        return family == StandardProtocolFamily.INET ? bound(channel) : channel;
    }

    private SocketChannel bound(SocketChannel channel) throws IOException {
        try {
            return channel.bind(new InetSocketAddress(address, 0));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return platform.openDatagramChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return platform.openDatagramChannel(family);
    }

    @Override
    public Pipe openPipe() throws IOException {
        return platform.openPipe();
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        return platform.openSelector();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return platform.openServerSocketChannel();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) throws IOException {
        return platform.openServerSocketChannel(family);
    }

    @Override
    public Channel inheritedChannel() throws IOException {
        return platform.inheritedChannel();
    }
}

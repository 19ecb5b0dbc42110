// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.testkit.cluster.internal.PortLease;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;
import org.apache.kafka.common.utils.Utils;

/** A port that passes connections on to a broker without TLS. Responses name other ports, as if {@code advertised.listeners} did. */
final class Route implements AutoCloseable {
    private final PortLease lease = PortLease.take();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();
    /** Which connections are closed at once, as by a load balancer with a dead back end. */
    volatile IntPredicate drops = number -> false;
    /** How long each response is held. */
    volatile Duration delay = Duration.ZERO;

    int port() {
        return lease.port();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    /** Until this is called, the port refuses connections. */
    void open(int target, Map<Integer, Integer> advertised) throws IOException {
        ServerSocket server = new ServerSocket(port(), 50, InetAddress.getLoopbackAddress());
        open.add(server);
        var _ = threads.submit(() -> {
            for (int number = 0; !server.isClosed(); number++) {
                Socket client = server.accept();
                if (drops.test(number)) {
                    client.close();
                } else {
                    pass(client, new Socket(InetAddress.getLoopbackAddress(), target), advertised);
                }
            }
            return server;
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // each ends with the exception of a closed socket
    private void pass(Socket client, Socket broker, Map<Integer, Integer> advertised) {
        open.add(client);
        threads.submit(() -> {
            try (broker) {
                return client.getInputStream().transferTo(broker.getOutputStream());
            }
        });
        threads.submit(() -> {
            try (client) {
                DataInputStream in = new DataInputStream(broker.getInputStream());
                while (true) {
                    int size = in.readInt();
                    ByteBuffer frame =
                            ByteBuffer.allocate(4 + size).putInt(size).put(in.readNBytes(size));
                    for (int at = 8; at <= size; at++) {
                        frame.putInt(at, advertised.getOrDefault(frame.getInt(at), frame.getInt(at)));
                    }
                    Thread.sleep(delay.toMillis());
                    client.getOutputStream().write(frame.array());
                }
            }
        });
    }

    /** Ends all connections, and refuses new ones. */
    void shut() {
        open.forEach(one -> Utils.closeQuietly(one, "route"));
    }

    @Override
    public void close() {
        shut();
        threads.shutdownNow();
        lease.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The selector thread behind {@link Links}, which serves all proxies of a cluster and owns their connections and active faults. Other
 * threads read and change that state only through {@link #call}.
 */
final class LinkLoop implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LinkLoop.class);
    private static final long NANOS_OF_A_MILLI = 1_000_000;

    private final Time time;
    private final long origin;
    private final Selector selector;
    private final Thread thread = new Thread(this, "quorate-links");
    private final Queue<FutureTask<?>> tasks = new ConcurrentLinkedQueue<>();
    private final Set<Connection> connections = new HashSet<>();
    private final Map<ProxiedLink, LinkState> links = new HashMap<>();
    private final List<Suffering> activeFaults = new ArrayList<>();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(1 << 16);
    private long nextDue = Long.MAX_VALUE;
    private volatile boolean closed;

    private LinkLoop(Time time, Selector selector) {
        this.time = time;
        this.origin = time.nanos();
        this.selector = selector;
    }

    static LinkLoop start(Time time) throws IOException {
        LinkLoop loop = new LinkLoop(time, Selector.open());
        loop.thread.setDaemon(true);
        loop.thread.start();
        return loop;
    }

    Selector selector() {
        return selector;
    }

    /** Does something on the thread of the loop and waits for it. */
    <T> T call(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        tasks.add(task);
        selector.wakeup();
        if (closed) {
            task.cancel(false);
            throw new IllegalStateException("The links are closed, because their cluster was closed");
        }
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while changing links", e);
        } catch (java.util.concurrent.CancellationException e) {
            throw new IllegalStateException("The links were closed during the change", e);
        } catch (java.util.concurrent.ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    @Override
    public void run() {
        try {
            while (!closed) {
                pollOnce();
            }
        } catch (IOException | RuntimeException e) {
            LOGGER.error("The links of a test cluster failed", e);
        } finally {
            closed = true;
            tearDown();
        }
    }

    private long now() {
        return time.nanos() - origin;
    }

    private void pollOnce() throws IOException {
        // With no due time, wait without a limit, which is 0 for select. Otherwise add a millisecond, so that the
        // wait is never 0 and does not end early.
        long wait = nextDue == Long.MAX_VALUE ? 0 : Math.max(0, nextDue - now()) / NANOS_OF_A_MILLI + 1;
        selector.select(wait);
        Set<Connection> touched = new HashSet<>();
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof Connection connection) {
                touched.add(connection);
            } else if (key.isValid() && key.attachment() instanceof Front front) {
                accept((ServerSocketChannel) key.channel(), front, touched);
            }
        }
        boolean changed = false;
        for (FutureTask<?> task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            changed = true;
        }
        long now = now();
        // A task or a due chunk may affect any connection. Otherwise, only those with socket events need work.
        boolean due = nextDue <= now;
        advance(changed || due ? new HashSet<>(connections) : touched, now, changed || due);
        selector.selectedKeys().clear();
    }

    private void advance(Set<Connection> some, long now, boolean areAllConnections) {
        if (areAllConnections) {
            nextDue = Long.MAX_VALUE;
        }
        for (Connection connection : some) {
            connection.advance(scratch, now);
            if (connection.isClosed()) {
                connections.remove(connection);
            } else {
                nextDue = Math.min(nextDue, connection.nextDue());
            }
        }
    }

    private void accept(ServerSocketChannel server, Front front, Set<Connection> touched) throws IOException {
        SocketChannel near = server.accept();
        if (near == null) {
            return;
        }
        try {
            InetSocketAddress peer = (InetSocketAddress) near.getRemoteAddress();
            // The peer's address shows which node connects. Any other peer is a client.
            var from = NodeAddress.nodeAt(peer.getAddress());
            ProxiedLink link =
                    new ProxiedLink(from, front.nodeId(), from.isPresent() ? front.forNodes() : Traffic.CLIENT);
            LinkState state = links.computeIfAbsent(link, key -> new LinkState(key, conditionOf(key)));
            Connection connection = new Connection(state, near, front.destination(), selector);
            connection.attach();
            connections.add(connection);
            touched.add(connection);
        } catch (IOException e) {
            near.close(); // drop only this connection; the peer may already have closed it
        }
    }

    private LinkCondition conditionOf(ProxiedLink link) {
        return LinkCondition.all(activeFaults.stream()
                .filter(suffering -> suffering.concerns(link))
                .map(Suffering::condition)
                .toList());
    }

    Suffering impose(Suffering suffering) {
        activeFaults.add(suffering);
        updateLinkConditions();
        return suffering;
    }

    void lift(Suffering suffering) {
        try {
            call(() -> {
                activeFaults.remove(suffering);
                updateLinkConditions();
                return suffering;
            });
        } catch (IllegalStateException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    private void updateLinkConditions() {
        Set<LinkState> changed = links.values().stream()
                .filter(state -> state.updateCondition(conditionOf(state.link())))
                .collect(Collectors.toSet());
        long now = now();
        connections.stream()
                .filter(connection -> changed.contains(connection.link()))
                .forEach(connection -> connection.reschedule(now));
    }

    int reset(Predicate<ProxiedLink> which) {
        List<Connection> some = connections.stream()
                .filter(connection -> which.test(connection.link().link()))
                .toList();
        some.forEach(Connection::reset);
        connections.removeAll(some);
        return some.size();
    }

    Map<ProxiedLink, Integer> connections() {
        Map<ProxiedLink, Integer> counts = new HashMap<>();
        connections.forEach(connection -> counts.merge(connection.link().link(), 1, Integer::sum));
        return Map.copyOf(counts);
    }

    private void tearDown() {
        connections.forEach(Connection::reset);
        for (SelectionKey key : selector.keys()) {
            try {
                key.channel().close();
            } catch (IOException e) {
                LOGGER.debug("Could not close the port of a link", e);
            }
        }
        try {
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot close the selector of the links", e);
        } finally {
            tasks.forEach(task -> task.cancel(false));
        }
    }

    void close() {
        closed = true;
        selector.wakeup();
        if (Thread.currentThread() != thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

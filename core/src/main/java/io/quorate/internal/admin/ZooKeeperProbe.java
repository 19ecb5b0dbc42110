// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out when ZooKeeper responds again. Each probe holds a request handler until then, so it sends as few as it can. The states are:
 *
 * <ol>
 *   <li><b>Open</b> ({@code suspected} is empty): requests may be sent. One without a response leads to 2.
 *   <li><b>Probing</b>: requests are held back, and one probe waits at a broker. A response leads to 1. If the probe's connection is
 *       lost, that broker is {@code holding}, and another one gets the next probe. If there is no other, 3 follows.
 *   <li><b>Waiting</b>: no probe is open. It returns to 2 when a holding broker stops, which frees its handlers, or after an interval
 *       that grows tenfold each time. So no outage locks a client out, and a day's outage costs four more handlers.
 * </ol>
 *
 * A change of the brokers or topics also leads to 1. A probe is sent only if a request has been held back since the last one.
 *
 * <p>The thread of {@link ZooKeeperGuard} calls {@link #prefer}, {@link #suspect} and {@link #allowsRequest}. The last of these starts
 * a <i>round</i> on another thread, which goes through 2 and 3; rounds never overlap. Any thread may call the other methods.
 */
final class ZooKeeperProbe {
    private static final Logger LOGGER = LoggerFactory.getLogger(ZooKeeperProbe.class);
    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration HELD = Duration.ofSeconds(1);
    private static final Duration METADATA_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(30);
    /** The brokers' default {@code connections.max.idle.ms}. A connection that seems to last longer may have been dropped silently. */
    private static final Duration IDLE = Duration.ofMinutes(10);

    /** A request that needs ZooKeeper, changes nothing, and states no timeout. */
    interface Request extends Function<Admin, KafkaFuture<?>> {}

    /** What the probe asks the brokers. Only {@link #send} needs ZooKeeper. */
    interface Cluster {
        Set<Node> brokers();

        Set<String> topics();

        /** The first that responds; empty if all use KRaft. Throws if none responds. */
        Optional<Node> firstWithZooKeeper(Collection<Node> candidates);

        /** Asks on the connection that {@link #send} uses. */
        boolean isUp(Node broker);

        boolean isStopped(Node broker);

        CompletableFuture<?> send(Node broker, Request request);

        void disconnect();
    }

    private final Cluster cluster;
    private final Time time;
    private final Executor rounds;

    /** The harmless counterpart of the request that had no response. */
    private final AtomicReference<@Nullable Request> suspected = new AtomicReference<>();
    /** Brokers that still hold a probe whose connection is lost, the earliest first. Only rounds change it. */
    private final Queue<Node> holding = new ConcurrentLinkedQueue<>();
    /** Sent instead of the counterpart. The guard sets it, and a round clears it if it fails. */
    private volatile @Nullable Request preferred;
    /** Set by a round while a probe has no response. */
    private volatile boolean unanswered;
    /** Set by the guard when it has a request, and cleared by a round when it asks the cluster. */
    private volatile boolean wanted;
    /** Set once, by the thread that closes the connection. */
    private volatile boolean closed;

    // Only the guard's thread uses this.
    private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(true);

    // Only rounds use these.
    private Set<Node> brokers = Set.of();
    private @Nullable Set<String> topics;
    private Duration interval = FIRST_INTERVAL;
    private Deadline nextProbe = Deadline.NONE;

    ZooKeeperProbe(Cluster cluster, Time time, Executor rounds) {
        this.cluster = cluster;
        this.time = time;
        this.rounds = rounds;
    }

    /** Notes a read that has succeeded. It is known to be permitted, and needs no controller. */
    void prefer(Request read) {
        preferred = read;
    }

    /** Notes a request without a response, by its name and its harmless counterpart. */
    void suspect(String name, Request counterpart) {
        if (suspected.getAndSet(counterpart) == null) {
            LOGGER.warn(
                    "{} had no response. Holding back requests that may need ZooKeeper until a broker answers a probe.",
                    name);
        }
    }

    /** Lets requests pass again, because ZooKeeper responds or the brokers do not use it. */
    void release() {
        if (suspected.getAndSet(null) != null) {
            LOGGER.info("No longer holding back requests that may need ZooKeeper.");
        }
    }

    /** Starts the probe if necessary, and does not wait for it. Throws if the last one could not log in, for example. */
    boolean allowsRequest() {
        boolean idle = round.isDone();
        Request request = suspected.get();
        wanted = true;
        if (request != null && idle) {
            CompletableFuture<?> last = round;
            round = CompletableFuture.completedFuture(true);
            last.join();
            round = new CompletableFuture<>();
            var unused = round.completeAsync(() -> run(request), rounds);
        }
        return request == null;
    }

    /** Names ZooKeeper in a timeout, if a broker that responds to other requests has left the probe's unanswered. */
    Optional<KafkaException> explain(KafkaException error) {
        if (!unanswered || suspected.get() == null || !(error instanceof TimeoutException)) {
            return Optional.empty();
        }
        return Optional.of(new TimeoutException(
                "ZooKeeper is probably down: a broker responds, but not to a request that needs ZooKeeper. Such requests"
                        + " are held back until it does, because each would block a request handler. Check ZooKeeper."
                        + (holding.isEmpty()
                                ? ""
                                : " If it is back, a later probe will notice. To end the wait now, create a topic with another tool."),
                Deadline.caused(error) ? error.getCause() : error));
    }

    /** One round. It outlasts the calls while a broker is holding, because a restart can be seen only as it happens. */
    private boolean run(Request request) {
        do {
            if (wanted) {
                if (attempt(request)) {
                    holding.clear();
                    interval = FIRST_INTERVAL;
                    unanswered = false;
                    release();
                    return true;
                }
                unanswered = !holding.isEmpty();
                if (nextProbe.hasPassed() && holding.poll() != null) {
                    interval = interval.multipliedBy(10);
                    nextProbe = Deadline.after(interval, time);
                }
            }
            Poller.pause(time, holding.isEmpty() ? PAUSE : HELD, "ZooKeeper");
            holding.removeIf(cluster::isStopped);
        } while (!closed && !holding.isEmpty() && !nextProbe.hasPassed());
        return false;
    }

    private boolean attempt(Request request) {
        try {
            return responds(request);
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e)) {
                throw e;
            }
            return false;
        } finally {
            cluster.disconnect();
        }
    }

    private boolean responds(Request request) {
        if (holding.isEmpty()) {
            brokers = cluster.brokers();
            topics = null;
        } else if (metadataChanged()) {
            return true;
        }
        Optional<Node> found = cluster.firstWithZooKeeper(
                brokers.stream().filter(node -> !holding.contains(node)).toList());
        if (found.isEmpty()) {
            return holding.isEmpty();
        }
        // A client prefers an open connection, so this also keeps the request away from frozen brokers.
        return cluster.isUp(found.get()) && answers(found.get(), request);
    }

    private boolean answers(Node broker, Request request) {
        Request read = preferred;
        unanswered = true;
        CompletableFuture<?> sent = cluster.send(broker, read == null ? request : read);
        Deadline lost = Deadline.after(IDLE.plus(interval), time);
        boolean held = false;
        while (!endsWithin(sent, held ? METADATA_INTERVAL : HELD)) {
            if ((wanted || !held) && metadataChanged()) {
                return true;
            }
            if (lost.hasPassed() && !sent.isDone()) {
                noteHolding(broker);
                return false;
            }
            held = true;
        }
        Optional<Throwable> error =
                sent.handle((value, thrown) -> Optional.ofNullable(thrown)).join();
        if (error.filter(ZooKeeperProbe::isUnanswered).isPresent()) {
            if (held && cluster.isUp(broker)) {
                noteHolding(broker);
            }
            return false;
        }
        if (read != null && error.isPresent()) {
            preferred = null; // its topic may be gone, which a broker knows without ZooKeeper
            return false;
        }
        return true;
    }

    /** Brokers and topics come and go only while ZooKeeper works. This ends the wait for a broker that froze meanwhile. */
    private boolean metadataChanged() {
        wanted = false;
        try {
            Set<String> before = topics;
            topics = cluster.topics();
            return (before != null && !before.equals(topics)) || !brokers.equals(cluster.brokers());
        } catch (KafkaException e) {
            return false;
        }
    }

    private void noteHolding(Node broker) {
        holding.add(broker);
        nextProbe = Deadline.after(interval, time);
    }

    private boolean endsWithin(CompletableFuture<?> sent, Duration limit) {
        return Poller.every(TICK, time)
                .timeout(limit)
                .until("ZooKeeper", sent::isDone, done -> done)
                .isMet();
    }

    static boolean isUnanswered(Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause != null && AdminErrors.classify(cause) == AdminErrors.Kind.OUTCOME_UNKNOWN;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        cluster.disconnect();
    }
}

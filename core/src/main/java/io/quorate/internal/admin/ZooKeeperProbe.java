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
 * Tells {@link ZooKeeperGuard} whether requests that need ZooKeeper may be sent, and finds out when ZooKeeper responds again. A
 * <i>probe</i> is a harmless request that needs ZooKeeper and has no timeout. Each probe holds a request handler until ZooKeeper returns,
 * so this class sends as few as it can. The states are:
 *
 * <ol>
 *   <li><b>Open</b> ({@code lostRequestCounterpart} is null): requests may be sent. One without a response leads to 2.
 *   <li><b>Probing</b>: requests are held back, and one probe waits at a broker. A response leads to 1. If the probe's connection is lost,
 *       its handler stays blocked: that broker is <i>holding</i>, and another one gets the next probe. If there is no other, 3 follows.
 *   <li><b>Waiting</b>: no probe is open. It returns to 2 when a holding broker stops, which frees its handlers, or after an interval that
 *       begins at 30 s and grows tenfold each time. So no outage locks a client out, and a day's outage costs four more handlers.
 * </ol>
 *
 * <p>A change of the brokers or topics also leads to 1. A probe is sent only if a request has been held back since the last one.
 *
 * <p>The thread of {@link ZooKeeperGuard} calls {@link #preferAsProbe}, {@link #holdBackRequests} and {@link #allowRequestOrStartProbe}.
 * The last of these starts a <i>round</i> on another thread, which goes through 2 and 3; rounds never overlap. Any thread may call the
 * other methods.
 */
public final class ZooKeeperProbe {
    private static final Logger LOGGER = LoggerFactory.getLogger(ZooKeeperProbe.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** A probe without a response for this long counts as holding a handler. Also the pause between polls while a broker is holding. */
    private static final Duration HELD_AFTER = Duration.ofSeconds(1);

    /** How often the brokers and topics are read again while a probe is waiting. */
    private static final Duration METADATA_INTERVAL = Duration.ofSeconds(5);

    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(30);
    /** The brokers' default {@code connections.max.idle.ms}. A connection that seems to last longer may have been dropped silently. */
    private static final Duration BROKER_IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** A request that needs ZooKeeper, changes nothing, and states no timeout. */
    public interface Request extends Function<Admin, KafkaFuture<?>> {}

    /** What the probe asks the brokers; {@code ProbeClient} implements it. Only {@link #send} needs ZooKeeper. */
    public interface Cluster {
        Set<Node> brokers();

        Set<String> topics();

        /**
         * The first candidate to respond that is not known to use KRaft. Empty if all use KRaft, or if there is no candidate. Throws if
         * none qualifies and one does not respond.
         */
        Optional<Node> firstWithZooKeeper(Collection<Node> candidates);

        /**
         * Whether the broker responds to a request that needs no ZooKeeper. It asks on the connection that {@link #send} uses, and opens
         * that connection if necessary. Throws if the login fails.
         */
        boolean isUp(Node broker);

        /**
         * Whether the broker's address refuses or closes connections, or its host is unknown. A silent broker does not count as stopped.
         */
        boolean isStopped(Node broker);

        CompletableFuture<?> send(Node broker, Request request);

        /** Closes the connection that {@link #send} uses. That frees no handler of the broker. */
        void disconnect();
    }

    private final Cluster cluster;
    private final Time time;
    private final Executor roundExecutor;

    /** The harmless counterpart of the request that had no response. Requests are held back while it is not null. */
    private final AtomicReference<@Nullable Request> lostRequestCounterpart = new AtomicReference<>();
    /** Brokers that still hold a probe whose connection is lost, the earliest first. Only rounds change it. */
    private final Queue<Node> holdingBrokers = new ConcurrentLinkedQueue<>();
    /** A read that has succeeded before, which is sent instead of the counterpart. The guard sets it, and a round clears it if it fails. */
    private volatile @Nullable Request preferredRead;
    /** Set by a round while a probe is waiting at a broker, or a broker is holding a lost one. */
    private volatile boolean probeIsUnanswered;
    /**
     * Set whenever the guard has a request to send, and cleared by a round when it polls the metadata. So a connection without calls stops
     * sending probes and metadata requests.
     */
    private volatile boolean requestIsWaiting;
    /** Set once, by the thread that closes the connection. */
    private volatile boolean closed;

    // Only the guard's thread uses this.
    private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(true);

    // Only rounds use these. The brokers and topics are what pollForMetadataChange compares with. At nextProbe, which
    // is one interval after a probe was lost, a holding broker may get another probe.
    private Set<Node> brokers = Set.of();
    private @Nullable Set<String> topics;
    private Duration interval = FIRST_INTERVAL;
    private Deadline nextProbe = Deadline.NONE;

    public ZooKeeperProbe(Cluster cluster, Time time, Executor roundExecutor) {
        this.cluster = cluster;
        this.time = time;
        this.roundExecutor = roundExecutor;
    }

    /**
     * Notes a read that has succeeded, for use as the probe. Unlike the counterpart of a write, it is known to be permitted, and needs no
     * controller.
     */
    void preferAsProbe(Request read) {
        preferredRead = read;
    }

    /** Starts holding back requests, because the named request had no response. Its harmless counterpart can serve as the probe. */
    void holdBackRequests(String name, Request counterpart) {
        if (lostRequestCounterpart.getAndSet(counterpart) == null) {
            LOGGER.warn(
                    "{} had no response. Holding back requests that may need ZooKeeper until a broker answers a probe.",
                    name);
        }
    }

    /** Lets requests pass again, because ZooKeeper responds or the brokers do not use it. */
    void releaseRequests() {
        if (lostRequestCounterpart.getAndSet(null) != null) {
            LOGGER.info("No longer holding back requests that may need ZooKeeper.");
        }
    }

    /**
     * Returns whether a request may be sent. If not, it starts a round unless one is running, and does not wait for it. If the previous
     * round ended with an error that is not transient, such as a failed login, it throws that error once instead.
     */
    boolean allowRequestOrStartProbe() {
        boolean noRoundIsRunning = round.isDone();
        Request request = lostRequestCounterpart.get();
        requestIsWaiting = true;
        if (request != null && noRoundIsRunning) {
            // The field is reset before join() throws the error of the previous round, so the next call starts anew.
            CompletableFuture<?> last = round;
            round = CompletableFuture.completedFuture(true);
            last.join();
            round = new CompletableFuture<>();
            var _ = round.completeAsync(() -> runRound(request), roundExecutor);
        }
        return request == null;
    }

    /**
     * Replaces a timeout by one that names ZooKeeper, if requests are held back and a broker that responds to other requests has left a
     * probe unanswered. Empty otherwise.
     */
    Optional<KafkaException> explain(KafkaException error) {
        if (!probeIsUnanswered || lostRequestCounterpart.get() == null || !(error instanceof TimeoutException)) {
            return Optional.empty();
        }
        return Optional.of(new TimeoutException(
                "ZooKeeper is probably down: a broker responds, but not to a request that needs ZooKeeper. Such requests"
                        + " are held back until it does, because each would block a request handler. Check ZooKeeper."
                        + (holdingBrokers.isEmpty()
                                ? ""
                                : " If it is back, a later probe will notice. To end the wait now, create a topic with another tool."),
                Deadline.isExceededError(error) ? error.getCause() : error));
    }

    /**
     * One round, which returns true as soon as requests may pass again. It returns false once no broker is holding, the interval is over,
     * or this probe is closed, even if a request is waiting: the next call of {@link #allowRequestOrStartProbe} then starts another round.
     * Until then it goes on even without calls, because a broker's restart shows only while its port is closed.
     */
    private boolean runRound(Request request) {
        do {
            if (requestIsWaiting) {
                if (probeOnceAndDisconnect(request)) {
                    holdingBrokers.clear();
                    interval = FIRST_INTERVAL;
                    probeIsUnanswered = false;
                    releaseRequests();
                    return true;
                }
                probeIsUnanswered = !holdingBrokers.isEmpty();
                if (nextProbe.hasPassed() && holdingBrokers.poll() != null) {
                    // The interval is over, so the broker that has been holding longest may get another probe.
                    interval = interval.multipliedBy(10);
                    nextProbe = Deadline.after(interval, time);
                }
            }
            Poller.pause(time, holdingBrokers.isEmpty() ? PAUSE : HELD_AFTER, "ZooKeeper");
            // A broker that has stopped holds no handler any more, so it may be probed again.
            holdingBrokers.removeIf(cluster::isStopped);
        } while (!closed && !holdingBrokers.isEmpty() && !nextProbe.hasPassed());
        return false;
    }

    /** Runs {@link #chooseBrokerAndProbe} and disconnects. A transient error counts as no response, and any other ends the round. */
    private boolean probeOnceAndDisconnect(Request request) {
        try {
            return chooseBrokerAndProbe(request);
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e)) {
                throw e;
            }
            return false;
        } finally {
            cluster.disconnect();
        }
    }

    /**
     * Probes one broker that is not holding, if there is one. Returns true if requests may pass again: the probe had a response, the
     * metadata has changed, or no broker uses ZooKeeper.
     */
    private boolean chooseBrokerAndProbe(Request request) {
        if (holdingBrokers.isEmpty()) {
            // No earlier probe is outstanding, so changes of the metadata are measured from now.
            brokers = cluster.brokers();
            topics = null;
        } else if (pollForMetadataChange()) {
            return true;
        }
        Optional<Node> found = cluster.firstWithZooKeeper(
                brokers.stream().filter(node -> !holdingBrokers.contains(node)).toList());
        if (found.isEmpty()) {
            // If no broker is holding, all use KRaft. Otherwise only holding brokers may use ZooKeeper.
            return holdingBrokers.isEmpty();
        }
        // The call of isUp opens the probe's connection to this broker. A client prefers an open connection, so that
        // also keeps the probe away from frozen brokers.
        return cluster.isUp(found.get()) && sendProbeAndAwait(found.get(), request);
    }

    /**
     * Sends one probe, and waits until it ends or counts as lost. Returns true if it had a response, or if the metadata has changed
     * meanwhile. An error from the broker is a response too, unless the probe was the preferred read.
     */
    private boolean sendProbeAndAwait(Node broker, Request request) {
        Request read = preferredRead;
        probeIsUnanswered = true;
        CompletableFuture<?> sent = cluster.send(broker, read == null ? request : read);
        Deadline countsAsLostAt = Deadline.after(BROKER_IDLE_TIMEOUT.plus(interval), time);
        boolean held = false;
        while (!endsWithin(sent, held ? METADATA_INTERVAL : HELD_AFTER)) {
            // The first poll of the metadata (held is still false) always runs, so that there are topics to compare
            // with. Later polls run only if a request has been held back since the previous poll.
            if ((requestIsWaiting || !held) && pollForMetadataChange()) {
                return true;
            }
            if (countsAsLostAt.hasPassed() && !sent.isDone()) {
                // The broker should have closed the idle connection by now, so it was probably dropped without notice.
                noteHolding(broker);
                return false;
            }
            held = true;
        }
        Optional<Throwable> error =
                sent.handle((value, thrown) -> Optional.ofNullable(thrown)).join();
        if (error.filter(ZooKeeperProbe::isUnanswered).isPresent()) {
            // The probe's connection was lost. The probe still blocks a handler if it had waited for at least
            // HELD_AFTER and the broker still runs.
            if (held && cluster.isUp(broker)) {
                noteHolding(broker);
            }
            return false;
        }
        if (read != null && error.isPresent()) {
            preferredRead = null; // its topic may be gone, which a broker knows without ZooKeeper
            return false;
        }
        return true;
    }

    /**
     * Whether the topics differ from those of the previous poll, or the brokers from those that were listed when no broker was holding yet;
     * false if they cannot be read. Brokers and topics come and go only while ZooKeeper works, so a change ends the wait even if the probed
     * broker has frozen meanwhile. It stores the topics for the next poll, and clears {@code requestIsWaiting}.
     */
    private boolean pollForMetadataChange() {
        requestIsWaiting = false;
        try {
            Set<String> before = topics;
            topics = cluster.topics();
            return (before != null && !before.equals(topics)) || !brokers.equals(cluster.brokers());
        } catch (KafkaException _) {
            return false;
        }
    }

    private void noteHolding(Node broker) {
        holdingBrokers.add(broker);
        nextProbe = Deadline.after(interval, time);
    }

    private boolean endsWithin(CompletableFuture<?> sent, Duration limit) {
        return Poller.every(POLL_INTERVAL, time)
                .timeout(limit)
                .until("ZooKeeper", sent::isDone, done -> done)
                .isMet();
    }

    /** Whether the error is a timeout or a lost connection, as opposed to a response of the broker. */
    static boolean isUnanswered(Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause != null && AdminErrors.classify(cause) == AdminErrors.Kind.OUTCOME_UNKNOWN;
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        cluster.disconnect();
    }
}

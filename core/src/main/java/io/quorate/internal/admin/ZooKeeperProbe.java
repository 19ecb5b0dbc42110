// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when ZooKeeper responds again, with one request that never times out. Kafka has the request timeout for a whole client, so
 * the probe has its own while it runs. Only the thread of {@link ZooKeeperGuard} starts it.
 */
final class ZooKeeperProbe {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration HELD = Duration.ofSeconds(1);
    private static final int FOREVER = Integer.MAX_VALUE;

    /** A request that needs ZooKeeper, changes nothing, and states no timeout. */
    interface Request extends Function<Admin, KafkaFuture<?>> {}

    private final AdminConnection connection;
    private final Function<Map<String, Object>, Admin> factory;
    /** Brokers that closed the probe's connection as idle, and still hold its request. */
    private final Set<Node> holding = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Request preferred;
    private volatile @Nullable Request suspected;
    /** Set while a request of the probe has no response. */
    private volatile boolean unanswered;

    private volatile boolean wanted;
    private volatile boolean closed;
    private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(true);
    private @Nullable Admin client;
    private Set<Node> brokers = Set.of();
    private @Nullable Set<String> topics;

    ZooKeeperProbe(AdminConnection connection, Function<Map<String, Object>, Admin> factory) {
        this.connection = connection;
        this.factory = factory;
    }

    /** Notes a read that has succeeded. It is known to be permitted, and needs no controller. */
    void prefer(Request read) {
        preferred = read;
    }

    /** Notes a request without a response, by its harmless counterpart. */
    void suspect(Request counterpart) {
        suspected = counterpart;
    }

    /** Starts the probe if necessary, and does not wait for it. Throws if the last one could not log in, for example. */
    boolean allowsRequest() {
        boolean idle = round.isDone();
        Request request = suspected;
        wanted = true;
        if (request != null && idle) {
            CompletableFuture<?> last = round;
            round = CompletableFuture.completedFuture(true);
            last.join();
            round = SharedWork.start(() -> run(request));
        }
        return request == null;
    }

    /** Names ZooKeeper in a timeout, if a broker that responds to other requests has left the probe's unanswered. */
    Optional<KafkaException> explain(KafkaException error) {
        if (!unanswered || !(error instanceof TimeoutException)) {
            return Optional.empty();
        }
        return Optional.of(new TimeoutException(
                "ZooKeeper is probably down: a broker responds, but not to a request that needs ZooKeeper. Such requests"
                        + " are held back until it does, because each would block a request handler. Check ZooKeeper."
                        + (holding.isEmpty()
                                ? ""
                                : " If it is back, restart this application, or create a topic with another tool."),
                Deadline.caused(error) ? error.getCause() : error));
    }

    private boolean run(Request request) {
        try {
            if (responds(connection.calls(), request)) {
                holding.clear();
                unanswered = false;
                suspected = null;
                return true;
            }
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e)) {
                throw e;
            }
        } finally {
            closeClient();
        }
        if (holding.isEmpty()) {
            unanswered = false;
        }
        Poller.pause(Time.system(), holding.isEmpty() ? PAUSE : HELD, "ZooKeeper");
        return false;
    }

    private boolean responds(AdminCalls calls, Request request) {
        if (holding.isEmpty()) {
            brokers = new HashSet<>(calls.cluster().describe().get().nodes());
            topics = null;
        } else if (metadataChanged(calls)) {
            return true;
        }
        Optional<Node> found = firstWithZooKeeper(
                calls, brokers.stream().filter(node -> !holding.contains(node)).toList());
        if (found.isEmpty()) {
            return holding.isEmpty();
        }
        Node broker = found.get();
        Admin patient = openClient(broker);
        AdminCalls direct = new AdminCalls(patient, calls.callTimeout()).withoutRetries();
        // A client prefers an open connection, so this also keeps the request away from frozen brokers.
        if (!isUp(direct, broker)) {
            return false;
        }
        Request read = preferred;
        unanswered = true;
        CompletableFuture<?> sent = (read == null ? request : read)
                .apply(patient)
                .toCompletionStage()
                .toCompletableFuture();
        boolean held = false;
        while (!SharedWork.endsWithin(sent, held ? connection.requestTimeout() : HELD)) {
            if ((wanted || !held) && metadataChanged(calls)) {
                return true;
            }
            held = true;
        }
        Optional<Throwable> error =
                sent.handle((value, thrown) -> Optional.ofNullable(thrown)).join();
        if (error.filter(ZooKeeperProbe::isUnanswered).isPresent()) {
            if (held && isUp(direct, broker)) {
                holding.add(broker);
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
    private boolean metadataChanged(AdminCalls calls) {
        wanted = false;
        try {
            Set<String> before = topics;
            topics = calls.topics().names().get();
            return (before != null && !before.equals(topics))
                    || !brokers.equals(
                            new HashSet<>(calls.cluster().describe().get().nodes()));
        } catch (KafkaException e) {
            return false;
        }
    }

    /** The first that responds; empty if all use KRaft. */
    private Optional<Node> firstWithZooKeeper(AdminCalls calls, Collection<Node> candidates) {
        AdminCalls brief = new AdminCalls(calls.admin(), connection.requestTimeout()).withoutRetries();
        CompletableFuture<Optional<Node>> first = new CompletableFuture<>();
        CompletableFuture<?> all = CompletableFuture.allOf(candidates.stream()
                .map(node -> SharedWork.start(
                        () -> !MetadataStore.isKRaft(brief, node.id()) && first.complete(Optional.of(node))))
                .toArray(CompletableFuture<?>[]::new));
        try {
            CompletableFuture.anyOf(first, all).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : e;
        }
        return first.getNow(Optional.empty());
    }

    private static boolean isUp(AdminCalls calls, Node broker) {
        Optional<KafkaException> error = calls.cluster().ping(broker.id()).error();
        if (error.filter(AdminErrors::isFailedLogin).isPresent()) {
            throw error.get();
        }
        return error.filter(AdminErrors::isTransient).isEmpty();
    }

    static boolean isUnanswered(Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause != null && AdminErrors.classify(cause) == AdminErrors.Kind.OUTCOME_UNKNOWN;
    }

    private synchronized Admin openClient(Node broker) {
        if (closed) {
            throw new TimeoutException("The AdminClient is closing.");
        }
        String host = broker.host().contains(":") ? "[" + broker.host() + "]" : broker.host();
        client = factory.apply(Map.of(
                "bootstrap.servers",
                List.of(host + ":" + broker.port()),
                "retries",
                0,
                "request.timeout.ms",
                FOREVER,
                "default.api.timeout.ms",
                FOREVER,
                "connections.max.idle.ms",
                FOREVER,
                "metadata.max.age.ms",
                FOREVER,
                "metadata.recovery.strategy",
                "none",
                "enable.metrics.push",
                false));
        return client;
    }

    private synchronized void closeClient() {
        if (client != null) {
            client.close(Duration.ZERO);
            client = null;
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        closeClient();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.poll.Poller;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads the configs, with synonyms, of brokers that the cluster has just listed as online. Config changes, topic declarations and restores
 * use it.
 *
 * <p>A broker that has died stays listed until it is fenced. While a call waits for it, {@code Admin} requests metadata after each failed
 * connection, and every {@code retry.backoff.ms} once it is fenced. A call cannot be cancelled. So the first attempt is short, and a broker
 * to which no connection can be opened gets no second one. It is awaited without a pending call instead, for the rest of the call timeout:
 * until it accepts connections and is read, or until it is fenced, after which the caller's next reads find its partitions' new leaders.
 *
 * <p>A broker that accepts connections is only slow or frozen, and gets the whole timeout and the usual retry.
 */
public final class OnlineBrokerConfigs {
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(1);

    /** A refusal takes one round trip. A broker that takes longer is asked like a slow one. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    private final AdminCalls calls;

    /** What the cluster and a connection attempt show about a broker that has not responded. */
    private enum Presence {
        /** It accepts connections, or nothing is known. */
        MAY_RESPOND,
        /** It is still listed, but no connection can be opened. */
        REFUSES,
        /** It is no longer listed. */
        FENCED
    }

    public OnlineBrokerConfigs(AdminCalls calls) {
        this.calls = calls;
    }

    /** Waits, and returns the converted configs with a gap for each broker that could not be read. */
    public <T> Observed<Map<Integer, T>> observe(
            Collection<Integer> nodeIds, Function<Config, T> convert, Function<Integer, Subject> subject) {
        Map<Integer, T> values = new LinkedHashMap<>();
        List<Gap> gaps = new ArrayList<>();
        read(nodeIds, convert).forEach((nodeId, reply) -> {
            try {
                values.put(nodeId, reply.get());
            } catch (KafkaException e) {
                gaps.add(AdminErrors.gap(subject.apply(nodeId), e));
            }
        });
        return Observed.of(values, gaps);
    }

    /** Waits, and returns the reply of each broker. */
    <T> Map<Integer, Reply<T>> read(Collection<Integer> nodeIds, Function<Config, T> convert) {
        Deadline end = Deadline.after(calls.within(calls.callTimeout()).timeLeft());
        Map<Integer, Presence> silent = new HashMap<>();
        AtomicInteger attempts = new AtomicInteger();
        Replies<Integer, T> first = calls.read(
                nodeIds,
                calls.configs()
                        .describeBrokersCall(nodeIds, convert)
                        .withShortFirstAttempt(FIRST_ATTEMPT)
                        .withPrecheck(keys -> {
                            if (attempts.incrementAndGet() == 2) {
                                silent.putAll(findPresences(keys));
                            }
                            return nodeId -> errorIfAbsent(nodeId, silent.getOrDefault(nodeId, Presence.MAY_RESPOND));
                        }));
        Map<Integer, Reply<T>> replies = new LinkedHashMap<>();
        first.forEach(replies::put);
        Set<Integer> refusing = new HashSet<>(first.failures().keySet());
        refusing.removeIf(nodeId -> silent.get(nodeId) != Presence.REFUSES);
        if (!refusing.isEmpty()) {
            var _ = Poller.slowingFrom(FIRST_PAUSE, Time.system())
                    .timeout(end.timeLeft())
                    .until(
                            "a broker that accepts no connection",
                            () -> readReturned(refusing, convert, replies),
                            Set::isEmpty);
        }
        return replies;
    }

    /** Reads the brokers that accept connections again into {@code replies}. Leaves in {@code refusing} those that still refuse. */
    private <T> Set<Integer> readReturned(
            Set<Integer> refusing, Function<Config, T> convert, Map<Integer, Reply<T>> replies) {
        Map<Integer, Presence> presences = findPresences(refusing);
        List<Integer> returned = refusing.stream()
                .filter(nodeId -> presences.get(nodeId) == Presence.MAY_RESPOND)
                .toList();
        calls.configs().describeBrokersWithSynonyms(returned, convert).forEach(replies::put);
        refusing.removeIf(nodeId -> presences.getOrDefault(nodeId, Presence.REFUSES) != Presence.REFUSES);
        return refusing;
    }

    /** Returns nothing if the brokers cannot be listed. */
    private Map<Integer, Presence> findPresences(Collection<Integer> nodeIds) {
        Collection<Node> listed;
        try {
            listed = calls.briefly().cluster().describe().get().nodes();
        } catch (KafkaException _) {
            return Map.of();
        }
        Map<Integer, Presence> presences = new HashMap<>();
        nodeIds.forEach(nodeId -> presences.put(nodeId, Presence.FENCED));
        listed.stream()
                .filter(node -> nodeIds.contains(node.id()))
                .forEach(node ->
                        presences.put(node.id(), refusesConnections(node) ? Presence.REFUSES : Presence.MAY_RESPOND));
        return presences;
    }

    /** The error is a timeout, as that of the first attempt was, so it gets the diagnosis of the connection too. */
    private static Optional<KafkaException> errorIfAbsent(int nodeId, Presence presence) {
        return switch (presence) {
            case MAY_RESPOND -> Optional.empty();
            case REFUSES ->
                Optional.of(new TimeoutException("Broker " + nodeId + " did not respond, and accepts no connection."));
            case FENCED -> Optional.of(new TimeoutException("Broker " + nodeId + " did not respond, and is down."));
        };
    }

    /** Tries each address of the advertised host, as the client does. A host whose name is gone refuses too. */
    private static boolean refusesConnections(Node broker) {
        try {
            return Stream.of(InetAddress.getAllByName(broker.host()))
                    .allMatch(address -> refusesConnections(new InetSocketAddress(address, broker.port())));
        } catch (UnknownHostException _) {
            return true;
        }
    }

    private static boolean refusesConnections(InetSocketAddress address) {
        try (SocketChannel channel = SocketChannel.open()) {
            channel.socket().connect(address, (int) CONNECT_TIMEOUT.toMillis());
            return false;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}

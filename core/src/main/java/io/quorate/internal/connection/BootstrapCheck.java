// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.Deadline;
import io.quorate.internal.text.Text;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Tests the bootstrap addresses with plain sockets, without a Kafka client or a login, and holds the answer of each.
 * {@link AdminConnection} uses it to decide whether a client may be pointed at the addresses. {@link PollingAdmin} and {@link ProbeClient}
 * use it to learn whether brokers are running.
 *
 * <p>A Kafka client takes the first four bytes of any response for a size, and allocates that much (KAFKA-4090): 352 MB for a TLS alert,
 * 1.2 GB for HTTP. Without TLS, only a request of our own can prevent that, so the check sends one and inspects the size. With TLS,
 * {@link GuardedSslEngine} inspects it, so an open port is enough.
 */
final class BootstrapCheck {

    /** The limit of a quick check. A longer check also ends this long after its start if one address is usable by then. */
    static final Duration BRIEF_LIMIT = Duration.ofMillis(500);

    /** ApiVersions in version 0, which every release answers before a login: size, key, version, correlation id, client id. */
    private static final byte[] API_VERSIONS_REQUEST = ByteBuffer.allocate(21)
            .putInt(17)
            .putShort((short) 18)
            .putShort((short) 0)
            .putInt(1)
            .putShort((short) 7)
            .put("quorate".getBytes(StandardCharsets.US_ASCII))
            .array();

    /** What an address did. The constants are ordered from the best to the worst, and the best answer of a host's IP addresses counts. */
    enum Answer {
        USABLE("it responds"),
        OTHER_PROTOCOL("it answers in TLS or another protocol, so check security.protocol and the port"),
        SILENT("no response"),
        DISCONNECTED("the connection was closed"),
        REFUSED("the connection was refused"),
        UNKNOWN_HOST("the host is unknown");

        private final String text;

        Answer(String text) {
            this.text = text;
        }
    }

    private final Map<Endpoint, Answer> answers = new LinkedHashMap<>();

    private BootstrapCheck() {}

    /**
     * Tests all addresses concurrently. An address without a result in time counts as silent. An interrupt ends the wait, and stays set.
     */
    static BootstrapCheck run(Map<String, Object> resolved, Duration limit) {
        return run(resolved, limit, address -> new byte[0]);
    }

    /** A check in which every address is silent. */
    static BootstrapCheck withoutAnswers(Map<String, Object> resolved) {
        BootstrapCheck check = new BootstrapCheck();
        BootstrapAddresses.validAddressesIn(resolved).forEach(address -> check.answers.put(address, Answer.SILENT));
        return check;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the completion service hands them out
    private static BootstrapCheck run(
            Map<String, Object> resolved, Duration limit, Function<Endpoint, byte[]> tlsHelloFor) {
        BootstrapCheck check = withoutAnswers(resolved);
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "quorate-bootstrap-check");
            thread.setDaemon(true);
            return thread;
        });
        try {
            CompletionService<Map.Entry<Endpoint, Answer>> done = new ExecutorCompletionService<>(threads);
            for (Endpoint address : check.answers.keySet()) {
                done.submit(() -> Map.entry(
                        address, testAddress(address, usesTls(resolved) ? tlsHelloFor.apply(address) : null, limit)));
            }
            Deadline deadline = Deadline.after(limit);
            Deadline deadlineOnceUsable = Deadline.after(deadline.cap(BRIEF_LIMIT));
            // Once one address is usable, the others get only the short deadline, so that a silent one costs little.
            for (int left = check.answers.size(); left > 0; left--) {
                var next = done.poll(
                        (check.isUsable() ? deadlineOnceUsable : deadline)
                                .timeLeft()
                                .toMillis(),
                        TimeUnit.MILLISECONDS);
                if (next != null) {
                    check.answers.put(next.get().getKey(), next.get().getValue());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new KafkaException("Could not test the bootstrap servers", e.getCause());
        } finally {
            threads.shutdownNow();
        }
        return check;
    }

    static boolean usesTls(Map<String, ?> resolved) {
        return String.valueOf(resolved.get("security.protocol"))
                .strip()
                .toUpperCase(Locale.ROOT)
                .endsWith("SSL");
    }

    /** Whether the first response on a connection can have this size. That response always answers ApiVersions, and has about 1 kB. */
    static boolean isPlausibleFirstResponseSize(int size) {
        return size >= 0 && size <= 1 << 20;
    }

    /** Whether at least one address is usable. Also true if there is no valid address, so that Kafka's client reports that mistake. */
    boolean isUsable() {
        return answers.isEmpty() || answers.containsValue(Answer.USABLE);
    }

    boolean anyAnswerIs(Answer answer) {
        return answers.containsValue(answer);
    }

    /** Whether there is at least one address, and every address gave one of these answers. */
    boolean allAnswersAreAmong(Answer... expected) {
        return !answers.isEmpty() && List.of(expected).containsAll(answers.values());
    }

    List<Endpoint> usableAddresses() {
        return answers.keySet().stream()
                .filter(one -> answers.get(one) == Answer.USABLE)
                .toList();
    }

    Set<Endpoint> addressesWithOtherProtocol() {
        return answers.keySet().stream()
                .filter(one -> answers.get(one) == Answer.OTHER_PROTOCOL)
                .collect(Collectors.toSet());
    }

    String describeFailure() {
        return "No bootstrap server works: "
                + Text.list(answers.entrySet().stream()
                        .map(one -> BootstrapAddresses.format(one.getKey()) + " (" + one.getValue().text + ")")
                        .toList())
                + ".";
    }

    private static Answer testAddress(Endpoint address, byte @Nullable [] tlsHello, Duration limit) {
        try {
            InetAddress[] hosts = InetAddress.getAllByName(address.host());
            // The IP addresses share the limit, so that a silent one leaves time for the next.
            int millis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis() / hosts.length));
            Answer best = Answer.UNKNOWN_HOST;
            for (InetAddress host : hosts) {
                // Kafka's clients use only the addresses of the first one's family.
                if (best != Answer.USABLE && host.getClass() == hosts[0].getClass()) {
                    best = Collections.min(
                            List.of(best, testAddress(new InetSocketAddress(host, address.port()), tlsHello, millis)));
                }
            }
            return best;
        } catch (UnknownHostException _) {
            return Answer.UNKNOWN_HOST;
        }
    }

    /**
     * Tests one IP address.
     *
     * @param tlsHello null without TLS, which sends ApiVersions; empty to test only that the port is open; otherwise a TLS ClientHello, to
     *     which any byte counts as a response
     */
    private static Answer testAddress(InetSocketAddress address, byte @Nullable [] tlsHello, int millis) {
        boolean connected = false;
        // As in Kafka's clients, a channel uses no proxy. It also closes when its thread is interrupted.
        try (SocketChannel channel = SocketChannel.open()) {
            channel.socket().connect(address, millis);
            connected = true;
            channel.socket().setSoTimeout(millis);
            if (tlsHello == null) {
                channel.socket().getOutputStream().write(API_VERSIONS_REQUEST);
                DataInputStream in = new DataInputStream(channel.socket().getInputStream());
                int size = in.readInt();
                if (!isPlausibleFirstResponseSize(size)) {
                    return Answer.OTHER_PROTOCOL;
                }
                in.skipNBytes(size); // unread bytes would reset the connection, which brokers log
            } else if (tlsHello.length > 0) {
                channel.socket().getOutputStream().write(tlsHello);
                return channel.socket().getInputStream().read() < 0 ? Answer.DISCONNECTED : Answer.USABLE;
            }
            return Answer.USABLE;
        } catch (SocketTimeoutException | NoRouteToHostException _) {
            return Answer.SILENT;
        } catch (IOException _) {
            return connected ? Answer.DISCONNECTED : Answer.REFUSED;
        }
    }

    /**
     * Like {@link #run}, but a TLS port must also respond to the start of a handshake. An open port does not show that a broker works: a
     * frozen broker has one, and so has a proxy without brokers.
     */
    static BootstrapCheck runWithTlsHello(Map<String, Object> resolved, Duration limit) {
        return run(resolved, limit, BootstrapCheck::clientHello);
    }

    private static byte[] clientHello(Endpoint address) {
        try {
            // Not the default context, whose first use would fix the JVM's trust store.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[0], null);
            SSLEngine engine = context.createSSLEngine(address.host(), address.port());
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (GeneralSecurityException | IOException _) {
            return new byte[0]; // then an open port counts as usable
        }
    }
}

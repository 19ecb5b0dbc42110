// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.EventHubs;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;

/**
 * The settings that a user gave for all clients, and what each kind of client gets of them. The same file often serves applications
 * too, so settings that would make a reader join a group or a writer lose records are replaced. Immutable.
 */
public final class ClientSettings {
    /** The key of the address. */
    public static final String BOOTSTRAP = "bootstrap.servers";

    private static final String REQUEST = "request.timeout.ms";
    private static final String API = "default.api.timeout.ms";
    private static final String DELIVERY = "delivery.timeout.ms";
    private static final String LINGER = "linger.ms";
    private static final String FETCH_WAIT = "fetch.max.wait.ms";
    private static final String IDEMPOTENCE = "enable.idempotence";
    private static final String IN_FLIGHT = "max.in.flight.requests.per.connection";
    private static final String REBOOTSTRAP = "metadata.recovery.rebootstrap.trigger.ms";

    private final Map<String, Object> given;

    /** With the variables of config providers filled in. Clients get them as given, so that they read a rotated secret anew. */
    private final Map<String, Object> resolved;

    /** Throws an {@code IllegalArgumentException} if the settings have no address, or a config provider fails. */
    public ClientSettings(Map<String, ?> settings) {
        given = KafkaClients.shareable(settings);
        given.remove("bootstrap.controllers");
        resolved = create(() -> KafkaClients.resolved(given));
        Object address = resolved.getOrDefault(BOOTSTRAP, "");
        if (address.toString().isBlank() || (address instanceof Collection<?> list && list.isEmpty())) {
            throw new IllegalArgumentException(
                    "Cannot connect: " + BOOTSTRAP + " is not set. Give the address of a broker as HOST:PORT.");
        }
    }

    private ClientSettings(Map<String, Object> given, Map<String, Object> resolved) {
        this.given = given;
        this.resolved = resolved;
    }

    /** Leaves it to the clients to demand an address, which may be that of controllers. Throws a {@code KafkaException}. */
    public static ClientSettings of(Map<String, ?> settings) {
        Map<String, Object> given = KafkaClients.shareable(settings);
        return new ClientSettings(given, KafkaClients.resolved(given));
    }

    /** The call timeout that the settings ask for: their API timeout, or enough for two requests. */
    public Duration callTimeout(Duration usual) {
        return Duration.ofMillis(millis(API)
                .orElse(Math.max(
                        usual.toMillis(),
                        Math.min(Integer.MAX_VALUE, 2 * millis(REQUEST).orElse(0L)))));
    }

    /** How long a read or write may make no progress: enough for a broker to be fenced and its leaders to move. */
    public static Duration patience(Duration callTimeout) {
        return Duration.ofMillis(Math.min(Integer.MAX_VALUE, 3 * capped(callTimeout)));
    }

    /** Creates the Admin, which the caller closes. */
    public Admin admin(String purpose, Duration callTimeout) {
        return KafkaClients.admin(purpose, forAdmin(callTimeout));
    }

    /** The settings with timeouts that fit together: those that are stated, and otherwise those of a call timeout. */
    public Map<String, Object> forAdmin(Duration callTimeout) {
        Map<String, Object> own = AdminClients.withTimeouts(given, Duration.ofMillis(capped(callTimeout)));
        own.putAll(stated(callTimeout));
        return own;
    }

    /**
     * For an Admin that only reads, and lives through outages. While no broker can be connected, one of 4.0 or newer starts a metadata
     * call after each retry backoff, and logs a line for each pending one as often: a thousand lines a second by default.
     */
    Map<String, Object> forPolling(Duration callTimeout) {
        Map<String, Object> own = forAdmin(callTimeout);
        own.putIfAbsent("retry.backoff.ms", Math.max(100, Math.min(1000, capped(callTimeout) / 10)));
        return own;
    }

    /** The bootstrap addresses, of brokers or else of controllers. */
    List<Optional<Endpoint>> addresses() {
        return Addresses.parse(resolved.getOrDefault(BOOTSTRAP, resolved.getOrDefault("bootstrap.controllers", "")));
    }

    /**
     * The settings for a new client after this many failed attempts. A client picks a bootstrap server at random, and can pick a frozen one
     * every time. So every second attempt gets only one server, in turn. The others get all, because a client skips a dead one at once.
     */
    public ClientSettings afterFailures(int failures) {
        List<String> servers =
                Addresses.of(resolved).stream().map(Addresses::format).toList();
        if (failures % 2 == 0 || servers.size() < 2) {
            return this;
        }
        Map<String, Object> own = new HashMap<>(given);
        own.put(Addresses.key(resolved), servers.get((failures / 2) % servers.size()));
        ClientSettings single = of(own);
        return single.hasOnlyUnknownHosts() ? this : single;
    }

    /** Whether the addresses are valid but none resolves, in which case Kafka creates no client. */
    public boolean hasOnlyUnknownHosts() {
        return !addresses().isEmpty()
                && addresses().stream()
                        .allMatch(one -> one.isPresent()
                                && new InetSocketAddress(one.get().host(), 0).isUnresolved());
    }

    /** Every client and broker reads gzip, and the JDK has it. Only the Standard tier of Event Hubs has no compression. */
    public String safeCompression() {
        return addresses().stream()
                        .flatMap(Optional::stream)
                        .map(Endpoint::host)
                        .anyMatch(EventHubs.HOST.asMatchPredicate())
                ? "none"
                : "gzip";
    }

    private Map<String, Object> stated(Duration callTimeout) {
        long request = millis(REQUEST).orElse(Math.max(1, capped(callTimeout) / 2));
        // The client refuses an API timeout below the request timeout. Each call brings its own anyway.
        return withRequestTimeout(Map.of(API, (int) Math.max(request, capped(callTimeout))), request);
    }

    /** For a consumer of bytes that has no group, creates no topic and never moves its position by itself. */
    public Map<String, Object> forConsumer(Duration callTimeout, IsolationLevel isolation, Duration fetchWait) {
        long request = millis(REQUEST).orElse(capped(callTimeout));
        Map<String, Object> own = withRequestTimeout(given, request);
        own.put("enable.auto.commit", false);
        own.put("allow.auto.create.topics", false);
        own.put("auto.offset.reset", "none");
        own.put("isolation.level", isolation.name().toLowerCase(Locale.ROOT));
        own.put("fetch.min.bytes", 1);
        // Brokers before 3.8 need a longer wait to read from remote storage, so a stated one is kept.
        own.put(FETCH_WAIT, (int) Math.min(request / 2, millis(FETCH_WAIT).orElse(fetchWait.toMillis())));
        // For each broker. Kafka's 50 MB would fill a small heap; a larger batch is still returned.
        own.putIfAbsent("fetch.max.bytes", 4 << 20);
        return own;
    }

    /** For a producer of bytes whose acknowledgement means that all in-sync replicas have the record. */
    public Map<String, Object> forProducer(Duration callTimeout) {
        return forProducer(patience(callTimeout).toMillis(), capped(callTimeout), 5);
    }

    /** The same for single records, which are sent at once. The timeouts apply where none is stated. */
    public Map<String, Object> forProducerWithin(Duration delivery, Duration request) {
        return forProducer(capped(delivery), capped(request), 0);
    }

    private Map<String, Object> forProducer(long patience, long usualRequest, long linger) {
        long request = millis(REQUEST)
                .orElse(Math.min(usualRequest, Math.max(1, millis(DELIVERY).orElse(patience) - linger)));
        long delivery = Math.max(millis(DELIVERY).orElse(patience), request + linger);
        Map<String, Object> own = withRequestTimeout(given, request);
        own.put(DELIVERY, (int) Math.min(Integer.MAX_VALUE, delivery));
        own.put(LINGER, (int) linger);
        own.putIfAbsent("max.block.ms", patience);
        own.put("acks", "all");
        own.remove("retries");
        // Some services, and principals without IDEMPOTENT_WRITE before Kafka 2.8, cannot write idempotently.
        boolean idempotent = !String.valueOf(resolved.get(IDEMPOTENCE)).strip().equalsIgnoreCase("false");
        own.put(IDEMPOTENCE, idempotent);
        // A broker accepts any sequence from a producer that it does not know. If the first batch fails, as on a new
        // partition, the second would overtake it, and the first could never be written.
        own.put(IN_FLIGHT, 1);
        // The topic's max.message.bytes decides what is too large, so that what could be read can be copied.
        own.putIfAbsent("max.request.size", 16 << 20);
        own.putIfAbsent("buffer.memory", 16L << 20);
        return own;
    }

    private Map<String, Object> withRequestTimeout(Map<String, ?> settings, long millis) {
        Map<String, Object> own = new HashMap<>(settings);
        own.put(REQUEST, (int) millis);
        own = AdminClients.leavingFrozenBrokers(own);
        if (given.containsKey(REBOOTSTRAP)) {
            own.put(REBOOTSTRAP, given.get(REBOOTSTRAP));
        }
        return own;
    }

    private static long capped(Duration timeout) {
        return timeout.compareTo(Duration.ofMillis(Integer.MAX_VALUE)) > 0
                ? Integer.MAX_VALUE
                : Math.max(1, timeout.toMillis());
    }

    private Optional<Long> millis(String key) {
        Object value = resolved.get(key);
        if (value == null) {
            return Optional.empty();
        }
        String text = value.toString().strip();
        long millis = text.matches("\\+?\\d{1,10}") ? Long.parseLong(text) : -1;
        if (millis < 0 || millis > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "Cannot connect: expected a number of milliseconds for " + key + ", found '" + text + "'.");
        }
        return millis == 0 ? Optional.empty() : Optional.of(millis);
    }

    /** For the API that reports a setting that Kafka refuses as an {@code IllegalArgumentException}. */
    public static <T> T create(Supplier<T> client) {
        try {
            return client.get();
        } catch (KafkaException e) {
            throw new IllegalArgumentException(e.getMessage(), Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}

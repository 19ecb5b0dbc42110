// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.client.EventHubs;
import io.quorate.internal.config.Redaction;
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
 * Derives the settings of each kind of client (admin, consumer, producer) from the one set that a user gave, for the features that are
 * about to create a client with {@link KafkaClients}. Immutable.
 *
 * <p>The same file often serves applications too, so settings that would make a reader join a group or a writer lose records are replaced.
 * A timeout that the user has <i>stated</i> is kept where it fits the others, and the remaining ones are derived from the call timeout.
 */
public final class ClientSettings {
    public static final String BOOTSTRAP = "bootstrap.servers";

    private static final String REQUEST_TIMEOUT = "request.timeout.ms";
    private static final String API_TIMEOUT = "default.api.timeout.ms";
    private static final String DELIVERY_TIMEOUT = "delivery.timeout.ms";
    private static final String LINGER = "linger.ms";
    private static final String FETCH_WAIT = "fetch.max.wait.ms";
    private static final String IDEMPOTENCE = "enable.idempotence";
    private static final String IN_FLIGHT = "max.in.flight.requests.per.connection";
    private static final String REBOOTSTRAP_TRIGGER = "metadata.recovery.rebootstrap.trigger.ms";

    /**
     * The user's settings, with the variables of config providers still in them. Clients get these, so that each reads a rotated secret
     * anew.
     */
    private final Map<String, Object> given;

    /** The same settings with the variables filled in, from which this class reads addresses and stated values. */
    private final Map<String, Object> resolved;

    /**
     * For a connection to brokers: ignores {@code bootstrap.controllers}. Throws an {@code IllegalArgumentException} if the settings have
     * no {@code bootstrap.servers}, or cannot be resolved.
     */
    public ClientSettings(Map<String, ?> settings) {
        given = KafkaClients.withoutApplicationKeys(settings);
        given.remove("bootstrap.controllers");
        resolved = createOrThrowIllegalArgument(() -> KafkaClients.resolveAndCheck(given));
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

    /**
     * Unlike the constructor, keeps {@code bootstrap.controllers} and leaves it to the clients to demand an address. Throws a
     * {@code KafkaException} if the settings cannot be resolved.
     */
    public static ClientSettings of(Map<String, ?> settings) {
        Map<String, Object> given = KafkaClients.withoutApplicationKeys(settings);
        return new ClientSettings(given, KafkaClients.resolveAndCheck(given));
    }

    /** The stated {@code default.api.timeout.ms}. Without one, it is the default, or twice the stated request timeout if that is longer. */
    public Duration callTimeout(Duration defaultTimeout) {
        return Duration.ofMillis(statedMillis(API_TIMEOUT)
                .orElse(Math.max(
                        defaultTimeout.toMillis(),
                        Math.min(
                                Integer.MAX_VALUE,
                                2 * statedMillis(REQUEST_TIMEOUT).orElse(0L)))));
    }

    /**
     * How long reading or writing records may make no progress: three call timeouts, which is enough for a broker to be fenced and its
     * leaders to move.
     */
    public static Duration stallTimeout(Duration callTimeout) {
        return Duration.ofMillis(Math.min(Integer.MAX_VALUE, 3 * clampedMillis(callTimeout)));
    }

    /** Creates the Admin, which the caller closes. */
    public Admin createAdmin(String purpose, Duration callTimeout) {
        return KafkaClients.createAdmin(purpose, forAdmin(callTimeout));
    }

    /** For an {@code Admin}, with timeouts that fit together. A stated request timeout is kept; otherwise it is half the call timeout. */
    public Map<String, Object> forAdmin(Duration callTimeout) {
        Map<String, Object> derived = AdminClients.withTimeouts(given, Duration.ofMillis(clampedMillis(callTimeout)));
        derived.putAll(adminTimeouts(callTimeout));
        return derived;
    }

    /**
     * For an {@code Admin} that only reads, and lives through outages. Unless one is stated, it gets a retry backoff of a tenth of the call
     * timeout, between 100 ms and 1 s. While a client of 4.0 or newer can connect to no broker, it starts a metadata call after each
     * backoff, and logs a line for each pending call as often: a thousand lines a second by default.
     */
    Map<String, Object> forPolling(Duration callTimeout) {
        Map<String, Object> derived = forAdmin(callTimeout);
        derived.putIfAbsent("retry.backoff.ms", Math.max(100, Math.min(1000, clampedMillis(callTimeout) / 10)));
        return derived;
    }

    /** The bootstrap addresses, of brokers or else of controllers. */
    List<Optional<Endpoint>> addresses() {
        return BootstrapAddresses.parse(
                resolved.getOrDefault(BOOTSTRAP, resolved.getOrDefault("bootstrap.controllers", "")));
    }

    /**
     * The settings for a new client after this many failed attempts. A client picks a bootstrap server at random, and can pick a frozen one
     * every time. So after an odd number of failures, the client gets only one server, each in turn, unless that server's host is unknown.
     * After an even number it gets all servers, because a client skips a dead one at once.
     */
    public ClientSettings withBootstrapAfterFailures(int failures) {
        List<String> servers = BootstrapAddresses.validAddressesIn(resolved).stream()
                .map(BootstrapAddresses::format)
                .toList();
        if (failures % 2 == 0 || servers.size() < 2) {
            return this;
        }
        Map<String, Object> derived = new HashMap<>(given);
        derived.put(BootstrapAddresses.bootstrapKey(resolved), servers.get((failures / 2) % servers.size()));
        ClientSettings single = of(derived);
        return single.hasOnlyUnknownHosts() ? this : single;
    }

    /** Whether the addresses are valid but none resolves, in which case Kafka creates no client. */
    public boolean hasOnlyUnknownHosts() {
        return !addresses().isEmpty()
                && addresses().stream()
                        .allMatch(one -> one.isPresent()
                                && new InetSocketAddress(one.get().host(), 0).isUnresolved());
    }

    /**
     * A {@code compression.type} that works for this cluster. It is gzip, which the JDK has and every client and broker reads. For a host
     * of Event Hubs it is none, because the Standard tier of that service has no compression.
     */
    public String safeCompression() {
        return addresses().stream()
                        .flatMap(Optional::stream)
                        .map(Endpoint::host)
                        .anyMatch(EventHubs.HOST.asMatchPredicate())
                ? "none"
                : "gzip";
    }

    /** Only the timeout settings of an {@code Admin}, with a stated request timeout in place of the derived one. */
    private Map<String, Object> adminTimeouts(Duration callTimeout) {
        long request = statedMillis(REQUEST_TIMEOUT).orElse(Math.max(1, clampedMillis(callTimeout) / 2));
        // The client refuses an API timeout below the request timeout. Each call brings its own anyway.
        return withRequestTimeout(Map.of(API_TIMEOUT, (int) Math.max(request, clampedMillis(callTimeout))), request);
    }

    /** For a consumer of bytes that has no group, creates no topic and never moves its position by itself. */
    public Map<String, Object> forConsumer(Duration callTimeout, IsolationLevel isolation, Duration fetchWait) {
        long request = statedMillis(REQUEST_TIMEOUT).orElse(clampedMillis(callTimeout));
        Map<String, Object> derived = withRequestTimeout(given, request);
        derived.put("enable.auto.commit", false);
        derived.put("allow.auto.create.topics", false);
        derived.put("auto.offset.reset", "none");
        derived.put("isolation.level", isolation.name().toLowerCase(Locale.ROOT));
        derived.put("fetch.min.bytes", 1);
        // Brokers before 3.8 need a longer wait to read from remote storage, so a stated one is kept.
        derived.put(
                FETCH_WAIT, (int) Math.min(request / 2, statedMillis(FETCH_WAIT).orElse(fetchWait.toMillis())));
        // This limit applies to each broker, so Kafka's default of 50 MB would fill a small heap. A larger batch is
        // still returned.
        derived.putIfAbsent("fetch.max.bytes", 4 << 20);
        return derived;
    }

    /** For a producer of bytes whose acknowledgement means that all in-sync replicas have the record. */
    public Map<String, Object> forProducer(Duration callTimeout) {
        return forProducer(stallTimeout(callTimeout).toMillis(), clampedMillis(callTimeout), 5);
    }

    /**
     * Like {@link #forProducer(Duration)}, but for single records, which are sent without lingering. The timeouts apply where none is
     * stated.
     */
    public Map<String, Object> forSingleRecordProducer(Duration deliveryTimeout, Duration requestTimeout) {
        return forProducer(clampedMillis(deliveryTimeout), clampedMillis(requestTimeout), 0);
    }

    private Map<String, Object> forProducer(long defaultDeliveryMillis, long defaultRequestMillis, long linger) {
        // Kafka demands that the delivery timeout is at least the request timeout plus the linger. So a request timeout
        // that is not stated is lowered to fit, and otherwise the delivery timeout is raised.
        long request = statedMillis(REQUEST_TIMEOUT)
                .orElse(Math.min(
                        defaultRequestMillis,
                        Math.max(1, statedMillis(DELIVERY_TIMEOUT).orElse(defaultDeliveryMillis) - linger)));
        long delivery = Math.max(statedMillis(DELIVERY_TIMEOUT).orElse(defaultDeliveryMillis), request + linger);
        Map<String, Object> derived = withRequestTimeout(given, request);
        derived.put(DELIVERY_TIMEOUT, (int) Math.min(Integer.MAX_VALUE, delivery));
        derived.put(LINGER, (int) linger);
        derived.putIfAbsent("max.block.ms", defaultDeliveryMillis);
        derived.put("acks", "all");
        derived.remove("retries");
        // Some services, and principals without IDEMPOTENT_WRITE before Kafka 2.8, cannot write idempotently.
        boolean idempotent = !String.valueOf(resolved.get(IDEMPOTENCE)).strip().equalsIgnoreCase("false");
        derived.put(IDEMPOTENCE, idempotent);
        // A broker accepts any sequence from a producer that it does not know. If the first batch fails, as on a new
        // partition, the second would overtake it, and the first could never be written.
        derived.put(IN_FLIGHT, 1);
        // The topic's max.message.bytes decides what is too large, so that what could be read can be copied.
        derived.putIfAbsent("max.request.size", 16 << 20);
        derived.putIfAbsent("buffer.memory", 16L << 20);
        return derived;
    }

    /** A copy with this request timeout and the rebootstrap trigger that belongs to it. A trigger that the user has stated is kept. */
    private Map<String, Object> withRequestTimeout(Map<String, ?> settings, long millis) {
        Map<String, Object> derived = new HashMap<>(settings);
        derived.put(REQUEST_TIMEOUT, (int) millis);
        derived = AdminClients.withRebootstrapTrigger(derived);
        if (given.containsKey(REBOOTSTRAP_TRIGGER)) {
            derived.put(REBOOTSTRAP_TRIGGER, given.get(REBOOTSTRAP_TRIGGER));
        }
        return derived;
    }

    /** The milliseconds of a timeout, between 1 and the largest {@code int}, which is the type of most of Kafka's timeouts. */
    private static long clampedMillis(Duration timeout) {
        return timeout.compareTo(Duration.ofMillis(Integer.MAX_VALUE)) > 0
                ? Integer.MAX_VALUE
                : Math.max(1, timeout.toMillis());
    }

    /**
     * The stated value of a timeout; empty if it is absent or zero. Throws an {@code IllegalArgumentException} if it is no valid number.
     */
    private Optional<Long> statedMillis(String key) {
        Object value = resolved.get(key);
        if (value == null) {
            return Optional.empty();
        }
        String text = value.toString().strip();
        long millis = text.matches("\\+?\\d{1,10}") ? Long.parseLong(text) : -1;
        if (millis < 0 || millis > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("Cannot connect: expected a number of milliseconds for " + key
                    + ", found '" + Redaction.hideEmbeddedSecrets(text) + "'.");
        }
        return millis == 0 ? Optional.empty() : Optional.of(millis);
    }

    /**
     * Runs the creation of a client, for those public methods that report a refused setting as an {@code IllegalArgumentException} instead
     * of a {@code KafkaException}.
     */
    public static <T> T createOrThrowIllegalArgument(Supplier<T> client) {
        try {
            return client.get();
        } catch (KafkaException e) {
            throw new IllegalArgumentException(e.getMessage(), Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}

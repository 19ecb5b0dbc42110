// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.internals.AsyncKafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsConfig;

/** Compares the audit of Streams with StreamsConfig and the real clients that Streams builds from it. */
@Tag("sweep")
class StreamsAuditProperties {
    /** The refusals that the audit is known to miss, each by a part of Kafka's message. */
    private static final List<String> KNOWN_MISSES = List.of(
            // Quorate does not depend on Streams, and checks the values of only a few of its keys. This one stands for
            // the rest.
            "configuration poll.ms",
            // No rule covers these three combinations, which are limits of this release of Streams.
            "does not support static membership",
            "is smaller than the configured producer batch size",
            "metrics push is disabled");

    private static final List<String> PLAIN = List.of("");
    private static final List<String> PRODUCER = List.of("", "producer.");
    private static final List<String> CONSUMERS =
            List.of("", "consumer.", "main.consumer.", "restore.consumer.", "global.consumer.");
    private static final List<String> ALL =
            List.of("", "producer.", "consumer.", "main.consumer.", "restore.consumer.", "admin.");
    private static final List<String> COMPARED = List.of(
            "request.timeout.ms",
            "delivery.timeout.ms",
            "transaction.timeout.ms",
            "default.api.timeout.ms",
            "linger.ms",
            "acks",
            "retries",
            "enable.idempotence",
            "max.in.flight.requests.per.connection",
            "isolation.level",
            "enable.auto.commit",
            "allow.auto.create.topics",
            "auto.offset.reset",
            "max.poll.records",
            "group.protocol",
            "metadata.max.age.ms",
            "receive.buffer.bytes");

    @Property(tries = 300)
    void theAuditAgreesWithStreamsAndItsClients(@ForAll("settings") Map<String, Object> settings) throws IOException {
        try (ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            new Thread(() -> hangUp(broker), "hang-up").start();
            Map<String, Object> config = new HashMap<>(settings);
            config.put("retry.backoff.ms", 1);
            config.put("application.id", "shop");
            config.put(
                    "bootstrap.servers",
                    Utils.formatAddress(broker.getInetAddress().getHostAddress(), broker.getLocalPort()));
            AuditReport report = ClientAudit.of(ClientRole.STREAMS).audit(config);
            boolean saysItDoesNotStart =
                    report.errors().stream().anyMatch(error -> error.reason().contains(" to start"));

            Optional<String> refusal = refusal(config);

            if (refusal.isEmpty()) {
                assertThat(saysItDoesNotStart)
                        .as("%s starts, but the audit says %s", settings, report.errors())
                        .isFalse();
                assertSameEffectiveValues(config);
            } else if (KNOWN_MISSES.stream().noneMatch(refusal.get()::contains)) {
                assertThat(saysItDoesNotStart)
                        .as("%s is refused: %s", settings, refusal.get())
                        .isTrue();
            }
            assertThat(report.survival().survives().isEmpty() || !saysItDoesNotStart)
                    .as("an application that does not start is promised %s", report.survival())
                    .isTrue();
        }
    }

    /** A producer that is closed still waits for a silent broker, and then for its backoff, so both are kept short. */
    private static void hangUp(ServerSocket broker) {
        try {
            while (!broker.isClosed()) {
                broker.accept().close();
            }
        } catch (IOException expected) {
            // The try is over, and has closed the socket.
        }
    }

    /** Creates the clients as KafkaStreams and StreamThread do for a topology without a global store. */
    private static Optional<String> refusal(Map<String, Object> config) {
        try {
            StreamsConfig streams = new StreamsConfig(config);
            ByteArraySerializer serializer = new ByteArraySerializer();
            ByteArrayDeserializer deserializer = new ByteArrayDeserializer();
            Admin.create(streams.getAdminConfigs("admin")).close(Duration.ZERO);
            close(new KafkaConsumer<>(streams.getRestoreConsumerConfigs("restore"), deserializer, deserializer));
            new KafkaProducer<>(producer(streams), serializer, serializer).close(Duration.ZERO);
            Map<String, Object> main = mainConsumer(streams);
            close(
                    streams.getString("group.protocol").equalsIgnoreCase("streams")
                            ? new AsyncKafkaConsumer<>(
                                    consumerConfig(main), deserializer, deserializer, Optional.empty())
                            : new KafkaConsumer<>(main, deserializer, deserializer));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(causes(e));
        }
    }

    private static void close(Consumer<byte[], byte[]> consumer) {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private static Map<String, Object> producer(StreamsConfig streams) {
        Map<String, Object> config = streams.getProducerConfigs("producer");
        if (streams.getString("processing.guarantee").equals("exactly_once_v2")) {
            config.put("transactional.id", "shop-process-1");
        }
        return config;
    }

    private static Map<String, Object> mainConsumer(StreamsConfig streams) {
        Map<String, Object> config = streams.getMainConsumerConfigs("shop", "main", 1);
        // The assignor of Streams needs the internals of a stream thread.
        config.remove("partition.assignment.strategy");
        return config;
    }

    private static ConsumerConfig consumerConfig(Map<String, Object> config) {
        Map<String, Object> complete = new HashMap<>(config);
        complete.put("key.deserializer", ByteArrayDeserializer.class);
        complete.put("value.deserializer", ByteArrayDeserializer.class);
        return new ConsumerConfig(complete);
    }

    private static void assertSameEffectiveValues(Map<String, Object> config) {
        StreamsConfig real = new StreamsConfig(config);
        EffectiveConfig audited = EffectiveConfig.of(ClientRole.STREAMS, config);
        Map<String, Object> producer = producer(real);
        producer.put("key.serializer", ByteArraySerializer.class);
        producer.put("value.serializer", ByteArraySerializer.class);

        assertSame(StreamsClients.producer(audited), new ProducerConfig(producer));
        assertSame(StreamsClients.consumer(audited), consumerConfig(mainConsumer(real)));
        assertSame(StreamsClients.restoreConsumer(audited), consumerConfig(real.getRestoreConsumerConfigs("restore")));
        assertSame(StreamsClients.admin(audited), new AdminClientConfig(real.getAdminConfigs("admin")));
        assertThat(StreamsClients.producer(audited).value("transactional.id") != null)
                .isEqualTo(producer.containsKey("transactional.id"));
    }

    private static void assertSame(EffectiveConfig assumed, AbstractConfig real) {
        Map<String, ?> values = real.values();
        for (String key : COMPARED) {
            assertThat(String.valueOf(assumed.value(key)))
                    .as("%s of the %s", key, assumed.role())
                    .isEqualToIgnoringCase(String.valueOf(values.get(key)));
        }
    }

    @Provide
    Arbitrary<Map<String, Object>> settings() {
        Arbitrary<String> guarantees = Arbitraries.of("", "at_least_once", "exactly_once_v2", "exactly_once_v2 ");
        // Settings that are compared with each other must meet often, so each case draws mostly from one group.
        List<Arbitrary<Map.Entry<String, Object>>> groups =
                List.of(transactions(), timeouts(), idempotence(), consumers(), others());
        Arbitrary<List<Map.Entry<String, Object>>> entries = Arbitraries.of(groups)
                .flatMap(group -> Arbitraries.frequencyOf(Tuple.of(4, group), Tuple.of(1, Arbitraries.oneOf(groups)))
                        .list()
                        .ofMinSize(1)
                        .ofMaxSize(4));
        return Combinators.combine(guarantees, entries).as((guarantee, chosen) -> {
            Map<String, Object> settings = new TreeMap<>();
            if (!guarantee.isEmpty()) {
                settings.put("processing.guarantee", guarantee);
            }
            chosen.forEach(entry -> settings.put(entry.getKey(), entry.getValue()));
            return settings;
        });
    }

    private static Arbitrary<Map.Entry<String, Object>> transactions() {
        return Arbitraries.oneOf(
                setting(PLAIN, "commit.interval.ms", -1, 0, "100", 10_000, "10001", 30_000L, Long.MAX_VALUE, "soon"),
                setting(PRODUCER, "transaction.timeout.ms", 99, "100", 10_000, " 30000", 60_000, 60_000L, "soon"));
    }

    private static Arbitrary<Map.Entry<String, Object>> timeouts() {
        return Arbitraries.oneOf(
                setting(ALL, "request.timeout.ms", -1, 10_000, "30000", 40_000, 70_000, "soon"),
                setting(PRODUCER, "delivery.timeout.ms", 15_000, 30_099, "30100", 35_000, 300_000),
                setting(PRODUCER, "linger.ms", -1, 0, "5", 10_000),
                setting(ALL, "default.api.timeout.ms", 10_000, "30000", 120_000));
    }

    private static Arbitrary<Map.Entry<String, Object>> idempotence() {
        return Arbitraries.oneOf(
                setting(PRODUCER, "enable.idempotence", true, "true", false, "false", "maybe"),
                setting(PRODUCER, "transactional.id", "mine", ""),
                setting(PRODUCER, "acks", "all", "-1", "1", "0", "2"),
                setting(ALL, "retries", 0, "3"),
                setting(PRODUCER, "max.in.flight.requests.per.connection", 0, 1, "5", 6));
    }

    private static Arbitrary<Map.Entry<String, Object>> consumers() {
        return Arbitraries.oneOf(
                setting(CONSUMERS, "isolation.level", "read_committed", "read_uncommitted", "committed"),
                setting(CONSUMERS, "group.protocol", "classic", "consumer", "streams", "STREAMS"),
                setting(PLAIN, "group.protocol", "streams"),
                setting(CONSUMERS, "enable.auto.commit", true, "false", "maybe"),
                setting(CONSUMERS, "allow.auto.create.topics", true, "false"),
                setting(CONSUMERS, "auto.offset.reset", "earliest", "latest", "none", "first"),
                setting(CONSUMERS, "max.poll.records", 0, "1", 500),
                setting(CONSUMERS, "session.timeout.ms", 3_000, "30000"),
                setting(CONSUMERS, "heartbeat.interval.ms", 1_000, "50000"),
                setting(CONSUMERS, "group.instance.id", "shop-1", "", "shop 1"),
                setting(CONSUMERS, "group.id", "mine", ""));
    }

    private static Arbitrary<Map.Entry<String, Object>> others() {
        return Arbitraries.oneOf(
                setting(PLAIN, "processing.guarantee", "exactly_once", "EXACTLY_ONCE_V2", ""),
                setting(PLAIN, "replication.factor", -1, "+3", 3L, "3000000000", "three"),
                setting(PLAIN, "num.standby.replicas", 0, "1", "one"),
                setting(PLAIN, "max.warmup.replicas", 0, "1"),
                setting(PLAIN, "poll.ms", 100, "soon"),
                setting(PLAIN, "topic.segment.bytes", 1_048_576),
                setting(PRODUCER, "batch.size", 16_384, 2_097_152),
                setting(PRODUCER, "value.serializer", "no.such.Class"),
                setting(CONSUMERS, "key.deserializer", "no.such.Class"),
                setting(List.of("", "main.consumer.", "admin."), "enable.metrics.push", true, false),
                setting(ALL, "metadata.max.age.ms", -1, "30000"));
    }

    private static Arbitrary<Map.Entry<String, Object>> setting(List<String> prefixes, String key, Object... values) {
        List<Map.Entry<String, Object>> entries = new ArrayList<>();
        for (String prefix : prefixes) {
            Stream.of(values).forEach(value -> entries.add(Map.entry(prefix + key, value)));
        }
        return Arbitraries.of(entries);
    }

    private static String causes(Throwable e) {
        return e.getCause() == null ? e.toString() : e + " <- " + causes(e.getCause());
    }
}

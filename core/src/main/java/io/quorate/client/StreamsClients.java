// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Derives the configurations of the clients that a Streams application embeds, as Streams 4.3.1 does, so that the audit can check them. */
final class StreamsClients {
    private static final List<String> CLIENT_PREFIXES =
            List.of("producer.", "consumer.", "main.consumer.", "restore.consumer.", "global.consumer.", "admin.");
    static final List<String> PREFIXES =
            Stream.concat(CLIENT_PREFIXES.stream(), Stream.of("topic.")).toList();
    static final String ISOLATION = "isolation.level";
    static final int TRANSACTION_OF_STREAMS = 10_000;

    static final String GUARANTEE = "processing.guarantee";

    private StreamsClients() {}

    /** Returns the key that the embedded client gets. */
    static String withoutClientPrefix(String key) {
        return CLIENT_PREFIXES.stream()
                .filter(key::startsWith)
                .findFirst()
                .map(prefix -> key.substring(prefix.length()))
                .orElse(key);
    }

    static boolean isExactlyOnce(EffectiveConfig streams) {
        return streams.text(GUARANTEE).trim().equals("exactly_once_v2");
    }

    static EffectiveConfig producer(EffectiveConfig streams) {
        Map<String, Object> config = unprefixedSettings(streams, ClientRole.PRODUCER);
        applyPrefixedSettings(streams, config, "producer.");
        config.putIfAbsent("linger.ms", 100);
        if (isExactlyOnce(streams)) {
            config.putIfAbsent(ProducerRules.DELIVERY, Integer.MAX_VALUE);
            config.putIfAbsent(ProducerRules.TRANSACTION, TRANSACTION_OF_STREAMS);
            config.put(ProducerRules.IDEMPOTENCE, true);
            config.put(ProducerRules.TRANSACTIONAL_ID, "of the application");
        } else if (streams.isUnresolved(GUARANTEE)) {
            // Streams may replace it, so it is no reason for an error.
            config.remove(ProducerRules.TRANSACTIONAL_ID);
        }
        // Streams always passes its own serializers to the constructor.
        config.remove("key.serializer");
        config.remove("value.serializer");
        return EffectiveConfig.of(ClientRole.PRODUCER, config);
    }

    static EffectiveConfig consumer(EffectiveConfig streams) {
        Map<String, Object> config = anyConsumer(streams, "main.consumer.");
        config.put(ConsumerRules.GROUP, "of the application");
        config.remove("partition.assignment.strategy");
        // The assignor of Streams reads this key, so it is no mistake in the consumer.
        config.remove(StreamsPreset.GLOBAL_HANDLING);
        // Streams appends the number of the thread, which makes an empty id valid.
        config.replace(ConsumerRules.INSTANCE, "", "-1");
        if (StreamsRules.brokersAssignStandbys(streams) || streams.isUnresolved(ConsumerRules.PROTOCOL)) {
            // With group.protocol=streams, the brokers control these.
            config.remove("session.timeout.ms");
            config.remove("heartbeat.interval.ms");
        }
        return EffectiveConfig.of(ClientRole.CONSUMER, config);
    }

    static EffectiveConfig restoreConsumer(EffectiveConfig streams) {
        Map<String, Object> config = anyConsumer(streams, "restore.consumer.");
        config.remove(ConsumerRules.GROUP);
        config.remove(ConsumerRules.INSTANCE);
        config.put("auto.offset.reset", "none");
        return EffectiveConfig.of(ClientRole.CONSUMER, config);
    }

    static EffectiveConfig admin(EffectiveConfig streams) {
        Map<String, Object> config = unprefixedSettings(streams, ClientRole.ADMIN);
        applyPrefixedSettings(streams, config, "admin.");
        return EffectiveConfig.of(ClientRole.ADMIN, config);
    }

    private static Map<String, Object> anyConsumer(EffectiveConfig streams, String prefix) {
        Map<String, Object> config = unprefixedSettings(streams, ClientRole.CONSUMER);
        config.putIfAbsent("auto.offset.reset", "earliest");
        config.putIfAbsent("max.poll.records", 1_000);
        applyPrefixedSettings(streams, config, "consumer.");
        if (isExactlyOnce(streams)) {
            // Streams forces this value, but a key with the prefix of a single consumer still overrides it.
            config.put(ISOLATION, "read_committed");
        }
        applyPrefixedSettings(streams, config, prefix);
        // Streams sets these itself, whatever the user has set.
        config.put(ConsumerRules.AUTO_COMMIT, false);
        config.put("allow.auto.create.topics", false);
        config.remove(ConsumerRules.PROTOCOL);
        config.remove("key.deserializer");
        config.remove("value.deserializer");
        return config;
    }

    /** Streams passes on only what the user has set, and not the defaults that it declares, such as that of request.timeout.ms. */
    private static Map<String, Object> unprefixedSettings(EffectiveConfig streams, ClientRole role) {
        Map<String, Object> config = new HashMap<>();
        for (String key : streams.keys()) {
            if (KnownKeys.isKnown(role, key)) {
                config.put(key, streams.given(key));
            }
        }
        return config;
    }

    private static void applyPrefixedSettings(EffectiveConfig streams, Map<String, Object> config, String prefix) {
        for (String key : streams.keys()) {
            if (key.startsWith(prefix)) {
                config.put(key.substring(prefix.length()), streams.given(key));
            }
        }
    }
}

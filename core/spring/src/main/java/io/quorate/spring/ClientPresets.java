// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.client.ClientConfig;
import io.quorate.client.ConsumerPreset;
import io.quorate.client.OffsetReset;
import io.quorate.client.ProducerPreset;
import io.quorate.spring.QuorateProperties.ClientPreset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes, for {@link FactorySettings}, the settings that a preset adds to those that the application has given a client. */
final class ClientPresets {
    /** The client's address, ids and offset reset policy. Only the application knows them, so a preset never adds them. */
    private static final Set<String> LEFT_TO_APPLICATION =
            Set.of("bootstrap.servers", "client.id", "group.id", "transactional.id", "auto.offset.reset");

    /**
     * The presets have Kafka's defaults for these. Written out, they make the client refuse {@code acks=1}, {@code retries=0} or
     * {@code group.protocol=consumer}, which a template or a listener can still add after the preset was applied.
     */
    private static final Set<String> LEFT_TO_KAFKA =
            Set.of("enable.idempotence", "group.protocol", "session.timeout.ms", "heartbeat.interval.ms");

    /**
     * The application's settings that a preset adapts to: they determine the managed service, the group protocol, and the time that is left
     * for a request.
     */
    private static final List<String> CONTEXT = List.of(
            "bootstrap.servers",
            "sasl.mechanism",
            "sasl.client.callback.handler.class",
            "sasl.login.callback.handler.class",
            "group.protocol",
            "delivery.timeout.ms",
            "linger.ms");

    /** Stands in for the values in {@link #LEFT_TO_APPLICATION}. */
    private static final String UNUSED = "unused";

    private ClientPresets() {}

    static Map<String, Object> producer(ClientPreset preset, Map<String, Object> given) {
        return missingPresetSettings(
                given,
                switch (preset) {
                    case ZERO_LOSS -> ProducerPreset.zeroLoss(UNUSED, UNUSED);
                    case EXACTLY_ONCE -> ProducerPreset.exactlyOnce(UNUSED, UNUSED, UNUSED);
                    case LOW_LATENCY -> ProducerPreset.lowLatency(UNUSED, UNUSED);
                    case HIGH_THROUGHPUT -> ProducerPreset.highThroughput(UNUSED, UNUSED);
                });
    }

    static Map<String, Object> consumer(ClientPreset preset, Map<String, Object> given) {
        OffsetReset reset = OffsetReset.earliest();
        return missingPresetSettings(
                given,
                switch (preset) {
                    case ZERO_LOSS -> ConsumerPreset.zeroLoss(UNUSED, UNUSED, UNUSED, reset);
                    case EXACTLY_ONCE -> ConsumerPreset.exactlyOnce(UNUSED, UNUSED, UNUSED, reset);
                    case LOW_LATENCY -> ConsumerPreset.lowLatency(UNUSED, UNUSED, UNUSED, reset);
                    case HIGH_THROUGHPUT -> ConsumerPreset.highThroughput(UNUSED, UNUSED, UNUSED, reset);
                });
    }

    private static Map<String, Object> missingPresetSettings(Map<String, Object> given, ClientConfig.Builder preset) {
        for (String key : CONTEXT) {
            Object value = given.get(key);
            if (value != null) {
                preset.with(key, value);
            }
        }
        Map<String, Object> missing = new HashMap<>(preset.build().asMap());
        missing.keySet().removeAll(LEFT_TO_APPLICATION);
        missing.keySet().removeAll(LEFT_TO_KAFKA);
        missing.keySet().removeAll(given.keySet());
        return missing;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Fits a preset to the documented limits of a managed service, for {@link ClientConfig}. The caller's own settings stay as they are. */
final class ServiceSettings {
    private static final String AZURE = "Azure Event Hubs, recommended configurations";
    private static final int PRODUCER_REQUEST_MS = 30_000;

    private final ClientRole role;
    private final Map<String, Setting> all;
    private final Map<String, Setting> own;

    private ServiceSettings(ClientRole role, Map<String, Setting> preset, Map<String, Setting> own) {
        this.role = role;
        this.own = own;
        this.all = new LinkedHashMap<>(preset);
        all.putAll(own);
    }

    /** The preset's settings in their order, then the caller's. */
    static Map<String, Setting> merge(ClientRole role, Map<String, Setting> preset, Map<String, Setting> own) {
        ServiceSettings settings = new ServiceSettings(role, preset, own);
        ManagedService service = new ManagedService(key -> settings.value(key).orElse(null));
        if (service.isEventHubs()) {
            settings.adjustForEventHubs();
        }
        if (service.isMskIam()) {
            settings.adjustForMskIam();
        }
        if (service.isMskServerless() && !own.containsKey(ManagedServiceRules.TOPIC_MIN_ISR)) {
            settings.all.remove(ManagedServiceRules.TOPIC_MIN_ISR);
        }
        return settings.all;
    }

    private void adjustForEventHubs() {
        set("", "metadata.max.age.ms", 180_000, "keeps connections in use");
        set("", "connections.max.idle.ms", 180_000, "the service closes idle connections after 240 s");
        boolean streams = role == ClientRole.STREAMS;
        if (streams || role == ClientRole.PRODUCER) {
            adjustProducerForEventHubs(streams ? "producer." : "");
        }
        if (streams || role == ClientRole.CONSUMER) {
            set(streams ? "consumer." : "", ProducerRules.REQUEST, 60_000, "shorter timeouts cause rebalances");
        }
    }

    private void adjustProducerForEventHubs(String prefix) {
        set(prefix, "max.request.size", 1_000_000, "the service closes the connection above 1,046,528 bytes");
        if (prefix.isEmpty()) {
            set(prefix, "compression.type", "none", "the Standard tier has no compression");
        }
        // The prefix is empty for a plain producer. For the producer of Streams, linger.ms defaults to 100.
        long minDeliveryTimeout =
                PRODUCER_REQUEST_MS + number(prefix + ProducerRules.LINGER, prefix.isEmpty() ? 0 : 100);
        String delivery = prefix + ProducerRules.DELIVERY;
        if (number(delivery, Long.MAX_VALUE) <= PRODUCER_REQUEST_MS) {
            set(prefix, ProducerRules.DELIVERY, 2 * PRODUCER_REQUEST_MS, "leaves time for a retry");
        }
        // With a shorter delivery timeout of the caller's, the producer would refuse to start. The audit names the
        // conflict.
        if (number(delivery, Long.MAX_VALUE) >= minDeliveryTimeout) {
            set(prefix, ProducerRules.REQUEST, PRODUCER_REQUEST_MS, "the service may take 20 s to respond");
        }
    }

    private void adjustForMskIam() {
        putUnlessSetByCaller(new Setting(
                "reconnect.backoff.ms",
                ManagedServiceRules.IAM_BACKOFF_MS,
                "a broker accepts few new IAM connections per second",
                "Amazon MSK, quotas"));
        putUnlessSetByCaller(new Setting(
                "reconnect.backoff.max.ms",
                2 * ManagedServiceRules.IAM_BACKOFF_MS,
                "Kafka adds jitter to reconnects only if the backoff can grow",
                "our choice"));
    }

    /**
     * Sets a value for Event Hubs, unless the caller has set the key. In Streams a prefixed key overrides a plain one, so no prefixed key
     * is added that would hide the caller's plain key.
     */
    private void set(String prefix, String key, Object value, String reason) {
        if (!own.containsKey(key)) {
            putUnlessSetByCaller(new Setting(prefix + key, value, reason, AZURE));
        }
    }

    private void putUnlessSetByCaller(Setting setting) {
        if (!own.containsKey(setting.key())) {
            all.put(setting.key(), setting);
        }
    }

    private Optional<Object> value(String key) {
        return Optional.ofNullable(all.get(key)).map(Setting::value);
    }

    /** Returns the number that the client gets: for Streams, that of the prefixed key, or else that of the plain one. */
    private long number(String key, long otherwise) {
        return value(key)
                .or(() -> value(StreamsClients.withoutClientPrefix(key)))
                .map(value -> Secrets.text(value).strip())
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(otherwise);
    }
}

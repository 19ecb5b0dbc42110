// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.nio.file.Path;
import java.util.Set;

/**
 * Settings for Kafka Streams applications. Keys and class names are plain strings, so Quorate does not depend on Streams.
 * The presets target Streams 4.3; older versions log and ignore the keys that they do not know.
 *
 * <pre>{@code
 * ClientConfig totals = StreamsPreset.highlyAvailable("k1:9092", "totals", "totals-1", Path.of("/data/state"))
 *         .build();
 * System.out.println(totals.explain()); // each setting with its reason
 * }</pre>
 *
 * <p><b>For an existing application</b>, keep its application id and state directory, and add
 * {@code with("ensure.explicit.internal.resource.naming", false)}, or Streams refuses its unnamed stores. Do not name them instead: a renamed
 * store starts empty. Existing internal topics keep their replicas and min ISR until you reassign and then alter them.
 */
public final class StreamsPreset {
    private static final String RESILIENCE = "Kafka Streams, configuring for resiliency";
    private static final String ERRORS = "org.apache.kafka.streams.errors.";

    private static final String DESERIALIZATION_HANDLER = "deserialization.exception.handler";
    private static final String PROCESSING_HANDLER = "processing.exception.handler";
    static final String GLOBAL_HANDLING = "processing.exception.handler.global.enabled";
    private static final String GLOBAL_HANDLING_OF_ASSIGNOR = "main.consumer." + GLOBAL_HANDLING;

    private StreamsPreset() {}

    /**
     * Returns at-least-once settings that tolerate the loss of a broker or an instance. After a crash, records may be processed twice.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param applicationId the {@code application.id}, which is also the group id and the prefix of the internal topics
     * @param clientId the name of this instance in quotas, logs and metrics
     * @param stateDirectory a directory on a persistent disk
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder highlyAvailable(
            String bootstrapServers, String applicationId, String clientId, Path stateDirectory) {
        return durable(ClientGoal.ZERO_LOSS, bootstrapServers, clientId)
                .set("application.id", applicationId, "names the group and the internal topics", "the caller")
                .set("state.dir", stateDirectory.toString(), "the default is under /tmp", "the caller")
                .set("processing.guarantee", "at_least_once", "no record is skipped", "Kafka's default")
                .set("producer.delivery.timeout.ms", 300_000, "records survive a broker restart", "our choice");
    }

    /**
     * Returns exactly-once settings that tolerate the loss of a broker or an instance.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param applicationId the {@code application.id}, which is also the group id and the prefix of the internal topics
     * @param clientId the name of this instance in quotas, logs and metrics
     * @param stateDirectory a directory on a persistent disk
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder exactlyOnce(
            String bootstrapServers, String applicationId, String clientId, Path stateDirectory) {
        return durable(ClientGoal.EXACTLY_ONCE, bootstrapServers, clientId)
                .set("application.id", applicationId, "names the group and the internal topics", "the caller")
                .set("state.dir", stateDirectory.toString(), "the default is under /tmp", "the caller")
                .set("processing.guarantee", "exactly_once_v2", "each record is processed exactly once", "KIP-447");
    }

    private static ClientConfig.Builder durable(ClientGoal goal, String bootstrapServers, String clientId) {
        return NetworkSettings.preset(ClientRole.STREAMS, goal, bootstrapServers, clientId)
                .set(
                        "replication.factor",
                        3,
                        "internal topics survive the loss of a broker; -1 means the brokers' default, often 1",
                        RESILIENCE)
                .set("num.standby.replicas", 1, "another instance already has the state", RESILIENCE)
                .set("topic.min.insync.replicas", 2, "internal topics keep acknowledged records", RESILIENCE)
                .set("producer.acks", "all", "internal topics keep acknowledged records", RESILIENCE)
                .set(
                        "producer.request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s",
                        NetworkSettings.MEASURED)
                .set(
                        "consumer.request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s",
                        NetworkSettings.MEASURED)
                .set(
                        "ensure.explicit.internal.resource.naming",
                        true,
                        "state survives topology changes; Streams fails to start with unnamed stores",
                        "KIP-1111")
                .set(
                        DESERIALIZATION_HANDLER,
                        ERRORS + "LogAndFailExceptionHandler",
                        "fails instead of skipping a record",
                        "Kafka's default")
                .set(
                        PROCESSING_HANDLER,
                        ERRORS + "LogAndFailProcessingExceptionHandler",
                        "fails instead of skipping a record",
                        "KIP-1033")
                .set(
                        GLOBAL_HANDLING,
                        true,
                        "the handler also covers global stores; Streams warns without it",
                        "Kafka's default from 5.0")
                .set(
                        GLOBAL_HANDLING_OF_ASSIGNOR,
                        true,
                        "the assignor sees only the consumer's settings, and would still warn",
                        "our choice");
    }

    /** Whether a key of the preset must go, because it would hide or extend what the caller has set under another key. */
    static boolean yieldsTo(String presetKey, Set<String> callerKeys) {
        return switch (presetKey) {
            // Streams ignores the older key if both are set.
            case DESERIALIZATION_HANDLER -> callerKeys.contains("default." + DESERIALIZATION_HANDLER);
            // The caller's handler may skip records, and has not been chosen for global stores.
            case GLOBAL_HANDLING -> callerKeys.contains(PROCESSING_HANDLER);
            default -> {
                String plain = StreamsClients.withoutClientPrefix(presetKey);
                yield !plain.equals(presetKey) && callerKeys.contains(plain);
            }
        };
    }
}

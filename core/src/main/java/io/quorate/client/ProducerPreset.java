// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * Producer settings for common goals. All presets set {@code acks=all}. They also enable idempotence explicitly, because other settings
 * could otherwise disable idempotence silently. For durability, the topics also need three replicas, {@code min.insync.replicas=2} and no
 * unclean leader election. {@link ClientConfig#audit()} checks these topic settings if you pass the cluster state to the builder.
 *
 * <pre>{@code
 * ClientConfig orders =
 *         ProducerPreset.zeroLoss("k1:9092,k2:9092", "orders-writer").build();
 * System.out.println(orders.explain()); // each setting with its reason
 * }</pre>
 *
 * <p>The application must still check the result of {@code send}.
 */
public final class ProducerPreset {
    private static final String CONFLUENT = "Confluent, optimizing for throughput";
    private static final int MEBIBYTE = 1 << 20;

    private ProducerPreset() {}

    /**
     * Returns settings that lose no acknowledged record and tolerate a rolling restart.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the {@code client.id}, which identifies the producer in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder zeroLoss(String bootstrapServers, String clientId) {
        return durable(ClientGoal.ZERO_LOSS, bootstrapServers, clientId)
                .set(
                        "delivery.timeout.ms",
                        300_000,
                        "records survive a broker restart and a leader election",
                        "our choice; MSK: 60 s or more")
                .set(
                        "request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s instead of 30 s",
                        NetworkSettings.MEASURED)
                .set("linger.ms", 5, "lets batches fill", "KIP-1030")
                .set("batch.size", 32_768, "larger batches", "our choice")
                .set("compression.type", "lz4", "saves network and disk at little CPU cost", CONFLUENT)
                .set("buffer.memory", 64 * MEBIBYTE, "buffers records during a failover", "our choice")
                .set("max.block.ms", 60_000, "how long send() waits for buffer space and metadata", "Kafka's default");
    }

    /**
     * Returns settings for a transactional producer.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the {@code client.id}, which identifies the producer in quotas, logs and metrics
     * @param transactionalId an id that is stable across restarts and unique to each instance, so that the previous instance is fenced
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder exactlyOnce(String bootstrapServers, String clientId, String transactionalId) {
        return durable(ClientGoal.EXACTLY_ONCE, bootstrapServers, clientId)
                .set("transactional.id", transactionalId, "fences the previous instance", "the caller")
                .set(
                        "transaction.timeout.ms",
                        120_000,
                        "the coordinator does not abort while records are still being retried",
                        "our choice: above delivery.timeout.ms")
                .set("delivery.timeout.ms", 90_000, "a send fails before its transaction times out", "our choice")
                .set(
                        "request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s instead of 30 s",
                        NetworkSettings.MEASURED)
                .set("linger.ms", 5, "lets batches fill", "KIP-1030")
                .set("batch.size", 32_768, "larger batches", "our choice")
                .set("compression.type", "lz4", "saves network and disk at little CPU cost", CONFLUENT)
                .set("buffer.memory", 64 * MEBIBYTE, "buffers records during a failover", "our choice")
                .set("max.block.ms", 60_000, "how long send() and initTransactions() wait", "Kafka's default");
    }

    /**
     * Returns settings that send immediately and fail fast, without reducing durability. Overriding the preset with
     * {@code with("acks", "1")} reduces durability, and the audit reports the override.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the {@code client.id}, which identifies the producer in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder lowLatency(String bootstrapServers, String clientId) {
        return durable(ClientGoal.LOW_LATENCY, bootstrapServers, clientId)
                .set("delivery.timeout.ms", 30_000, "fails fast, but outlasts a 10 s failover", "our choice")
                .set(
                        "request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s instead of 30 s",
                        NetworkSettings.MEASURED)
                .set("linger.ms", 0, "sends without waiting for more records", "Confluent, optimizing for latency")
                .set("batch.size", 16_384, "small batches fill sooner", "Kafka's default")
                .set("compression.type", "none", "no compression delay", "Confluent, optimizing for latency")
                .set("buffer.memory", 32 * MEBIBYTE, "a long queue would add latency", "Kafka's default")
                .set("max.block.ms", 5_000, "send() fails fast without buffer space or metadata", "our choice");
    }

    /**
     * Returns settings with large, compressed batches for high throughput.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the {@code client.id}, which identifies the producer in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder highThroughput(String bootstrapServers, String clientId) {
        return durable(ClientGoal.HIGH_THROUGHPUT, bootstrapServers, clientId)
                .set("delivery.timeout.ms", 120_000, "allows a full buffer to drain", "Kafka's default")
                .set("request.timeout.ms", 30_000, "a busy broker may respond slowly", "Kafka's default")
                .set("linger.ms", 25, "lets batches fill", "MSK: 25")
                .set("batch.size", 131_072, "fewer requests", "MSK: 64 to 128 KiB")
                .set("compression.type", "zstd", "best compression for network and disk", CONFLUENT)
                .set("buffer.memory", 128 * MEBIBYTE, "a batch for each of a thousand partitions", "our choice")
                .set("max.block.ms", 60_000, "how long send() waits for buffer space", "Kafka's default");
    }

    private static ClientConfig.Builder durable(ClientGoal goal, String bootstrapServers, String clientId) {
        String silent = "set explicitly, because other settings can silently disable it";
        return NetworkSettings.preset(ClientRole.PRODUCER, goal, bootstrapServers, clientId)
                .set("acks", "all", "acknowledged records are on every in-sync replica", "KIP-679")
                .set("enable.idempotence", true, "retries do not create duplicates; " + silent, "KIP-679")
                .set("retries", Integer.MAX_VALUE, "only delivery.timeout.ms limits retries", "KIP-91")
                .set("max.in.flight.requests.per.connection", 5, "ordering is preserved with up to 5", "KAFKA-5494");
    }
}

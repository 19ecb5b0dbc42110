// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * Provides consumer settings for common use cases. Every preset requires you to choose the {@code auto.offset.reset} policy. If the brokers
 * support the new consumer protocol and you call {@link ClientConfig.Builder#cluster}, the group uses that protocol.
 *
 * <pre>{@code
 * ClientConfig billing = ConsumerPreset.zeroLoss("k1:9092", "billing-1", "billing", OffsetReset.earliest())
 *         .build();
 * System.out.println(billing.explain()); // each setting with its reason
 * }</pre>
 *
 * <p><b>For an existing application</b>, add commits if it relies on auto-commit, which the presets disable. With the classic protocol, a
 * member cannot join a group whose other members do not list {@code CooperativeStickyAssignor}, as the default does since Kafka 3.0. For
 * one rolling restart, use {@link ClientConfig.Builder#with} to set {@code group.protocol} to {@code classic}, and
 * {@code partition.assignment.strategy} to the group's current assignor followed by that one. Remove both overrides in a second restart.
 */
public final class ConsumerPreset {
    private static final String DEFAULT = "Kafka's default";

    private ConsumerPreset() {}

    /**
     * Returns settings with which a consumer never skips a record, provided that the application commits after processing.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name that identifies the client in quotas, logs and metrics
     * @param groupId the consumer group id
     * @param reset where to start if the group has no committed offset
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder zeroLoss(
            String bootstrapServers, String clientId, String groupId, OffsetReset reset) {
        return withDefaultFetching(groupMemberPreset(ClientGoal.ZERO_LOSS, bootstrapServers, clientId, groupId), reset)
                .set("isolation.level", "read_uncommitted", "does not wait for open transactions", DEFAULT);
    }

    /**
     * Returns settings for a {@code read_committed} consumer. Commit offsets with {@code sendOffsetsToTransaction}.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name that identifies the client in quotas, logs and metrics
     * @param groupId the consumer group id
     * @param reset where to start if the group has no committed offset
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder exactlyOnce(
            String bootstrapServers, String clientId, String groupId, OffsetReset reset) {
        return withDefaultFetching(
                        groupMemberPreset(ClientGoal.EXACTLY_ONCE, bootstrapServers, clientId, groupId), reset)
                .set("isolation.level", "read_committed", "never returns records of aborted transactions", "KIP-98");
    }

    /**
     * Returns settings with small polls and short fetch waits for low latency.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name that identifies the client in quotas, logs and metrics
     * @param groupId the consumer group id
     * @param reset where to start if the group has no committed offset
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder lowLatency(
            String bootstrapServers, String clientId, String groupId, OffsetReset reset) {
        return withOffsetAndPollSettings(
                        groupMemberPreset(ClientGoal.LOW_LATENCY, bootstrapServers, clientId, groupId), reset)
                .set("max.poll.records", 100, "small batches are processed and committed sooner", "our choice")
                .set("fetch.min.bytes", 1, "the broker responds as soon as it has a record", DEFAULT)
                .set("fetch.max.wait.ms", 100, "an empty fetch returns quickly", "our choice")
                .set("isolation.level", "read_uncommitted", "does not wait for open transactions", DEFAULT);
    }

    /**
     * Returns settings with large fetches for high throughput.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name that identifies the client in quotas, logs and metrics
     * @param groupId the consumer group id
     * @param reset where to start if the group has no committed offset
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder highThroughput(
            String bootstrapServers, String clientId, String groupId, OffsetReset reset) {
        return withOffsetAndPollSettings(
                        groupMemberPreset(ClientGoal.HIGH_THROUGHPUT, bootstrapServers, clientId, groupId), reset)
                .set("max.poll.records", 2_000, "fewer polls", "our choice")
                .set("fetch.min.bytes", 65_536, "fewer, larger fetch responses", "MSK: 32 to 128 KiB")
                .set("fetch.max.wait.ms", 500, "limits the wait for fetch.min.bytes", DEFAULT)
                .set("max.partition.fetch.bytes", 4 << 20, "a few partitions can fill a fetch", "our choice")
                .set("isolation.level", "read_uncommitted", "does not wait for open transactions", DEFAULT);
    }

    private static ClientConfig.Builder withDefaultFetching(ClientConfig.Builder builder, OffsetReset reset) {
        return withOffsetAndPollSettings(builder, reset)
                .set("max.poll.records", 500, "lower it if 500 records take longer than max.poll.interval.ms", DEFAULT)
                .set("fetch.min.bytes", 1, "the broker responds as soon as it has a record", DEFAULT)
                .set("fetch.max.wait.ms", 500, "keeps idle fetches infrequent", DEFAULT);
    }

    private static ClientConfig.Builder withOffsetAndPollSettings(ClientConfig.Builder builder, OffsetReset reset) {
        return builder.set(
                        "auto.offset.reset",
                        reset.toString(),
                        "where to start without a committed offset",
                        "the caller")
                .set("enable.auto.commit", false, "commit after processing, not on a timer", "our choice")
                .set("max.poll.interval.ms", 300_000, "time allowed to process the records of one poll", DEFAULT)
                .set(
                        "request.timeout.ms",
                        10_000,
                        "a request to a hung broker times out after 10 s instead of 30 s",
                        NetworkSettings.MEASURED);
    }

    private static ClientConfig.Builder groupMemberPreset(
            ClientGoal goal, String bootstrapServers, String clientId, String groupId) {
        return NetworkSettings.preset(ClientRole.CONSUMER, goal, bootstrapServers, clientId)
                .set("group.id", groupId, "the group that owns the committed offsets", "the caller")
                .set("allow.auto.create.topics", false, "a misspelled name does not create a topic", "our choice");
    }
}

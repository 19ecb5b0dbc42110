// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * What Kafka does with a topic that has these configs. A key that is missing is unknown, so some questions have a "may" and a
 * "certainly" form. Every module asks here, and none interprets the values itself.
 */
public record EffectiveConfigs(Function<String, Optional<String>> valueByKey) {
    public static final String CLEANUP_POLICY = "cleanup.policy";
    public static final String REMOTE_STORAGE = "remote.storage.enable";
    public static final String TIMESTAMP_TYPE = "message.timestamp.type";
    public static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    public static final String SEGMENT_BYTES = "segment.bytes";
    public static final String SEGMENT_MS = "segment.ms";
    public static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final String LOCAL = "local.";

    public static EffectiveConfigs of(Map<String, String> values) {
        return new EffectiveConfigs(key -> Optional.ofNullable(values.get(key)));
    }

    public static EffectiveConfigs of(ConfigSet configs) {
        return new EffectiveConfigs(configs::value);
    }

    /** All keys are unknown if the topic's configs were not read. */
    public static EffectiveConfigs of(ClusterState state, String topic) {
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(topic);
        return configs == null ? of(Map.of()) : of(configs);
    }

    /** Returns the entries of a value of {@code cleanup.policy}, in their order. */
    public static List<String> cleanupPolicies(String value) {
        return value.isBlank() ? List.of() : List.of(value.trim().split("\\s*,\\s*"));
    }

    /** Returns a retention time or size in the form in which a larger number keeps more: a negative one is {@link #UNLIMITED}. */
    public static long asLimit(long number) {
        return number < 0 ? UNLIMITED : number;
    }

    public Optional<String> value(String key) {
        return valueByKey.apply(key).map(String::trim);
    }

    public boolean mayBe(String key, String value) {
        return value(key).map(found -> ConfigType.same(key, found, value)).orElse(true);
    }

    public boolean is(String key, String value) {
        return value(key).isPresent() && mayBe(key, value);
    }

    public boolean compacts() {
        return hasCleanupPolicy("compact");
    }

    public boolean onlyCompacts() {
        return compacts() && !expires();
    }

    private boolean hasCleanupPolicy(String policy) {
        return cleanupPolicies(value(CLEANUP_POLICY).orElse("")).contains(policy);
    }

    public boolean mayCompact() {
        return compacts() || value(CLEANUP_POLICY).isEmpty();
    }

    /** Whether retention applies. With an empty policy, the remote tier still enforces it. */
    public boolean expires() {
        return hasCleanupPolicy("delete") || (is(CLEANUP_POLICY, "") && isTiered());
    }

    public boolean mayExpire() {
        return expires() || value(CLEANUP_POLICY).isEmpty() || (is(CLEANUP_POLICY, "") && mayBeTiered());
    }

    /** Whether the cleanup policy certainly leaves this config unused. */
    public boolean ignores(String key) {
        return switch (key) {
            case "retention.ms", "retention.bytes" -> !mayExpire();
            case "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms", "min.cleanable.dirty.ratio" ->
                !mayCompact();
            default -> false;
        };
    }

    public boolean allowsUncleanElection() {
        return is(UNCLEAN_ELECTION, "true");
    }

    public boolean usesLogAppendTime() {
        return is(TIMESTAMP_TYPE, "LogAppendTime");
    }

    /** A tiered topic can have records in remote storage, which the sizes of log dirs do not include. */
    public boolean isTiered() {
        return is(REMOTE_STORAGE, "true");
    }

    public boolean mayBeTiered() {
        return mayBe(REMOTE_STORAGE, "true");
    }

    /** Whether {@code retention.bytes} certainly applies, and is a limit. */
    public boolean expiresBySize() {
        return expires() && limit("retention.bytes").orElse(UNLIMITED) != UNLIMITED;
    }

    public boolean mayExpireBySize() {
        return mayExpire() && limit("retention.bytes").orElse(0) != UNLIMITED;
    }

    public boolean retainsForever() {
        return limit("retention.ms").orElse(0) == UNLIMITED
                && limit("retention.bytes").orElse(0) == UNLIMITED;
    }

    public Optional<Double> ratio(String key) {
        return value(key)
                .filter(text -> ConfigType.problem(key, text).isEmpty())
                .map(Double::valueOf);
    }

    /** Returns the {@link #limit}; empty if it is unlimited or unknown. */
    public Optional<Long> finiteLimit(String key) {
        return Optional.of(limit(key).orElse(UNLIMITED)).filter(limit -> limit != UNLIMITED);
    }

    /** A negative value means no limit, except that -2 in {@code local.retention.*} means the limit of the whole log. */
    public OptionalLong limit(String key) {
        try {
            long number = Long.parseLong(value(key).orElse(""));
            if (number == -2 && key.startsWith(LOCAL)) {
                return limit(key.substring(LOCAL.length()));
            }
            return OptionalLong.of(asLimit(number));
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }
}

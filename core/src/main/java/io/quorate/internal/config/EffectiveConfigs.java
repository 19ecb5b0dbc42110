// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What Kafka does with a topic that has these configs. A key that is missing is unknown, so some questions have a "may" and a
 * "certainly" form.
 */
public record EffectiveConfigs(Map<String, String> values) {
    public static final String CLEANUP_POLICY = "cleanup.policy";
    public static final String REMOTE_STORAGE = "remote.storage.enable";
    public static final String TIMESTAMP_TYPE = "message.timestamp.type";
    public static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    public static final String SEGMENT_BYTES = "segment.bytes";
    public static final String SEGMENT_MS = "segment.ms";
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final String LOCAL = "local.";

    public Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).map(String::trim);
    }

    public boolean mayBe(String key, String value) {
        return value(key).map(found -> ConfigType.same(key, found, value)).orElse(true);
    }

    public boolean is(String key, String value) {
        return values.containsKey(key) && mayBe(key, value);
    }

    public boolean compacts() {
        return value(CLEANUP_POLICY)
                .filter(policy -> policy.contains("compact"))
                .isPresent();
    }

    public boolean mayCompact() {
        return compacts() || !values.containsKey(CLEANUP_POLICY);
    }

    /** Whether retention applies. With an empty policy, the remote tier still enforces it. */
    public boolean expires() {
        return value(CLEANUP_POLICY).filter(policy -> policy.contains("delete")).isPresent()
                || (is(CLEANUP_POLICY, "") && is(REMOTE_STORAGE, "true"));
    }

    public boolean mayExpire() {
        return expires() || !values.containsKey(CLEANUP_POLICY) || (is(CLEANUP_POLICY, "") && mayBeTiered());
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

    /** A negative value means no limit, except that -2 in {@code local.retention.*} means the limit of the whole log. */
    public OptionalLong limit(String key) {
        try {
            long number = Long.parseLong(value(key).orElse(""));
            if (number == -2 && key.startsWith(LOCAL)) {
                return limit(key.substring(LOCAL.length()));
            }
            return OptionalLong.of(number < 0 ? UNLIMITED : number);
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }
}

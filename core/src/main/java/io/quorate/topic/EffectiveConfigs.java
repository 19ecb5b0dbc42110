// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What Kafka does with a topic that has these configs. A key that is missing is unknown, so some questions have a "may" and a
 * "certainly" form.
 */
record EffectiveConfigs(Map<String, String> values) {
    static final String CLEANUP_POLICY = "cleanup.policy";
    static final String REMOTE_STORAGE = "remote.storage.enable";
    static final String TIMESTAMP_TYPE = "message.timestamp.type";
    static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    static final String SEGMENT_BYTES = "segment.bytes";
    static final String SEGMENT_MS = "segment.ms";
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final String LOCAL = "local.";

    Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).map(String::trim);
    }

    boolean mayBe(String key, String value) {
        return value(key).map(found -> ConfigType.same(key, found, value)).orElse(true);
    }

    boolean is(String key, String value) {
        return values.containsKey(key) && mayBe(key, value);
    }

    boolean compacts() {
        return value(CLEANUP_POLICY)
                .filter(policy -> policy.contains("compact"))
                .isPresent();
    }

    boolean mayCompact() {
        return compacts() || !values.containsKey(CLEANUP_POLICY);
    }

    /** Whether retention applies. With an empty policy, the remote tier still enforces it. */
    boolean expires() {
        return value(CLEANUP_POLICY).filter(policy -> policy.contains("delete")).isPresent()
                || (is(CLEANUP_POLICY, "") && is(REMOTE_STORAGE, "true"));
    }

    boolean mayExpire() {
        return expires() || !values.containsKey(CLEANUP_POLICY) || (is(CLEANUP_POLICY, "") && mayBeTiered());
    }

    /** Whether the cleanup policy certainly leaves this config unused. */
    boolean ignores(String key) {
        return switch (key) {
            case "retention.ms", "retention.bytes" -> !mayExpire();
            case "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms", "min.cleanable.dirty.ratio" ->
                !mayCompact();
            default -> false;
        };
    }

    boolean mayBeTiered() {
        return mayBe(REMOTE_STORAGE, "true");
    }

    /** Whether {@code retention.bytes} certainly applies, and is a limit. */
    boolean expiresBySize() {
        return expires() && limit("retention.bytes").orElse(UNLIMITED) != UNLIMITED;
    }

    boolean mayExpireBySize() {
        return mayExpire() && limit("retention.bytes").orElse(0) != UNLIMITED;
    }

    boolean retainsForever() {
        return limit("retention.ms").orElse(0) == UNLIMITED
                && limit("retention.bytes").orElse(0) == UNLIMITED;
    }

    Optional<Double> ratio(String key) {
        return value(key)
                .filter(text -> ConfigType.problem(key, text).isEmpty())
                .map(Double::valueOf);
    }

    /** A negative value means no limit, except that -2 in {@code local.retention.*} means the limit of the whole log. */
    OptionalLong limit(String key) {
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

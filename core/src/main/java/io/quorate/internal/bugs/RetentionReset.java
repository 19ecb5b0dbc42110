// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Recognizes KAFKA-17584. When any dynamic log config of a broker (a config that topics inherit) is set or removed, the broker rebuilds its
 * log defaults from the keys in milliseconds alone, so a time in hours or minutes becomes seven days. With KRaft this recurs at each start,
 * because the broker applies its dynamic configs as a change.
 *
 * <p>DescribeConfigs still reports the configured time, so the reset can only be inferred from a broker's settings. Health checks,
 * reassignment plans and upgrades infer it with this class, because a broker whose retention was above seven days then deletes records that
 * its topics should keep. {@link RetentionPins} avoids the bug in Quorate's own writes.
 */
public final class RetentionReset {
    /** The bug and its releases, for messages. */
    public static final String BUG = "KAFKA-17584, fixed in Kafka 3.7.2, 3.8.1 and 3.9.0";

    public static final String RETENTION_KEY = "log.retention.ms";

    /** Kafka's default of both {@link #RESET_KEYS}, in milliseconds. */
    public static final long SEVEN_DAYS = Duration.ofDays(7).toMillis();

    /**
     * The keys in milliseconds whose time the bug resets. The roll time matters to retention too, because a segment is deleted only when
     * its newest record has expired.
     */
    static final List<String> RESET_KEYS = List.of(RETENTION_KEY, "log.roll.ms");

    private RetentionReset() {}

    /** Whether a release has the bug. */
    public static boolean affects(int major, int minor, int patch) {
        return (major == 2 && minor >= 6)
                || (major == 3 && (minor < 7 || (minor == 7 && patch < 2) || (minor == 8 && patch < 1)));
    }

    /** Returns whether a broker may run a release line that has the bug in any patch release. Brokers do not report the patch release. */
    public static boolean mayAffect(BrokerSettings broker) {
        return BrokerRelease.mayRunLineBetween(broker, "2.6", "3.8");
    }

    /** Whether a dynamic change of this broker config triggers the bug. */
    public static boolean isTrigger(String key) {
        return InheritedConfigs.topicKeyOf(key).isPresent();
    }

    /**
     * Returns the configured times that the bug has replaced with seven days, in milliseconds by key. The result is empty unless the broker
     * has a dynamic config that triggers the bug.
     *
     * <p>This method assumes that the broker's release has the bug, which {@link #mayAffect} and {@link #affects} check.
     */
    public static SortedMap<String, Long> lostTimes(BrokerSettings broker) {
        SortedMap<String, Long> lost = new TreeMap<>();
        if (broker.values().keySet().stream().anyMatch(key -> broker.isDynamic(key) && isTrigger(key))) {
            RESET_KEYS.stream()
                    .filter(key -> isAtRisk(broker, key))
                    .forEach(key -> configuredMillis(broker, key).ifPresent(time -> lost.put(key, time)));
        }
        return lost;
    }

    /**
     * Returns whether the bug would change one of the {@link #RESET_KEYS}: the key itself has no value, and the time that the broker has in hours
     * or minutes is not seven days.
     */
    static boolean isAtRisk(BrokerSettings broker, String key) {
        return broker.strongestValue(key).isEmpty()
                && configuredMillis(broker, key)
                        .filter(time -> time != SEVEN_DAYS)
                        .isPresent();
    }

    /**
     * Returns the configured time for one of the {@link #RESET_KEYS} in milliseconds, whichever unit it was set in: -1 if it is unlimited, seven
     * days if it is not set, and empty if it is not a number.
     */
    public static Optional<Long> configuredMillis(BrokerSettings broker, String key) {
        try {
            return Optional.of(broker.effectiveValue(key)
                    .map(value -> Math.max(-1, Long.parseLong(value.value().strip())))
                    .orElse(SEVEN_DAYS));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Returns whether the {@linkplain #lostTimes lost times} include a retention below seven days, so that returning to it deletes records. */
    public static boolean hasRetentionBelowSevenDays(Map<String, Long> times) {
        return EffectiveConfigs.asLimit(times.getOrDefault(RETENTION_KEY, SEVEN_DAYS)) < SEVEN_DAYS;
    }

    /** Returns whether the configured retention of {@code one} is shorter than that of {@code other}; false if either is not a number. */
    public static boolean retainsShorterThan(BrokerSettings one, BrokerSettings other) {
        return configuredMillis(one, RETENTION_KEY)
                .flatMap(time -> configuredMillis(other, RETENTION_KEY)
                        .filter(longer -> EffectiveConfigs.asLimit(longer) > EffectiveConfigs.asLimit(time)))
                .isPresent();
    }

    /** Formats a broker's configured retention, which must be a number, for a message. */
    static String describeRetention(BrokerSettings broker) {
        return describeRetention(configuredMillis(broker, RETENTION_KEY).orElseThrow());
    }

    /** Formats a retention in milliseconds for a message. */
    public static String describeRetention(long millis) {
        return millis < 0 ? "unlimited" : Text.duration(Duration.ofMillis(millis));
    }
}

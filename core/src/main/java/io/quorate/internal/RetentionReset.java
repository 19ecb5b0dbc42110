// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Recognizes KAFKA-17584. When any dynamic log config of a broker is set or removed, the broker rebuilds its log defaults from the keys
 * in milliseconds alone, so a time in hours or minutes becomes seven days. DescribeConfigs still reports the configured time. With
 * KRaft this recurs at each start, because the broker applies its dynamic configs as a change. {@link RetentionPins} avoids it.
 */
public final class RetentionReset {
    /** The bug and its releases, for messages. */
    public static final String BUG = "KAFKA-17584, fixed in Kafka 3.7.2, 3.8.1 and 3.9.0";

    public static final String RETENTION = "log.retention.ms";

    /** Kafka's default of both {@link #KEYS}, in milliseconds. */
    public static final long SEVEN_DAYS = Duration.ofDays(7).toMillis();

    /** The roll time counts too, because a segment is deleted only when its newest record has expired. */
    static final List<String> KEYS = List.of(RETENTION, "log.roll.ms");

    private RetentionReset() {}

    /** Whether a release has the bug. */
    public static boolean affects(int major, int minor, int patch) {
        return (major == 2 && minor >= 6)
                || (major == 3 && (minor < 7 || (minor == 7 && patch < 2) || (minor == 8 && patch < 1)));
    }

    /** Whether a broker's release line has the bug in any patch release. */
    public static boolean mayAffect(BrokerSettings broker) {
        return BrokerRelease.mayRun(broker, "2.6", "3.8");
    }

    /** Whether a dynamic change of this broker config triggers the bug. */
    public static boolean isTrigger(String key) {
        return InheritedConfigs.topicKey(key).isPresent();
    }

    /** The configured times, by their keys in milliseconds, that an affected broker with these dynamic configs has lost. */
    public static SortedMap<String, Long> lost(BrokerSettings broker) {
        SortedMap<String, Long> lost = new TreeMap<>();
        if (broker.values().keySet().stream().anyMatch(key -> broker.isDynamic(key) && isTrigger(key))) {
            KEYS.stream().filter(key -> isAtRisk(broker, key)).forEach(key -> millis(broker, key)
                    .ifPresent(time -> lost.put(key, time)));
        }
        return lost;
    }

    /** Whether the bug would change one of the {@link #KEYS}. */
    static boolean isAtRisk(BrokerSettings broker, String key) {
        return broker.strongest(key).isEmpty()
                && millis(broker, key).filter(time -> time != SEVEN_DAYS).isPresent();
    }

    /** The configured time: -1 if it is unlimited, and empty if it is not a number. */
    public static Optional<Long> millis(BrokerSettings broker, String key) {
        try {
            return Optional.of(broker.effective(key)
                    .map(value -> Math.max(-1, Long.parseLong(value.value().strip())))
                    .orElse(SEVEN_DAYS));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Whether these times include a retention below seven days, so that restoring it deletes records. */
    public static boolean hasShorterRetention(Map<String, Long> times) {
        long retention = times.getOrDefault(RETENTION, SEVEN_DAYS);
        return retention >= 0 && retention < SEVEN_DAYS;
    }

    /** Whether the first retention is known to be shorter than the second. */
    public static boolean keepsLess(BrokerSettings one, BrokerSettings other) {
        return millis(one, RETENTION)
                .filter(time -> time >= 0)
                .flatMap(time -> millis(other, RETENTION).filter(longer -> longer < 0 || longer > time))
                .isPresent();
    }

    /** A retention in milliseconds, for messages. */
    public static String describe(long millis) {
        return millis < 0 ? "unlimited" : Text.duration(Duration.ofMillis(millis));
    }
}

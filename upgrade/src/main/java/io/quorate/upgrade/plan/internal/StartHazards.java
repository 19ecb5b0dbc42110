// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.ThreadCounts;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts the effect of two Kafka bugs through which a starting KRaft broker uses a shorter retention than its configs say. The preflight
 * uses it for the restarts of a plan, and the run before a rollback. Without it, a restart that changes nothing could delete records.
 *
 * <ul>
 *   <li>{@link RetentionReset}: a broker with a dynamic log config uses seven days instead of a retention in hours or minutes.
 *   <li>{@link ThreadCounts}: a broker rejects a dynamic thread count that is too far from its file's, and its other dynamic configs with
 *       it.
 * </ul>
 */
public final class StartHazards {
    /** The topic configs that decide which records are deleted. */
    public static final Set<String> RETENTION_KEYS = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    private static final String RETENTION_BYTES = "log.retention.bytes";
    private static final String CLEANUP_POLICY = "log.cleanup.policy";

    private StartHazards() {}

    public static boolean resetsRetention(KafkaVersion release) {
        return RetentionReset.affects(release.major(), release.minor(), release.patch());
    }

    /** Returns the retention that the broker loses on a release with the {@link RetentionReset}, if it is above seven days or unlimited. */
    public static Optional<Long> lostRetention(BrokerSettings broker) {
        Map<String, Long> lost = RetentionReset.lost(broker);
        return Optional.ofNullable(lost.get(RetentionReset.RETENTION))
                .filter(time -> !RetentionReset.hasShorterRetention(lost));
    }

    public static BrokerSettings withSevenDayRetention(BrokerSettings broker) {
        ConfigValue week = new ConfigValue(String.valueOf(RetentionReset.SEVEN_DAYS), Source.DEFAULT);
        return broker.with(week.source(), Map.of(RetentionReset.RETENTION, Optional.of(week)));
    }

    /**
     * Returns a dynamic thread count, the broker's own or the cluster's, that puts its dynamic configs at risk at every start of this
     * release.
     */
    public static Optional<ThreadCounts.Jump> threadCountAtRiskOnEveryStart(
            BrokerSettings broker, ReleaseLine release) {
        return ThreadCounts.rejected(broker).stream()
                .filter(jump -> jump.isCheckedBy(release.major(), release.minor())
                        && ThreadCounts.affectsEveryStart(release.major(), release.minor()))
                .findFirst();
    }

    /**
     * Returns the settings that delete the most records after a thread count was rejected. A broker applies its own dynamic values and the
     * cluster's defaults in two steps, in no fixed order, and a rejected count also fails the second step. So it can lose both, or keep
     * only the cluster's defaults if their counts are valid.
     */
    public static BrokerSettings worstCaseAfterRejection(BrokerSettings broker) {
        Set<String> keys = broker.values().keySet();
        BrokerSettings withClusterDefaults = withoutValuesAt(broker, Source.DYNAMIC_BROKER, keys);
        BrokerSettings fileOnly = withoutValuesAt(withClusterDefaults, Source.DYNAMIC_CLUSTER_DEFAULT, keys);
        // If the cluster's defaults have a rejected count too, only the file is left.
        if (!ThreadCounts.rejected(withClusterDefaults).isEmpty()) {
            return fileOnly;
        }
        // With only the cluster's defaults, the broker may also meet the retention reset.
        if (broker.isDynamic(RetentionReset.RETENTION)
                && RetentionReset.mayAffect(broker)
                && lostRetention(withClusterDefaults).isPresent()) {
            withClusterDefaults = withSevenDayRetention(withClusterDefaults); // the broker's own pin is gone
        }
        // Either outcome is possible, so take the cluster's default wherever it deletes more than the file.
        Map<String, Optional<ConfigValue>> worseDefaults = new HashMap<>();
        if (RetentionReset.keepsLess(withClusterDefaults, fileOnly)) {
            worseDefaults.put(RetentionReset.RETENTION, withClusterDefaults.strongest(RetentionReset.RETENTION));
        }
        if (sizeLimit(withClusterDefaults) < sizeLimit(fileOnly)) {
            worseDefaults.put(RETENTION_BYTES, withClusterDefaults.strongest(RETENTION_BYTES));
        }
        // If the file adds no cleanup policy to the current ones, only the cluster's default can add one.
        if (cleanupPolicies(broker).containsAll(cleanupPolicies(fileOnly))) {
            worseDefaults.put(CLEANUP_POLICY, withClusterDefaults.at(Source.DYNAMIC_CLUSTER_DEFAULT, CLEANUP_POLICY));
        }
        return fileOnly.with(Source.DYNAMIC_CLUSTER_DEFAULT, worseDefaults);
    }

    /** Returns the settings without the values that these keys have at one level. */
    public static BrokerSettings withoutValuesAt(BrokerSettings broker, Source level, Collection<String> keys) {
        Map<String, Optional<ConfigValue>> removals = new HashMap<>();
        keys.forEach(key -> removals.put(key, Optional.empty()));
        return broker.with(level, removals);
    }

    /** Returns {@code log.retention.bytes}, or {@code Long.MAX_VALUE} if it is unlimited or unknown. */
    private static long sizeLimit(BrokerSettings broker) {
        return broker.strongest(RETENTION_BYTES)
                .map(limit -> limit.value().strip())
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(Long.MAX_VALUE);
    }

    private static List<String> cleanupPolicies(BrokerSettings broker) {
        return List.of(broker.strongest(CLEANUP_POLICY)
                .map(ConfigValue::value)
                .orElse("delete")
                .strip()
                .split("\\s*,\\s*", -1));
    }
}

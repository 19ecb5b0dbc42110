// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts the settings that a KRaft broker really uses after a start, when the bug in {@link RetentionReset} or in {@link ThreadCounts}
 * makes it ignore some of its configs. The broker may then delete records that its configured retention would keep.
 */
public final class StartSettings {
    private static final String RETENTION_BYTES = "log.retention.bytes";
    private static final String CLEANUP_POLICY = "log.cleanup.policy";

    private StartSettings() {}

    /**
     * Returns the configured retention that the {@link RetentionReset} would cut to seven days, in milliseconds; -1 is unlimited. Empty if
     * these settings do not trigger the bug, or if their retention is below seven days, so that the reset deletes nothing. The caller must
     * check that the release has the bug.
     */
    public static Optional<Long> lostRetention(BrokerSettings broker) {
        Map<String, Long> lost = RetentionReset.lostTimes(broker);
        return Optional.ofNullable(lost.get(RetentionReset.RETENTION_KEY))
                .filter(time -> !RetentionReset.hasRetentionBelowSevenDays(lost));
    }

    public static BrokerSettings withSevenDayRetention(BrokerSettings broker) {
        ConfigValue week = new ConfigValue(String.valueOf(RetentionReset.SEVEN_DAYS), Source.DEFAULT);
        return broker.withEdits(week.source(), Map.of(RetentionReset.RETENTION_KEY, Optional.of(week)));
    }

    /**
     * Returns the settings that delete the most records after a thread count was rejected. A broker applies its own dynamic values and the
     * cluster's defaults in two steps, in no fixed order, and a rejected count also fails the second step. So there are two outcomes: the
     * broker is left with its file alone or, if the cluster's counts are valid, with its file and the cluster's defaults. The result
     * combines the worse retention time, size limit and cleanup policy of the two.
     */
    public static BrokerSettings worstCaseAfterRejection(BrokerSettings broker) {
        Set<String> keys = broker.values().keySet();
        BrokerSettings withClusterDefaults = withoutValuesAt(broker, Source.DYNAMIC_BROKER, keys);
        BrokerSettings fileOnly = withoutValuesAt(withClusterDefaults, Source.DYNAMIC_CLUSTER_DEFAULT, keys);
        // If the cluster's defaults have a rejected count too, only the file is left.
        if (!ThreadCounts.rejectedAtStart(withClusterDefaults).isEmpty()) {
            return fileOnly;
        }
        // The rejection can cost the broker its pin, and so expose it to the retention reset. That needs three things:
        // the broker has a dynamic log.retention.ms (the pin), its release line may have the bug, and without the
        // broker's own dynamic values the cluster's defaults trigger a reset that cuts the retention to seven days.
        if (broker.isDynamic(RetentionReset.RETENTION_KEY)
                && RetentionReset.mayAffect(broker)
                && lostRetention(withClusterDefaults).isPresent()) {
            withClusterDefaults = withSevenDayRetention(withClusterDefaults);
        }
        // Start from the file alone. Take the other outcome's retention time if it is shorter than the file's, and its
        // size limit if it is smaller than the file's.
        Map<String, Optional<ConfigValue>> worseDefaults = new HashMap<>();
        if (RetentionReset.retainsShorterThan(withClusterDefaults, fileOnly)) {
            worseDefaults.put(
                    RetentionReset.RETENTION_KEY, withClusterDefaults.strongestValue(RetentionReset.RETENTION_KEY));
        }
        if (sizeLimit(withClusterDefaults) < sizeLimit(fileOnly)) {
            worseDefaults.put(RETENTION_BYTES, withClusterDefaults.strongestValue(RETENTION_BYTES));
        }
        // Gaining a cleanup policy ("delete" or "compact") removes records. If the file has one that the broker does
        // not use at present, the file's value stays as the worst case. If the file adds no policy, it is harmless, so
        // take the cluster's default, if there is one, which may add a policy.
        if (cleanupPolicies(broker).containsAll(cleanupPolicies(fileOnly))) {
            worseDefaults.put(
                    CLEANUP_POLICY, withClusterDefaults.valueFrom(Source.DYNAMIC_CLUSTER_DEFAULT, CLEANUP_POLICY));
        }
        return fileOnly.withEdits(Source.DYNAMIC_CLUSTER_DEFAULT, worseDefaults);
    }

    /** Returns a clause that says why the {@code used} settings delete records which the {@code configured} ones keep; empty if they do not. */
    static Optional<String> describeLoss(BrokerSettings configured, BrokerSettings used) {
        if (RetentionReset.retainsShorterThan(used, configured)) {
            return Optional.of("its retention falls from " + RetentionReset.describeRetention(configured) + " to "
                    + RetentionReset.describeRetention(used));
        }
        if (sizeLimit(used) < sizeLimit(configured)) {
            return Optional.of("its " + RETENTION_BYTES + " falls to " + sizeLimit(used));
        }
        return cleanupPolicies(configured).containsAll(cleanupPolicies(used))
                ? Optional.empty()
                : Optional.of("its " + CLEANUP_POLICY + " becomes " + String.join(",", cleanupPolicies(used)));
    }

    /** Returns the settings without the values that these keys have at one level. */
    public static BrokerSettings withoutValuesAt(BrokerSettings broker, Source level, Collection<String> keys) {
        Map<String, Optional<ConfigValue>> removals = new HashMap<>();
        keys.forEach(key -> removals.put(key, Optional.empty()));
        return broker.withEdits(level, removals);
    }

    /** Returns {@code log.retention.bytes}, or {@code Long.MAX_VALUE} if it is unlimited or unknown. */
    private static long sizeLimit(BrokerSettings broker) {
        return new EffectiveConfigs(key -> broker.strongestValue(key).map(ConfigValue::value))
                .limit(RETENTION_BYTES)
                .orElse(EffectiveConfigs.UNLIMITED);
    }

    private static List<String> cleanupPolicies(BrokerSettings broker) {
        return EffectiveConfigs.cleanupPolicies(
                broker.strongestValue(CLEANUP_POLICY).map(ConfigValue::value).orElse("delete"));
    }
}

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

/** The bugs by which a starting KRaft broker uses a shorter retention than its configs say. */
public final class StartHazards {
    /** The topic configs that decide which records are deleted. */
    public static final Set<String> RETENTION = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    private static final String BYTES = "log.retention.bytes";
    private static final String POLICY = "log.cleanup.policy";

    private StartHazards() {}

    public static boolean resetsRetention(KafkaVersion release) {
        return RetentionReset.affects(release.major(), release.minor(), release.patch());
    }

    /** The retention above seven days that a release with the {@link RetentionReset} loses. */
    public static Optional<Long> lostRetention(BrokerSettings broker) {
        Map<String, Long> lost = RetentionReset.lost(broker);
        return Optional.ofNullable(lost.get(RetentionReset.RETENTION))
                .filter(time -> !RetentionReset.hasShorterRetention(lost));
    }

    public static BrokerSettings withSevenDays(BrokerSettings broker) {
        ConfigValue week = new ConfigValue(String.valueOf(RetentionReset.SEVEN_DAYS), Source.DEFAULT);
        return broker.with(week.source(), Map.of(RetentionReset.RETENTION, Optional.of(week)));
    }

    /** A thread count, the broker's own or the cluster's, that puts its dynamic configs at risk at every start of this release. */
    public static Optional<ThreadCounts.Jump> certainRejection(BrokerSettings broker, ReleaseLine release) {
        return ThreadCounts.rejected(broker).stream()
                .filter(jump -> jump.isCheckedBy(release.major(), release.minor())
                        && ThreadCounts.affectsEveryStart(release.major(), release.minor()))
                .findFirst();
    }

    /**
     * The settings that delete most after a rejection. A broker applies its own values and the cluster's defaults in no fixed order,
     * and a rejected count also fails the second step. So it can lose both, or keep only the defaults if their counts are valid.
     */
    public static BrokerSettings afterRejection(BrokerSettings broker) {
        Set<String> keys = broker.values().keySet();
        BrokerSettings defaults = without(broker, Source.DYNAMIC_BROKER, keys);
        BrokerSettings file = without(defaults, Source.DYNAMIC_CLUSTER_DEFAULT, keys);
        if (!ThreadCounts.rejected(defaults).isEmpty()) {
            return file;
        }
        if (broker.isDynamic(RetentionReset.RETENTION)
                && RetentionReset.mayAffect(broker)
                && lostRetention(defaults).isPresent()) {
            defaults = withSevenDays(defaults); // the broker's own pin is gone
        }
        Map<String, Optional<ConfigValue>> worse = new HashMap<>();
        if (RetentionReset.keepsLess(defaults, file)) {
            worse.put(RetentionReset.RETENTION, defaults.strongest(RetentionReset.RETENTION));
        }
        if (sizeLimit(defaults) < sizeLimit(file)) {
            worse.put(BYTES, defaults.strongest(BYTES));
        }
        if (policies(broker).containsAll(policies(file))) {
            worse.put(POLICY, defaults.at(Source.DYNAMIC_CLUSTER_DEFAULT, POLICY));
        }
        return file.with(Source.DYNAMIC_CLUSTER_DEFAULT, worse);
    }

    public static BrokerSettings without(BrokerSettings broker, Source level, Collection<String> keys) {
        Map<String, Optional<ConfigValue>> removals = new HashMap<>();
        keys.forEach(key -> removals.put(key, Optional.empty()));
        return broker.with(level, removals);
    }

    private static long sizeLimit(BrokerSettings broker) {
        return broker.strongest(BYTES)
                .map(limit -> limit.value().strip())
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(Long.MAX_VALUE);
    }

    private static List<String> policies(BrokerSettings broker) {
        return List.of(broker.strongest(POLICY)
                .map(ConfigValue::value)
                .orElse("delete")
                .strip()
                .split("\\s*,\\s*", -1));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.ThreadCounts;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The bugs by which a starting KRaft broker uses a shorter retention than its configs say. */
public final class StartHazards {
    /** The topic configs that decide which records are deleted. */
    public static final Set<String> RETENTION = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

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

    /** A thread count for which this release is certain to reject the cluster's defaults. */
    public static Optional<ThreadCounts.Jump> certainRejection(BrokerSettings broker, ReleaseLine release) {
        return ThreadCounts.rejected(broker).stream()
                .filter(jump -> !jump.perBroker()
                        && ThreadCounts.risk(true, release.major(), release.minor()) == ThreadCounts.Risk.CERTAIN)
                .findFirst();
    }

    public static BrokerSettings withoutClusterDefaults(BrokerSettings broker) {
        Map<String, Optional<ConfigValue>> removals = new HashMap<>();
        broker.values().keySet().forEach(key -> removals.put(key, Optional.empty()));
        return broker.with(Source.DYNAMIC_CLUSTER_DEFAULT, removals);
    }
}

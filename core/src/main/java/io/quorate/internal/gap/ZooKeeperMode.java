// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import java.util.Map;

/**
 * Distinguishes a cluster that has no metadata quorum, because it uses ZooKeeper, from one that only does not report its quorum.
 *
 * <p>Restart checks and health checks ask before they judge the quorum. Otherwise they would treat the missing quorum of every ZooKeeper
 * cluster as something that could not be read. The durability plan asks before it judges the ZooKeeper ensemble.
 */
public final class ZooKeeperMode {
    /** The gap that health reports in place of the quorum's gap. No Kafka release can supply what is missing. */
    public static final Gap ZOOKEEPER_NOT_CHECKED =
            new Gap("quorum: ZooKeeper itself is not checked", Gap.Category.UNSUPPORTED, "the cluster uses ZooKeeper");

    private ZooKeeperMode() {}

    /**
     * Returns whether describing the quorum is unsupported and every broker that was read uses only ZooKeeper. The answer is false if no
     * broker's configs were read, and during a migration, when KRaft controllers may already be in charge.
     */
    public static boolean isKnownZooKeeperCluster(ClusterState state) {
        return hasOnlyZooKeeperBrokers(state)
                && state.brokerConfigs().orElse(Map.of()).values().stream().noneMatch(ZooKeeperMode::isMigrating);
    }

    /**
     * Like {@link #isKnownZooKeeperCluster}, but also true during a migration. Such a cluster has no quorum to grow. A service that only
     * withholds its quorum has no {@code zookeeper.connect}.
     */
    public static boolean hasOnlyZooKeeperBrokers(ClusterState state) {
        var brokers = state.brokerConfigs().orElse(Map.of()).values();
        return state.quorum().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED)
                && !brokers.isEmpty()
                && brokers.stream().allMatch(ZooKeeperMode::usesZooKeeper);
    }

    public static boolean usesZooKeeper(ConfigSet broker) {
        return !broker.value("zookeeper.connect").orElse("").isBlank()
                && broker.value("process.roles").orElse("").isBlank();
    }

    private static boolean isMigrating(ConfigSet broker) {
        return Boolean.parseBoolean(
                broker.value("zookeeper.metadata.migration.enable").orElse("false"));
    }
}

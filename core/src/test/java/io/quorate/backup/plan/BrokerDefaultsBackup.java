// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A backup with cluster defaults, and a target without them: KRaft brokers of Kafka 3.8, of which 1 and 2 have replicas. */
public record BrokerDefaultsBackup(ClusterBackup backup, RestoreTarget target) {
    /** Returns a backup with its target, in which only the brokers with a {@code log.retention.hours} could be read. */
    public static BrokerDefaultsBackup create(Map<String, String> defaults, Map<Integer, String> hoursByBroker) {
        SimulatedCluster cluster = new SimulatedCluster("one", 2);
        cluster.topics.put("orders", SimulatedCluster.SimulatedTopic.of(List.of(List.of(1, 2))));
        Map<Integer, ConfigSet> files = new HashMap<>();
        hoursByBroker.forEach((nodeId, hours) -> files.put(
                nodeId,
                new ConfigSet(Map.of(
                        "inter.broker.protocol.version", inFile("3.8-IV0"),
                        "process.roles", inFile("broker"),
                        "num.io.threads", inFile("8"),
                        "log.retention.hours", inFile(hours)))));
        ClusterState state = cluster.state().toBuilder()
                .brokerConfigs(Observed.present(files))
                .build();
        RestoreTarget target = new RestoreTarget(state, cluster.backup(), Map.of(), Map.of());
        Objects.requireNonNull(cluster.configs.get(ConfigScope.BROKER))
                .put(ConfigScope.EVERY_BROKER, new HashMap<>(defaults));
        return new BrokerDefaultsBackup(cluster.backup(), target);
    }

    /** Plans the restore. */
    public RestorePlan plan(RestoreOptions options) {
        return RestorePlanner.plan(backup, target, options);
    }

    private static ConfigValue inFile(String value) {
        return new ConfigValue(value, ConfigValue.Source.STATIC_BROKER);
    }
}

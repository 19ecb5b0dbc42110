// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.UpgradeSurvey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The observations from which Quorate plans a migration from ZooKeeper to KRaft.
 *
 * @param cluster the cluster state that the brokers report
 * @param signs the migration state that each node reports
 * @param settings the static settings of the brokers, by node id
 * @param obstacle the problem, if any, that prevents Quorate from starting, finalizing or rolling back the migration. For example, the
 *     {@link io.quorate.upgrade.lifecycle.BrokerLifecycle} that stops and starts the nodes might not support migrations, or ZooKeeper or
 *     the controller quorum might belong to another cluster
 * @param note the data of the {@code /migration} znode, if it exists
 */
public record MigrationSurvey(
        UpgradeSurvey cluster,
        MigrationSigns signs,
        Map<Integer, NodeSettings> settings,
        Optional<String> obstacle,
        Observed<Optional<String>> note) {
    /** Copies the settings. */
    public MigrationSurvey {
        settings = Map.copyOf(settings);
    }

    /** {@return the ids of the cluster's brokers in ascending order, including offline brokers that are assigned a replica} */
    public Set<Integer> brokerIds() {
        return brokerIds(cluster.state());
    }

    /**
     * Returns the cluster's brokers, including offline brokers that are assigned a replica.
     *
     * @param state the cluster state that the brokers report
     * @return node ids in ascending order
     */
    public static Set<Integer> brokerIds(ClusterState state) {
        Set<Integer> ids = new TreeSet<>();
        state.brokers().orElse(List.of()).forEach(broker -> ids.add(broker.nodeId()));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                for (int position = 0; position < topic.replicationFactor(index); position++) {
                    ids.add(topic.replica(index, position));
                }
            }
        }
        return ids;
    }
}

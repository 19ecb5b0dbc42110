// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A backup in which topic orders allows unclean elections, and a healthy target in which it does not. Both also have topic scratch. */
public record UncleanElectionBackup(ClusterBackup backup, RestoreTarget target) {
    /** Returns a new backup with its target. */
    public static UncleanElectionBackup create() {
        SimulatedCluster cluster = new SimulatedCluster("one", 1);
        cluster.topics.put("orders", SimulatedCluster.SimulatedTopic.of(List.of(List.of(1))));
        cluster.topics.put("scratch", SimulatedCluster.SimulatedTopic.of(List.of(List.of(1))));
        RestoreTarget target = new RestoreTarget(cluster.state(), cluster.backup(), Map.of(), Map.of());
        Objects.requireNonNull(cluster.configs.get(ConfigScope.TOPIC))
                .put("orders", new HashMap<>(Map.of("unclean.leader.election.enable", "true")));
        return new UncleanElectionBackup(cluster.backup(), target);
    }
}

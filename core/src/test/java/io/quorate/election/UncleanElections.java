// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Election plans for the tests of other packages. */
public final class UncleanElections {
    private UncleanElections() {}

    /** Each partition is the only one of its topic, is offline, and has a commit of one group. */
    public static ElectionPlan of(Map<TopicPartition, Long> commits) {
        return of("billing", commits);
    }

    public static ElectionPlan of(String groupId, Map<TopicPartition, Long> commits) {
        Partition offline =
                Partition.builder(0).replicas(List.of(4, 2)).elr(List.of(4)).build();
        Topic[] topics = commits.keySet().stream()
                .map(name -> Clusters.topic(name.topic(), offline))
                .toArray(Topic[]::new);
        Map<TopicPartition, Long> sizes = new HashMap<>(commits);
        sizes.replaceAll((name, commit) -> 9L);
        ClusterState state = Clusters.healthy(3, 1, topics).toBuilder()
                .reassignments(Observed.present(List.of()))
                .logDirs(Observed.present(
                        Map.of(2, List.of(new LogDir("/data", Optional.empty(), Optional.empty(), sizes)))))
                .build();
        return new UncleanPlanning(state, Map.of(), Map.of())
                .plan(List.copyOf(commits.keySet()), List.of(), chosen -> Observed.present(Map.of(groupId, commits)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReplicaSelectionTest {
    private static final long GIB = 1L << 30;

    @Test
    void whatCannotBeDoneIsNamedAndTheRestIsPlanned() {
        ClusterState state = States.cluster(1, 2, 3);
        for (String topic : List.of("fits", "large", "small", "strict")) {
            state = States.withTopic(state, topic, List.of(1));
        }
        state = States.withMinIsr(state, "strict", 3, io.quorate.cluster.ConfigValue.Source.DYNAMIC_TOPIC);
        for (int node : List.of(1, 2, 3)) {
            state = States.withLogDirs(state, node, States.dir("/data", 10 * GIB));
        }
        state = States.withSize(state, new TopicPartition("large", 0), 1, 100 * GIB);

        ReplicaSelection.Selected selected =
                select(state, Map.of("fits", 3, "large", 2, "small", 2, "strict", 2, "gone", 2, "wide", 4));

        assertThat(selected.plan().orElseThrow().moves())
                .extracting(move -> move.partition().topic())
                .containsExactlyInAnyOrder("fits", "small");
        assertThat(selected.refused()).containsOnlyKeys("large", "strict", "gone", "wide");
        assertThat(Objects.requireNonNull(selected.refused().get("large")).message())
                .contains("too little free space");
        assertThat(Objects.requireNonNull(selected.refused().get("strict")).message())
                .contains("min.insync.replicas is 3");
    }

    @Test
    void whereNothingFitsNotEachTopicIsTried() {
        ClusterState state = States.cluster(1, 2);
        Map<String, Integer> wanted = new HashMap<>();
        for (int index = 0; index < 300; index++) {
            state = States.withTopic(state, "t" + index, List.of(1));
            state = States.withSize(state, new TopicPartition("t" + index, 0), 1, GIB);
            wanted.put("t" + index, 2);
        }
        state = States.withLogDirs(state, 2, States.dir("/data", 1));

        ReplicaSelection.Selected selected = select(state, wanted);

        assertThat(selected.plan()).isEmpty();
        assertThat(selected.refused()).hasSize(300);
    }

    private static ReplicaSelection.Selected select(ClusterState state, Map<String, Integer> wanted) {
        return ReplicaSelection.select(
                wanted,
                factors -> ReassignmentPlanner.plan(
                        state, ReassignmentRequest.of(new ReassignmentGoal.ChangeReplicationFactor(0, factors))));
    }
}

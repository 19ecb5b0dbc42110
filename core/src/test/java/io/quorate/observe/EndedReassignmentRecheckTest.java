// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class EndedReassignmentRecheckTest {
    @Test
    void aMoveThatEndedDuringTheObservationAddsNoReplicaAndNeitherDoesOneThatBegan() {
        ClusterState torn = state(orders(List.of(1, 3, 2), List.of(1, 2)));

        Topic found = EndedReassignmentRecheck.resolve(torn, names -> orders(List.of(1, 3), List.of(1, 3, 2)))
                .topic("orders")
                .orElseThrow();

        assertThat(found.partitions()).map(Partition::replicas).containsExactly(List.of(1, 3), List.of(1, 2));
    }

    @Test
    void aListedReassignmentAndAnOfflineReplicaCostNoRequest() {
        var moving = new OngoingReassignment(new TopicPartition("orders", 0), List.of(1, 3, 2), List.of(3), List.of(2));
        ClusterState state = state(orders(List.of(1, 3, 2), List.of(1, 4)), moving);

        assertThat(EndedReassignmentRecheck.resolve(state, names -> {
                    throw new AssertionError(names);
                }))
                .isSameAs(state);
    }

    private static ClusterState state(Map<String, Topic> topics, OngoingReassignment... moving) {
        return ClusterState.builder("cluster", Instant.EPOCH)
                .brokers(Observed.present(Stream.of(1, 2, 3)
                        .map(id -> new Broker(id, new Endpoint("kafka", 9092), null, false))
                        .toList()))
                .topics(Observed.present(topics))
                .reassignments(Observed.present(List.of(moving)))
                .build();
    }

    private static Map<String, Topic> orders(List<Integer> first, List<Integer> second) {
        return Map.of(
                "orders",
                Topic.builder("orders")
                        .partition(partition(0, first))
                        .partition(partition(1, second))
                        .build());
    }

    /** Only brokers 1 and 2 are in sync. */
    private static Partition partition(int index, List<Integer> replicas) {
        return Partition.builder(index)
                .replicas(replicas)
                .leader(1)
                .isr(replicas.stream().filter(id -> id < 3).toList())
                .build();
    }
}

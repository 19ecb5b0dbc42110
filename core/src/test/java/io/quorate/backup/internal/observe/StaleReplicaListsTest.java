// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.time.internal.ManualTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The controller has completed a move from [1, 2] to [1, 3], and lists no reassignment. */
class StaleReplicaListsTest {
    private static final Topic STALE = topic(List.of(1, 3, 2), List.of(1, 2));

    private int reads;

    @Test
    void waitsForABrokerThatStillListsTheOldReplicas() {
        assertThat(resolve(4, topic(List.of(1, 3), List.of(1, 3)), 1, 2, 3)).containsExactly(1, 3);
        assertThat(reads).isEqualTo(5);
    }

    @Test
    void keepsAReplicaThatOnlyLags() {
        assertThat(resolve(0, STALE, 1, 2, 3)).containsExactly(1, 3, 2);
    }

    @Test
    void stopsWhenTheReplicaHasCaughtUp() {
        assertThat(resolve(1, topic(List.of(1, 3, 2), List.of(1, 2, 3)), 1, 2, 3))
                .containsExactly(1, 3, 2);
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void doesNotWaitForAReplicaWhoseBrokerIsDown() {
        assertThat(resolve(0, STALE, 1, 2)).containsExactly(1, 3, 2);
        assertThat(reads).isEqualTo(1);
    }

    private List<Integer> resolve(int staleReads, Topic later, Integer... online) {
        ClusterState state = ClusterState.builder("cluster", Instant.EPOCH)
                .brokers(Observed.present(Stream.of(online)
                        .map(id -> new Broker(id, new Endpoint("localhost", 9000 + id), null, false))
                        .toList()))
                .topics(Observed.present(Map.of("moved", STALE)))
                .reassignments(Observed.present(List.of()))
                .build();
        return StaleReplicaLists.resolve(
                        state,
                        names -> Map.of("moved", reads++ < staleReads ? STALE : later),
                        ManualTime.startingAt(Instant.EPOCH))
                .topic("moved")
                .orElseThrow()
                .partition(0)
                .replicas();
    }

    private static Topic topic(List<Integer> replicas, List<Integer> isr) {
        return Topic.builder("moved")
                .partition(Partition.builder(0)
                        .leader(1)
                        .replicas(replicas)
                        .isr(isr)
                        .build())
                .build();
    }
}

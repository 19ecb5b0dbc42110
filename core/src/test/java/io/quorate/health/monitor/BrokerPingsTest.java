// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerPingsTest {
    private static final List<Integer> LEADERS = List.of(1, 2, 3, 4, 5, 6, 7, 8);

    @Test
    void eachMonitorKeepsToThreeLeadersInAsManyRacksAsPossible() {
        for (int racks : List.of(1, 2, 3, 4)) {
            Set<Integer> ofAllMonitors = new HashSet<>();
            for (long seed = 0; seed < 50; seed++) {
                Set<Integer> chosen = BrokerPings.chooseLeadersToPing(state(racks, LEADERS), seed);
                List<Integer> fewer = LEADERS.stream()
                        .filter(id -> id > 4 || chosen.contains(id))
                        .toList();

                assertThat(chosen).hasSize(3).isEqualTo(BrokerPings.chooseLeadersToPing(state(racks, fewer), seed));
                assertThat(chosen.stream().map(id -> id % racks).distinct()).hasSize(Math.min(3, racks));
                ofAllMonitors.addAll(chosen);
            }
            assertThat(ofAllMonitors).hasSameElementsAs(LEADERS);
        }
    }

    @Test
    void aFollowerIsNotPinged() {
        assertThat(BrokerPings.chooseLeadersToPing(state(3, List.of(1)), 0)).containsExactly(1);
    }

    /** Broker 9 follows every partition. */
    private static ClusterState state(int racks, List<Integer> leaders) {
        Topic[] topics = leaders.stream()
                .map(id -> Clusters.topic("led-by-" + id, Clusters.partition(0, List.of(id, 9), List.of(id, 9))))
                .toArray(Topic[]::new);
        return Clusters.healthy(9, 1, topics).toBuilder()
                .brokers(Observed.present(IntStream.rangeClosed(1, 9)
                        .mapToObj(id -> new Broker(id, Clusters.broker(id).endpoint(), "rack-" + (id % racks), false))
                        .toList()))
                .build();
    }
}

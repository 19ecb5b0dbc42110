// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import static io.quorate.cluster.Clusters.broker;
import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.partition;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ClusterTextTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    @Test
    void tellsWhatIsThereAndWhatIsWrong() {
        ClusterState state = Clusters.healthy(
                        3,
                        2,
                        Clusters.topic(
                                "orders",
                                partition(0, List.of(1, 2, 3), List.of(1, 2, 3)),
                                partition(1, List.of(1, 2, 3), List.of(1, 2)),
                                partition(2, List.of(1, 2, 3), List.of(1)),
                                partition(3, List.of(3), List.of())))
                .toBuilder()
                .brokers(Observed.present(
                        List.of(broker(1), broker(2), new Broker(3, new Endpoint("localhost", 1), "b", true))))
                .reassignments(Observed.present(
                        List.of(new OngoingReassignment(ORDERS_0, List.of(1, 2, 3), List.of(3), List.of()))))
                .logDirs(Observed.of(
                        Map.of(
                                1,
                                List.of(new LogDir(
                                        "/data", Optional.empty(), Optional.empty(), Map.of(ORDERS_0, 1536L)))),
                        List.of(gap("log dirs of broker 2"))))
                .build();

        assertThat(state.describe()).isEqualTo("""
                        Cluster cluster at 2026-11-20T12:00:00Z
                          brokers: 2 online (1, 2), fenced (3), racks (b, none)
                          controllers: 3 voters (1, 2, 3), leader 1
                          topics: 1 topic, 4 partitions, 10 replicas; 1 without a leader (orders-3); 1 under min.insync.replicas \
                        (orders-2); 1 under-replicated (orders-1)
                          topic configs: for 1 topic
                          reassignments: 1 in progress (orders-0)
                          log dirs: 1 on 1 broker with 1.5 KiB
                            could not read log dirs of broker 2: UNREACHABLE (TimeoutException: no answer)""");
    }

    @Test
    void saysNothingOfWhatNobodyAskedFor() {
        assertThat(ClusterState.builder("empty", Clusters.NOW).build().describe())
                .isEqualTo("Cluster empty at 2026-11-20T12:00:00Z");
    }
}

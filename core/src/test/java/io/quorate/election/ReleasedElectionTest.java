// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.result.ReleasedTicket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The released ticket of an unclean election. */
class ReleasedElectionTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void theTicketCoversLogsThatHaveGrownButNoOtherLeader() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("election");

        ticket.assertIsOf(electing(3, 900));
        electing(3, 1000).requireSameAs(ticket.json());
        ticket.assertRefuses(electing(2, 900), "leader of orders-0");
    }

    private static ElectionPlan electing(int leader, long logSize) {
        Topic orders = Topic.builder("orders")
                .id(new Uuid(7, 1))
                .partition(Partition.builder(0)
                        .replicas(List.of(4, 2, 3))
                        .elr(List.of(4))
                        .build())
                .build();
        List<LogDir> logDirs =
                List.of(new LogDir("/data", Optional.empty(), Optional.empty(), false, Map.of(ORDERS, logSize)));
        ClusterState state = Clusters.healthy(3, 1, orders).toBuilder()
                .reassignments(Observed.present(List.of()))
                .logDirs(Observed.present(Map.of(2, logDirs, 3, logDirs)))
                .build();
        return new UncleanPlanning(state, Map.of(ORDERS, leader), Map.of())
                .plan(List.of(ORDERS), List.of(), _ -> Observed.present(Map.of("billing", Map.of(ORDERS, 100L))));
    }
}

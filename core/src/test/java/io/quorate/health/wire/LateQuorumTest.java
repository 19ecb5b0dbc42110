// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.health.bench.WireCluster;
import io.quorate.observe.ClusterObserver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.junit.jupiter.api.Test;

/** The quorum is requested after the topics have arrived, so a late response always makes an observation read the ISRs again. */
class LateQuorumTest {
    /** The client may send each of these calls to a slow broker, so each can add to the wait. */
    @Test
    void theSecondReadAddsOnlyTheBrokersTheTopicsAndTheReassignments() throws IOException {
        List<String> calls = new CopyOnWriteArrayList<>();
        try (WireCluster wire = new WireCluster(1, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            wire.answerWith((_, request) -> {
                if (request instanceof DescribeQuorumRequestData) {
                    CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(2500, TimeUnit.MILLISECONDS))
                            .join();
                }
                return Optional.empty();
            });

            ClusterState state =
                    ClusterObserver.using(WatchedCalls.of(admin, calls::add)).observe();

            assertThat(state.reassignments().isComplete()).isTrue();
        }
        assertThat(calls)
                .hasSizeLessThanOrEqualTo(16)
                .endsWith(
                        "describeMetadataQuorum",
                        "listPartitionReassignments",
                        "describeCluster",
                        "describeTopics",
                        "listPartitionReassignments");
    }
}

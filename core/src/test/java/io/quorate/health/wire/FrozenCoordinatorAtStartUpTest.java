// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.bench.WireCluster;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.position.AddedPartitions;
import io.quorate.internal.position.GrowthMoves;
import io.quorate.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.junit.jupiter.api.Test;

class FrozenCoordinatorAtStartUpTest {
    private static final AddedPartitions GROWTH = new AddedPartitions("topic-00000", 1, 2);

    @Test
    void theGroupsGetNoMoreThanTheTimeThatIsLeft() throws IOException {
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        try (WireCluster wire = new WireCluster(1, 2)) {
            wire.answerWith((_, request) -> {
                if (request instanceof ListGroupsRequestData) {
                    var _ = thawed.join();
                }
                return Optional.empty();
            });
            Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
            try {
                Duration callTimeout = Duration.ofSeconds(10);
                AdminCalls calls = new AdminCalls(admin, callTimeout).within(Duration.ofSeconds(1));
                long start = System.nanoTime();

                var moves = GrowthMoves.makeAtStartUp(calls, Time.system(), List.of(GROWTH));

                assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(callTimeout);
                assertThat(moves.values()).singleElement().satisfies(ofTopic -> {
                    assertThat(ofTopic.moved()).isEmpty();
                    assertThat(ofTopic.unread()).isNotEmpty();
                });
            } finally {
                thawed.complete(true);
                admin.close(Duration.ZERO);
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.time.internal.ManualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** A start may wait for the claims of a dead process, and the clients must not reach another cluster meanwhile. */
class PinnedStartTest {
    @Test
    void aMoveIsPinnedBeforeItTakesItsFirstClaim() {
        ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1)));
        List<String> calls = new CopyOnWriteArrayList<>();
        ClusterGateway recording = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.invoke(cluster, arguments);
                });

        var _ = ReassignmentExecutor.builder(recording, cluster.throttles)
                .time(ManualTime.startingAt(Instant.EPOCH))
                .build()
                .start(Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(2))))
                .await(Duration.ofMinutes(1));

        assertThat(calls).containsSubsequence("pinTo", "claim");
        assertThat(calls.indexOf("pinTo")).isLessThan(calls.indexOf("claim"));
    }
}

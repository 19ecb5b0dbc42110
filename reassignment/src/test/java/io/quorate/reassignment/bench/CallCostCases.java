// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

/** Keeps jobs about one name independent of the cluster's size. {@link CostBenchmark} has the figures of a large one. */
public abstract class CallCostCases {
    protected abstract TestCluster cluster();

    @Test
    void smallJobsCostNoMoreBesideTenTimesAsManyTopicsAndGroups() throws Exception {
        // Long names make a listing stand out. Broker 3 has no part in the move.
        IntFunction<NewTopic> topic = number -> new NewTopic("x".repeat(200) + number, Map.of(0, List.of(3)));
        try (CallCosts costs = new CallCosts(cluster())) {
            costs.grow(0, 10, topic);
            var small = costs.smallJobs();
            costs.grow(10, 100, topic);
            var large = costs.smallJobs();
            costs.deleteAll();

            assertThat(small)
                    .allSatisfy((job, bytes) -> assertThat(
                                    Objects.requireNonNull(large.get(job)).ours())
                            .as(job)
                            .isBetween(1L, bytes.ours() * 12 / 10));
        }
    }
}

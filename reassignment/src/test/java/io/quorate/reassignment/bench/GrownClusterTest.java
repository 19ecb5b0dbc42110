// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.bench.GrownCluster.OldTopics;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The balance that {@link GrowthBenchmark} measures, on other seeds. */
@Tag("sweep")
class GrownClusterTest {
    private static final int CLUSTERS = 15;

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void oneRebalanceSpreadsBusyTopicsWithoutKnowingTheirTraffic(int racks) {
        double[] hottest = new double[CLUSTERS];
        for (int i = 0; i < CLUSTERS; i++) {
            GrownCluster cluster = new GrownCluster(OldTopics.BUSY, racks, 100 + i);
            ReassignmentPlan plan = GrownCluster.plan(cluster.map, ReassignmentGoal.rebalance());
            hottest[i] = cluster.hottest(plan.after());

            assertThat(plan.describe()).doesNotContain("concentrated");
            assertThat(GrownCluster.plan(plan.after(), ReassignmentGoal.rebalance())
                            .moves())
                    .isEmpty();
        }
        Arrays.sort(hottest);
        // The median, because a busy topic with 1.5 replicas a broker cannot be even.
        assertThat(hottest[CLUSTERS / 2]).isLessThanOrEqualTo(1.05);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void anEvenClusterCopiesAtMostTwoPercent(int racks) {
        assertThat(IntStream.range(100, 1000)
                        .mapToObj(seed -> new GrownCluster(OldTopics.NONE, racks, seed))
                        .filter(GrownCluster::isEven)
                        .limit(CLUSTERS)
                        .map(cluster -> GrownCluster.percentCopied(
                                GrownCluster.plan(cluster.map, ReassignmentGoal.rebalance()))))
                .hasSize(CLUSTERS)
                .allMatch(percent -> percent <= 2);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import static io.quorate.reassignment.bench.LoadBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.bench.BusyCluster.Shape;
import io.quorate.reassignment.bench.LoadBenchmark.Operation;
import io.quorate.reassignment.bench.LoadBenchmark.Planner;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The balance that the load benchmark measures, on other seeds and without its largest shape. */
@Tag("sweep")
class LoadBalanceTest {
    private static final List<Shape> SHAPES =
            List.of(Shape.THREE_TO_FOUR, Shape.SIX_TO_NINE, Shape.TWELVE_TO_FIFTEEN, Shape.UNEQUAL);

    @ParameterizedTest
    @EnumSource
    void spreadingTopicsBalancesTrafficWithoutRates(Operation operation) {
        List<LoadScore> scores = scores(operation, Planner.DEFAULT);

        assertThat(median(scores, LoadScore::bytesOut)).isLessThan(1.20);
        assertThat(median(scores, LoadScore::oneBrokerDown)).isLessThan(1.55);
        assertThat(median(scores, LoadScore::disk)).isLessThan(1.05);
        assertThat(median(scores, LoadScore::newBrokers)).isGreaterThan(0.90);
    }

    @ParameterizedTest
    @EnumSource
    void ratesBalanceItWithinAFewPercent(Operation operation) {
        List<LoadScore> scores = scores(operation, Planner.WITH_RATES);

        assertThat(median(scores, LoadScore::bytesOut)).isLessThan(1.06);
        assertThat(median(scores, LoadScore::bytesIn)).isLessThan(1.05);
        assertThat(median(scores, LoadScore::disk)).isLessThan(1.05);
        assertThat(median(scores, LoadScore::newBrokers)).isGreaterThan(0.95);
    }

    @Test
    void trafficOnlyCopiesFarLess() {
        List<LoadScore> scores = scores(Operation.ADD, Planner.TRAFFIC_ONLY);

        assertThat(median(scores, LoadScore::bytesOut)).isLessThan(1.05);
        assertThat(median(scores, LoadScore::percentCopied)).isLessThan(12);
    }

    @Test
    void aClusterTooLargeForManyPassesIsBalancedToo() {
        ReplicaMap cluster = BenchCase.ADD_QUARTER.cluster(100_000);

        ReassignmentPlan plan = BenchCase.ADD_QUARTER.plan(cluster, 100_000);

        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
        assertThat(plan.bound().gap()).isLessThan(plan.bound().moves() / 100);
        assertThat(plan.describe()).doesNotContain("concentrated");
        List<BrokerLoad> loads = plan.after().loads();
        double bytes = loads.stream().mapToLong(BrokerLoad::bytes).average().orElseThrow();
        assertThat(loads).allSatisfy(load -> {
            assertThat(load.replicas()).isBetween(1_200, 1_230);
            assertThat(load.leaders()).isBetween(430, 460);
            assertThat(load.bytes() / bytes).isBetween(0.85, 1.1);
        });
    }

    private static List<LoadScore> scores(Operation operation, Planner planner) {
        return operation.clusters(SHAPES, 100).stream()
                .map(cluster -> {
                    ReassignmentPlan plan =
                            ReassignmentPlanner.plan("", cluster.map, operation.request(planner, cluster));
                    assertThat(PlanVerifier.verify(plan, cluster.map).findings())
                            .isEmpty();
                    return new LoadScore(cluster, plan.after());
                })
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.Plans;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.TrafficRates;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LoadReportTest {
    private static final ReplicaMap CLUSTER = Plans.map(3, 0, new int[][] {{0, 1}, {0, 1}});
    private static final TrafficRates RATES = TrafficRates.of(Map.of(
            new TopicPartition("t", 0), new TrafficRates.Rate(100, 300),
            new TopicPartition("t", 1), new TrafficRates.Rate(10, 20)));
    private static final ReassignmentGoal GOAL =
            ReassignmentGoal.explicitTarget(new TargetReplicas("t", 0, List.of(2, 1), List.of()));

    @Test
    void trafficIncludesReplicationAndFollowsTheLeader() {
        ReassignmentReport report = report(ReassignmentRequest.builder(GOAL).traffic(RATES));

        assertThat(report.describe().replaceAll(" +", " "))
                .contains(
                        "0 no rack 110 B/s -> 10 B/s 430 B/s -> 30 B/s",
                        "1 no rack 110 B/s -> 110 B/s 0 B/s -> 0 B/s",
                        "2 no rack 0 B/s -> 100 B/s 0 B/s -> 400 B/s");
        assertThat(report.html())
                .contains("Bytes in per broker", "Broker 0: 430 B/s → 30 B/s", "bytes out before", "+400 B/s");
    }

    @Test
    void withoutRatesNoTrafficIsShown() {
        ReassignmentReport report = report(ReassignmentRequest.builder(GOAL));

        assertThat(report.describe()).contains("disk").doesNotContain("bytes out");
        assertThat(report.html()).doesNotContain("Bytes out", "bytes out before");
    }

    @Test
    void aPlanThatCopiesDataComesWithAdvice() {
        ReassignmentReport report = report(ReassignmentRequest.builder(GOAL));

        assertThat(report.describe()).containsSubsequence("Copying", "throttle");
        assertThat(report.html()).containsSubsequence("<h2>Copying</h2>", "throttle");
    }

    @Test
    void theBoundSaysWhichBalanceItIsFor() {
        Optimum totals = new Optimum(false, 5, 4, PlacementStrategy.TOTALS_ONLY);
        Optimum spread = new Optimum(false, 5, 4, PlacementStrategy.SPREAD_TOPICS);
        Optimum traffic = new Optimum(true, 5, 0, PlacementStrategy.TRAFFIC_ONLY);

        assertThat(totals.describe()).contains("same balance of replicas moves fewer than 4");
        assertThat(spread.describe()).contains("same spread of topics and load moves fewer than 4");
        assertThat(traffic.describe()).startsWith("No lower bound is known").contains("balance of traffic");
        assertThat(List.of(totals, spread, traffic))
                .filteredOn(Optimum::fallsShort)
                .containsExactly(totals);
    }

    private static ReassignmentReport report(ReassignmentRequest.Builder request) {
        return ReassignmentReport.of(ReassignmentPlanner.plan("", CLUSTER, request.build()));
    }
}

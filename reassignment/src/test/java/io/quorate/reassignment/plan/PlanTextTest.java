// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PlanTextTest {
    @Test
    void tellsHowMuchMovesAndWhy() {
        ReplicaMap map = Clusters.of("0/0/1", 0, 2);
        ReassignmentPlan plan = Clusters.plan(map, new ReassignmentGoal.AddBrokers(Set.of(2)));

        assertThat(plan.describe())
                .startsWith(
                        "The plan changes 1 of 3 partitions. 1 replica to copy, 1 B; the lower bound for this balance is"
                                + " 1 replica and 1 B.\n  t-")
                .contains("[0] -> [2] (new broker)");
        assertThat(PlanVerifier.verify(plan, map).describe()).isEqualTo("The plan is valid.");
        assertThat(PlanVerifier.verify(plan, plan.after()).describe())
                .startsWith("The plan failed verification:\n- t-");
    }

    @Test
    void showsNoMoreThanAPersonReads() {
        ReplicaMap map = Clusters.of("0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0/0", 0, 1);

        assertThat(Clusters.plan(map, new ReassignmentGoal.Decommission(Set.of(0)))
                        .describe()
                        .lines())
                .filteredOn(line -> line.startsWith("  "))
                .contains("  and 5 more");
    }

    @Test
    void saysWhichBalanceTheBoundIsFor() {
        ReplicaMap map = Clusters.of("0,1 / 0,1 / 0,1", 0, 2);
        TrafficRates rates = TrafficRates.of(
                Map.of(map.name(0), new TrafficRates.Rate(1e6, 0), map.name(1), new TrafficRates.Rate(1e6, 0)));
        Map<ReassignmentRequest.Builder, String> balances = Map.of(
                Clusters.byTotals(ReassignmentGoal.rebalance()),
                        "only the brokers' replica counts, not topics or traffic.",
                Clusters.byTotals(ReassignmentGoal.rebalance()).traffic(rates), "this request does not balance traffic",
                ReassignmentRequest.builder(ReassignmentGoal.rebalance()).weight(BalanceWeight.BYTES),
                        "and the brokers' disk usage.",
                ReassignmentRequest.builder(ReassignmentGoal.rebalance())
                                .traffic(rates)
                                .strategy(PlacementStrategy.TRAFFIC_ONLY),
                        "balances traffic, not topics or disk usage.",
                ReassignmentRequest.builder(ReassignmentGoal.balanceLeaders()),
                        "each topic's leaders, and the brokers' leader counts.",
                ReassignmentRequest.builder(ReassignmentGoal.evacuateLeadership(0)), "each topic's leaders",
                ReassignmentRequest.builder(ReassignmentGoal.decommission(0)), "as far as the required moves allow.");

        balances.forEach((request, text) ->
                assertThat(Clusters.plan(map, request.build()).describe()).contains(text));
        assertThat(Clusters.plan(map, ReassignmentGoal.explicitTarget(TargetReplicas.of("t", 0, List.of(2, 1))))
                        .describe())
                .contains("Load before and after")
                .doesNotContain("The plan balances");
    }

    @Test
    void suggestsAThrottleThatOutrunsTheProducers() {
        ReplicaMap map = new ReplicaMapBuilder(IntStream.range(0, 30)
                        .mapToObj(id -> PlacementBroker.available(id, null))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(1_000_000_000_000L, 29)
                .build();
        TrafficRates rates = TrafficRates.of(Map.of(map.name(0), new TrafficRates.Rate(40e6, 0)));

        assertThat(Clusters.plan(
                                map,
                                ReassignmentRequest.builder(ReassignmentGoal.replaceBroker(29, 28))
                                        .traffic(rates)
                                        .build())
                        .describe())
                .contains(
                        "At 60 MB/s, the busiest broker needs about 13 h 54 min",
                        "(up to 38.1 MiB/s on one broker)",
                        "29    1 -> 0",
                        "and 6 more with smaller changes");
    }

    @Test
    void saysWhyNothingIsDone() {
        ReplicaMap map = Clusters.of("0/1", 0, 1);

        assertThat(Clusters.plan(map, new ReassignmentGoal.Rebalance()).describe())
                .isEqualTo(
                        "Nothing to do. No move that the request allows brings the brokers noticeably closer to their shares.");
        assertThat(Clusters.plan(map, new ReassignmentGoal.Decommission(Set.of(7)))
                        .describe())
                .startsWith("There is no valid plan:\n  Broker 7");
    }
}

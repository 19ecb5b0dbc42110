// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class PlanTextTest {
    @Test
    void tellsHowMuchMovesAndWhy() {
        ReplicaMap map = Clusters.of("0/0/1", 0, 2);
        ReassignmentPlan plan = Clusters.plan(map, new ReassignmentGoal.AddBrokers(Set.of(2)));

        assertThat(plan.describe())
                .startsWith(
                        "1 of 3 partitions change. 1 replicas to copy, 1 B; no plan for the same balance copies fewer than 1"
                                + " and 1 B.\n  t-")
                .contains("[0] -> [2] (new broker)");
        assertThat(plan.verify(map).describe()).isEqualTo("The plan holds.");
        assertThat(plan.verify(plan.after()).describe()).startsWith("The plan does not hold:\n- t-");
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

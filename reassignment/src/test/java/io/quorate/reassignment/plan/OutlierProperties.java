// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** The counterpart of the property of the same name in core, for the plans of this module. */
class OutlierProperties {
    @Property(tries = 50)
    void aTopicThatLosesMoreReplicasThanTheRestIsShown(@ForAll @IntRange(max = 59) int place) {
        ClusterState state = States.cluster(1, 2, 3, 4, 5);
        List<TargetReplicas> targets = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            state = States.withTopic(state, "t" + (100 + i), i == place ? List.of(1, 2, 3, 4, 5) : List.of(1, 2, 3, 4));
            targets.add(TargetReplicas.of("t" + (100 + i), 0, List.of(1, 2, 3)));
        }
        String outlier = "t" + (100 + place);

        assertThat(ReassignmentPlanner.plan(state, ReassignmentRequest.of(new ReassignmentGoal.ExplicitTarget(targets)))
                        .describe())
                .contains(outlier + " go from 5 to 3 replicas");
        assertThat(DurabilityPlanner.targeting(
                                DurabilityPolicy.builder().exactly().build())
                        .plan(state)
                        .describe())
                .contains(outlier + " from 5 to 3");
    }
}

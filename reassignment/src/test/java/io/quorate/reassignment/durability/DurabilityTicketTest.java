// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.JsonEdits;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.TopicVisibility;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DurabilityTicketTest {
    private static final ClusterState CLUSTER = withTopic(cluster(1, 2, 3), "orders", List.of(1));
    private static final String TICKET = DurabilityPlanner.targeting(
                    DurabilityPolicy.builder().controllers(1).build())
            .plan(withTopic(CLUSTER, "scratch", List.of(1)))
            .toJson();

    @Test
    void survivesADeletedTopicButNotOneThatWasMovedOrHidden() {
        restore(TICKET, CLUSTER);

        assertThatThrownBy(() -> restore(TICKET, withTopic(CLUSTER, "scratch", List.of(2))))
                .hasMessageContaining("replicas of scratch-0");
        assertThatThrownBy(() -> restore(
                        TICKET,
                        CLUSTER.toBuilder()
                                .topicVisibility(TopicVisibility.partial(Set.of("scratch")))
                                .build()))
                .hasMessageContaining("replicas of scratch-0");
    }

    @Test
    void anEditOfAnyFieldThatARunReadsIsRefused() {
        assertThat(JsonEdits.unnoticed(TICKET, json -> restore(json, CLUSTER)))
                .containsOnly("steps", "advice", "typedProblems", "checksums");
    }

    private static void restore(String json, ClusterState state) {
        DurabilityPlanner.following(json).plan(state).requireSameAs(json);
    }
}

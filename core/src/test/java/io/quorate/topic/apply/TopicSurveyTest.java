// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicSurveyTest {
    private static final ClusterState GROWING = Clusters.reassigning(
            Clusters.healthy(3, 2, Clusters.topic("orders", Clusters.partition(0, List.of(1, 2, 3), List.of(1, 2)))),
            "orders",
            0,
            List.of(1, 2, 3));

    @Test
    void aReplicaThatIsBeingAddedIsNotMissing() {
        assertThat(TopicSurvey.partitions(GROWING, PartitionCondition.UNDER_REPLICATED))
                .isEqualTo(Observed.present(List.of()));
        assertThat(TopicSurvey.table(GROWING, GROWING.topic("orders").orElseThrow()))
                .containsIgnoringWhitespaces("min.insync.replicas=2", "0 1 1,2,3 1,2 - 1,2,3");
    }

    @Test
    void whatCouldNotBeSeenIsNotReportedAsFine() {
        ClusterState blind = GROWING.toBuilder()
                .topicConfigs(Observed.unavailable(Clusters.gap("configs")))
                .build();
        ClusterState hidden =
                GROWING.toBuilder().topicVisibility(Clusters.hidden()).build();
        ClusterState managed = Clusters.healthy(1, 1, Clusters.withoutReplicas("orders"));

        assertThat(TopicSurvey.partitions(blind, PartitionCondition.UNDER_MIN_ISR)
                        .isComplete())
                .isFalse();
        assertThat(TopicSurvey.partitions(hidden, PartitionCondition.UNAVAILABLE)
                        .isComplete())
                .isFalse();
        assertThat(TopicSurvey.partitions(managed, PartitionCondition.UNDER_MIN_ISR)
                        .value())
                .isEmpty();
        assertThat(TopicSurvey.sizes(managed).value()).isEmpty();
    }
}

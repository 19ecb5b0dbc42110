// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnreportedTopicsTest {
    private final ClusterState bare = Clusters.healthy(3, 2, Clusters.withoutReplicas("orders"));
    private final ClusterState whole =
            Clusters.healthy(3, 2, Clusters.topic("orders", Clusters.partition(0, List.of(1, 2, 3), List.of(1, 2, 3))));

    @Test
    void anExportOmitsAnUnreportedReplicationFactor() {
        for (ExistingTopics export : List.of(
                ExistingTopics.of(bare),
                ExistingTopics.of(ClusterBackup.of(bare, Observed.present(Map.of())), Map.of()))) {
            assertThat(export.policies().policies().getFirst().replicationFactor())
                    .isEmpty();
            assertThat(export.leftOut()).anyMatch(line -> line.contains("replica lists"));
            assertThat(export.policies().validate(bare).isAsDeclared()).isTrue();
        }
    }

    @Test
    void whatIsUnreportedIsNeitherChangedNorTakenAsDeclared() {
        TopicPolicies policies = TopicPolicies.builder()
                .rules(TopicRules.builder()
                        .minReplicationFactor(3)
                        .minInSyncReplicas(2)
                        .build())
                .topic(TopicPolicy.named("orders").replicationFactor(3).build())
                .build();
        for (ClusterState state : List.of(
                bare,
                whole.toBuilder()
                        .topicConfigs(Observed.present(Map.of("orders", new ConfigSet(Map.of()))))
                        .build())) {
            TopicReport report = policies.validate(state);
            assertThat(report.violations()).singleElement().isInstanceOf(TopicDrift.NotReadable.class);
            assertThat(report.plan(Mode.REASSIGN, Set.of()).steps()).isEmpty();
        }
    }

    @Test
    void hiddenTopicsMakeAnExportPartialAndDoNotFailTheValidationOfOthers() {
        ClusterState state =
                whole.toBuilder().topicVisibility(Clusters.hidden()).build();
        ExistingTopics export = ExistingTopics.of(state);
        assertThat(export.leftOut()).singleElement().asString().contains("ledger");
        assertThat(export.policies().concerns("ledger")).isFalse();
        assertThat(export.policies().validate(state).isAsDeclared()).isTrue();
        assertThat(TopicPolicies.builder()
                        .topic(TopicPolicy.named("ledger").build())
                        .build()
                        .validate(state)
                        .violations())
                .singleElement()
                .isInstanceOf(TopicDrift.NotReadable.class);
    }
}

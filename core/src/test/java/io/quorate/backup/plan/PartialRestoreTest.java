// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.RestoreResult;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartialRestoreTest {
    private final ClusterState empty = Clusters.healthy(3, 1);
    private final ClusterState bare = Clusters.healthy(3, 1, Clusters.withoutReplicas("orders"));
    private final ClusterState whole =
            Clusters.healthy(3, 1, Clusters.topic("orders", Clusters.partition(0, List.of(1), List.of(1))));

    @Test
    void noTopicIsCreatedWithZeroReplicas() {
        assertThat(plan(bare, empty).writes()).isEmpty();
        assertThat(plan(bare, empty).describe()).contains("replication factor is unknown");
    }

    @Test
    void aTargetWithoutReplicaListsCausesNoRefusal() {
        assertThat(plan(whole, bare).steps(RestoreStep.Outcome.REFUSED)).isEmpty();
        assertThat(plan(whole, Clusters.healthy(3, 1, Clusters.withoutReplicas("other")))
                        .writes())
                .hasSize(1);
    }

    @Test
    void onlyItsOwnDenialKeepsATopicFromBeingCreated() {
        assertThat(plan(whole, denying("ledger")).writes()).hasSize(1);
        assertThat(plan(whole, denying("orders")).writes()).isEmpty();
    }

    @Test
    void aBackupRecordsThatTopicsAreHidden() {
        for (ClusterState state : List.of(empty, whole)) {
            assertThat(backup(state.toBuilder()
                                    .topicVisibility(Clusters.hidden())
                                    .build())
                            .topics()
                            .gaps())
                    .singleElement()
                    .asString()
                    .contains("ledger");
        }
    }

    @Test
    void aTopicThatMovesGetsNoPartitionsAndIsComparedByItsTarget() {
        List<Integer> three = List.of(1, 2, 3);
        ClusterState source = Clusters.healthy(
                3,
                1,
                Clusters.topic("orders", Clusters.partition(0, three, three), Clusters.partition(1, three, three)));
        ClusterState target = Clusters.reassigning(behind("orders"), "orders", 0, List.of(1, 3));

        RestorePlan plan = plan(source, target);

        assertThat(plan.writes()).isEmpty();
        assertThat(plan.describe()).contains("is being reassigned", "partition 0 has 2 instead of 3");
        assertThat(new RestoreResult(plan, List.of(), List.of()).toJson())
                .contains("\"plan\": {", "\"outcome\": \"", "is being reassigned");
    }

    @Test
    void anUnconfirmedFactorIsRecordedAndKeepsNoTopicFromBeingCreated() {
        ClusterState unlisted = behind("other").toBuilder()
                .reassignments(Observed.unavailable(new Gap("reassignments", Gap.Category.DENIED, "no")))
                .build();

        assertThat(backup(unlisted).topics().gaps())
                .extracting(unread -> unread.subject().text())
                .containsExactly("replication factor of topic other");
        assertThat(plan(whole, unlisted).writes()).hasSize(1);
    }

    private static ClusterState behind(String topic) {
        return Clusters.healthy(3, 1, Clusters.topic(topic, Clusters.partition(0, List.of(1, 3, 2), List.of(1, 2))));
    }

    private ClusterState denying(String topic) {
        return empty.toBuilder()
                .topics(Observed.of(Map.of(), List.of(new Gap(Gap.topicSubject(topic), Gap.Category.DENIED, "no"))))
                .build();
    }

    private static RestorePlan plan(ClusterState source, ClusterState target) {
        return RestorePlanner.plan(
                backup(source),
                new RestoreTarget(target, backup(target), Map.of(), Map.of()),
                RestoreOptions.builder()
                        .sections(Set.of(RestoreSection.TOPICS))
                        .consent("topic orders", Risk.ORDERING)
                        .build());
    }

    private static ClusterBackup backup(ClusterState state) {
        return ClusterBackup.of(state, Observed.present(Map.of()));
    }
}

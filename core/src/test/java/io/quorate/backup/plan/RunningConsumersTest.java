// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreStep.Outcome;
import io.quorate.backup.plan.SimulatedCluster.Group;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupPhase;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topic orders was deleted, with the commits of group billing, which was running during the backup. */
class RunningConsumersTest {
    private static final RestoreOptions ONLY_TOPICS =
            RestoreOptions.builder().sections(Set.of(RestoreSection.TOPICS)).build();

    private final SimulatedCluster cluster = new SimulatedCluster("one", 1);
    private final ClusterBackup backup = backUpAndDelete();

    private ClusterBackup backUpAndDelete() {
        cluster.billed(6);
        cluster.standing(GroupPhase.STABLE, 6);
        ClusterBackup saved = cluster.backup();
        cluster.topics.clear();
        cluster.groups.put("billing", new Group(GroupPhase.STABLE, Map.of()));
        return saved;
    }

    @Test
    void theTopicIsRefusedHoweverTheRestoreIsLimited() {
        RestoreOptions named =
                RestoreOptions.builder().only(Set.of("orders"), Set.of()).build();
        for (RestoreOptions options : List.of(RestoreOptions.defaults(), ONLY_TOPICS, named)) {
            RestorePlan plan = cluster.plan(backup, options);

            assertThat(plan.writes()).isEmpty();
            assertThat(plan.steps(Outcome.REFUSED))
                    .singleElement()
                    .extracting(RestoreStep::describe)
                    .asString()
                    .contains("group billing has members", "consent(\"topic orders\", Risk.DATA_LOSS)");
        }
    }

    @Test
    void theTicketOfARefusalCoversBothRemedies() {
        String ticket = cluster.plan(backup, RestoreOptions.defaults()).toJson();
        RestorePlan accepted = cluster.plan(
                backup,
                RestoreOptions.builder().consent("topic orders", Risk.DATA_LOSS).build());
        cluster.groups.put("billing", new Group(GroupPhase.EMPTY, Map.of()));
        RestorePlan stopped = cluster.plan(backup, RestoreOptions.defaults());

        assertThat(accepted.writes()).hasExactlyElementsOfTypes(RestoreStep.CreateTopic.class);
        assertThat(stopped.writes())
                .hasExactlyElementsOfTypes(RestoreStep.CreateTopic.class, RestoreStep.CommitLogStarts.class);
        for (RestorePlan plan : List.of(accepted, stopped)) {
            assertThat(plan.describe()).contains("creates the partition").doesNotContain("does not exist");
            plan.requireSameAs(ticket);
        }
    }

    @Test
    void aPlanIsStaleOnceTheGroupHasMembers() {
        RestorePlan running = cluster.plan(backup, ONLY_TOPICS);
        cluster.groups.clear();

        assertThat(cluster.plan(backup, ONLY_TOPICS).outdatedBy(running)).hasSize(1);
    }

    @Test
    void shareGroupsOtherGroupsAndOtherClustersNeedNoConsent() {
        SimulatedCluster other = new SimulatedCluster("two", 1);
        other.groups.putAll(cluster.groups);
        assertThat(other.plan(backup, ONLY_TOPICS).writes()).hasSize(1);

        cluster.groups.put("billing", new Group(GroupType.SHARE, GroupPhase.STABLE, Map.of()));
        cluster.groups.put("audit", new Group(GroupPhase.STABLE, Map.of()));
        assertThat(cluster.plan(backup, ONLY_TOPICS).writes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"UNREACHABLE, 0", "DENIED, 1"})
    void anUnreadableGroupNeedsConsentUnlessOnlyAnAclIsMissing(Gap.Category kind, int writes) {
        ClusterBackup seen = cluster.backup().toBuilder()
                .groups(Observed.of(Map.of(), List.of(new Gap("groups", kind, "no answer"))))
                .build();

        RestorePlan plan =
                RestorePlanner.plan(backup, new RestoreTarget(cluster.state(), seen, Map.of(), Map.of()), ONLY_TOPICS);

        assertThat(plan.writes()).hasSize(writes);
        assertThat(plan.describe()).contains("group billing had members in the backup and could not be read");
    }

    @Test
    void theRemedyForAnUnreadableGroupIsNotOnlyToStopIt() {
        ClusterBackup seen = cluster.backup().toBuilder()
                .groups(Observed.of(Map.of(), List.of(new Gap("groups", Gap.Category.UNREACHABLE, "no answer"))))
                .build();

        RestorePlan plan =
                RestorePlanner.plan(backup, new RestoreTarget(cluster.state(), seen, Map.of(), Map.of()), ONLY_TOPICS);

        assertThat(plan.describe()).contains("no answer", "plan again when their groups can be read");
        assertThat(cluster.plan(backup, ONLY_TOPICS).describe()).doesNotContain("can be read");
    }
}

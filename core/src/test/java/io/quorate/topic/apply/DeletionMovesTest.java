// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Finding;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.DeletionMoves.Choice;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeletionMovesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final AffectedGroup BILLING = new AffectedGroup("billing", ORDERS, OptionalLong.of(1), 4, true);
    private static final TopicConsent LOSS = new TopicConsent("orders", Risk.DATA_LOSS);
    private static final TopicConsent SKIPPING = new TopicConsent("orders", Risk.SKIPPED_RECORDS);
    private static final RecordDeletionPlan OF_EARLIER_RELEASE =
            Deletions.ofRecords(List.of(new Cut(ORDERS, 5, 0, 9)), List.of(BILLING));
    private static final RecordDeletionPlan DEFAULT =
            OF_EARLIER_RELEASE.withMoves(new DeletionMoves(Choice.STOPPED, Map.of()));

    @Test
    void onlyAnExplicitMoveChangesTheFingerprint() {
        assertThat(List.of(DEFAULT, DEFAULT.leavingGroups(), blockedBy(GroupStanding.MEMBERS)))
                .allSatisfy(plan -> {
                    assertThat(plan.facts()).isEqualTo(OF_EARLIER_RELEASE.facts());
                    assertThat(plan.movesGroups()).isFalse();
                    plan.requireSameAs(OF_EARLIER_RELEASE.toJson());
                });
        assertThat(DEFAULT.movingGroups().facts()).containsEntry("moves groups", "true");
    }

    @Test
    void aTicketWithoutTheFieldMovesNothing() throws IOException {
        assertThat(restore(ReleasedFile.of("bb4c173/ticket-purge.json").text())
                        .moves()
                        .choice())
                .isEqualTo(Choice.UNSTATED);
        assertThat(restore(OF_EARLIER_RELEASE.toJson()).groupsLeftBehind()).containsExactly(BILLING);
        assertThat(restore(DEFAULT.leavingGroups().toJson()).groupsLeftBehind()).containsExactly(BILLING);
        assertThat(restore(DEFAULT.toJson()).groupsLeftBehind()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBERS", "NO_READ_ON_GROUP", "NO_READ_ON_TOPIC"})
    void aGroupThatCannotBeMovedIsNamedBeforeTheConsent(GroupStanding obstacle) {
        RecordDeletionPlan plan = restore(blockedBy(obstacle).toJson());

        assertThat(plan.groupsLeftBehind()).containsExactly(BILLING);
        assertThat(plan.describe())
                .containsSubsequence("billing", "may skip the kept records too", "because", "needs consent");
        assertThat(plan.findings()).map(Finding::message).anyMatch(text -> text.contains("may skip the kept records"));
    }

    @Test
    void aTicketCoversNeitherAnotherChoiceNorAGroupThatHasStarted() {
        assertThatThrownBy(() -> DEFAULT.leavingGroups().requireSameAs(DEFAULT.toJson()))
                .hasMessageContaining("movesStoppedGroups");
        assertThatThrownBy(() -> DEFAULT.requireSameAs(DEFAULT.leavingGroups().toJson()))
                .hasMessageContaining("movesStoppedGroups");
        assertThatThrownBy(() -> blockedBy(GroupStanding.MEMBERS).requireSameAs(DEFAULT.toJson()))
                .hasMessageContaining("group billing now has members");

        DEFAULT.requireSameAs(blockedBy(GroupStanding.MEMBERS).toJson());
        blockedBy(GroupStanding.NO_READ_ON_GROUP).requireSameAs(DEFAULT.toJson());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBERS", "NO_READ_ON_GROUP", "NO_READ_ON_TOPIC", "NEVER_HAD_MEMBERS"})
    void aGroupThatMayBeRunningNeedsConsentOnlyWhereRecordsAreDeletedAndKept(GroupStanding standing) {
        RecordDeletionPlan plan = restore(blockedBy(standing).toJson());
        assertThat(plan.requiredConsents()).containsExactly(LOSS, SKIPPING);
        assertThat(plan.groupsThatMaySkip()).containsExactly(BILLING);
        assertThat(plan.describe())
                .contains("billing", "may skip the kept records", "needs consent to SKIPPED_RECORDS for topic orders");
        assertThat(plan.facts()).isEqualTo(DEFAULT.facts());
        assertThat(plan.leavingGroups().requiredConsents()).containsExactly(LOSS);

        RecordDeletionPlan purge = planOf(new Cut(ORDERS, 5, 0, 5), standing);
        assertThat(purge.requiredConsents()).containsExactly(LOSS);
        assertThat(purge.describe()).doesNotContain("skip");
        assertThat(planOf(new Cut(ORDERS, 5, 5, 9), standing).requiredConsents())
                .isEmpty();
    }

    @Test
    void aGroupThatNeverHadMembersIsMovedButNotPromisedTheKeptRecords() {
        RecordDeletionPlan plan = blockedBy(GroupStanding.NEVER_HAD_MEMBERS);

        assertThat(plan.groupsLeftBehind()).isEmpty();
        assertThat(plan.movingGroups().requiredConsents()).containsExactly(LOSS, SKIPPING);
        assertThat(DEFAULT.requiredConsents()).containsExactly(LOSS);
        assertThat(blockedBy(GroupStanding.MEMBERS).movingGroups().requiredConsents())
                .containsExactly(LOSS);
    }

    @Test
    void aTicketOfAReleaseThatMovedNoGroupNeedsConsentForEachThatLags() {
        assertThat(restore(OF_EARLIER_RELEASE.toJson()).requiredConsents()).containsExactly(LOSS, SKIPPING);
    }

    @Test
    void membersWithoutACommitNeedConsent() {
        AffectedGroup uncommitted = new AffectedGroup("billing", ORDERS, OptionalLong.empty(), 5, false);
        RecordDeletionPlan plan = Deletions.ofRecords(List.of(new Cut(ORDERS, 5, 0, 9)), List.of(uncommitted));

        assertThat(plan.withMoves(DEFAULT.moves()).requiredConsents()).containsExactly(LOSS);
        assertThat(restore(plan.withMoves(blockedBy(GroupStanding.MEMBERS).moves())
                                .toJson())
                        .requiredConsents())
                .containsExactly(LOSS, SKIPPING);
    }

    @Test
    void aGroupThatStartsDoesNotOutdateAPurgeThatLeavesNoRecord() {
        RecordDeletionPlan purge = planOf(new Cut(ORDERS, 5, 0, 5), GroupStanding.STOPPED);

        assertThat(DeletionRules.reasonsOutdated(purge, planOf(new Cut(ORDERS, 5, 0, 5), GroupStanding.MEMBERS)))
                .isEmpty();
        assertThat(DeletionRules.reasonsOutdated(purge, planOf(new Cut(ORDERS, 5, 0, 6), GroupStanding.MEMBERS)))
                .hasSize(1);
    }

    private static RecordDeletionPlan planOf(Cut cut, GroupStanding standing) {
        return Deletions.ofRecords(List.of(cut), List.of(BILLING))
                .withMoves(blockedBy(standing).moves());
    }

    private static RecordDeletionPlan blockedBy(GroupStanding obstacle) {
        return DEFAULT.withMoves(new DeletionMoves(Choice.STOPPED, Map.of(DeletionRules.key(BILLING), obstacle)));
    }

    private static RecordDeletionPlan restore(String ticket) {
        RecordDeletionPlan plan = StoredPlanJson.readApplicablePlan(
                ticket, RecordDeletionPlan.KIND, stored -> RecordDeletionPlan.read(stored, false));
        plan.requireSameAs(ticket);
        return plan;
    }
}

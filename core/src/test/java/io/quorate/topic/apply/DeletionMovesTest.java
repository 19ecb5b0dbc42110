// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.problem.Finding;
import io.quorate.topic.apply.DeletionMoves.Choice;
import io.quorate.topic.apply.DeletionMoves.Obstacle;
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
    private static final RecordDeletionPlan OF_EARLIER_RELEASE =
            Deletions.ofRecords(List.of(new Cut(ORDERS, 5, 0, 9)), List.of(BILLING));
    private static final RecordDeletionPlan DEFAULT =
            OF_EARLIER_RELEASE.withMoves(new DeletionMoves(Choice.STOPPED, Map.of()));

    @Test
    void onlyAnExplicitMoveChangesTheFingerprint() {
        assertThat(List.of(DEFAULT, DEFAULT.leavingGroups(), blockedBy(Obstacle.MEMBERS)))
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
    @EnumSource
    void aGroupThatCannotBeMovedIsNamedBeforeTheConsent(Obstacle obstacle) {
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
        assertThatThrownBy(() -> blockedBy(Obstacle.MEMBERS).requireSameAs(DEFAULT.toJson()))
                .hasMessageContaining("group billing now has members");

        DEFAULT.requireSameAs(blockedBy(Obstacle.MEMBERS).toJson());
        blockedBy(Obstacle.NO_READ_ON_GROUP).requireSameAs(DEFAULT.toJson());
    }

    private static RecordDeletionPlan blockedBy(Obstacle obstacle) {
        return DEFAULT.withMoves(new DeletionMoves(Choice.STOPPED, Map.of(DeletionRules.key(BILLING), obstacle)));
    }

    private static RecordDeletionPlan restore(String ticket) {
        RecordDeletionPlan plan = StoredPlanJson.readApplicablePlan(
                ticket, RecordDeletionPlan.KIND, stored -> RecordDeletionPlan.read(stored, false));
        plan.requireSameAs(ticket);
        return plan;
    }
}

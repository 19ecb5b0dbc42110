// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.plan.RestoreStep.Outcome;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.internal.gap.UnknownGroups;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class OffsetRulesTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final Gap DENIED = new Gap("things", Gap.Category.DENIED, "not you");

    private static final RestoreOptions FORWARD = RestoreOptions.builder()
            .consent("group billing", Risk.SKIPPED_RECORDS)
            .build();

    private final SimulatedCluster source = new SimulatedCluster("one", 3);
    private final SimulatedCluster target = new SimulatedCluster("one", 3);

    @Test
    void warnsThatRunningMembersKeepTheirPositionInADeletedTopic() {
        String warning = "may keep their old position";
        RestoreOptions options = RestoreOptions.defaults();
        source.billed(6);
        target.standing(GroupPhase.STABLE, 6);
        target.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        assertThat(warnings(plan(options))).singleElement().asString().contains(warning);

        target.standing(GroupPhase.EMPTY, 6);
        assertThat(plan(options).describe()).doesNotContain(warning);

        SimulatedCluster other = new SimulatedCluster("two", 3);
        other.topics.putAll(target.topics);
        other.standing(GroupPhase.STABLE, 6);
        assertThat(other.plan(source.backup(), options).describe()).doesNotContain(warning);
    }

    @Test
    void warnsOfARunningGroupThatIsAheadInARecreatedTopic() {
        RestoreOptions byTime =
                RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP).build();
        source.billed(6);
        target.topics.put(
                "orders",
                new SimulatedTopic(
                        Uuid.randomUuid(),
                        List.of(List.of(1)),
                        List.of(new SimulatedCluster.Log(0, List.of(100L, 101L)))));

        target.standing(GroupPhase.STABLE, 2);
        assertThat(plan(byTime).describe()).contains("may keep their old position");
        target.standing(GroupPhase.STABLE, 1);
        assertThat(plan(byTime).describe()).doesNotContain("may keep their old position");
    }

    @Test
    void restoresOffsetsExactlyInTheSameTopicOnly() {
        source.billed(6);
        target.topics.putAll(source.topics);

        assertThat(plan(RestoreOptions.defaults()).writes())
                .containsExactly(new RestoreStep.CommitOffsets(
                        "billing",
                        Map.of(ORDERS_0, new CommittedOffset(6, Optional.of(4), "m")),
                        Map.of(),
                        GroupType.CLASSIC.toString()));
        assertThat(plan(RestoreOptions.defaults()).describe()).contains("create group billing: orders-0 6");

        SimulatedTopic again = SimulatedTopic.of(List.of(List.of(1)));
        target.topics.put("orders", again);
        assertThat(warningsBesideLogStart(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("it is a different topic than in the backup, so offset 6 does not apply");
    }

    @Test
    void restoresNoOffsetExactlyWhereTopicsHaveNoIds() {
        source.billed(6);
        SimulatedTopic orders = Objects.requireNonNull(source.topics.get("orders"));
        source.topics.put("orders", new SimulatedTopic(Uuid.ZERO_UUID, orders.replicas(), orders.logs()));
        target.topics.putAll(source.topics);

        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("offset 6 may refer to a different record", "if you know that it is the same topic");
        RestoreOptions sure = RestoreOptions.builder()
                .consent("group billing in orders-0", Risk.DATA_LOSS)
                .build();
        assertThat(plan(sure).writes()).hasSize(1);
        for (long offset : List.of(6L, 7L)) {
            target.standing(GroupPhase.STABLE, offset);
            assertThat(warnings(plan(RestoreOptions.defaults()))).isEmpty();
        }
    }

    @Test
    void goesByTimeOnlyWhereThereAreRecordsAsYoung() {
        source.billed(6);
        SimulatedTopic copy = new SimulatedTopic(
                Uuid.randomUuid(), List.of(List.of(1)), List.of(new SimulatedCluster.Log(0, List.of(100L, 101L))));
        target.topics.put("orders", copy);
        RestoreOptions byTime =
                RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP).build();

        assertThat(plan(byTime).writes())
                .containsExactly(new RestoreStep.CommitOffsets(
                        "billing",
                        Map.of(ORDERS_0, new CommittedOffset(1, Optional.empty(), "m")),
                        Map.of(),
                        GroupType.CLASSIC.toString()));

        target.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        assertThat(warningsBesideLogStart(plan(byTime)))
                .singleElement()
                .asString()
                .contains("no record has a timestamp at or after");
        target.topics.put(
                "orders",
                new SimulatedTopic(copy.id(), copy.replicas(), List.of(new SimulatedCluster.Log(0, List.of(95L)))));
        assertThat(refusals(plan(byTime))).singleElement().asString().contains("no record has a timestamp at or after");
        source.topics.put(
                "orders",
                new SimulatedTopic(
                        Objects.requireNonNull(source.topics.get("orders")).id(),
                        List.of(List.of(1)),
                        List.of(new SimulatedCluster.Log(6, List.of()))));
        assertThat(refusals(plan(byTime)))
                .singleElement()
                .asString()
                .contains("the backup has no timestamp for this offset");
    }

    @Test
    void aGroupAtTheEndOfAnOlderCopyNeedsNoConsent() {
        source.billed(9);
        target.billed(1);
        target.topics.put(
                "orders",
                new SimulatedTopic(
                        Uuid.randomUuid(), List.of(List.of(1)), List.of(new SimulatedCluster.Log(0, List.of(95L)))));

        RestorePlan plan = plan(
                RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP).build());

        assertThat(warnings(plan)).singleElement().asString().contains("a lag of at most 1");
        assertThat(plan.requiredConsents()).isEmpty();
    }

    @Test
    void aDoubtedTimeMovesAGroupForwardOnlyWithAConsentThatTheTicketCovers() {
        source.billed(6);
        target.billed(2);
        RestoreOptions.Builder byTime = RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP);
        RestorePlan unaware = plan(byTime.build());
        RestorePlan refused = doubted(byTime.build());
        assertThat(refusals(refused)).singleElement().asString().contains("offset 6 may skip records", "DATA_LOSS");
        assertThat(unaware.outdatedBy(refused)).isNotEmpty();

        RestorePlan accepted = doubted(
                byTime.consent("group billing in orders-0", Risk.DATA_LOSS).build());
        assertThat(accepted.facts()).isEqualTo(unaware.facts());
        accepted.requireSameAs(refused.toJson());
        assertThatThrownBy(() -> accepted.requireSameAs(unaware.toJson())).hasMessageContaining("risk DATA_LOSS");

        target.standing(GroupPhase.STABLE, 7);
        assertThat(refusals(doubted(unaware.options()))).isEmpty();
        assertThat(doubted(unaware.options()).describe()).contains("transaction marker");
    }

    @Test
    void onlyAGroupThatHadCaughtUpCanResumeAtTheEndOfOlderRecords() {
        source.billed(9);
        var older = new SimulatedCluster.Log(0, List.of(95L));
        target.topics.put("orders", new SimulatedTopic(Uuid.randomUuid(), List.of(List.of(1)), List.of(older)));
        RestoreOptions.Builder byTime = RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP);
        assertThat(refusals(plan(byTime.build()))).singleElement().asString().contains("Risk.DATA_LOSS");

        RestoreOptions accepted =
                byTime.consent("group billing in orders-0", Risk.DATA_LOSS).build();
        assertThat(plan(accepted).describe()).contains("create group billing: orders-0 1");
        source.standing(GroupPhase.EMPTY, 8);
        assertThat(plan(accepted).writes()).isEmpty();
    }

    @Test
    void aMarkedTimeMovesAGroupForwardOnlyWithTheOptionOrInTheSameTopic() {
        source.billed(6);
        target.billed(2);
        GroupBackup checked =
                Objects.requireNonNull(source.backup().groups().orElseThrow().get("billing"));
        OffsetBackup offset =
                Objects.requireNonNull(checked.offsets().orElseThrow().get(ORDERS_0));
        GroupBackup marked = new GroupBackup(
                checked.typeName(),
                checked.phase(),
                Observed.present(
                        Map.of(ORDERS_0, new OffsetBackup(offset.commit(), offset.recordTime(), offset.log(), true))));
        assertThat(marked).isNotEqualTo(checked);
        ClusterBackup backup = source.backup().toBuilder()
                .groups(Observed.present(Map.of("billing", marked)))
                .build();
        RestoreOptions.Builder byTime =
                RestoreOptions.builder().only(Set.of("orders"), Set.of()).offsets(OffsetRestore.BY_TIMESTAMP);
        RestoreOptions plain = byTime.build();

        RestorePlan refused = target.plan(backup, plain);
        assertThat(refused.writes()).isEmpty();
        assertThat(refusals(refused)).singleElement().asString().contains("acceptUncheckedRecordTimes()");
        RestorePlan accepted =
                target.plan(backup, byTime.acceptUncheckedRecordTimes().build());
        assertThat(accepted.writes()).hasSize(1).isEqualTo(plan(plain).writes());
        accepted.requireSameAs(refused.toJson());

        target.topics.putAll(source.topics);
        assertThat(target.plan(
                                backup,
                                plain.toBuilder()
                                        .consent("group billing", Risk.SKIPPED_RECORDS)
                                        .build())
                        .writes())
                .hasSize(1);
    }

    @Test
    void aTimeThatTheBackupLeftUncheckedNeedsConsentOnlyToMoveForward() {
        source.billed(6);
        target.billed(2);
        GroupBackup saved =
                Objects.requireNonNull(source.backup().groups().orElseThrow().get("billing"));
        Gap stored = new Gap(
                StoredSubjects.parse("check for transaction markers at 6 of orders-0"),
                Gap.Category.UNREACHABLE,
                "too late");
        var group = new GroupBackup(
                saved.typeName(), saved.phase(), Observed.of(saved.offsets().orElseThrow(), List.of(stored)));
        ClusterBackup backup = source.backup().toBuilder()
                .groups(Observed.present(Map.of("billing", group)))
                .build();
        RestoreOptions.Builder byTime =
                RestoreOptions.builder().only(Set.of("orders"), Set.of()).offsets(OffsetRestore.BY_TIMESTAMP);
        RestoreOptions plain = byTime.build();

        assertThat(group.commits()).isEqualTo(saved.commits());
        assertThat(refusals(RestorePlanner.plan(backup, target.target(backup), plain)))
                .singleElement()
                .asString()
                .contains("too late", "DATA_LOSS");
        RestoreOptions accepted =
                byTime.consent("group billing in orders-0", Risk.DATA_LOSS).build();
        assertThat(RestorePlanner.plan(backup, target.target(backup), accepted).steps())
                .isEqualTo(plan(plain).steps());
        target.standing(GroupPhase.EMPTY, 7);
        assertThat(refusals(RestorePlanner.plan(backup, target.target(backup), plain)))
                .isEmpty();
    }

    private RestorePlan doubted(RestoreOptions options) {
        RestoreTarget seen = target.target(source.backup());
        var times = new HashMap<>(seen.byTime());
        times.replaceAll((at, found) ->
                Observed.of(found.orElseThrow(), List.of(new Gap("record", Gap.Category.FAILED, "none"))));
        return RestorePlanner.plan(
                source.backup(), new RestoreTarget(seen.state(), seen.cluster(), seen.logs(), times), options);
    }

    @Test
    void commitsNothingThatIsNotInTheLogOrWhoseLogNobodyCouldRead() {
        source.billed(6);
        ClusterBackup backup = source.backup();
        SimulatedTopic orders = Objects.requireNonNull(source.topics.get("orders"));
        target.topics.put(
                "orders",
                new SimulatedTopic(orders.id(), orders.replicas(), List.of(new SimulatedCluster.Log(7, List.of(1L)))));
        assertThat(warningsBesideLogStart(target.plan(backup, RestoreOptions.defaults())))
                .isEmpty();
        target.topics.put(
                "orders",
                new SimulatedTopic(orders.id(), orders.replicas(), List.of(new SimulatedCluster.Log(0, List.of(1L)))));
        assertThat(warnings(target.plan(backup, RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("offset 6 is outside the log range 0 to 1");

        RestoreTarget seen = target.target(backup);
        RestoreTarget unread = new RestoreTarget(
                seen.state(), seen.cluster(), Map.of(ORDERS_0, Observed.unavailable(DENIED)), Map.of());
        assertThat(refusals(RestorePlanner.plan(backup, unread, RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("its log could not be read: things: DENIED");
    }

    @Test
    void doesNotTakeAnotherGroupForPartOfTheOneWhoseNameItBeginsWith() {
        source.billed(6);
        SimulatedCluster.Group billing = Objects.requireNonNull(source.groups.get("billing"));
        source.groups.put("billing in depth", billing);
        target.topics.putAll(source.topics);
        target.groups.put("billing in depth", billing);
        RestorePlan plan = plan(RestoreOptions.defaults());
        assertThat(plan.writes()).hasSize(1);

        target.standing(GroupPhase.STABLE, 11);
        target.groups.put("billing in depth", Objects.requireNonNull(target.groups.remove("billing")));

        assertThat(plan(RestoreOptions.defaults()).describe())
                .contains("refused: group billing in depth in orders-0: its committed offset 11 is outside");
        assertThat(plan.outdatedBy(plan(RestoreOptions.defaults()))).isEmpty();
    }

    @Test
    void leavesActiveGroupsAndGroupsThatAreFurtherAlone() {
        source.billed(6);
        target.topics.putAll(source.topics);
        target.standing(GroupPhase.STABLE, 5);
        assertThat(refusals(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains(
                        "the group is Stable, and its active members would ignore or overwrite the offsets: orders-0 5 -> 6");

        target.standing(GroupPhase.EMPTY, 5);
        assertThat(plan(FORWARD).steps(Outcome.CHANGE)).hasSize(1);

        for (GroupPhase phase : List.of(GroupPhase.EMPTY, GroupPhase.STABLE)) {
            target.standing(phase, 7);
            assertThat(warnings(plan(RestoreOptions.defaults()))).isEmpty();
            assertThat(plan(RestoreOptions.defaults()).kept())
                    .singleElement()
                    .asString()
                    .contains("ahead of the backup");
        }
    }

    @Test
    void aPlannedCommitIsStaleIfTheGroupMovedButNotIfItPassedTheOffset() {
        source.billed(6);
        target.topics.putAll(source.topics);
        RestorePlan plan = plan(RestoreOptions.defaults());

        target.standing(GroupPhase.STABLE, 7);
        assertThat(plan.outdatedBy(plan(RestoreOptions.defaults()))).isEmpty();
        target.standing(GroupPhase.EMPTY, 5);
        assertThat(plan.outdatedBy(plan(FORWARD))).hasSize(1);
        assertThat(plan.outdatedBy(plan(RestoreOptions.defaults()))).isNotEmpty();
    }

    @Test
    void aTicketThatWasFiledWhileTheGroupRanHoldsAfterItsStop() {
        source.billed(6);
        target.topics.putAll(source.topics);
        target.standing(GroupPhase.STABLE, 4);
        String ticket = plan(RestoreOptions.defaults()).toJson();
        target.standing(GroupPhase.EMPTY, 5);

        plan(FORWARD).requireSameAs(ticket);
        source.standing(GroupPhase.EMPTY, 7);
        assertThatThrownBy(() -> plan(FORWARD).requireSameAs(ticket))
                .hasMessageContaining("approved any -> 6, now 5 -> 7");
    }

    @Test
    void anUnreadableTopicIsNotTakenForAMissingOne() {
        source.billed(6);
        ClusterBackup backup = source.backup();
        RestoreOptions offsets = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.OFFSETS))
                .build();
        assertThat(warnings(plan(offsets))).singleElement().asString().contains("offset 6 does not apply");

        ClusterBackup denied =
                target.backup().toBuilder().topics(Observed.unavailable(DENIED)).build();
        RestoreTarget blind = new RestoreTarget(target.state(), denied, Map.of(), Map.of());
        assertThat(refusals(RestorePlanner.plan(backup, blind, offsets)))
                .singleElement()
                .asString()
                .contains("DENIED");
    }

    @Test
    void aGroupOfAnUnknownTypeMakesABackupPartialButBlocksNoRestore() {
        source.billed(6);
        target.topics.putAll(source.topics);
        GroupBackup billing =
                Objects.requireNonNull(source.backup().groups().orElse(Map.of()).get("billing"));
        ClusterBackup partial = target.backup().toBuilder()
                .groups(Observed.of(Map.of(), List.of(UnknownGroups.gapFor(List.of("jobs")))))
                .build();
        assertThat(target.backup().isComplete()).isTrue();
        assertThat(partial.isComplete()).isFalse();

        for (GroupType type : List.of(GroupType.CLASSIC, GroupType.SHARE)) {
            ClusterBackup backup = source.backup().toBuilder()
                    .groups(Observed.present(
                            Map.of("billing", new GroupBackup(type, GroupPhase.EMPTY, billing.offsets()))))
                    .build();
            RestoreTarget seen = new RestoreTarget(
                    target.state(), partial, target.target(backup).logs(), Map.of());

            assertThat(RestorePlanner.plan(backup, seen, RestoreOptions.defaults())
                            .writes())
                    .hasSize(1);
        }
    }

    @Test
    void movesAShareGroupToTheLogStartOnlyIfItsOffsetHasExpiredAndItHasNone() {
        source.billed(6);
        sharing(source, 6, 4);
        target.topics.putAll(source.topics);
        assertThat(plan(RestoreOptions.defaults()).describe())
                .contains("orders-0 6")
                .doesNotContain("expired");

        Uuid id = Objects.requireNonNull(source.topics.get("orders")).id();
        target.topics.put(
                "orders",
                new SimulatedTopic(id, List.of(List.of(1)), List.of(new SimulatedCluster.Log(8, List.of(103L, 104L)))));
        assertThat(plan(RestoreOptions.defaults()).describe()).contains("orders-0 8", "offset 6 has expired");
        for (long current : List.of(2L, 6L, 8L, 9L)) {
            sharing(target, current, 4);
            assertThat(warnings(plan(RestoreOptions.defaults()))).isEmpty();
        }
    }

    @Test
    void keepsTheAcknowledgementsOfAShareGroupWhoseLeaderEpochAloneDiffers() {
        source.billed(6);
        target.topics.putAll(source.topics);
        sharing(source, 6, 4);
        sharing(target, 6, 5);

        assertThat(plan(RestoreOptions.defaults()).writes()).isEmpty();
    }

    private static void sharing(SimulatedCluster cluster, long offset, int epoch) {
        cluster.groups.put(
                "billing",
                new SimulatedCluster.Group(
                        GroupType.SHARE,
                        GroupPhase.EMPTY,
                        Map.of(ORDERS_0, new CommittedOffset(offset, Optional.of(epoch), ""))));
    }

    private RestorePlan plan(RestoreOptions options) {
        return target.plan(source.backup(), options);
    }

    private static List<String> warnings(RestorePlan plan) {
        assertThat(refusals(plan)).isEmpty();
        assertThat(plan.writes()).isEmpty();
        return plan.steps(Outcome.NOT_POSSIBLE).stream()
                .map(RestoreStep::describe)
                .toList();
    }

    private static List<String> warningsBesideLogStart(RestorePlan plan) {
        assertThat(refusals(plan)).isEmpty();
        assertThat(plan.writes()).singleElement().isInstanceOf(RestoreStep.CommitLogStarts.class);
        return plan.steps(Outcome.NOT_POSSIBLE).stream()
                .map(RestoreStep::describe)
                .toList();
    }

    private static List<String> refusals(RestorePlan plan) {
        return plan.steps(Outcome.REFUSED).stream().map(RestoreStep::describe).toList();
    }
}

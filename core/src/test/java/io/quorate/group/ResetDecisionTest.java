// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.problem.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResetDecisionTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ResetObservation.Range TEN_TO_HUNDRED = new ResetObservation.Range(10, 100);
    private static final ResetObservation.Standing EMPTY =
            new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.EMPTY, 0, "consumer");

    @Test
    void plansAndRefusalsAreThoseOfTheGoldenFile() {
        var running = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.STABLE, 1, "consumer");
        ResetPlan allowed = decide(request(new ResetTarget.Earliest()), seen(EMPTY, 40L, 60L));
        ResetPlan refused = decide(request(new ResetTarget.Offset(500)), seen(running, 40L, 60L));

        assertGolden("offset-reset", allowed.describe() + "\n" + refused.describe());
        assertThat(refused.problems()).hasSize(2).allSatisfy(problem -> {
            assertThat(problem.level()).isEqualTo(Finding.Level.ERROR);
            assertThat(problem.describe()).endsWith(problem.message());
        });
    }

    @Test
    void partitionsWithoutACommitThatNobodyNamedAreToldAndDoNotStopTheReset() {
        ResetObservation seen = seen(EMPTY, 40L, 60L);
        ResetObservation grown = new ResetObservation(
                seen.group(),
                seen.commits(),
                seen.logs(),
                Set.of(new TopicPartition("orders", 2), new TopicPartition("orders", 1)),
                seen.atTime());

        ResetPlan plan = decide(request(new ResetTarget.Earliest()), grown);

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.describe())
                .contains(
                        "not reset, because the group has no committed offset",
                        "orders-1, orders-2",
                        "auto.offset.reset");
    }

    @Test
    void writingCommitsAgainSaysWhereItDoesNotKeepThem() {
        var members = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.EMPTY, 0, "consumer");
        var commitsOnly = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.EMPTY, 0, "");
        var newer = new ResetObservation.Standing(GroupType.CONSUMER, GroupPhase.EMPTY, 0, "consumer");
        ResetRequest current = request(new ResetTarget.Current());

        assertThat(decide(current, seen(members, 40L, 60L)).notes())
                .singleElement()
                .asString()
                .contains("offsets.retention.minutes");
        assertThat(decide(current, seen(commitsOnly, 40L, 60L)).notes()).isEmpty();
        assertThat(decide(current, seen(newer, 40L, 60L)).notes()).isEmpty();
    }

    @ParameterizedTest(name = "{0} from 40 in a log of 10 to 100 is {1}: skips {2}, reads {3} again")
    @MethodSource
    void everyTargetIsAnOffsetAndShowsWhatItCosts(ResetTarget target, long to, long skipped, long again) {
        ResetPlan plan = decide(request(target), seen(EMPTY, 40L, 60L));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.changes()).singleElement().satisfies(change -> {
            assertThat(change.from()).hasValue(40);
            assertThat(change.to()).isEqualTo(to);
            assertThat(change.skipped()).isEqualTo(skipped);
            assertThat(change.readAgain()).isEqualTo(again);
        });
        assertThat(plan.describe()).contains("40 -> " + to).contains("total: skips " + skipped + ", rereads " + again);
    }

    static Stream<Arguments> everyTargetIsAnOffsetAndShowsWhatItCosts() {
        return Stream.of(
                arguments(new ResetTarget.Earliest(), 10, 0, 30),
                arguments(new ResetTarget.Latest(), 100, 60, 0),
                arguments(new ResetTarget.Current(), 40, 0, 0),
                arguments(new ResetTarget.Offset(50), 50, 10, 0),
                arguments(new ResetTarget.Shift(-5), 35, 0, 5),
                arguments(new ResetTarget.Shift(5), 45, 5, 0),
                arguments(new ResetTarget.Timestamp(Instant.EPOCH), 60, 20, 0),
                arguments(new ResetTarget.Ago(Duration.ofDays(1)), 60, 20, 0),
                arguments(
                        ResetTarget.fromBackup(Map.of(ORDERS, new CommittedOffset(20, Optional.empty(), ""))),
                        20,
                        0,
                        20));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource
    void whatCannotBeMeantIsRefusedOrClamped(ResetTarget target, ResetProblem.Category kind, long clamped) {
        ResetRequest clamp = ResetRequest.builder("billing", target)
                .outOfRange(ResetRequest.OutOfRange.CLAMP)
                .build();

        assertThat(kinds(decide(request(target), seen(EMPTY, 40L, -1L)))).containsExactly(kind);
        assertThat(decide(clamp, seen(EMPTY, 40L, -1L)).changes())
                .singleElement()
                .extracting(OffsetChange::to)
                .isEqualTo(clamped);
    }

    static Stream<Arguments> whatCannotBeMeantIsRefusedOrClamped() {
        return Stream.of(
                arguments(new ResetTarget.Offset(9), ResetProblem.Category.OUT_OF_RANGE, 10),
                arguments(new ResetTarget.Offset(101), ResetProblem.Category.OUT_OF_RANGE, 100),
                arguments(new ResetTarget.Shift(-31), ResetProblem.Category.OUT_OF_RANGE, 10),
                arguments(new ResetTarget.Shift(Long.MAX_VALUE), ResetProblem.Category.OUT_OF_RANGE, 100),
                arguments(new ResetTarget.Timestamp(Instant.MAX), ResetProblem.Category.AFTER_LAST_RECORD, 100));
    }

    @Test
    void aGroupThatMustNotBeTouchedIsRefused() {
        ResetTarget earliest = new ResetTarget.Earliest();
        assertThat(kinds(decide(
                        request(earliest),
                        seen(
                                new ResetObservation.Standing(GroupType.CONSUMER, GroupPhase.STABLE, 2, "consumer"),
                                40L,
                                60L))))
                .containsExactly(ResetProblem.Category.GROUP_NOT_EMPTY);
    }

    @Test
    void shareAndStreamsGroupsAreResetAndTheStateOfStreamsIsToldOf() {
        ResetRequest earliest = request(new ResetTarget.Earliest());
        ResetPlan share = decide(
                earliest,
                seen(new ResetObservation.Standing(GroupType.SHARE, GroupPhase.EMPTY, 0, "consumer"), 40L, 60L));
        ResetPlan streams = decide(
                earliest,
                seen(new ResetObservation.Standing(GroupType.STREAMS, GroupPhase.EMPTY, 0, "consumer"), 40L, 60L));

        assertThat(share.problems()).isEmpty();
        assertThat(share.notes()).isEmpty();
        assertThat(streams.problems()).isEmpty();
        assertThat(streams.notes()).singleElement().asString().contains("state stores");
    }

    @Test
    void aGroupThatIsNotThereIsMadeOnlyIfAskedFor() {
        ResetObservation seen = new ResetObservation(
                Observed.present(Optional.empty()),
                Observed.present(Map.of()),
                Map.of(ORDERS, Observed.present(TEN_TO_HUNDRED)),
                Set.of(),
                Map.of());
        ResetRequest create = ResetRequest.builder("billing", new ResetTarget.Earliest())
                .createGroup()
                .build();

        assertThat(kinds(decide(request(new ResetTarget.Earliest()), seen)))
                .containsExactly(ResetProblem.Category.GROUP_MISSING);
        assertThat(decide(create, seen).problems()).isEmpty();
        assertThat(decide(create, seen).describe()).contains("no commit -> 10");
    }

    @Test
    void aPartitionWithoutACommitCannotBeShifted() {
        ResetObservation seen = seen(EMPTY, null, 60L);

        assertThat(kinds(decide(request(new ResetTarget.Shift(1)), seen)))
                .containsExactly(ResetProblem.Category.NO_COMMIT);
        assertThat(kinds(decide(request(new ResetTarget.Current()), seen)))
                .containsExactly(ResetProblem.Category.NO_COMMIT);
        assertThat(kinds(decide(request(ResetTarget.fromBackup(Map.of())), seen)))
                .containsExactly(ResetProblem.Category.NO_COMMIT);
    }

    @Test
    void whatCouldNotBeReadIsRefusedAllAtOnce() {
        ResetObservation blind = new ResetObservation(
                Observed.unavailable(Clusters.gap("group")),
                Observed.unavailable(Clusters.gap("commits")),
                Map.of(),
                Set.of(),
                Map.of());
        ResetObservation noLog = new ResetObservation(
                Observed.present(Optional.of(EMPTY)),
                Observed.present(Map.of(ORDERS, 40L)),
                Map.of(ORDERS, Observed.unavailable(Clusters.gap("log"))),
                Set.of(),
                Map.of());
        ResetObservation nothing = new ResetObservation(
                Observed.present(Optional.of(EMPTY)), Observed.present(Map.of()), Map.of(), Set.of(), Map.of());

        assertThat(kinds(decide(request(new ResetTarget.Earliest()), blind)))
                .containsExactly(ResetProblem.Category.UNREADABLE, ResetProblem.Category.UNREADABLE);
        assertThat(kinds(decide(request(new ResetTarget.Earliest()), noLog)))
                .containsExactly(ResetProblem.Category.UNREADABLE);
        assertThat(kinds(decide(request(new ResetTarget.Earliest()), nothing)))
                .containsExactly(ResetProblem.Category.NOTHING_MEANT);
    }

    @Test
    void aPlanIsOldOnceACommitOrTheLogHasMoved() {
        ResetPlan plan = decide(request(new ResetTarget.Earliest()), seen(EMPTY, 40L, 60L));

        assertThat(ResetDecision.problemsSincePlanning(plan, seen(EMPTY, 40L, 60L)))
                .isEmpty();
        assertThat(ResetDecision.problemsSincePlanning(plan, seen(EMPTY, 41L, 60L)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.describe()).contains("MOVED_SINCE", "40", "41"));
        ResetObservation shorter = new ResetObservation(
                Observed.present(Optional.of(EMPTY)),
                Observed.present(Map.of(ORDERS, 40L)),
                Map.of(ORDERS, Observed.present(new ResetObservation.Range(11, 100))),
                Set.of(),
                Map.of());
        assertThat(ResetDecision.problemsSincePlanning(plan, shorter))
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.OUT_OF_RANGE);
    }

    @Test
    void whatRetentionTookIsNotSkippedByAReset() {
        OffsetChange change = new OffsetChange(ORDERS, OptionalLong.of(3), 10, 10, 100);

        assertThat(change.skipped()).isZero();
        assertThat(change.readAgain()).isZero();
        assertThat(new OffsetChange(ORDERS, OptionalLong.of(500), 90, 10, 100).readAgain())
                .as("a commit beyond the end was no reading")
                .isEqualTo(10);
    }

    @Test
    void aQuietPartitionGoesToItsEndUnlessTheTimeIsInTheFuture() {
        TopicPartition quiet = new TopicPartition("orders", 1);
        ResetObservation seen = new ResetObservation(
                Observed.present(Optional.of(EMPTY)),
                Observed.present(Map.of(ORDERS, 100L, quiet, 99L)),
                Map.of(ORDERS, Observed.present(TEN_TO_HUNDRED), quiet, Observed.present(TEN_TO_HUNDRED)),
                Set.of(),
                Map.of(ORDERS, Observed.present(60L), quiet, Observed.present(-1L)));
        ResetRequest lastHour = request(new ResetTarget.Ago(Duration.ofHours(1)));

        assertThat(decide(lastHour, seen).changes())
                .extracting(OffsetChange::to)
                .containsExactly(60L, 100L);
        assertThat(kinds(decide(lastHour, seen(EMPTY, 100L, -1L)))).isEmpty();
        assertThat(kinds(decide(lastHour, seen(EMPTY, 40L, -1L))))
                .as("nothing to read again, and records to skip")
                .containsExactly(ResetProblem.Category.AFTER_LAST_RECORD);
        assertThat(kinds(decide(request(new ResetTarget.Ago(Duration.ofHours(-1))), seen(EMPTY, 100L, -1L))))
                .containsExactly(ResetProblem.Category.AFTER_LAST_RECORD);
    }

    @ParameterizedTest
    @CsvSource({"40, 60, true", ", 60, true", "40, -1, true", "60, 60, false", "80, 60, false", "100, -1, false"})
    void anUncheckedTimeIsRefusedOnlyIfItSkipsUnreadRecords(@Nullable Long commit, long atTime, boolean refused) {
        ResetObservation checked = seen(EMPTY, commit, atTime);
        Gap notRead = new Gap("records of orders", Gap.Category.NOT_ASKED, "needs READ on the topic");
        ResetObservation unchecked = new ResetObservation(
                checked.group(),
                checked.commits(),
                checked.logs(),
                Set.of(),
                Map.of(ORDERS, Observed.of(atTime, List.of(notRead))));
        var request = ResetRequest.builder("billing", new ResetTarget.Ago(Duration.ofHours(1)))
                .outOfRange(ResetRequest.OutOfRange.CLAMP);

        assertThat(kinds(decide(request.build(), checked))).isEmpty();
        assertThat(kinds(decide(request.build(), unchecked)))
                .isEqualTo(refused ? List.of(ResetProblem.Category.UNREADABLE) : List.of());
        ResetPlan allowed = decide(request.allowUncheckedOffsets().build(), unchecked);
        assertThat(allowed.problems()).isEmpty();
        assertThat(allowed.unverified()).hasSize(1);
    }

    @Test
    void aPartitionWithoutACommitSkipsFromTheStartOfItsLog() {
        assertThat(decide(request(new ResetTarget.Latest()), seen(EMPTY, null, -1L))
                        .describe())
                .contains("no commit -> 100 (log 10 to 100), skips 90");
    }

    @Test
    void aCommitThatIsNotAmongTheGivenOffsetsIsNotSaidToBeMissing() {
        TopicPartition other = new TopicPartition("orders", 1);
        ResetObservation seen = new ResetObservation(
                Observed.present(Optional.of(EMPTY)),
                Observed.present(Map.of(ORDERS, 40L, other, 40L)),
                Map.of(ORDERS, Observed.present(TEN_TO_HUNDRED)),
                Set.of(other),
                Map.of());

        assertThat(decide(request(new ResetTarget.Offsets(Map.of(ORDERS, 20L))), seen)
                        .notes())
                .containsExactly("not reset, because the target has no offsets for them: orders-1");
    }

    @Test
    void whatAShareGroupHasAcknowledgedAfterItsStartOffsetIsReadAgain() {
        ResetPlan plan = decide(request(new ResetTarget.Earliest()), acknowledged(50));

        assertThat(plan.describe()).contains("60 -> 10", "rereads 50", "acknowledged");
        assertThat(decide(request(new ResetTarget.Latest()), acknowledged(50)).describe())
                .contains("skips 40");
        assertThat(ResetDecision.problemsSincePlanning(plan, acknowledged(50))).isEmpty();
        assertThat(ResetDecision.problemsSincePlanning(plan, acknowledged(51)))
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.MOVED_SINCE);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 500})
    void aCommitOutsideTheLogIsExportedAndImportedAsItIs(long commit) {
        ResetObservation seen = seen(EMPTY, commit, -1L);
        ResetTarget imported = new ResetTarget.Offsets(Map.of(ORDERS, commit));

        for (ResetTarget target : List.of(new ResetTarget.Current(), imported)) {
            ResetPlan plan = decide(request(target), seen);
            assertThat(OffsetsCsv.of(plan)).isEqualTo("orders,0," + commit + "\n");
            assertThat(plan.describe()).contains("stays outside the log in orders-0", "skips 0, rereads 0");
            assertThat(ResetDecision.problemsSincePlanning(plan, seen)).isEmpty();
        }
        assertThat(kinds(decide(request(imported), seen(EMPTY, 40L, -1L))))
                .containsExactly(ResetProblem.Category.OUT_OF_RANGE);
        assertThat(kinds(decide(request(new ResetTarget.Offset(commit)), seen)))
                .containsExactly(ResetProblem.Category.OUT_OF_RANGE);
    }

    @Test
    void aGroupWithoutCommitsIsNoObstacleToAPlanForAllGroupsUnlessCommitsMayBeHidden() {
        ResetRequest current = request(new ResetTarget.Current());
        var running = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.STABLE, 1, "consumer");
        var left = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.EMPTY, 0, "consumer");
        Observed<Map<TopicPartition, Long>> none = Observed.present(Map.of());
        Observed<Map<TopicPartition, Long>> hidden = Observed.of(Map.of(), List.of(Clusters.gap("topics")));

        for (Optional<ResetObservation.Standing> group :
                List.of(Optional.of(running), Optional.of(left), Optional.<ResetObservation.Standing>empty())) {
            assertThat(ResetRun.hasNoCommits(decide(
                            current,
                            new ResetObservation(Observed.present(group), none, Map.of(), Set.of(), Map.of()))))
                    .isTrue();
            assertThat(ResetRun.hasNoCommits(decide(
                            current,
                            new ResetObservation(Observed.present(group), hidden, Map.of(), Set.of(), Map.of()))))
                    .isFalse();
        }
        ResetObservation unread =
                new ResetObservation(Observed.unavailable(Clusters.gap("group")), none, Map.of(), Set.of(), Map.of());
        assertThat(ResetRun.hasNoCommits(decide(current, unread))).isFalse();
        assertThat(ResetRun.hasNoCommits(decide(current, seen(running, 40L, -1L))))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "20, 40, 40 -> 20",
        "20, 70, 70 -> 20",
        "60, 50, 50 -> 60",
        "60, 70, stays at 70",
        "20, 20, from 40 to 20",
        "40, 70, from 40 to 70"
    })
    void aTicketOfARunningGroupStartsFromWhereItHasStopped(long target, long stoppedAt, String outcome) {
        ResetObservation stopped = seen(EMPTY, stoppedAt, 60L);

        ResetPlan plan = StoredReset.afterStop(filedWhileRunning(target), stopped);

        List<ResetProblem> problems = ResetDecision.problemsSincePlanning(plan, stopped);
        assertThat(problems.isEmpty()).isEqualTo(!outcome.startsWith("from"));
        assertThat(plan.describe() + problems).contains(outcome);
    }

    @Test
    void aTicketOfARunningGroupNeedsItsStopAndNoOtherProblem() {
        var running = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.STABLE, 1, "consumer");

        assertThat(ResetDecision.problemsSincePlanning(filedWhileRunning(20), seen(running, 40L, 60L)))
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.GROUP_NOT_EMPTY);
        assertThat(filedWhileRunning(20).toJson()).contains("\"awaitsStop\": true");
        assertThatThrownBy(() -> filedWhileRunning(500)).hasMessageContainingAll("had problems", "500");
    }

    @Test
    void aTicketFollowsRetentionOnlyIfItsTargetIsTheStartOfTheLog() {
        ResetObservation before = seen(EMPTY, 40L, 60L);
        Map<TopicPartition, Observed<ResetObservation.Range>> logs = new HashMap<>(before.logs());
        logs.replaceAll((partition, log) -> Observed.present(new ResetObservation.Range(30, 100)));
        ResetObservation later = new ResetObservation(before.group(), before.commits(), logs, Set.of(), Map.of());

        ResetPlan earliest = StoredReset.afterRetention(filedWhileRunning(new ResetTarget.Earliest()), later);

        assertThat(earliest.changes()).extracting(OffsetChange::to).containsExactly(30L);
        assertThat(ResetDecision.problemsSincePlanning(earliest, later)).isEmpty();
        assertThat(ResetDecision.problemsSincePlanning(StoredReset.afterRetention(filedWhileRunning(20), later), later))
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.OUT_OF_RANGE);
    }

    @Test
    void aTicketNamesAPartitionThatWasAddedSince() {
        ResetPlan filed = filedWhileRunning(20);
        TopicPartition old = filed.changes().getFirst().partition();
        ResetObservation before = seen(EMPTY, 40L, 60L);
        var commits = Observed.present(
                Map.of(old, 40L, new TopicPartition(old.topic(), 7), 5L, new TopicPartition("other", 0), 1L));

        ResetPlan plan = StoredReset.afterStop(
                filed, new ResetObservation(before.group(), commits, before.logs(), Set.of(), Map.of()));

        assertThat(new ResetResult(plan, plan.changes(), List.of()).describe())
                .contains("-7 stays at 5")
                .doesNotContain("other-0");
    }

    private static ResetPlan filedWhileRunning(long target) {
        return filedWhileRunning(new ResetTarget.Offset(target));
    }

    private static ResetPlan filedWhileRunning(ResetTarget target) {
        var running = new ResetObservation.Standing(GroupType.CLASSIC, GroupPhase.STABLE, 1, "consumer");
        ResetRequest request = ResetRequest.builder("billing", target).build();
        return StoredPlanJson.readApplicablePlan(
                ResetPlans.withOrigin(
                                ResetDecision.plan(request, seen(running, 40L, 60L), Instant.EPOCH),
                                new PlanOrigin("cluster", Map.of()))
                        .toJson(),
                StoredReset.KIND,
                StoredReset::read);
    }

    @Test
    void anExportThatMayMissHiddenCommitsIsRefused() {
        ResetObservation seen = new ResetObservation(
                Observed.present(Optional.of(EMPTY)),
                Observed.of(Map.of(ORDERS, 40L), List.of(Clusters.gap("topics"))),
                Map.of(ORDERS, Observed.present(TEN_TO_HUNDRED)),
                Set.of(),
                Map.of());

        assertThatThrownBy(() -> OffsetsCsv.of(decide(request(new ResetTarget.Current()), seen)))
                .hasMessageContainingAll("may be incomplete", "Name the topics");
        assertThat(OffsetsCsv.of(decide(request(new ResetTarget.Offsets(Map.of(ORDERS, 20L))), seen)))
                .isEqualTo("orders,0,20\n");
    }

    private static ResetObservation acknowledged(long done) {
        return new ResetObservation(
                Observed.present(
                        Optional.of(new ResetObservation.Standing(GroupType.SHARE, GroupPhase.EMPTY, 0, "consumer"))),
                Observed.present(Map.of(ORDERS, 10L)),
                Map.of(ORDERS, Observed.present(new ResetObservation.Range(10, 100, done))),
                Set.of(),
                Map.of());
    }

    private static ResetPlan decide(ResetRequest request, ResetObservation seen) {
        return ResetDecision.plan(request, seen, Instant.parse("2026-11-20T12:00:00Z"));
    }

    private static ResetRequest request(ResetTarget target) {
        return ResetRequest.builder("billing", target).build();
    }

    private static ResetObservation seen(ResetObservation.Standing standing, @Nullable Long commit, long atTime) {
        return new ResetObservation(
                Observed.present(Optional.of(standing)),
                Observed.present(commit == null ? Map.of() : Map.of(ORDERS, commit)),
                Map.of(ORDERS, Observed.present(TEN_TO_HUNDRED)),
                Set.of(),
                Map.of(ORDERS, Observed.present(atTime)));
    }

    private static List<ResetProblem.Category> kinds(ResetPlan plan) {
        return plan.problems().stream().map(ResetProblem::category).toList();
    }
}

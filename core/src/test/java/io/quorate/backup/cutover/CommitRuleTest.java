// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import static io.quorate.backup.cutover.Move.ORDERS;
import static io.quorate.backup.cutover.Move.group;
import static io.quorate.backup.cutover.Move.last;
import static io.quorate.backup.cutover.Move.logs;
import static io.quorate.backup.cutover.Move.next;
import static io.quorate.backup.cutover.Move.notRead;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.backup.cutover.internal.SeenLogs;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** In {@link Move}, the group goes on at number 190 of 199 at the source, and at number 188 at the target. */
class CommitRuleTest {
    private static final Observed<Optional<RecordStamp>> NONE = Observed.present(Optional.empty());

    @Test
    void aGroupThatGoesOnBehindWhatItHasNotReadFails() {
        Move ahead = atTarget(91, 191);

        assertThat(ahead.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("FAIL")
                .contains(
                        "group billing in orders-0: would skip records: it resumes at offset 91 with timestamp 2026-11-20T12:03:11Z")
                .contains("10 records are left to read at the source, 9 at the target");
        assertThat(atTarget(90, 190).item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Passed.class);
    }

    @Test
    void recordsOfOneMomentAreToldApartByCountingThem() {
        Move sameTime = atTarget(91, 190);

        assertThat(sameTime.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .contains("10 records are left to read at the source, 9 at the target");
        assertThat(sameTime.check(Move.builder().transactionalTopics(Set.of("orders")))
                        .item(CutoverRule.COMMITS_NOT_AHEAD))
                .isInstanceOf(CutoverItem.Passed.class);
    }

    @Test
    void recordsWithoutTimestampsCannotBeCompared() {
        var undated = Optional.of(new RecordStamp(88, Instant.ofEpochMilli(-1), 188));
        Move move = atTarget(88, 188)
                .target(side -> side.records(Observed.present(Map.of(new RecordPosition(ORDERS, 88), undated))));

        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("UNKNOWN")
                .contains("has no timestamp");
    }

    @Test
    void whatIsReadAgainHasABudget() {
        Move early = atTarget(30, 130);

        assertThat(early.item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Passed.class);
        assertThat(early.check(Move.builder().repeatBudget(Duration.ofSeconds(59)))
                        .item(CutoverRule.COMMITS_NOT_AHEAD)
                        .describe())
                .contains("would reprocess 60 s of records")
                .contains("offset.lag.max");
    }

    @Test
    void aGroupThatHasReadAllMayGoOnAtTheEndOrBeforeIt() {
        Move bothAtEnd = atEndOfSource().target(side -> side.groups(group("billing", ORDERS, 100)));
        Move before = atEndOfSource();

        assertThat(bothAtEnd.item(CutoverRule.COMMITS_NOT_AHEAD).describe()).contains("at most 0 ms");
        assertThat(before.item(CutoverRule.COMMITS_NOT_AHEAD).describe()).contains("at most 11 s");
    }

    @Test
    void aGroupThatIsAtTheEndOfTheTargetAloneSkipsTheRest() {
        Move move = new Move().target(side -> side.groups(group("billing", ORDERS, 100)));

        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .contains("nothing is left to read at the target, but offset 190");
    }

    @Test
    void whereTheSourceHasExpiredTheTargetTellsTheNewestRecord() {
        Move expired = atEndOfSource().source(side -> side.logs(logs(ORDERS, new SeenLog(200, 200, 200, NONE))));
        Move neither = atEndOfSource()
                .source(side -> side.logs(logs(ORDERS, new SeenLog(200, 200, 200, NONE))))
                .target(side -> side.logs(logs(ORDERS, new SeenLog(0, 100, 100, notRead()))));

        assertThat(expired.item(CutoverRule.COMMITS_NOT_AHEAD).describe()).contains("at most 11 s");
        assertThat(neither.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("UNKNOWN")
                .contains("the group has no lag at the source, and the newest record could not be read");
    }

    @Test
    void timestampsOfTheTargetsBrokersSayNothing() {
        Move move = new Move().sourceState(Move.orders(Map.of("message.timestamp.type", "LogAppendTime")));
        Move target = new Move().targetState(Move.orders(Map.of("message.timestamp.type", "LogAppendTime")));
        Move unknown = new Move().targetState(state -> state.topicConfigs(notRead()));

        // A copy with CreateTime keeps the timestamps that the source's brokers set.
        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Passed.class);
        assertThat(target.item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Unknown.class);
        assertThat(unknown.item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Unknown.class);
    }

    @Test
    void recordsThatWereNotReadAreUnknownOnEitherSide() {
        assertThat(new Move()
                        .source(side -> side.records(notRead()))
                        .item(CutoverRule.COMMITS_NOT_AHEAD)
                        .describe())
                .startsWith("UNKNOWN")
                .contains("DENIED");
        assertThat(new Move()
                        .target(side -> side.records(Observed.present(Map.of())))
                        .item(CutoverRule.COMMITS_NOT_AHEAD)
                        .describe())
                .startsWith("UNKNOWN")
                .contains("NOT_ASKED");
        assertThat(new Move().target(side -> side.groups(notRead())).item(CutoverRule.COMMITS_NOT_AHEAD))
                .isInstanceOf(CutoverItem.Unknown.class);
    }

    @Test
    void aCommitThatIsMissingAtTheTargetIsToldByTheOtherRule() {
        Move move = new Move().target(side -> side.groups(Observed.present(Map.of())));

        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("PASS")
                .contains("0 committed offsets compared");
    }

    @Test
    void repeatsOfAGroupWithAChangelogMustBeAccepted() {
        Move move = withTopic(atEndOfSource(), "billing-counts-changelog");

        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("UNKNOWN")
                .contains("billing-counts-changelog", "resumes at offset 88", "at the target to offset 100");
        assertThat(move.check(Move.builder().acceptUnknown(CutoverRule.COMMITS_NOT_AHEAD, "orders", "idempotent"))
                        .item(CutoverRule.COMMITS_NOT_AHEAD))
                .isInstanceOf(CutoverItem.Accepted.class);
    }

    @Test
    void aGroupWithAChangelogIsToldToCatchUpIfItsExactOffsetIsUnknown() {
        assertThat(withTopic(new Move(), "billing-counts-changelog")
                        .item(CutoverRule.COMMITS_NOT_AHEAD)
                        .describe())
                .startsWith("UNKNOWN")
                .contains("catch up at the source");
    }

    @Test
    void aGroupWithoutRepeatsOrWithoutStatePasses() {
        assertThat(List.of(
                        withTopic(atTarget(90, 190), "billing-counts-changelog"),
                        withTopic(new Move(), "billing-keys-repartition"),
                        withTopic(new Move(), "shop-counts-changelog")))
                .extracting(move -> move.item(CutoverRule.COMMITS_NOT_AHEAD))
                .hasOnlyElementsOfType(CutoverItem.Passed.class);
    }

    private static Move withTopic(Move move, String name) {
        var partition = Clusters.partition(0, List.of(1), List.of(1));
        return move.targetState(state ->
                state.topics(Clusters.topics(Clusters.topic("orders", partition), Clusters.topic(name, partition))));
    }

    @Test
    void aCommitThatOnlyTheTargetHasIsUnknownIfItIsAboveTheLogStart() {
        CutoverRule rule = CutoverRule.COMMITS_NOT_AHEAD;

        assertThat(committedOnlyAtTarget(41).item(rule).describe())
                .startsWith("UNKNOWN")
                .contains("group billing in orders-0: committed offset 41 at the target, none at the source")
                .contains("reset it at the target to offset 40");
        assertThat(committedOnlyAtTarget(40).item(rule)).isInstanceOf(CutoverItem.Passed.class);
        assertThat(committedOnlyAtTarget(41)
                        .check(Move.builder().acceptUnknown(rule, "orders", "read long ago"))
                        .item(rule))
                .isInstanceOf(CutoverItem.Accepted.class);
        assertThat(committedOnlyAtTarget(40)
                        .target(side -> side.logs(new SeenLogs(Move.LONG_ENOUGH, notRead())))
                        .item(rule)
                        .describe())
                .startsWith("UNKNOWN")
                .contains("the log could not be read at the target");
    }

    @Test
    void aCommitThatOnlyTheTargetHasIsFoundUnderTheNameOfTheCopy() {
        TopicPartition copy = new TopicPartition("old.orders", 0);
        CutoverCheck.Builder prefixed = CutoverCheck.builder(TopicMapping.prefixedWith("old"));
        Move move = committedOnlyAtTarget(41);

        assertThat(move.check(prefixed).item(CutoverRule.COMMITS_NOT_AHEAD)).isInstanceOf(CutoverItem.Passed.class);
        assertThat(move.target(side -> side.groups(group("billing", copy, 41))
                                .logs(logs(copy, new SeenLog(0, 100, 100, last(99, 199)))))
                        .check(prefixed)
                        .item(CutoverRule.COMMITS_NOT_AHEAD)
                        .describe())
                .contains("committed offset 41 at the target, none at the source");
    }

    @Test
    void commitsAtTheTargetDoNotMatterForGroupsAndTopicsThatDoNotMove() {
        Move ownGroup = committedOnlyAtTarget(41).target(side -> side.groups(group("audit", ORDERS, 41)));

        assertThat(List.of(
                        ownGroup.check(),
                        committedOnlyAtTarget(41).check(Move.builder().groups("audit"::equals)),
                        committedOnlyAtTarget(41).check(Move.builder().topics("payments"::equals))))
                .extracting(report -> report.item(CutoverRule.COMMITS_NOT_AHEAD))
                .hasOnlyElementsOfType(CutoverItem.Passed.class);
    }

    @Test
    void aCommitThatCouldNotBeReadAtTheSourceIsNotCalledMissing() {
        Move move = new Move().source(side -> side.groups(Move.groups("billing", notRead())));

        assertThat(move.item(CutoverRule.COMMITS_NOT_AHEAD).describe())
                .startsWith("UNKNOWN")
                .doesNotContain("none at the source");
    }

    /** The copy starts at offset 40. At the source, the group has an offset only in another topic. */
    private static Move committedOnlyAtTarget(long commit) {
        return new Move()
                .source(side -> side.groups(group("billing", new TopicPartition("payments", 0), 5)))
                .target(side -> side.groups(group("billing", ORDERS, commit))
                        .logs(logs(ORDERS, new SeenLog(40, 100, 100, last(99, 199)))));
    }

    private static Move atTarget(long commit, long number) {
        return new Move()
                .target(side -> side.groups(group("billing", ORDERS, commit)).records(next(ORDERS, commit, number)));
    }

    private static Move atEndOfSource() {
        Move move = new Move()
                .source(side -> side.groups(group("billing", ORDERS, 200))
                        .logs(logs(ORDERS, new SeenLog(100, 200, 200, last(199, 199)))));
        return move.rollback(Optional.of(Move.backup(move.source())));
    }
}

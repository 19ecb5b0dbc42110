// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import static io.quorate.backup.cutover.Move.ORDERS;
import static io.quorate.cluster.Clusters.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.backup.cutover.internal.SeenLogs;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs of 600 records, of which runs of 20 or all were read. */
class SampledRecordsTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final List<RecordStamp> SIXTY_DAYS = records(i -> (i - 600) * DAY / 10);
    private static final Map<String, String> COMPACT = Map.of("cleanup.policy", "compact");

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void aCutCopyIsDrainedOnlyIfItLacksNoRequiredRecord(int run) {
        Move lost = cut(Map.of("retention.ms", "" + 90 * DAY), 500, run);

        assertThat(drained(lost)).startsWith("FAIL").contains("the copy lacks", "requiredHistory");
        assertThat(drained(lost, "orders", 7)).startsWith("PASS").contains("required history");
        assertThat(drained(lost, "orders", 40)).startsWith("FAIL");
        assertThat(drained(lost, "other", 7)).startsWith("FAIL");
        assertThat(drained(cut(Map.of("retention.ms", "" + 50 * DAY), 50, run))).startsWith("PASS");
        assertThat(drained(cut(Map.of("retention.ms", "" + 50 * DAY), 150, run)))
                .doesNotStartWith("PASS");
        assertThat(drained(cut(Map.of("retention.ms", "1000"), 600, run))).startsWith("PASS");
        assertThat(drained(cut(Map.of("retention.ms", "-1"), 600, run))).startsWith("FAIL");
        assertThat(drained(cut(Map.of("retention.bytes", "1000"), 50, run)))
                .startsWith("UNKNOWN")
                .contains("retention.bytes");
    }

    @Test
    void anEmptyPolicyExpiresRecordsOnlyIfTheTopicIsTiered() {
        Map<String, String> local = Map.of("cleanup.policy", "", "retention.ms", "" + 50 * DAY);
        Map<String, String> tiered =
                Map.of("cleanup.policy", "", "retention.ms", "" + 50 * DAY, "remote.storage.enable", "true");

        assertThat(drained(cut(local, 50, 600))).startsWith("FAIL");
        assertThat(drained(cut(tiered, 50, 600))).startsWith("PASS");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void aCopyWithALongerHistoryIsDrained(int run) {
        assertThat(drained(move(Map.of())
                        .source(side -> read(side, SIXTY_DAYS.subList(200, 600), 600, run))
                        .target(side -> read(side, SIXTY_DAYS.subList(50, 600), 600, run))))
                .startsWith("PASS");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void anUnreadRecordThatExpiredAtTheTargetCanBeGivenUp(int run) {
        assertThat(commits(cut(Map.of("retention.ms", "" + 50 * DAY), 50, run)
                        .source(side -> read(side, SIXTY_DAYS, 45, run))))
                .startsWith("UNKNOWN")
                .contains("has expired");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void checksumsDecideInBurstsAndWithSkewedClocks(int run) {
        for (List<RecordStamp> log : List.of(records(_ -> 0), records(i -> i * 10 + (i % 2 == 0 ? 55 : 0)))) {
            for (Map<String, String> configs : List.of(COMPACT, Map.<String, String>of())) {
                Move move = move(configs).source(side -> read(side, log, 101, run));

                assertThat(commits(move.target(side -> read(side, log, 100, run))))
                        .startsWith("PASS");
                assertThat(commits(move.target(side -> read(side, log, 103, run))))
                        .startsWith("FAIL")
                        .contains("to offset 101.");
                assertThat(commits(move.target(side -> read(side, log, 500, run))))
                        .doesNotStartWith("PASS");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void aCopyWithLogAppendTimeIsMatchedByChecksums(int run) {
        List<RecordStamp> copy = records(_ -> DAY);
        Move move = move(Map.of("message.timestamp.type", "LogAppendTime"))
                .source(side -> read(side, records(i -> i), 101, run))
                .target(side -> read(side, copy, 99, run));

        assertThat(drained(move)).startsWith("PASS");
        assertThat(commits(move)).startsWith("PASS").contains("at most 2 ms");
        assertThat(drained(move.target(side -> read(side, copy.subList(0, 599), 99, run))))
                .startsWith("FAIL");
    }

    @Test
    void recordsThatWereMirroredTwiceMaySurviveACut() {
        List<RecordStamp> copy = IntStream.range(10, 720)
                .mapToObj(offset -> {
                    RecordStamp original = SIXTY_DAYS.get(offset < 120 ? offset : offset - 120);
                    return new RecordStamp(offset, original.timestamp(), original.checksum());
                })
                .toList();
        Move move = move(Map.of()).source(side -> read(side, SIXTY_DAYS, 600, 600));

        assertThat(drained(move.target(side -> read(side, copy, 720, 20))))
                .startsWith("UNKNOWN")
                .contains("sampleSize");
        assertThat(drained(move.target(side -> read(side, copy, 720, 720)))).startsWith("PASS");
    }

    @Test
    void whatSamplesLeaveOpenCanBeAcceptedForOneTopic() {
        Map.of(
                        CutoverRule.DRAINED, cut(COMPACT, 5, 20),
                        CutoverRule.COMMITS_NOT_AHEAD,
                                cut(Map.of("retention.ms", "" + 50 * DAY), 50, 20)
                                        .source(side -> read(side, SIXTY_DAYS, 45, 20)))
                .forEach((rule, move) -> {
                    assertThat(accepted(move, rule, "other"))
                            .startsWith("UNKNOWN")
                            .contains("acceptUnknown(" + rule + ", \"orders\", reason)");
                    assertThat(accepted(move, rule, "orders"))
                            .startsWith("ACCEPTED")
                            .contains("compared by key");
                    assertThat(move.check(Move.builder().acceptUnknown(rule, "any"))
                                    .item(rule)
                                    .isGreen())
                            .isTrue();
                });
    }

    @Test
    void acceptingATopicCoversNeitherALossNorAnUnreadLog() {
        Move unread = new Move().target(side -> side.logs(new SeenLogs(Move.LONG_ENOUGH, Move.notRead())));

        assertThat(accepted(cut(COMPACT, 5, 600), CutoverRule.DRAINED, "orders"))
                .startsWith("FAIL");
        assertThat(accepted(unread, CutoverRule.DRAINED, "orders")).startsWith("UNKNOWN");
        assertThatIllegalArgumentException().isThrownBy(() -> accepted(unread, CutoverRule.ACLS_EQUAL, "orders"));
    }

    @Test
    void equalRecordsAreCounted() {
        List<RecordStamp> log = LongStream.range(0, 600)
                .mapToObj(i -> new RecordStamp(i, NOW, 7))
                .toList();
        Move move = move(Map.of()).source(side -> read(side, log, 101, 600));

        assertThat(commits(move.target(side -> read(side, log, 102, 600))))
                .startsWith("FAIL")
                .contains("to offset 101.");
        assertThat(drained(move.target(side -> read(side, log.subList(1, 600), 101, 600))))
                .contains("lacks 1 record");
    }

    @Test
    void compactionExplainsOnlySupersededRecordsAndOldTombstones() {
        List<RecordStamp> log = new ArrayList<>(SIXTY_DAYS);
        log.set(1, new RecordStamp(1, NOW.minusMillis(2 * DAY), log.get(0).checksum() | Long.MIN_VALUE));
        Move move = move(Map.of("cleanup.policy", "compact", "delete.retention.ms", "" + DAY))
                .source(side -> read(side, log, 0, 600));

        assertThat(drained(move.target(side -> read(side, log.subList(2, 600), 2, 600))))
                .startsWith("PASS");
        assertThat(commits(move)).startsWith("PASS");
        assertThat(drained(move.target(side -> read(side, log.subList(3, 600), 3, 600))))
                .startsWith("FAIL");
        assertThat(commits(move)).startsWith("FAIL").contains("the copy lacks some");
    }

    @Test
    void aTopicNamedLikeHeartbeatsIsNeverLeftOutSilently() {
        Move move = withTopics("orders", "device.heartbeats");

        assertThat(move.item(CutoverRule.PARTITIONS_EQUAL).describe())
                .startsWith("UNKNOWN")
                .contains("device.heartbeats");
        assertThat(move.check(Move.builder().topics("orders"::equals))
                        .item(CutoverRule.PARTITIONS_EQUAL)
                        .isGreen())
                .isTrue();
        assertThat(withTopics("orders", "dc.heartbeats", "dc.checkpoints.internal")
                        .item(CutoverRule.PARTITIONS_EQUAL)
                        .describe())
                .startsWith("PASS")
                .contains("dc.heartbeats");
    }

    @Test
    void aTopicWithTwoUnderscoresThatMayBeAnApplicationsMustBeSelectedOrAccepted() {
        CutoverRule rule = CutoverRule.PARTITIONS_EQUAL;
        Move move = withTopics("orders", "__outbox", "__consumer_offsets", "__remote_log_metadata");

        assertThat(move.item(rule)).isInstanceOf(CutoverItem.Unknown.class);
        assertThat(move.item(rule).findings())
                .extracting(CutoverFinding::subject)
                .containsExactly("topic __outbox");
        assertThat(move.check(Move.builder().topics("orders"::equals))
                        .item(rule)
                        .describe())
                .startsWith("PASS")
                .doesNotContain("__");
        assertThat(move.check(Move.builder().topics(name -> name.equals("__outbox")))
                        .item(rule))
                .isInstanceOf(CutoverItem.Failed.class);
        assertThat(move.check(Move.builder().acceptUnknown(rule, "checked separately"))
                        .item(rule)
                        .describe())
                .startsWith("ACCEPTED")
                .contains("topic __outbox");
    }

    @Test
    void theTopicsOfKafkaAndOfVendorsNeedNoAcceptance() {
        Move move = withTopics("orders", "__consumer_offsets", "__amazon_msk_canary", "__quorate_claims");

        assertThat(move.item(CutoverRule.PARTITIONS_EQUAL).describe())
                .startsWith("PASS")
                .endsWith("a vendor's own: __amazon_msk_canary, __quorate_claims");
    }

    @Test
    void aReportSaysWhichLogsWereOnlySampled() {
        assertThat(readInRuns(20, 20).item(CutoverRule.DRAINED)).isInstanceOf(CutoverItem.Passed.class);
        assertThat(readInRuns(20, 20).sampledPartitions()).containsExactly(Move.ORDERS);
        assertThat(readInRuns(600, 20).sampledPartitions()).containsExactly(Move.ORDERS);
        assertThat(readInRuns(20, 600).sampledPartitions()).containsExactly(Move.ORDERS);
        assertThat(readInRuns(600, 600).sampledPartitions()).isEmpty();
    }

    private static CutoverReport readInRuns(int atSource, int atTarget) {
        return move(Map.of())
                .source(side -> read(side, SIXTY_DAYS, 600, atSource))
                .target(side -> read(side, SIXTY_DAYS, 600, atTarget))
                .check();
    }

    @Test
    void anInheritedConfigIsSetWhereMirrorMakerDoesNotRemoveIt() {
        ConfigSet inherited = new ConfigSet(Map.of("retention.ms", new ConfigValue("9", ConfigValue.Source.DEFAULT)));
        Move move = new Move().sourceState(state -> state.topicConfigs(Observed.present(Map.of("orders", inherited))));

        assertThat(move.item(CutoverRule.CONFIGS_EQUAL).remedy())
                .contains("log.retention.ms=9 on the target's brokers or retention.ms=9 on orders at the source");
    }

    private static Move withTopics(String... names) {
        return new Move()
                .sourceState(state -> state.topics(Observed.present(Stream.of(names)
                        .collect(Collectors.toMap(
                                name -> name,
                                name -> Clusters.topic(name, Clusters.partition(0, List.of(1), List.of(1))))))));
    }

    private static List<RecordStamp> records(LongUnaryOperator millis) {
        return LongStream.range(0, 600)
                .mapToObj(i -> new RecordStamp(i, NOW.plusMillis(millis.applyAsLong(i)), (i + 1) << 32))
                .toList();
    }

    private static Move move(Map<String, String> configs) {
        return new Move().sourceState(Move.orders(configs)).targetState(Move.orders(configs));
    }

    private static Move cut(Map<String, String> configs, int start, int run) {
        return move(configs)
                .source(side -> read(side, SIXTY_DAYS, 600, run))
                .target(side -> read(side, SIXTY_DAYS.subList(start, 600), start, run));
    }

    private static ClusterEvidence.Builder read(
            ClusterEvidence.Builder side, List<RecordStamp> log, long commit, int run) {
        long start = log.isEmpty() ? 600 : log.getFirst().offset();
        long end = start + log.size();
        Map<RecordPosition, List<RecordStamp>> runs = new HashMap<>();
        LongStream.of(start, (start + end) / 2, commit - run / 2, end - run)
                .forEach(from -> runs.put(
                        new RecordPosition(ORDERS, from),
                        log.stream()
                                .filter(record -> record.offset() >= from)
                                .limit(run)
                                .toList()));
        return side.logs(Move.logs(
                        ORDERS,
                        new SeenLog(
                                start, end, end, Observed.present(log.stream().reduce((a, b) -> b)))))
                .groups(Move.group("billing", ORDERS, commit))
                .records(Observed.present(Map.of()))
                .samples(Observed.present(runs));
    }

    private static String drained(Move move) {
        return move.item(CutoverRule.DRAINED).describe();
    }

    private static String drained(Move move, String topic, int days) {
        return move.check(Move.builder().requiredHistory(topic::equals, Duration.ofDays(days)))
                .item(CutoverRule.DRAINED)
                .describe();
    }

    private static String accepted(Move move, CutoverRule rule, String topic) {
        return move.check(Move.builder().acceptUnknown(rule, topic, "compared by key"))
                .item(rule)
                .describe();
    }

    private static String commits(Move move) {
        return move.item(CutoverRule.COMMITS_NOT_AHEAD).describe();
    }
}

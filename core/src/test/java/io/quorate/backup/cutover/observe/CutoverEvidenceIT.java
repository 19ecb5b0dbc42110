// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static io.quorate.backup.cutover.observe.NumberedRecords.ALL;
import static io.quorate.backup.cutover.observe.NumberedRecords.COUNT;
import static io.quorate.backup.cutover.observe.NumberedRecords.PARTITIONS;
import static io.quorate.backup.cutover.observe.NumberedRecords.TOPICS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.cutover.CutoverCheck;
import io.quorate.backup.cutover.CutoverReport;
import io.quorate.backup.cutover.CutoverRule;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.backup.cutover.TopicMapping;
import io.quorate.backup.cutover.observe.NumberedRecords.Log;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.deploy.MirrorMakerProperties;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.junit.TestClusterExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code mirroring.md} with a real MirrorMaker, and compares each verdict of the check with what plain consumers read. The counts
 * are written to {@code core/target/cutover-evidence-it.txt}; {@code -Dquorate.seed=NUMBER} chooses other records and offsets.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CutoverEvidenceIT {
    @RegisterExtension
    static final TestClusterExtension SOURCE = TestClusterExtension.of(broker().property("log.retention.hours", "2160")
            .property("log.message.timestamp.after.max.ms", "" + Long.MAX_VALUE));

    @RegisterExtension
    static final TestClusterExtension TARGET = TestClusterExtension.of(broker());

    private static final int GROUPS = 6;
    private static final int DEFAULT_SAMPLE = 200_000;
    /** Runs of about 30 records, so that these logs stand for long ones. */
    private static final int SMALL_SAMPLE = 18_000;

    private static final Pattern RESET = Pattern.compile("Reset the group at the target to offset (\\d+)");
    private static final String HEARTBEATS = "device.heartbeats";

    private final TestCluster source = SOURCE.cluster();
    private final TestCluster target = TARGET.cluster();
    private final Random random = new Random(Long.getLong("quorate.seed", 1));
    private final NumberedRecords records = new NumberedRecords(random);
    private final Map<Position, Long> commits = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<String> errors = new ArrayList<>();

    @TempDir
    Path directory;

    private record Position(int group, TopicPartition partition) {
        String subject() {
            return "group g" + group + " in " + partition;
        }
    }

    private record Logs(Map<TopicPartition, Log> originals, Map<TopicPartition, Log> copies) {
        Log original(TopicPartition partition) {
            return requireNonNull(originals.get(partition));
        }

        Log copy(TopicPartition partition) {
            return requireNonNull(copies.get(partition));
        }
    }

    private record Snapshot(Logs logs, SeenCluster original, SeenCluster copy) {
        /** The findings by subject. */
        Map<String, String> check(Duration budget) {
            CutoverReport report = sameNames()
                    .topics(TOPICS::containsKey)
                    .repeatBudget(budget)
                    .build()
                    .check(original, copy, Optional.empty());
            return Stream.of(CutoverRule.DRAINED, CutoverRule.COMMITS_NOT_AHEAD)
                    .flatMap(rule -> report.item(rule).findings().stream())
                    .collect(Collectors.toMap(
                            one -> one.subject().replace("last record of ", ""),
                            one -> one.describe(),
                            (first, second) -> first));
        }
    }

    private static TestClusterBuilder broker() {
        return TestCluster.builder()
                .nodes(1)
                .property("log.retention.check.interval.ms", "1000")
                .property("log.initial.task.delay.ms", "1000")
                .property("log.cleaner.backoff.ms", "500")
                .property("broker.session.timeout.ms", "18000")
                .startTimeout(Duration.ofMinutes(4));
    }

    @Test
    @Order(1) // mirrors every topic of the source
    void nothingDamagedPassesAndNothingSoundFailsAfterItsRemedy() throws IOException {
        create(source, TOPICS.keySet());
        create(source, Set.of(HEARTBEATS));
        create(target, Set.of("appended"));
        loseHistoryAndFollowTheRemedy();
        mirrorWithARestart();
        configsMatchAndHeartbeatsAreNamed();

        cut(partition -> partition.topic().equals("aged"), log -> 20);
        judge(plant(() -> -random.nextInt(4), translated()), ALL);
        judge(plant(() -> 1 + random.nextInt(random.nextBoolean() ? 3 : 200), Map.of()), List.of());
        cut(
                partition -> partition.partition() < 4,
                log -> random.nextInt(log.entries().size() + 1));
        records.write(source, partition -> partition.partition() >= 4, COUNT, COUNT + 1);
        judge(Map.of(), ALL);

        Files.write(
                Path.of("target", "cutover-evidence-it.txt"),
                counts.entrySet().stream().map(Object::toString).toList());
        assertThat(errors).isEmpty();
        assertThat(count(DEFAULT_SAMPLE + " sound")).isGreaterThanOrEqualTo(300);
        assertThat(count(DEFAULT_SAMPLE + " damaged")).isGreaterThanOrEqualTo(300);
        assertThat(count(DEFAULT_SAMPLE + " sound UNKNOWN")).isLessThanOrEqualTo(count(DEFAULT_SAMPLE + " sound") / 10);
    }

    @Test
    void aLongCompactedCopyIsDrainedOnlyIfItHasEveryValue() {
        CompactedTables tables = new CompactedTables(source, target, random);
        tables.write();
        String file = properties()
                .aliases("tables", "target")
                .topics(CompactedTables.TOPICS)
                .build()
                .file();
        try (MirrorMakerProcess mirror = MirrorMakerProcess.start(file + CompactedTables.SKIP_MARKED, directory)) {
            awaitCopies(mirror, CompactedTables.ALL, CompactedTables.LAST);
        }
        tables.compactAndDamageCopies();

        tables.assertVerdicts(
                observe(source, CompactedTables.SAMPLE, CompactedTables.TOPICS::contains),
                observe(target, CompactedTables.SAMPLE, CompactedTables.TOPICS::contains));
    }

    private void loseHistoryAndFollowTheRemedy() {
        List<TopicPartition> ledger = ALL.stream()
                .filter(partition -> partition.topic().equals("ledger"))
                .toList();
        records.write(source, ledger::contains, 0, COUNT);
        try (MirrorMakerProcess mirror =
                start(properties().aliases("early", "target").topics(List.of("ledger")))) {
            awaitCopies(mirror, ledger, COUNT - 1);
            await(
                    mirror,
                    () -> NumberedRecords.read(target, ledger).values().stream().allMatch(log -> log.offsetAt(0) > 0));
        }
        CutoverReport report = sameNames()
                .topics("ledger"::equals)
                .build()
                .check(observe(source, DEFAULT_SAMPLE), observe(target, DEFAULT_SAMPLE), Optional.empty());
        assertThat(report.item(CutoverRule.DRAINED).describe())
                .startsWith("FAIL")
                .contains("the copy lacks", "new source alias");
        assertThat(report.item(CutoverRule.CONFIGS_EQUAL).remedy())
                .contains("log.retention.ms=7776000000", "log.message.timestamp.after.max.ms=9223372036854775807");

        try (Quorate quorate = Quorate.connect(target.clientConfig())) {
            ConfigUpdate defaults = ConfigUpdate.of(Configs.cluster())
                    .set("log.retention.ms", "7776000000")
                    .set("log.message.timestamp.after.max.ms", "9223372036854775807");
            quorate.configs().apply(quorate.configs().plan(defaults)).requireSuccess();
        }
        Live.get(target.admin().deleteTopics(List.of("ledger")).all());
    }

    /** The mirror is killed, so it writes again what it had copied since it last saved its position. */
    private void mirrorWithARestart() {
        Predicate<TopicPartition> empty = partition -> !partition.topic().equals("ledger");
        Predicate<TopicPartition> early = empty.and(partition -> partition.partition() % 2 == 0);
        records.write(source, early, 0, 120);
        try (MirrorMakerProcess mirror = start(properties())) {
            awaitCopies(
                    mirror,
                    ALL.stream()
                            .filter(early)
                            .filter(partition -> !partition.topic().equals("timed"))
                            .toList(),
                    119);
        }
        records.write(source, empty.and(early.negate()), 0, 120);
        records.write(source, empty, 120, COUNT);
        Map<TopicPartition, Log> originals = NumberedRecords.read(source, ALL);
        for (TopicPartition partition : ALL) {
            Log log = requireNonNull(originals.get(partition));
            for (int group = 0; group < GROUPS; group++) {
                commits.put(
                        new Position(group, partition),
                        group == 0
                                ? log.end()
                                : log.offsetAt(random.nextInt(log.entries().size())) + 1);
            }
        }
        commit(source, commits);
        try (MirrorMakerProcess mirror = start(properties())) {
            awaitCopies(mirror, ALL, COUNT - 1);
            await(mirror, () -> translated().size() >= ALL.size());
        }
        counts.put("offsets translated by MirrorMaker", translated().size());
        Logs logs = read();
        counts.put("copies with duplicates", (int) logs.copies().values().stream()
                .filter(log -> log.numbersFrom(0).size() < log.entries().size())
                .count());
        assertThat(logs.copy(new TopicPartition("ledger", 0)).numbersFrom(0)).hasSize(COUNT);
        Live.until(
                this::read,
                now -> Stream.of("compacted", "sized", "timed")
                        .allMatch(topic -> now.copy(new TopicPartition(topic, 0))
                                        .numbersFrom(0)
                                        .size()
                                < COUNT));
    }

    private void configsMatchAndHeartbeatsAreNamed() {
        SeenCluster original = observe(source, 1);
        SeenCluster copy = observe(target, 1);
        CutoverReport report = sameNames().build().check(original, copy, Optional.empty());
        assertThat(report.item(CutoverRule.CONFIGS_EQUAL).findings()).isEmpty();
        assertThat(report.item(CutoverRule.PARTITIONS_EQUAL).describe())
                .startsWith("UNKNOWN")
                .contains(HEARTBEATS);
        assertThat(CutoverCheck.builder(TopicMapping.prefixedWith("source"))
                        .topics(HEARTBEATS::equals)
                        .build()
                        .check(original, copy, Optional.empty())
                        .item(CutoverRule.PARTITIONS_EQUAL)
                        .findings())
                .isEmpty();
    }

    /** The mirror's own offsets for half of the groups. */
    private Map<Position, Long> translated() {
        Map<Position, Long> offsets = new HashMap<>();
        IntStream.range(0, GROUPS / 2)
                .forEach(group -> Live.get(target.admin()
                                .listConsumerGroupOffsets("g" + group)
                                .partitionsToOffsetAndMetadata())
                        .forEach((partition, commit) -> offsets.put(new Position(group, partition), commit.offset())));
        return offsets;
    }

    /** Chooses offsets of the target at some distance from each group's next record. */
    private Map<Position, Long> plant(IntSupplier distance, Map<Position, Long> given) {
        Logs logs = read();
        Map<Position, Long> offsets = new HashMap<>();
        commits.forEach((position, here) -> {
            int next = logs.original(position.partition()).numbersFrom(here).stream()
                    .min(Integer::compare)
                    .orElse(COUNT);
            Log copy = logs.copy(position.partition());
            int index = copy.entries().size();
            while (index > 0 && copy.entries().get(index - 1).number() >= next) {
                index--;
            }
            offsets.put(position, given.getOrDefault(position, copy.offsetAt(index + distance.getAsInt())));
        });
        return offsets;
    }

    private void judge(Map<Position, Long> offsets, List<TopicPartition> partitions) {
        for (int sample : List.of(DEFAULT_SAMPLE, SMALL_SAMPLE)) {
            commit(target, offsets);
            Snapshot seen = snapshot(sample);
            Map<String, String> findings = seen.check(Duration.ofMinutes(1));
            for (TopicPartition partition : partitions) {
                Log original = seen.logs().original(partition);
                boolean sound = NumberedRecords.missed(original, 0, seen.logs().copy(partition), 0).stream()
                        .allMatch(entry -> records.isExpired(partition.topic(), original, entry));
                String finding = findings.getOrDefault(partition.toString(), "");
                counts.merge(
                        sample + (sound ? " sound " : " damaged ") + verdict(finding) + " partitions", 1, Integer::sum);
                expect(!verdict(finding).equals(sound ? "FAIL" : "PASS"), sample + " " + partition + ": " + finding);
            }
            Map<String, String> withBudget = seen.check(Duration.ofDays(100));
            Map<Position, Long> resets = new HashMap<>();
            offsets.forEach((position, there) -> {
                boolean sound = isSound(seen.logs(), position, there);
                String finding = findings.getOrDefault(position.subject(), "");
                counts.merge(
                        sample + (sound ? " sound " : " damaged ") + verdict(finding) + " offsets", 1, Integer::sum);
                Matcher reset = RESET.matcher(finding);
                boolean named = reset.find();
                if (named) {
                    resets.put(position, Long.parseLong(reset.group(1)));
                }
                // The budget must not be all that keeps a skip from passing.
                String relaxed = verdict(withBudget.getOrDefault(position.subject(), ""));
                expect(
                        sound ? named || !relaxed.equals("FAIL") : !relaxed.equals("PASS"),
                        sample + " " + position + " from " + commits.get(position) + " to " + there + " is " + relaxed
                                + ": " + finding);
            });
            followResets(resets, sample);
        }
    }

    private void followResets(Map<Position, Long> resets, int sample) {
        if (resets.isEmpty()) {
            return;
        }
        commit(target, resets);
        Snapshot seen = snapshot(sample);
        Map<String, String> findings = seen.check(Duration.ofMinutes(1));
        resets.forEach((position, there) -> {
            String finding = findings.getOrDefault(position.subject(), "");
            counts.merge(sample + " after the printed reset " + verdict(finding), 1, Integer::sum);
            expect(
                    isSound(seen.logs(), position, there) && !verdict(finding).equals("FAIL"),
                    sample + " " + position + " after a reset to " + there + ": " + finding);
        });
    }

    private boolean isSound(Logs logs, Position position, long there) {
        return NumberedRecords.missed(
                        logs.original(position.partition()),
                        requireNonNull(commits.get(position)),
                        logs.copy(position.partition()),
                        there)
                .isEmpty();
    }

    /** A failed rule lists its unknown findings too; only those offer acceptUnknown. */
    private static String verdict(String finding) {
        return finding.isEmpty() ? "PASS" : finding.contains("acceptUnknown") ? "UNKNOWN" : "FAIL";
    }

    private void expect(boolean condition, String otherwise) {
        if (!condition) {
            errors.add(otherwise);
        }
    }

    private int count(String prefix) {
        return counts.entrySet().stream()
                .filter(one -> one.getKey().startsWith(prefix))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Waits until compaction and retention rest, so that the check and the oracle see the same logs. */
    private Snapshot snapshot(int sample) {
        return Live.until(
                () -> new Snapshot(read(), observe(source, sample), observe(target, sample)),
                seen -> seen.logs().equals(read()),
                Duration.ofMinutes(2),
                seen -> "the logs keep changing");
    }

    private Logs read() {
        return new Logs(NumberedRecords.read(source, ALL), NumberedRecords.read(target, ALL));
    }

    private void cut(Predicate<TopicPartition> where, Function<Log, Integer> length) {
        Logs logs = read();
        Live.get(target.admin()
                .deleteRecords(ALL.stream()
                        .filter(where)
                        .filter(partition ->
                                !requireNonNull(TOPICS.get(partition.topic())).containsKey("cleanup.policy"))
                        .collect(Collectors.toMap(
                                partition -> partition,
                                partition -> RecordsToDelete.beforeOffset(
                                        logs.copy(partition).offsetAt(length.apply(logs.copy(partition)))))))
                .all());
    }

    private static SeenCluster observe(TestCluster cluster, int sample) {
        return observe(cluster, sample, topic -> true);
    }

    private static SeenCluster observe(TestCluster cluster, int sample, Predicate<String> topics) {
        try (var consumer = new KafkaConsumer<>(
                NumberedRecords.consumerConfig(cluster), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            return CutoverObserver.builder(cluster.admin())
                    .consumer(consumer)
                    .topics(topics)
                    .sampleSize(sample)
                    .settle(Duration.ofMillis(1))
                    .build()
                    .observe();
        }
    }

    private static CutoverCheck.Builder sameNames() {
        return CutoverCheck.builder(TopicMapping.sameNames());
    }

    private static void create(TestCluster cluster, Set<String> topics) {
        Live.get(cluster.admin()
                .createTopics(topics.stream()
                        .map(name ->
                                new NewTopic(name, PARTITIONS, (short) 1).configs(TOPICS.getOrDefault(name, Map.of())))
                        .toList())
                .all());
    }

    private static void commit(TestCluster cluster, Map<Position, Long> offsets) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> groups = new HashMap<>();
        offsets.forEach((position, offset) -> groups.computeIfAbsent("g" + position.group(), id -> new HashMap<>())
                .put(position.partition(), new OffsetAndMetadata(offset)));
        groups.forEach((id, all) ->
                Live.get(cluster.admin().alterConsumerGroupOffsets(id, all).all()));
    }

    private MirrorMakerProperties.Builder properties() {
        return MirrorMakerProperties.builder(source.bootstrapServers(), target.bootstrapServers())
                .brokers(1, 1)
                .tasks(1)
                .refresh(Duration.ofSeconds(3))
                .checkpoints(Duration.ofSeconds(1));
    }

    private MirrorMakerProcess start(MirrorMakerProperties.Builder properties) {
        return MirrorMakerProcess.start(properties.build().file(), directory);
    }

    private void awaitCopies(MirrorMakerProcess mirror, List<TopicPartition> partitions, int last) {
        await(
                mirror,
                () -> Live.get(target.admin().listTopics().names())
                        .containsAll(
                                partitions.stream().map(TopicPartition::topic).toList()));
        for (List<TopicPartition> some : List.of(partitions.subList(0, 1), partitions)) {
            await(
                    mirror,
                    () -> NumberedRecords.read(target, some).values().stream()
                            .allMatch(log -> !log.entries().isEmpty()
                                    && log.entries().getLast().number() == last));
        }
    }

    private static void await(MirrorMakerProcess mirror, BooleanSupplier condition) {
        Live.until(
                () -> {
                    mirror.assertRuns();
                    return condition.getAsBoolean();
                },
                met -> met,
                Duration.ofMinutes(2),
                met -> mirror.tail());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.internal.observe.ClusterExport;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.cluster.Observed;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.Live;
import io.quorate.records.Records;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test replaces a topic by a copy of its committed records, as a mirror makes it. Group TOPIC-N has read N records. */
class RestoreByTimeIT {
    private static final int RECORDS = 60;
    private static final List<Integer> READ = List.of(0, 5, 20, 33, 40, RECORDS);

    private static TestCluster cluster;
    private static Live live;
    private static Quorate quorate;

    private final long past = Time.system().now().minusSeconds(600).toEpochMilli();

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder()
                .nodes(1)
                .links()
                .security(Security.saslScram().withAuthorizer())
                .property("log.cleaner.backoff.ms", "100")
                .start();
        live = new Live(cluster);
        quorate = Quorate.connect(cluster.clientConfig());
    }

    @AfterAll
    static void stop() {
        quorate.close();
        live.close();
        cluster.close();
    }

    @Test
    void transactionalRecordsAreNotSkipped() {
        fill("paid", true, n -> past + n);
        ClusterBackup backup = quorate.backup();
        replace("paid", Map.of());

        assertThat(restore(backup, options("paid")).describe()).doesNotContain("marker");
        READ.forEach(n -> assertThat(committed("paid", n)).isEqualTo(Math.min(n, RECORDS - 1)));
    }

    @Test
    @Tag("full")
    void transactionalRecordsOutOfOrderNeedNoConsent() {
        fill("joined", true, n -> past + (n == 3 ? 1000 : n * 37L % 61));
        ClusterBackup backup = quorate.backup();
        replace("joined", Map.of());

        assertThat(restore(backup, options("joined")).describe()).doesNotContain("marker");
        READ.forEach(n -> assertThat(committed("joined", n)).isBetween(0L, (long) n));
    }

    @Test
    @Tag("full")
    void aBackupWithoutReadIsCompleteAndItsMarkerTimesNeedConsent() {
        Map<String, Object> inspector = cluster.principal("inspector");
        for (ResourceType type : List.of(ResourceType.CLUSTER, ResourceType.TOPIC, ResourceType.GROUP)) {
            for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS)) {
                Live.get(live.admin()
                        .createAcls(List.of(new AclBinding(
                                new ResourcePattern(
                                        type,
                                        type == ResourceType.CLUSTER ? "kafka-cluster" : "*",
                                        PatternType.LITERAL),
                                new AccessControlEntry("User:inspector", "*", operation, AclPermissionType.ALLOW))))
                        .all());
            }
        }
        fill("blind", true, n -> past + n + (n < 50 ? 0 : 1_200_000));
        fill("idle", true, n -> past + n);
        ClusterBackup backup;
        try (Quorate blind = Quorate.connect(inspector)) {
            backup = blind.backup();
        }
        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        assertThat(backup.groups().orElseThrow().get("blind-5"))
                .returns(Set.of(new TopicPartition("blind", 0)), GroupBackup::uncheckedRecordTimes);
        replace("blind", Map.of("cleanup.policy", "compact"));
        replace("idle", Map.of());
        commit("blind", 33, 30);

        RestoreResult refused = quorate.restore()
                .apply(quorate.restore().plan(backup, options("blind").build()));
        assertThat(refused.isSuccess()).isFalse();
        assertThat(refused.describe()).contains("may skip records", "Risk.DATA_LOSS");
        assertThat(READ.stream().map(n -> committed("blind", n))).containsExactly(0L, -1L, -1L, 30L, -1L, -1L);

        var one = options("blind").only(Set.of(), Set.of("blind-33", "idle-60"));
        assertThat(quorate.restore().plan(backup, one.build()).writes()).isEmpty();
        var accepted = one.consent("group blind-33 in blind-0", Risk.DATA_LOSS)
                .consent("group idle-60 in idle-0", Risk.DATA_LOSS);
        assertThat(restore(backup, accepted).describe()).contains("may skip records");
        assertThat(committed("blind", 33)).isEqualTo(50);
        assertThat(committed("idle", RECORDS)).isEqualTo(RECORDS);
    }

    @Test
    void timesThatNoReaderCheckedAreMarkedInTheFileAndOneOptionAcceptsThem(@TempDir Path dir) {
        fill("elsewhere", true, n -> past + n);
        fill("plain", false, n -> past + n);
        Quorate.using(live.admin()).backup().writeTo(dir.resolve("plain.json"));
        ClusterBackup backup = ClusterBackup.readFrom(dir.resolve("plain.json"));
        assertThat(backup.gaps()).isEmpty();
        replace("plain", Map.of());

        RestoreResult refused = quorate.restore()
                .apply(quorate.restore().plan(backup, options("plain").build()));
        assertThat(refused.isSuccess()).isFalse();
        assertThat(refused.describe()).contains("acceptUncheckedRecordTimes()");
        assertThat(READ.stream().map(n -> committed("plain", n))).containsExactly(0L, -1L, -1L, -1L, -1L, -1L);

        assertThat(restore(backup, options("plain").acceptUncheckedRecordTimes())
                        .describe())
                .contains("may skip records");
        READ.forEach(n -> assertThat(committed("plain", n)).isEqualTo(Math.min(n, RECORDS - 1)));
    }

    @Test
    @Tag("full")
    void countsRevealAMarkerWhoseTimeARecordHasByChance() {
        fill("busy", true, n -> past + n);
        ClusterBackup backup = Quorate.using(live.admin()).backup();
        long marker = Live.get(live.admin()
                        .listOffsets(Map.of(new TopicPartition("busy", 0), OffsetSpec.forTimestamp(past + 1000)))
                        .partitionResult(new TopicPartition("busy", 0)))
                .timestamp();
        delete("busy");
        fill("busy", false, n -> n < 58 ? past + n : marker);

        RestorePlan plan = quorate.restore()
                .plan(backup, options("busy").acceptUncheckedRecordTimes().build());

        assertThat(plan.writes()).isEmpty();
        assertThat(plan.describe()).contains("more records before a saved time");
    }

    @Test
    @Tag("full")
    void compactionNeedsNoConsent() {
        fill("table", false, n -> past + n);
        ClusterBackup backup = quorate.backup();
        replace("table", Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
        try (var producer = producer(Map.of())) {
            Live.get(producer.send(new ProducerRecord<>("table", 0, past + 5000, "33", "newer")));
            Live.get(producer.send(new ProducerRecord<>("table", 0, past + 10_000, "roll", "")));
        }
        assertThat(Live.until(() -> read("table"), all -> all.get(33).offset() == 34))
                .hasSize(RECORDS + 1);

        assertThat(restore(backup, options("table")).describe()).contains("compaction has removed");
        assertThat(READ.stream().map(n -> committed("table", n))).containsExactly(0L, 5L, 20L, 34L, 40L, 59L);
    }

    @Test
    @Tag("full")
    void logAppendTimeNeedsNoConsent() {
        live.topic("stamped", List.of(List.of(1)), Map.of("message.timestamp.type", "LogAppendTime"));
        write("stamped", true, _ -> past);
        ClusterBackup backup = Quorate.using(live.admin()).backup();
        replace("stamped", Map.of());

        var lagging = options("stamped").only(Set.of(), Set.of("stamped-20", "stamped-40"));
        assertThat(restore(backup, lagging).describe()).doesNotContain("marker");
        List.of(20, 40).forEach(n -> assertThat(committed("stamped", n)).isBetween(0L, (long) n));
    }

    /** The backup is changed to that of a topic which was mirrored as it was written, by a producer whose clock was ahead. */
    @Test
    @Tag("full")
    void aCopyWithNewTimestampsSkipsNothingIfTheOriginalOnesWereAhead() {
        fill("ahead", false, n -> past + n);
        ClusterBackup original = quorate.backup();
        delete("ahead");
        live.topic("ahead", List.of(List.of(1)), Map.of("message.timestamp.type", "LogAppendTime"));
        List<Instant> appended = new ArrayList<>();
        try (var producer = producer(Map.of())) {
            for (int n = 0; n < RECORDS + 30; n++) {
                var sent = Live.get(producer.send(new ProducerRecord<>("ahead", "" + n, "")));
                appended.add(Instant.ofEpochMilli(sent.timestamp()));
            }
        }
        // The backup was taken after 60 records. Each saved time is as late as the arrival of record 50.
        var groups = new HashMap<>(original.groups().orElseThrow());
        groups.replaceAll((id, group) -> withRecordTime(group, appended.get(50)));
        ClusterBackup backup = ClusterBackup.builder(original.clusterId(), appended.get(RECORDS))
                .topics(original.topics())
                .groups(Observed.present(groups))
                .build();

        assertThat(restore(backup, options("ahead")).writes()).hasSize(READ.size());

        READ.forEach(n -> assertThat(committed("ahead", n)).isBetween(0L, (long) n));
    }

    private static GroupBackup withRecordTime(GroupBackup group, Instant time) {
        var offsets = new HashMap<>(group.offsets().orElse(Map.of()));
        offsets.replaceAll(
                (partition, saved) -> new OffsetBackup(saved.commit(), Optional.of(time), saved.log(), false));
        return new GroupBackup(group.typeName(), group.phase(), Observed.present(offsets));
    }

    @Test
    @Tag("full")
    void timesThatTheLimitLeftUncheckedAreNamedAndNeedConsent(@TempDir Path dir) {
        fill("late", true, n -> past + n);
        // The time is over as soon as the backup has begun to read records.
        AtomicBoolean reading = new AtomicBoolean();
        Records reader = new Records(
                FeatureContext.withDefaults(live.admin()).withCallTimeout(Live.CALL), cluster.clientConfig(), () -> {
                    reading.set(true);
                    return false;
                });
        Time clock = new Time() {
            @Override
            public Instant now() {
                return Time.system().now().plusSeconds(reading.get() ? 60 : 0);
            }

            @Override
            public long nanos() {
                return Time.system().nanos();
            }

            @Override
            public void sleep(Duration duration) throws InterruptedException {
                Time.system().sleep(duration);
            }
        };
        var context = new FeatureContext(live.admin(), FeatureContext.DEFAULT_CALL_TIMEOUT, clock, false);
        distant(new ClusterExport(context, Optional.of(reader), Duration.ofMinutes(1))::observe)
                .writeTo(dir.resolve("late.json"));
        ClusterBackup backup = ClusterBackup.readFrom(dir.resolve("late.json"));
        assertThat(backup.isComplete()).isFalse();
        assertThat(backup.gaps())
                .anySatisfy(gap -> assertThat(gap.describe()).contains("at 5 of late-0", "quorate.backup(Duration)"));
        reading.set(false);
        assertThat(new ClusterExport(context, Optional.of(reader), Duration.ofMinutes(3))
                        .observe()
                        .isComplete())
                .isTrue();

        var one = options("late").only(Set.of(), Set.of("late-5"));
        commit("late", 5, 1);
        assertThat(restore(backup, one).describe()).doesNotContain("marker");
        assertThat(committed("late", 5)).isEqualTo(5);

        replace("late", Map.of());
        assertThat(quorate.restore()
                        .apply(quorate.restore().plan(backup, one.build()))
                        .describe())
                .contains("ran out of time", "Risk.DATA_LOSS");
        assertThat(committed("late", 5)).isEqualTo(-1);
        assertThat(restore(backup, one.consent("group late-5 in late-0", Risk.DATA_LOSS))
                        .describe())
                .contains("may skip records");
        assertThat(committed("late", 5)).isEqualTo(5);
    }

    /** The copies of even topics have a record with the marker's time, so that only the backup can prevent a skip. */
    @Test
    @Tag("full")
    void aDistantBackupOfManyTopicsRestoresEveryOffset() {
        var logs = IntStream.range(0, 60)
                .mapToObj(n -> new TopicPartition("far" + n, 0))
                .toList();
        var topics = logs.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        var groups = List.of(21, 25, 30, 35, 39);
        create(topics);
        try (var job = producer(Map.of("transactional.id", "far", "max.in.flight.requests.per.connection", 1))) {
            job.initTransactions();
            for (int from : List.of(0, 20)) {
                job.beginTransaction();
                send(job, logs, from, from + 20);
                job.commitTransaction();
            }
        }
        groups.forEach(n -> Live.get(live.admin()
                .alterConsumerGroupOffsets(
                        "far-" + n,
                        logs.stream().collect(Collectors.toMap(log -> log, log -> new OffsetAndMetadata(n + 1L))))
                .all()));
        var markers = Live.get(live.admin()
                .listOffsets(logs.stream()
                        .collect(Collectors.toMap(log -> log, log -> OffsetSpec.forTimestamp(past + 1000))))
                .all());

        ClusterBackup backup = distant(quorate::backup);

        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        Live.get(live.admin().deleteTopics(topics).all());
        groups.forEach(n -> Live.until(() -> commits("far-" + n), Map::isEmpty));
        create(topics);
        try (var mirror = producer(Map.of("max.in.flight.requests.per.connection", 1))) {
            send(mirror, logs, 0, 40);
            IntStream.range(0, logs.size() * 30)
                    .mapToObj(n -> {
                        TopicPartition log = logs.get(n % logs.size());
                        long time = Objects.requireNonNull(markers.get(log)).timestamp() + n % 2;
                        return mirror.send(new ProducerRecord<>(log.topic(), 0, time, "later", ""));
                    })
                    .toList()
                    .forEach(Live::get);
        }
        assertThat(restore(backup, options("far0").only(topics, Set.of())).describe())
                .doesNotContain("marker");
        groups.forEach(n -> assertThat(commits("far-" + n).values())
                .hasSameSizeAs(logs)
                .extracting(OffsetAndMetadata::offset)
                .containsOnly((long) n));
        Live.get(live.admin().deleteTopics(topics).all());
        groups.forEach(n -> Live.until(() -> commits("far-" + n), Map::isEmpty));
    }

    @Test
    @Tag("full")
    void openTransactionsAndOldRecordsLeaveABackupComplete() {
        fill("old", false, n -> past - Duration.ofDays(2).toMillis() + n);
        fill("purged", false, n -> past - Duration.ofDays(2).toMillis() + n);
        Live.get(live.admin()
                .deleteRecords(Map.of(new TopicPartition("purged", 0), RecordsToDelete.beforeOffset(RECORDS)))
                .all());
        fill("open", true, n -> past + n);
        create(Set.of("pending"));
        try (var job = producer(Map.of("transactional.id", "open"))) {
            job.initTransactions();
            job.beginTransaction();
            send(job, List.of(new TopicPartition("open", 0), new TopicPartition("pending", 0)), 0, 3);
            commit("pending", 0, 0);

            ClusterBackup backup = quorate.backup();

            assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
            assertThat(backup.gaps())
                    .extracting(unread -> unread.subject().text())
                    .containsExactly("check for transaction markers at 0 of pending-0");
            job.commitTransaction();
        }
    }

    private static ClusterBackup distant(Supplier<ClusterBackup> backup) {
        Fault distance =
                Faults.on(cluster).links(Target.node(1)).with(Peers.CLIENTS).slow(Duration.ofMillis(50));
        try {
            return backup.get();
        } finally {
            distance.undo();
        }
    }

    private static void create(Set<String> topics) {
        Live.get(live.admin()
                .createTopics(topics.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all());
        live.await(Live.settled(topics.toArray(String[]::new)));
    }

    private void send(KafkaProducer<String, String> producer, List<TopicPartition> logs, int from, int end) {
        logs.stream()
                .flatMap(log -> IntStream.range(from, end)
                        .mapToObj(n -> producer.send(new ProducerRecord<>(log.topic(), 0, past + n, "", ""))))
                .toList()
                .forEach(Live::get);
    }

    private static Map<TopicPartition, OffsetAndMetadata> commits(String group) {
        return Live.get(live.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    private static RestoreOptions.Builder options(String topic) {
        return RestoreOptions.builder()
                .sections(Set.of(RestoreSection.OFFSETS))
                .only(Set.of(topic), Set.of())
                .offsets(OffsetRestore.BY_TIMESTAMP);
    }

    private static RestorePlan restore(ClusterBackup backup, RestoreOptions.Builder options) {
        RestorePlan plan = quorate.restore().plan(backup, options.build());
        quorate.restore().apply(plan).requireSuccess();
        return plan;
    }

    private static void fill(String topic, boolean transactional, IntToLongFunction time) {
        live.topic(topic, List.of(List.of(1)), Map.of());
        write(topic, transactional, time);
    }

    /** A transaction has 20 records, and an aborted one follows the second. */
    private static void write(String topic, boolean transactional, IntToLongFunction time) {
        try (var producer = producer(transactional ? Map.of("transactional.id", topic) : Map.of())) {
            if (transactional) {
                producer.initTransactions();
            }
            for (int n = 0; n < RECORDS; n++) {
                if (transactional && n == 40) {
                    producer.beginTransaction();
                    Live.get(producer.send(new ProducerRecord<>(topic, 0, "aborted", "")));
                    producer.abortTransaction();
                }
                if (transactional && n % 20 == 0) {
                    producer.beginTransaction();
                }
                Live.get(producer.send(new ProducerRecord<>(topic, 0, time.applyAsLong(n), String.valueOf(n), "")));
                if (transactional && n % 20 == 19) {
                    producer.commitTransaction();
                }
            }
        }
        var records = Live.until(() -> read(topic), all -> all.size() == RECORDS);
        READ.forEach(n -> commit(topic, n, n == 0 ? 0 : records.get(n - 1).offset() + 1));
    }

    private static void replace(String topic, Map<String, String> configs) {
        var records = read(topic);
        delete(topic);
        live.topic(topic, List.of(List.of(1)), configs);
        try (var producer = producer(Map.of())) {
            records.forEach(one ->
                    Live.get(producer.send(new ProducerRecord<>(topic, 0, one.timestamp(), one.key(), one.value()))));
        }
    }

    private static void delete(String topic) {
        Live.get(live.admin().deleteTopics(List.of(topic)).all());
        READ.forEach(n -> Live.until(() -> committed(topic, n), offset -> offset < 0));
    }

    private static void commit(String topic, int group, long offset) {
        var commit = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
        Live.get(live.admin()
                .alterConsumerGroupOffsets(topic + "-" + group, commit)
                .all());
    }

    private static long committed(String topic, int group) {
        var commit = commits(topic + "-" + group).get(new TopicPartition(topic, 0));
        return commit == null ? -1 : commit.offset();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(more);
        config.put("linger.ms", 0);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static List<ConsumerRecord<String, String>> read(String topic) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 20));
        var partition = new TopicPartition(topic, 0);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            for (int polls = 0; consumer.position(partition) < end; polls++) {
                assertThat(polls).isLessThan(400);
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }
}

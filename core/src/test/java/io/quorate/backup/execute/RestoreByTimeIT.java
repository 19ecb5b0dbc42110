// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.apache.kafka.clients.admin.OffsetSpec;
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

/** Each test replaces a topic by a copy of its committed records, as a mirror makes it. Group TOPIC-N has read N records. */
@Tag("full")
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
    void transactionalRecordsOutOfOrderNeedNoConsent() {
        fill("joined", true, n -> past + (n == 3 ? 1000 : n * 37L % 61));
        ClusterBackup backup = quorate.backup();
        replace("joined", Map.of());

        assertThat(restore(backup, options("joined")).describe()).doesNotContain("marker");
        READ.forEach(n -> assertThat(committed("joined", n)).isBetween(0L, (long) n));
    }

    @Test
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
    void countsRevealAMarkerWhoseTimeARecordHasByChance() {
        fill("busy", true, n -> past + n);
        ClusterBackup backup = Quorate.using(live.admin()).backup();
        long marker = Live.get(live.admin()
                        .listOffsets(Map.of(new TopicPartition("busy", 0), OffsetSpec.forTimestamp(past + 1000)))
                        .partitionResult(new TopicPartition("busy", 0)))
                .timestamp();
        delete("busy");
        fill("busy", false, n -> n < 58 ? past + n : marker);

        RestorePlan plan = quorate.restore().plan(backup, options("busy").build());

        assertThat(plan.writes()).isEmpty();
        assertThat(plan.describe()).contains("more records before a saved time");
    }

    @Test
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
    void logAppendTimeNeedsNoConsent() {
        live.topic("stamped", List.of(List.of(1)), Map.of("message.timestamp.type", "LogAppendTime"));
        write("stamped", true, n -> past);
        ClusterBackup backup = Quorate.using(live.admin()).backup();
        replace("stamped", Map.of());

        var lagging = options("stamped").only(Set.of(), Set.of("stamped-20", "stamped-40"));
        assertThat(restore(backup, lagging).describe()).doesNotContain("marker");
        List.of(20, 40).forEach(n -> assertThat(committed("stamped", n)).isBetween(0L, (long) n));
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
        var commit = Live.get(live.admin()
                        .listConsumerGroupOffsets(topic + "-" + group)
                        .partitionsToOffsetAndMetadata())
                .get(new TopicPartition(topic, 0));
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

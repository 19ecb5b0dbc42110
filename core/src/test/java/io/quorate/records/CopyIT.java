// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.Live;
import io.quorate.problem.Problem;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.time.Time;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The size of a copy, and the values that a compacted target ends with. */
class CopyIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .nodes(1)
            // The tests of the estimates need copies that retention has not deleted yet.
            .property("log.initial.task.delay.ms", "3600000"));

    private static final Map<String, String> COMPACT = Map.of("cleanup.policy", "compact");
    private static final Map<String, Object> ZSTD = Map.of(
            "compression.type", "zstd",
            "max.request.size", 30_000_000,
            "linger.ms", 50,
            "batch.size", 200_000,
            "max.in.flight.requests.per.connection", 1);
    private static final RecordQuery<byte[], byte[]> ACCOUNTS = RecordQuery.bytes("accounts");
    private static final long NOW = Time.system().now().toEpochMilli();
    private static final Map<String, String> NEWEST = new HashMap<>();

    private static Quorate quorate;
    private static Records records;

    /** Each key is in two partitions, as if the topic had grown from one, and any order of partitions has old values after new ones. */
    @BeforeAll
    static void fill() {
        quorate = connect(Map.of("partitioner.ignore.keys", "true"));
        records = quorate.records();
        create("accounts", 3, COMPACT);
        List<ProducerRecord<String, String>> sent = new ArrayList<>();
        for (int number = 0; NEWEST.size() < 60; number++) {
            String key = "k" + number;
            int home = BuiltInPartitioner.partitionForKey(key.getBytes(StandardCharsets.UTF_8), 3);
            if (home > 0) {
                String value = NEWEST.size() % 2 == 0 ? "new" : null;
                boolean isNewestAtHome = NEWEST.size() % 4 < 2;
                sent.add(new ProducerRecord<>("accounts", isNewestAtHome ? 0 : home, NOW - 1000, key, "old"));
                sent.add(new ProducerRecord<>("accounts", isNewestAtHome ? home : 0, NOW, key, value));
                NEWEST.put(key, String.valueOf(value));
            }
        }
        send(sent);
    }

    @AfterAll
    static void disconnect() {
        quorate.close();
    }

    @Test
    void aCopySaysWhenItMaySplitKeysThatAnotherPartitionerPlaced() {
        List.of("crc", "rehashed", "rehashed-again", "crc-kept").forEach(topic -> create(topic, 3, Map.of()));
        create("crc-single", 1, Map.of());
        send(IntStream.range(0, 60)
                .mapToObj(number -> {
                    CRC32 hash = new CRC32();
                    hash.update(("k" + number).getBytes(StandardCharsets.UTF_8));
                    return new ProducerRecord<>("crc", (int) (hash.getValue() % 3), "k" + number, "v");
                })
                .toList());
        var source = RecordQuery.bytes("crc");

        CopyResult split = records.copy(source, "rehashed");

        assertThat(split.isSuccess()).isTrue();
        assertThat(split.describe()).containsOnlyOnce("partitioner");
        assertThat(List.of(
                        records.copy(RecordQuery.bytes("rehashed"), "rehashed-again"),
                        records.copy(source, "crc-single"),
                        records.copy(
                                source,
                                one -> new ProducerRecord<>("crc-kept", one.partition(), one.key(), one.value()))))
                .allSatisfy(copy ->
                        assertThat(copy.describe()).startsWith("Copied 60").doesNotContain("partitioner"));
        assertThat(split.unverified()).hasSize(1);

        List.of("crc-table", "crc-table-kept", "crc-table-moved").forEach(topic -> create(topic, 3, COMPACT));
        assertThat(List.of(
                        records.copy(source, "crc-table"),
                        denying("describeConfigs").copy(source, "crc-table")))
                .allSatisfy(refused -> assertThat(refused.problems())
                        .extracting(Problem::kind)
                        .containsExactly(Problem.Kind.NEEDS_CONSENT));
        records.copy(source, one -> new ProducerRecord<>("crc-table-kept", one.partition(), one.key(), one.value()))
                .requireSuccess();
        records.copy(source.allowReorderedKeys(), "crc-table-moved").requireSuccess();
        assertThat(List.of(table("crc-table-kept"), table("crc-table-moved"))).containsOnly(table("crc"));
    }

    @Test
    void aCopyTakesAboutTheSpaceOfItsSourceUnlessTheSettingsSayOtherwise() {
        List.of("events", "events-copy", "events-plain").forEach(topic -> create(topic, 1, Map.of()));
        create("events-wide", 50, Map.of());
        send(IntStream.range(0, 20_000)
                .mapToObj(number -> new ProducerRecord<>(
                        "events",
                        "k" + number,
                        "{\"order\":" + number + ",\"customer\":\"somebody\",\"status\":\"PAID\",\"currency\":\"EUR\","
                                + "\"country\":\"DE\",\"lines\":[{\"sku\":\"A-" + number % 97 + "\",\"quantity\":1}]}"))
                .toList());

        records.copy(RecordQuery.bytes("events"), "events-copy").requireSuccess();
        records.copy(RecordQuery.bytes("events"), "events-wide").requireSuccess();
        try (Quorate plain = connect(Map.of("compression.type", "none"))) {
            plain.records().copy(RecordQuery.bytes("events"), "events-plain").requireSuccess();
        }

        assertThat(stored("events-copy")).hasSize(20_000);
        assertThat(size("events-copy")).isLessThan(3 * size("events"));
        assertThat(size("events-wide")).isLessThan(3 * size("events"));
        assertThat(size("events-plain")).isGreaterThan(5 * size("events-copy"));
    }

    @Test
    void aRecordThatFitsOnlyCompressedIsCopiedAndTheAdviceForOneThatDoesNotFitWorks() {
        List.of("large", "large-copy").forEach(topic -> create(topic, 1, Map.of()));
        create("small", 1, Map.of("max.message.bytes", "20000"));
        String large = "{\"item\":\"book\",\"price\":12},".repeat(700_000);
        send(List.of(
                new ProducerRecord<>("large", "k", "a"),
                new ProducerRecord<>("large", "k", large),
                new ProducerRecord<>("large", "k", "b")));
        RecordQuery<byte[], byte[]> query = RecordQuery.bytes("large");

        records.copy(query, "large-copy").requireSuccess();
        assertThat(stored("large-copy")).extracting(one -> one.value().length()).containsExactly(1, large.length(), 1);

        CopyResult failed = records.copy(query, "small");
        assertThat(failed.describe()).contains("max.message.bytes", "compression.type", "continuing at offset 2");
        try (Quorate zstd = connect(Map.of("compression.type", "zstd"))) {
            zstd.records()
                    .copy(query.fromOffsets(failed.nextOffsets()), "small")
                    .requireSuccess();
        }
        assertThat(stored("small")).extracting(one -> one.value().length()).containsExactly(1, large.length(), 1);
    }

    @Test
    void theOrderIsKeptInTargetsThatNeedSmallerBatches() {
        create("numbers", 1, Map.of());
        List<String> keys = IntStream.range(0, 3000).mapToObj(String::valueOf).toList();
        send(keys.stream()
                .map(key -> new ProducerRecord<>("numbers", key, key.repeat(100)))
                .toList());
        for (boolean idempotent : List.of(true, false)) {
            String roomy = "roomy-" + idempotent;
            String tight = "tight-" + idempotent;
            create(roomy, 1, Map.of());
            // The broker expands these batches, so the producer's estimate of their size does not hold.
            create(tight, 1, Map.of("max.message.bytes", "5000", "compression.type", "uncompressed"));

            try (Quorate own = connect(Map.of("enable.idempotence", idempotent))) {
                own.records()
                        .copy(
                                RecordQuery.bytes("numbers"),
                                raw -> new ProducerRecord<>(
                                        raw.offset() / 1000 == 1 ? tight : roomy, raw.key(), raw.value()))
                        .requireSuccess();
            }

            List<ConsumerRecord<String, String>> both = stored(roomy);
            both.addAll(1000, stored(tight));
            assertThat(both.stream().map(ConsumerRecord::key).toList()).isEqualTo(keys);
        }
    }

    @Test
    void aSourceThatIsMissingOrDoesNotFitTheQueryCopiesNothing() {
        create("untouched", 1, Map.of());

        assertThat(records.copy(RecordQuery.bytes("absent"), "untouched").describe())
                .contains("absent", "does not exist");
        assertThat(records.copy(ACCOUNTS.partitions(Set.of()), "untouched").isSuccess())
                .isTrue();
        assertThatThrownBy(() -> records.copy(ACCOUNTS.partitions(Set.of(9)), "untouched"))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(stored("untouched")).isEmpty();
        assertThat(size("absent")).isEqualTo(-1);
    }

    @Test
    void onlyACompactedTargetIsSparedTheOldValues() {
        create("whole", 6, COMPACT);
        create("log", 1, Map.of());

        CopyResult copy = records.copy(ACCOUNTS, "whole");

        assertThat(copy.isSuccess()).isTrue();
        assertThat(copy.describe()).contains("Left out " + (120 - copy.copied()) + " records");
        assertThat(table("whole")).isEqualTo(NEWEST);
        assertThat(records.copy(ACCOUNTS, "log").copied()).isEqualTo(120);
    }

    @Test
    void aTargetWhosePolicyMayNotBeReadGetsEveryRecordButNoOldValueAsASuccess() {
        create("unknown", 1, COMPACT);
        create("unknown-log", 1, Map.of());
        Records withoutConfigs = denying("describeConfigs");

        CopyResult copy = withoutConfigs.copy(ACCOUNTS, "unknown");

        assertThat(copy.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.DENIED);
        assertThat(copy.describe()).contains("cleanup.policy of topic unknown", "DESCRIBE_CONFIGS");
        assertThat(stored("unknown")).hasSize(120);
        assertThat(table("unknown")).containsValue("old");
        assertThat(withoutConfigs
                        .copy(ACCOUNTS.partitions(Set.of(0)), "unknown")
                        .isSuccess())
                .isFalse();
        records.copy(ACCOUNTS, "unknown").requireSuccess();
        assertThat(table("unknown")).isEqualTo(NEWEST);

        assertThat(withoutConfigs
                        .copy(ACCOUNTS.allowReorderedKeys(), "unknown-log")
                        .gaps())
                .isEmpty();
        assertThat(withoutConfigs
                        .copy(ACCOUNTS.filter(one -> one.timestamp() == NOW), "unknown-log")
                        .gaps())
                .isEmpty();
        assertThat(stored("unknown-log")).hasSize(180);
    }

    @Test
    void aCopyWhoseFirstRecordsTheTargetHasAlreadyDeletedIsNoSuccess() {
        List.of("lasting", "fleeting").forEach(topic -> create(topic, 1, Map.of()));
        // The copy waits for a record that may be too large, so the first is written when the filter sees the second.
        send(List.of(new ProducerRecord<>("lasting", "k", noise(1, 2000)), new ProducerRecord<>("lasting", "k", "v")));
        Records withoutConfigs = denying("describeConfigs");
        var lasting = RecordQuery.bytes("lasting");

        CopyResult copy = withoutConfigs.copy(
                lasting.filter(one -> {
                    if (one.offset() == 1) {
                        Live.get(KAFKA.cluster()
                                .admin()
                                .deleteRecords(
                                        Map.of(new TopicPartition("fleeting", 0), RecordsToDelete.beforeOffset(1)))
                                .all());
                    }
                    return true;
                }),
                "fleeting");

        assertThat(stored("fleeting")).hasSize(1);
        assertThat(verdict(copy)).isEqualTo("fails");
        assertThat(verdict(withoutConfigs.copy(lasting, "fleeting"))).isEqualTo("fits");
    }

    @Test
    void aCopyInPartsKeepsTheNewestValues() {
        List.of("resumed", "by-partition").forEach(topic -> create(topic, 2, COMPACT));

        CopyResult first = records.copy(ACCOUNTS.limit(50), "resumed");
        records.copy(ACCOUNTS.fromOffsets(first.nextOffsets()), "resumed").requireSuccess();
        for (int partition = 0; partition < 3; partition++) {
            records.copy(ACCOUNTS.partitions(Set.of(partition)), "by-partition").requireSuccess();
        }

        assertThat(table("resumed")).isEqualTo(NEWEST);
        assertThat(table("by-partition")).isEqualTo(NEWEST);
    }

    @Test
    void theKeysThatAMappingMakesAreCompared() {
        create("regions", 2, Map.of());
        create("merged", 1, COMPACT);
        send(List.of(
                new ProducerRecord<>("regions", 0, NOW, "a-east", "new"),
                new ProducerRecord<>("regions", 1, NOW - 1, "a-west", "old")));

        for (int partition = 0; partition < 2; partition++) {
            records.copy(
                            RecordQuery.bytes("regions").partitions(Set.of(partition)),
                            raw -> new ProducerRecord<>("merged", Arrays.copyOf(raw.key(), 1), raw.value()))
                    .requireSuccess();
        }

        assertThat(table("merged")).isEqualTo(Map.of("a", "new"));
    }

    @Test
    void equalTimestampsAreNoSuccessUntilAFilterDecides() {
        create("tied", 2, Map.of());
        create("untied", 1, COMPACT);
        send(List.of(
                new ProducerRecord<>("tied", 0, NOW, "k", "right"),
                new ProducerRecord<>("tied", 1, NOW, "k", "wrong")));
        RecordQuery<byte[], byte[]> tied = RecordQuery.bytes("tied");

        CopyResult copy = records.copy(tied, "untied");
        assertThat(copy.isSuccess()).isFalse();
        assertThat(copy.describe())
                .contains("for 1 key", "offset 0 of tied-", "filter")
                .doesNotContain("To continue");

        records.copy(tied.filter(raw -> new String(raw.value(), StandardCharsets.UTF_8).equals("right")), "untied")
                .requireSuccess();
        assertThat(table("untied")).isEqualTo(Map.of("k", "right"));
    }

    @Test
    void skippingALargeRecordRepeatsNoOther() {
        create("pay.DLT", 1, Map.of());
        send(IntStream.range(0, 1000)
                .mapToObj(number ->
                        new ProducerRecord<>("pay.DLT", "k" + number, noise(number, number == 10 ? 100_000 : 100)))
                .toList());
        var dead = RecordQuery.bytes("pay.DLT");
        try (Quorate limited = connect(Map.of("max.request.size", 50_000))) {
            Map.of("pay", records, "pay-denied", denying("describeConfigs"), "pay-producer", limited.records())
                    .forEach((topic, client) -> {
                        create(topic, 3, Map.of("max.message.bytes", "65536"));

                        CopyResult failed = client.copy(dead, topic);

                        assertThat(failed.describe())
                                .contains("Copied 10 ", "continuing at offset 11")
                                .doesNotContain("repeats");
                        assertThat(failed.nextOffsets()).isEqualTo(Map.of(0, 10L));
                        client.copy(dead.fromOffset(11), topic).requireSuccess();
                        assertThat(stored(topic))
                                .extracting(ConsumerRecord::key)
                                .hasSize(999)
                                .doesNotHaveDuplicates();
                    });
        }
    }

    @Test
    void aFailureCountsTheRecordsThatContinuingRepeats() {
        create("mixed", 2, Map.of());
        create("punctual", 2, Map.of("message.timestamp.before.max.ms", "86400000"));
        send(IntStream.range(0, 200)
                .mapToObj(number -> new ProducerRecord<>("mixed", number % 2, "k" + number, "v"))
                .toList());
        var query = RecordQuery.bytes("mixed").filter(raw -> raw.offset() % 2 == 0);

        CopyResult failed = records.copy(
                query,
                raw -> raw.offset() == 10
                        ? new ProducerRecord<>("punctual", 1, 1L, raw.key(), raw.value())
                        : new ProducerRecord<>("punctual", 0, raw.key(), raw.value()));
        records.copy(query.fromOffsets(failed.nextOffsets()), "punctual").requireSuccess();

        List<String> keys = stored("punctual").stream().map(ConsumerRecord::key).toList();
        assertThat(Set.copyOf(keys)).hasSize(100);
        assertThat(failed.copiedAfterFailure()).isPositive().isEqualTo(keys.size() - 100L);
        assertThat(failed.describe()).contains("repeats " + (keys.size() - 100) + " later record");
    }

    @Test
    void anEndTimeStopsEachPartitionOfACopyAtItsFirstNewerRecordButFiltersARead() {
        create("ship.DLT", 2, Map.of());
        List.of("ship", "ship-old", "ship-some").forEach(topic -> create(topic, 1, Map.of()));
        // The third record of each partition is too new. Only in partition 0 do older ones follow it.
        send(IntStream.range(0, 12)
                .mapToObj(
                        number -> new ProducerRecord<>("ship.DLT", number / 9, NOW - 2 + number % 3, "k" + number, "v"))
                .toList());
        var dead = RecordQuery.text("ship.DLT");
        var old = dead.until(Instant.ofEpochMilli(NOW));

        CopyResult stopped = records.copy(old, "ship-old");
        CopyResult accepted = records.copy(old.allowHeldBack(), "ship");

        assertThat(stopped.isSuccess()).isFalse();
        assertThat(stopped.describe()).contains("a filter on the timestamp", "allowHeldBack()");
        assertThat(accepted.isSuccess()).isTrue();
        assertThat(List.of(stopped, accepted)).allSatisfy(copy -> {
            assertThat(copy.nextOffsets()).isEqualTo(Map.of(0, 2L, 1, 2L));
            assertThat(copy.heldBack()).isEqualTo(Map.of(0, 4L));
            assertThat(copy.describe())
                    .contains("Offset 2 of ship.DLT-0", "4 older records")
                    .doesNotContain("left out");
        });

        records.copy(dead.fromOffsets(accepted.nextOffsets()).until(Instant.ofEpochMilli(NOW + 1)), "ship")
                .requireSuccess();
        assertThat(stored("ship")).extracting(ConsumerRecord::key).hasSize(12).doesNotHaveDuplicates();

        records.copy(dead.fromOffsets(stopped.nextOffsets()).filter(one -> one.timestamp() < NOW), "ship-old")
                .requireSuccess();
        assertThat(stored("ship-old"))
                .extracting(ConsumerRecord::key)
                .containsExactlyInAnyOrder("k0", "k1", "k3", "k4", "k6", "k7", "k9", "k10");

        // None of these queries selects a record that waits.
        assertThat(List.of(old.partitions(Set.of(1)), old.untilOffset(3), old.filter(one -> "k0".equals(one.key()))))
                .allSatisfy(query ->
                        assertThat(records.copy(query, "ship-some").gaps()).isEmpty());

        ReadResult<String, String> read = records.first(old, 12);
        assertThat(read.count()).isEqualTo(8);
        assertThat(read.describe()).contains("too new for until(time)", "repeats 4 older records");
        assertThat(List.of(read, records.last(old, 12), records.forEach(old, _ -> {})))
                .allSatisfy(one -> assertThat(one.nextOffsets()).isEqualTo(Map.of(0, 2L, 1, 2L)));
        assertThat(records.first(dead.fromPosition(read.position()), 12).records())
                .extracting(ConsumerRecord::key)
                .contains("k2", "k5", "k8", "k11");
        assertThat(records.first(old, 1).describe()).doesNotContain("until");
    }

    @Test
    void aRecurringCopyWhoseFilterDropsRepeatsLosesNoRecordThatWaited() {
        List.of("bill.DLT", "bill").forEach(topic -> create(topic, 1, Map.of()));
        // Only the second record is too new.
        send(IntStream.range(0, 3)
                .mapToObj(number -> new ProducerRecord<>("bill.DLT", 0, NOW - 1 + number % 2, "k" + number, "v"))
                .toList());
        Set<String> replayed = new HashSet<>();
        var once = RecordQuery.text("bill.DLT")
                .filter(one -> replayed.add(one.key()))
                .allowHeldBack();

        CopyResult first = records.copy(once.until(Instant.ofEpochMilli(NOW)), "bill");
        records.copy(once.fromOffsets(first.nextOffsets()).until(Instant.ofEpochMilli(NOW + 1)), "bill")
                .requireSuccess();

        assertThat(stored("bill")).extracting(ConsumerRecord::key).containsExactly("k0", "k1", "k2");
    }

    @Test
    void aPositionFollowsAddedPartitionsButIsRefusedInARecreatedTopic() {
        List.of("mail.DLT", "mail").forEach(topic -> create(topic, 1, Map.of()));
        var dead = RecordQuery.text("mail.DLT");
        Admin admin = KAFKA.cluster().admin();
        send(List.of(new ProducerRecord<>("mail.DLT", 0, "first", "v")));
        ReadPosition first = records.copy(dead, "mail").position();
        assertThat(Live.get(admin.describeTopics(List.of("mail.DLT")).allTopicNames())
                        .values())
                .singleElement()
                .satisfies(described -> assertThat(described.topicId()).isEqualTo(first.topicId()));

        Live.get(admin.createPartitions(Map.of("mail.DLT", NewPartitions.increaseTo(2)))
                .all());
        send(List.of(new ProducerRecord<>("mail.DLT", 1, "added", "v")));
        CopyResult second = records.copy(dead.fromPosition(first).partitions(Set.of(1)), "mail");
        assertThat(second.gaps()).isEmpty();
        assertThat(second.unverified()).isEmpty();
        assertThat(second.position().offsets()).isEqualTo(Map.of(0, 1L, 1, 1L));

        ReadResult<String, String> withoutId =
                records.first(dead.fromPosition(ReadPosition.parse("mail.DLT::0=1,1=1")), 1);
        assertThat(withoutId.unverified()).extracting(Problem::kind).containsExactly(Problem.Kind.UNSUPPORTED);
        assertThat(withoutId.position()).isEqualTo(second.position());

        Live.get(admin.deleteTopics(List.of("mail.DLT")).all());
        Live.until(() -> size("mail.DLT"), size -> size < 0);
        create("mail.DLT", 1, Map.of());
        send(List.of(new ProducerRecord<>("mail.DLT", "new", "v"), new ProducerRecord<>("mail.DLT", "newer", "v")));
        var resumed = dead.fromPosition(second.position());

        CopyResult refused = records.copy(resumed.allowPartial(), "mail");
        assertThat(refused.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.NOT_FOUND);
        assertThat(refused.position()).isEqualTo(second.position());
        assertThat(refused.nextOffsets()).isEmpty();
        assertThat(refused.describe()).contains("beginningOf").doesNotContain("fromOffsets");
        assertThatThrownBy(() -> records.first(resumed, 1)).hasMessageContaining("created again");

        records.copy(dead.fromPosition(ReadPosition.beginningOf("mail.DLT")), "mail")
                .requireSuccess();
        assertThat(stored("mail")).extracting(ConsumerRecord::key).containsExactly("first", "added", "new", "newer");
    }

    @Test
    void aCopyThatATransactionHoldsBackIsASuccessOnlyIfTheQueryAcceptsThat() {
        List.of("held", "held-copy", "held-other").forEach(topic -> create(topic, 1, Map.of()));
        var held = RecordQuery.text("held");
        try (var open = sendAroundOpenTransaction("held")) {
            CopyResult blocked = records.copy(held, "held-copy");

            assertThat(blocked.isSuccess()).isFalse();
            assertThat(blocked.heldBack()).isEqualTo(Map.of(0, 2L));
            assertThat(blocked.describe())
                    .contains("incomplete", "open transaction", "allowHeldBack()", "fromOffsets {0=1}");

            CopyResult accepted = records.copy(held.allowHeldBack(), "held-other");
            assertThat(accepted.isSuccess()).isTrue();
            assertThat(accepted.heldBack()).isEqualTo(Map.of(0, 2L));
            assertThat(records.copy(held.allowHeldBack().fromOffset(99), "held-other")
                            .isSuccess())
                    .isFalse();

            // Each of these copies ends before the transaction, or selects nothing that it blocks.
            assertThat(List.of(
                            held.untilOffset(1),
                            held.limit(1),
                            held.until(Instant.ofEpochMilli(NOW)),
                            held.from(Instant.ofEpochMilli(NOW + 2)),
                            held.includeUncommitted()))
                    .allSatisfy(query ->
                            assertThat(records.copy(query, "held-other").gaps()).isEmpty());
            assertThat(records.copy(held.until(Instant.ofEpochMilli(NOW + 1)).allowHeldBack(), "held-other")
                            .heldBack())
                    .isEqualTo(Map.of(0, 1L));

            open.abortTransaction();
            records.copy(held.fromOffsets(blocked.nextOffsets()), "held-copy").requireSuccess();
        }
        assertThat(stored("held-copy")).extracting(ConsumerRecord::key).containsExactly("before", "behind");
    }

    @Test
    void aCopyTakesATransactionThatEndsMeanwhileButNoLaterRecord() {
        List.of("brief", "brief-copy").forEach(topic -> create(topic, 1, Map.of()));
        try (var open = sendAroundOpenTransaction("brief")) {
            CopyResult copy = records.copy(
                    RecordQuery.text("brief").filter(one -> {
                        if (one.offset() == 0) {
                            open.commitTransaction();
                            open.beginTransaction();
                            Live.get(open.send(new ProducerRecord<>("brief", "later", "v")));
                        }
                        return true;
                    }),
                    "brief-copy");

            assertThat(copy.gaps()).isEmpty();
            assertThat(copy.heldBack()).isEmpty();
            assertThat(copy.nextOffsets()).isEqualTo(Map.of(0, 3L));
            open.abortTransaction();
        }
        assertThat(stored("brief-copy")).extracting(ConsumerRecord::key).containsExactly("before", "open", "behind");
    }

    /** Sends three records with rising timestamps. The transaction of the second, whose timestamp is {@code NOW}, stays open. */
    private static KafkaProducer<String, String> sendAroundOpenTransaction(String topic) {
        send(List.of(new ProducerRecord<>(topic, 0, NOW - 1, "before", "v")));
        KafkaProducer<String, String> open = new RawKafka(KAFKA.cluster())
                .producer(Map.of("transactional.id", topic, "transaction.timeout.ms", 600_000));
        open.initTransactions();
        open.beginTransaction();
        Live.get(open.send(new ProducerRecord<>(topic, 0, NOW, "open", "v")));
        send(List.of(new ProducerRecord<>(topic, 0, NOW + 1, "behind", "v")));
        return open;
    }

    @Test
    void onlyCopiesThatAreLikelyToOverflowTheTargetFail() {
        create("bulk", 1, Map.of());
        send(IntStream.range(0, 4000)
                .mapToObj(number -> new ProducerRecord<>("bulk", "k" + number, noise(number, 1000)))
                .toList());
        Records withoutSizes = denying("describeLogDirs");
        Map<String, String> zstd = Map.of("compression.type", "zstd");
        Map<String, String> fitsCompressed = Map.of("retention.bytes", "3500000");

        assertThat(copyBulk(withoutSizes, "bulk.full", Map.of())).isEqualTo("fails");
        assertThat(copyBulk(records, "bulk.zstd", zstd)).isEqualTo("fails");
        assertThat(copyBulk(withoutSizes, "bulk.unmeasured", zstd)).isEqualTo("fails");
        assertThat(copyBulk(denying("describeConfigs"), "bulk.denied", Map.of()))
                .isEqualTo("warns");
        assertThat(copyBulk(records, "bulk.segment", Map.of("segment.bytes", "9000000")))
                .isEqualTo("warns");
        assertThat(copyBulk(records, "bulk.both", Map.of("cleanup.policy", "compact,delete")))
                .isEqualTo("fails");
        assertThat(copyBulk(records, "bulk.compact", COMPACT)).isEqualTo("fits");
        assertThat(copyBulk(withoutSizes, "bulk.gzip", fitsCompressed)).isEqualTo("fits");
        assertThat(size("bulk.gzip")).isLessThan(3_500_000);

        // A full topic takes a replay that is small, or small when compressed.
        var bulk = RecordQuery.bytes("bulk");
        assertThat(verdict(withoutSizes.copy(bulk.limit(100), "bulk.full"))).isEqualTo("fits");
        assertThat(verdict(withoutSizes.copy(bulk, raw -> new ProducerRecord<>("bulk.full", new byte[1000]))))
                .isEqualTo("fits");
        assertThat(verdict(records.copy(bulk, raw -> new ProducerRecord<>("bulk.zstd", new byte[1000]))))
                .isEqualTo("warns");

        // Behind earlier records, a segment can close after the first few copies, but not while the log is smaller.
        assertThat(verdict(records.copy(bulk, "bulk.segment"))).isEqualTo("warns");
        assertThat(verdict(records.copy(bulk, "bulk.segment"))).isEqualTo("fails");
        assertThat(verdict(records.copy(bulk.limit(400), "bulk.segment"))).isEqualTo("fits");

        // Copies that keep the timestamps of a long history close segments by time.
        create("bulk.history", 1, Map.of("retention.bytes", "500000", "retention.ms", "-1"));
        long quarterHour = 900_000;
        assertThat(verdict(records.copy(
                        bulk,
                        raw -> new ProducerRecord<>(
                                "bulk.history", 0, NOW - (4000 - raw.offset()) * quarterHour, raw.key(), raw.value()))))
                .isEqualTo("fails");
    }

    private static String copyBulk(Records client, String topic, Map<String, String> more) {
        Map<String, String> configs = new HashMap<>(Map.of("retention.bytes", "500000", "segment.bytes", "1048576"));
        configs.putAll(more);
        create(topic, 1, configs);
        return verdict(client.copy(RecordQuery.bytes("bulk"), topic));
    }

    private static String verdict(CopyResult copy) {
        assertThat(copy.describe()).doesNotContain("To continue");
        assertThat(copy.describe().contains("retention.bytes")).isEqualTo(copy.mayExceedRetention());
        assertThat(copy.unverified()).hasSize(copy.isSuccess() && copy.mayExceedRetention() ? 1 : 0);
        return !copy.isSuccess() ? "fails" : copy.mayExceedRetention() ? "warns" : "fits";
    }

    private static String noise(int seed, int length) {
        byte[] bytes = new byte[length * 3 / 4];
        new Random(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static Records denying(String call) {
        Admin denied = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals(call)) {
                        throw new TopicAuthorizationException(Set.of("unknown"));
                    }
                    return method.invoke(KAFKA.cluster().admin(), arguments);
                });
        return new Records(
                FeatureContext.withDefaults(denied).withCallTimeout(Live.LONG_ENOUGH),
                KAFKA.cluster().clientConfig(),
                () -> false);
    }

    private static Quorate connect(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.putAll(more);
        return Quorate.connect(settings);
    }

    private static void create(String topic, int partitions, Map<String, String> configs) {
        Live.get(KAFKA.cluster()
                .admin()
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all());
        Live.until(() -> size(topic), size -> size >= 0);
    }

    private static void send(List<ProducerRecord<String, String>> sent) {
        try (KafkaProducer<String, String> producer = new RawKafka(KAFKA.cluster()).producer(ZSTD)) {
            sent.stream().map(producer::send).toList().forEach(Live::get);
        }
    }

    /** Of all partitions, or -1 before it exists. */
    private static long size(String topic) {
        return Live.get(KAFKA.cluster().admin().describeLogDirs(List.of(1)).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .mapToLong(replica -> replica.getValue().size())
                .reduce(Long::sum)
                .orElse(-1);
    }

    private static Map<String, String> table(String topic) {
        Map<String, String> table = new HashMap<>();
        stored(topic).forEach(record -> table.put(record.key(), String.valueOf(record.value())));
        return table;
    }

    private static List<ConsumerRecord<String, String>> stored(String topic) {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.put("fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<ConsumerRecord<String, String>> stored = new ArrayList<>();
            Live.until(
                    () -> {
                        ConsumerRecords<String, String> polled;
                        do {
                            polled = consumer.poll(Duration.ofMillis(100));
                            polled.forEach(stored::add);
                        } while (!polled.isEmpty());
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    },
                    done -> done);
            return stored;
        }
    }

    @Test
    void theEndOfAReplayExcludesARecordThatArrivesDuringItsLookup() {
        try (Quorate quorate = Quorate.connect(KAFKA.cluster().clientConfig())) {
            quorate.topicOperations().create(new NewTopic("arriving", 1, (short) 1));
            Admin admin = (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                        Object result = method.invoke(KAFKA.cluster().admin(), arguments);
                        if (result instanceof ListOffsetsResult lookup
                                && ((Map<?, ?>) arguments[0])
                                        .values().stream().anyMatch(OffsetSpec.TimestampSpec.class::isInstance)) {
                            lookup.all().get();
                            quorate.records()
                                    .send(List.of(new ProducerRecord<byte[], byte[]>("arriving", new byte[1])))
                                    .requireSuccess();
                        }
                        return result;
                    });

            assertThat(Quorate.using(admin).topicOperations().offsetsAt("arriving", Instant.ofEpochSecond(1)))
                    .containsEntry(0, 0L);
            assertThat(quorate.topicOperations().latestOffsets("arriving").get(0))
                    .isPositive();
        }
    }

    @Test
    void aCopyWhoseTargetIsRecreatedFailsAndContinuesAtTheLostRecords() {
        String topic = "outlasting";
        create(topic, 1, Map.of());
        try (Quorate quorate = Quorate.connect(KAFKA.cluster().clientConfig())) {
            String target = topic + "-target";
            quorate.topicOperations().createIfMissing(new NewTopic(target, 1, (short) 1));
            quorate.records()
                    .send(Collections.nCopies(10, new ProducerRecord<>(topic, new byte[1], new byte[1])))
                    .requireSuccess();
            var source = RecordQuery.bytes(topic).fromOffsets(Map.of(0, 2L)).filter(record -> {
                if (record.offset() == 6) {
                    recreateOnceItEndsAt(quorate, target, 4);
                }
                return true;
            });

            CopyResult result = quorate.records().copy(source, target);

            assertThat(result.isSuccess()).isFalse();
            assertThat(result.describe()).contains("topic " + target, "recreated during the copy");
            assertThat(result.nextOffsets()).isEqualTo(Map.of(0, 2L));
        }
    }

    private static void recreateOnceItEndsAt(Quorate quorate, String topic, long end) {
        Live.until(() -> quorate.topicOperations().latestOffsets(topic), ends -> ends.equals(Map.of(0, end)));
        quorate.admin()
                .deleteTopics(List.of(topic))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        quorate.topicOperations().createIfMissing(new NewTopic(topic, 1, (short) 1));
    }
}

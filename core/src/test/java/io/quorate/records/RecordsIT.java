// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.Live;
import io.quorate.result.OperationFailedException;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The brokers create topics on demand, and the client settings are those of an application. Broker 2 is stopped in the end. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecordsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .security(Security.saslScram().withAuthorizer())
            .property("auto.create.topics.enable", "true")
            .property("log.cleaner.backoff.ms", "100")
            .property("broker.session.timeout.ms", "9000"));

    private static final Map<String, Object> OF_AN_APPLICATION = Map.of(
            "group.id", "billing",
            "group.protocol", "consumer",
            "enable.auto.commit", "true",
            "auto.offset.reset", "latest",
            "transactional.id", "billing-1",
            "acks", "0",
            "key.serializer", "com.example.Missing",
            "value.deserializer", "com.example.Missing",
            "interceptor.classes", "com.example.Missing");

    private static Quorate quorate;
    private static Records records;

    private final RawKafka kafka = new RawKafka(KAFKA.cluster());

    @BeforeAll
    static void connect() {
        quorate = connect(OF_AN_APPLICATION);
        records = quorate.records();
    }

    private static Quorate connect(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.putAll(more);
        return Quorate.connect(settings);
    }

    @AfterAll
    static void disconnect() {
        quorate.close();
    }

    private static List<String> values(ReadResult<String, String> result) {
        return result.records().stream().map(ConsumerRecord::value).toList();
    }

    private List<String> all(RecordQuery<String, String> query) {
        List<String> values = new ArrayList<>();
        records.forEach(query, record -> values.add(record.value()));
        return values;
    }

    @Test
    void theApplicationKeepsTheMetricsOfItsClients() throws Exception {
        HostApplication.assertKeepsItsMetrics(kafka);
    }

    @Test
    void theQuotasOfAClientIdApply() throws Exception {
        HostApplication.assertQuotasApply(kafka);
    }

    @Test
    void aProbeTakesTheSettingsOfAnApplicationAndLeavesNoClient() throws Exception {
        HostApplication.assertProbeLeavesNoClient(kafka, OF_AN_APPLICATION);
    }

    @Test
    void controlCharactersInTheNamesOfClientsAreEscaped() {
        HostApplication.assertNamesAreEscaped(kafka, quorate);
    }

    @Test
    void agreesWithTheConsoleProducerAndConsumer(@TempDir Path directory) throws Exception {
        ConsoleTools.assertAgreement(kafka, directory);
    }

    @Test
    void readsByCountOffsetAndTimeWithoutAGroup() {
        kafka.create("times", Map.of("retention.ms", "-1"), 1, 2);
        // Partition 0 has the even numbers. Its last record is the oldest.
        kafka.send(IntStream.of(10, 11, 12, 13, 14, 15, 2)
                .mapToObj(time -> new ProducerRecord<>("times", time % 2, (long) time, "k", "" + time))
                .toList());
        RecordQuery<String, String> times = RecordQuery.text("times");

        assertThat(values(records.first(times, 3))).containsExactly("10", "11", "12");
        assertThat(values(
                        records.first(times.fromOffsets(records.first(times, 3).nextOffsets()), 2)))
                .containsExactly("13", "14");
        assertThat(values(records.last(times, 2))).containsExactly("2", "15");
        assertThat(values(records.last(times.partitions(Set.of(0)), 2))).containsExactly("14", "2");
        assertThat(values(records.last(times.filter(record -> record.value().equals("10")), 5)))
                .containsExactly("10");
        assertThat(all(times.fromOffset(1).untilOffset(2))).containsExactlyInAnyOrder("12", "13");
        assertThat(all(times.from(Instant.ofEpochMilli(13)))).containsExactlyInAnyOrder("13", "14", "15");
        assertThat(all(times.until(Instant.ofEpochMilli(12)))).containsExactlyInAnyOrder("10", "11", "2");
        assertThat(all(times.from(Instant.MAX))).isEmpty();
        assertThat(all(times.partitions(Set.of()))).isEmpty();
        assertThat(all(times.limit(2))).hasSize(2);
        assertThatThrownBy(() -> all(times.fromOffset(4)))
                .hasMessageContaining("beyond the end of the log, which is 3");
        assertThatThrownBy(() -> records.last(times.scanLimit(1), 5)).hasMessageContaining("scanLimit");
        assertThat(Live.get(KAFKA.cluster().admin().listGroups().all()).toString())
                .doesNotContain("billing");
    }

    @Test
    void lastCountsRecordsNotOffsetsInATransactionalTopic() {
        kafka.create("payments", Map.of(), 1);
        RecordQuery<String, String> payments = RecordQuery.text("payments");
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("transactional.id", "pay"))) {
            producer.initTransactions();
            for (int number = 0; number < 8; number++) {
                producer.beginTransaction();
                Live.get(producer.send(new ProducerRecord<>("payments", "" + number)));
                if (number < 3) {
                    producer.commitTransaction();
                } else if (number < 7) {
                    producer.abortTransaction();
                }
            }

            ReadResult<String, String> last = records.last(payments, 2);
            assertThat(values(last)).containsExactly("1", "2");
            assertThat(last.heldBack()).containsExactly(Map.entry(0, 1L));
            assertThat(all(payments)).containsExactly("0", "1", "2");
            assertThat(values(records.last(payments.includeUncommitted(), 2))).containsExactly("6", "7");
            producer.abortTransaction();
        }
    }

    @Test
    void lastCountsRecordsNotOffsetsInACompactedTopic() {
        kafka.create(
                "prices",
                Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0", "segment.ms", "60000"),
                1);
        long old = Time.system().now().minusSeconds(600).toEpochMilli();
        kafka.send(IntStream.range(0, 100)
                .mapToObj(number -> new ProducerRecord<>("prices", 0, old, "k" + Math.min(number, 3), "" + number))
                .toList());
        // Its timestamp rolls the segment.
        kafka.send(List.of(new ProducerRecord<>("prices", "gone", null)));
        RecordQuery<String, String> prices = RecordQuery.text("prices");
        Live.until(() -> all(prices), found -> found.size() == 5);

        assertThat(values(records.last(prices, 4))).containsExactly("1", "2", "99", null);
        assertThat(all(prices.fromOffset(2).untilOffset(50))).containsExactly("2");
        SendResult keyless = records.send("prices", null, "1");
        assertThat(keyless.describe()).contains("Wrote 0 of 1", "needs a key");
    }

    @Test
    void recordsThatAreDeletedDuringAReadAreAGap() {
        kafka.create("expiring", Map.of(), 1);
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("linger.ms", 0))) {
            IntStream.range(0, 10)
                    .forEach(number -> Live.get(producer.send(new ProducerRecord<>("expiring", "" + number))));
        }
        RecordQuery<String, String> expiring = RecordQuery.text("expiring");
        List<String> seen = new ArrayList<>();
        try (Quorate slow = connect(Map.of("max.partition.fetch.bytes", 1))) {
            ReadResult<String, String> result = slow.records().forEach(expiring.allowPartial(), record -> {
                seen.add(record.value());
                if (record.offset() == 0) {
                    kafka.deleteBefore("expiring", 8);
                }
            });

            assertThat(result.gaps()).extracting(Gap::category).containsExactly(Gap.Category.VANISHED);
            assertThat(result.describe()).contains("incomplete", "to 7 have been deleted");
            assertThat(seen).startsWith("0").endsWith("8", "9").doesNotContain("7");
        }
        assertThat(all(expiring)).containsExactly("8", "9");
        assertThatThrownBy(() -> all(expiring.fromOffset(3)))
                .isInstanceOf(OperationFailedException.class)
                .hasMessageContaining("offsets 3 to 7 have been deleted");
    }

    @Test
    void anUnreadableRecordIsAGapUnlessItIsHandledOrNotNeeded() {
        kafka.create("numbers", Map.of(), 1);
        kafka.send(Stream.of("1111", "x", "2222", null)
                .map(value -> new ProducerRecord<String, String>("numbers", value))
                .toList());
        RecordQuery<String, Integer> numbers =
                RecordQuery.of("numbers", new StringDeserializer(), new IntegerDeserializer());
        List<Long> skipped = new ArrayList<>();

        assertThatThrownBy(() -> records.first(numbers, 3)).hasMessageContaining("offset 1 of numbers-0");
        assertThat(records.last(numbers, 2).count()).isEqualTo(2);
        assertThat(records.forEach(numbers.onUnreadable((raw, error) -> skipped.add(raw.offset())), _ -> {})
                        .count())
                .isEqualTo(3);
        assertThat(skipped).containsExactly(1L);
    }

    @Test
    void aMisspeltOrInternalTopicIsNeitherCreatedNorWritten() {
        kafka.create("kept", Map.of(), 1);
        StringSerializer text = new StringSerializer();

        assertThatThrownBy(() -> all(RecordQuery.text("kpet")))
                .hasMessageContaining("does not exist; did you mean kept?");
        assertThat(records.send(
                                List.of(new ProducerRecord<>("kept", "a"), new ProducerRecord<>("kpet", "b")),
                                text,
                                text)
                        .describe())
                .contains("Wrote 0 of 2", "not sent because of record 1", "does not exist; did you mean kept?");
        assertThat(records.send(List.of(new ProducerRecord<>("kept", 1, "k", "a")), text, text)
                        .describe())
                .contains("partition 1 does not exist");
        assertThat(records.send("__consumer_offsets", "k", "v").describe()).contains("Wrote 0", "internal");
        assertThat(records.copy(RecordQuery.bytes("kept"), "__transaction_state")
                        .isSuccess())
                .isFalse();
        assertThat(all(RecordQuery.text("kept"))).isEmpty();
        assertThat(Live.get(KAFKA.cluster().admin().listTopics().names())).doesNotContain("kpet");
    }

    @Test
    void aCopyThatFailsSaysWhereToGoOn() {
        kafka.create("dead", Map.of(), 1);
        kafka.create("small", Map.of("max.message.bytes", "20000", "compression.type", "uncompressed"), 1);
        ProducerRecord<String, String> first = new ProducerRecord<>("dead", "k", "a");
        first.headers().add("cause", new byte[] {7});
        kafka.send(List.of(first, new ProducerRecord<>("dead", "k", "b".repeat(30_000))));
        RecordQuery<byte[], byte[]> dead = RecordQuery.bytes("dead");

        CopyResult failed = records.copy(dead, "small");
        assertThat(failed.describe()).contains("Copied 1 record", "offset 1 of dead-0", "RecordTooLarge");
        assertThat(failed.nextOffsets()).containsExactly(Map.entry(0, 1L));
        CopyResult rest = records.copy(
                dead.fromOffsets(failed.nextOffsets()), raw -> new ProducerRecord<>("small", raw.key(), null));
        assertThat(rest.isSuccess()).isTrue();
        ReadResult<String, String> copies = records.first(RecordQuery.text("small"), 9);
        assertThat(values(copies)).containsExactly("a", null);
        assertThat(copies.records().getFirst().headers().lastHeader("cause").value())
                .containsExactly(7);

        assertThat(records.copy(dead, "dead").copied()).isEqualTo(2);
        assertThat(all(RecordQuery.text("dead"))).hasSize(4);
    }

    @Test
    void followsNewRecordsAndNewPartitions() {
        kafka.create("live", Map.of(), 1);
        kafka.fill("live", 0, 0, 3);
        List<String> seen = new ArrayList<>();
        AtomicBoolean started = new AtomicBoolean();
        Instant giveUp = Time.system().now().plus(Live.LONG_ENOUGH);

        records.follow(RecordQuery.text("live").limit(2), record -> seen.add(record.value()), () -> {
            if (!started.getAndSet(true)) {
                Live.get(KAFKA.cluster()
                        .admin()
                        .createPartitions(Map.of("live", NewPartitions.increaseTo(2)))
                        .all());
                kafka.fill("live", 0, 3, 4);
                kafka.fill("live", 1, 4, 5);
            }
            return Time.system().now().isAfter(giveUp);
        });

        assertThat(seen).containsExactlyInAnyOrder("3", "4");
    }

    @Test
    void closingOrAnInterruptEndsAFollower() {
        kafka.create("quiet", Map.of(), 1);
        RecordQuery<String, String> quiet = RecordQuery.text("quiet");
        Quorate other = connect(Map.of());

        assertThat(other.records()
                        .follow(quiet, _ -> {}, () -> {
                            other.close();
                            return false;
                        })
                        .isSuccess())
                .isTrue();
        assertThatThrownBy(() -> records.follow(quiet, _ -> {}, () -> {
                    Thread.currentThread().interrupt();
                    return false;
                }))
                .isInstanceOf(OperationInterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void anInterruptedCopyStopsAtOnceAndSaysWhereToContinue() {
        kafka.create("long", Map.of(), 1);
        kafka.fill("long", 0, 0, 50);
        List<Long> seen = new ArrayList<>();

        assertThatThrownBy(() -> records.copy(
                        RecordQuery.bytes("long").filter(raw -> {
                            seen.add(raw.offset());
                            Thread.currentThread().interrupt();
                            return false;
                        }),
                        "long"))
                .isInstanceOf(OperationInterruptedException.class)
                .hasMessageContaining("fromOffsets {0=1}");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(seen).containsExactly(0L);
    }

    @Test
    void namesTheMissingAcl() {
        kafka.create("secret", Map.of(), 1, 2);
        kafka.fill("secret", 0, 0, 1);
        AclBinding describe = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "secret", PatternType.LITERAL),
                new AccessControlEntry("User:ops", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
        Live.get(KAFKA.cluster().admin().createAcls(List.of(describe)).all());

        try (Quorate ops = Quorate.connect(KAFKA.cluster().principal("ops"))) {
            Live.until(
                    () -> ops.records()
                            .last(RecordQuery.text("secret").allowPartial(), 1)
                            .describe(),
                    text -> text.contains("Missing ACL: READ on topic secret"));
            Live.until(
                    () -> ops.records().send("secret", "k", "v").describe(),
                    text -> text.contains("not written") && text.contains("Missing ACL: WRITE on topic secret"));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anOfflinePartitionIsAGapAndNoEndlessWait() {
        kafka.create("half", Map.of(), 1, 2);
        kafka.fill("half", 0, 0, 1);
        for (int number = 1; number < 6; number++) {
            kafka.fill("half", 1, number, number + 1);
        }
        RecordQuery<String, String> half = RecordQuery.text("half");
        Map<String, Object> batchByBatch = new HashMap<>(KAFKA.cluster().clientConfig());
        batchByBatch.put("max.partition.fetch.bytes", 1);
        Records impatient = new Records(
                FeatureContext.withDefaults(KAFKA.cluster().admin()).withCallTimeout(Duration.ofSeconds(3)),
                batchByBatch,
                () -> false);

        List<Gap> gaps = impatient
                .forEach(half.partitions(Set.of(1)).allowPartial(), record -> {
                    if (record.offset() == 0) {
                        KAFKA.cluster().stop(2);
                    }
                })
                .gaps();

        assertThat(gaps).singleElement().asString().contains("half-1", "UNREACHABLE");
        assertThatThrownBy(() -> records.last(half, 10)).hasMessageContainingAll("half-1", "incomplete");
        ReadResult<String, String> partial = records.last(half.allowPartial(), 10);
        assertThat(values(partial)).containsExactly("0");
        assertThat(partial.isSuccess()).isFalse();
        CopyResult copy = records.copy(half, "half");
        assertThat(copy.copied()).isZero();
        assertThat(copy.describe()).contains("partitions [0] with fromOffsets {0=0}", "[1] with the original start");
        assertThat(records.copy(half.fromOffsets(Map.of(0, 1L, 1, 4L)), "half").nextOffsets())
                .isEqualTo(Map.of(0, 1L, 1, 4L));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What cannot be read affects only itself. A test that stops a broker starts it again. */
@Tag("full")
class ReadingInAnOutageIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .property("log.retention.ms", "-1")
            .property("broker.session.timeout.ms", "6000"));

    private final TestCluster cluster = KAFKA.cluster();
    private final Admin admin = cluster.admin();
    private final RawKafka kafka = new RawKafka(cluster);
    private final Records records = records(Duration.ofSeconds(10));

    private Records records(Duration callTimeout) {
        return new Records(
                FeatureContext.withDefaults(admin).withCallTimeout(callTimeout), cluster.clientConfig(), () -> false);
    }

    private static List<String> values(ReadResult<String, String> result) {
        return result.records().stream().map(ConsumerRecord::value).toList();
    }

    private List<String> all(RecordQuery<String, String> query) {
        return values(records.first(query, 1000));
    }

    /** Sends one batch, in which each value is the timestamp. Brokers accept -1, which Kafka's own class refuses. */
    private void sendAt(String topic, int partition, long... times) {
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("linger.ms", 20_000))) {
            for (long time : times) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, "k", "" + time) {
                    @Override
                    public Long timestamp() {
                        return time;
                    }
                });
            }
        }
    }

    private Path directory(int broker, String partition) {
        return cluster.node(broker).logDirs().getFirst().resolve(partition);
    }

    private void damage(String partition, String value) throws IOException {
        Path segment = directory(1, partition).resolve("00000000000000000000.log");
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(value));
            file.write('X');
        }
    }

    @Test
    void aCorruptBatchIsNamedAndCanBeSkipped() throws IOException {
        kafka.create("damaged", Map.of(), 1, 1);
        sendAt("damaged", 0, 1000, 1001);
        sendAt("damaged", 0, 1002, 1003, 1004, 1005, 1006);
        sendAt("damaged", 0, 1007);
        sendAt("damaged", 0, 1008, 1009);
        sendAt("damaged", 1, 2000, 2001);
        damage("damaged-0", "1004");
        damage("damaged-0", "1009");
        RecordQuery<String, String> both = RecordQuery.text("damaged");
        RecordQuery<String, String> one = both.partitions(Set.of(0));
        List<String> seen = new ArrayList<>();

        ReadResult<String, String> partial = records.forEach(both.allowPartial(), record -> seen.add(record.value()));

        assertThat(seen).containsExactlyInAnyOrder("1000", "1001", "1007", "2000", "2001");
        assertThat(partial.gaps())
                .extracting(unread -> unread.subject().text())
                .containsExactly("offsets 2 to 6 of damaged-0", "offsets 8 to 9 of damaged-0");
        assertThat(partial.nextOffsets()).isEqualTo(Map.of(0, 10L, 1, 2L));
        assertThatThrownBy(() -> all(one.fromOffset(3))).hasMessageContainingAll("2 to 6", "start at offset 7");
        assertThat(all(one.fromOffset(7).untilOffset(8))).containsExactly("1007");
        assertThat(all(one.untilOffset(2))).containsExactly("1000", "1001");
        ReadResult<String, String> last = records.last(one.allowPartial(), 2);
        assertThat(values(last)).containsExactly("1001", "1007");
        assertThat(last.gaps()).hasSize(2);
    }

    @Test
    void aLateRecordHidesNothingFromLast() {
        kafka.create("late", Map.of(), 1, 1);
        sendAt("late", 1, 50, 51, 52, 53, 54, 55);
        sendAt("late", 0, 90, 91, 92, 93, 94, 7);
        RecordQuery<String, String> late = RecordQuery.text("late");

        assertThat(values(records.last(late, 1))).containsExactly("7");
        assertThat(values(records.last(late, 3))).containsExactly("93", "94", "7");
        assertThat(values(records.last(late, 7))).containsExactly("55", "90", "91", "92", "93", "94", "7");
        assertThat(values(records.last(late.filter(record -> record.offset() % 5 == 0), 2)))
                .containsExactly("90", "7");
        assertThat(values(records.first(late, 7))).containsExactly("50", "51", "52", "53", "54", "55", "90");
    }

    @Test
    void aRecordWithoutATimestampIsNeitherOldNorNew() {
        kafka.create("undated", Map.of(), 1, 1);
        sendAt("undated", 0, -1, -1);
        sendAt("undated", 1, 10, 30);
        sendAt("undated", 1, -1);
        RecordQuery<String, String> undated = RecordQuery.text("undated");
        Instant time = Instant.ofEpochMilli(20);

        ReadResult<String, String> from = records.first(undated.from(time).allowPartial(), 9);

        assertThat(values(from)).containsExactly("30");
        assertThat(from.describe()).contains("without a timestamp", "offset 0 of undated-0", "offset 2 of undated-1");
        assertThat(all(undated.until(time).allowPartial())).containsExactly("10");
        assertThatThrownBy(() -> all(undated.until(time))).hasMessageContaining("without a timestamp");
        assertThat(all(undated.from(time).filter(record -> record.timestamp() >= 0)))
                .containsExactly("30");
        assertThat(records.last(undated, 9).describe()).contains("Read 5", "order across partitions is unknown");
    }

    @Test
    void aReadStartsAtTheCommitsOfAGroupAndLeavesNoTrace() {
        kafka.create("stuck", Map.of(), 1, 1, 1, 1);
        IntStream.range(0, 3).forEach(partition -> sendAt("stuck", partition, 10, 11, 12, 13));
        Map<TopicPartition, OffsetAndMetadata> commits = Map.of(
                new TopicPartition("stuck", 0), new OffsetAndMetadata(1),
                new TopicPartition("stuck", 1), new OffsetAndMetadata(2));
        Live.get(admin.alterConsumerGroupOffsets("billing", commits).all());
        kafka.deleteBefore("stuck", 3);
        RecordQuery<String, String> stuck = RecordQuery.text("stuck").fromGroup("billing");

        // Partition 3 is empty, so it needs no commit.
        assertThat(all(stuck.partitions(Set.of(1, 3)))).containsExactly("12", "13");
        assertThatThrownBy(() -> all(stuck.partitions(Set.of(0)))).hasMessageContaining("1 to 2 have been deleted");
        assertThatThrownBy(() -> all(stuck.partitions(Set.of(2)))).hasMessageContaining("no committed offset");
        assertThatThrownBy(() -> all(stuck.fromGroup("biling"))).hasMessageContaining("check the group id");
        assertThat(all(stuck.allowPartial())).containsExactly("12", "13", "13");

        assertThat(Live.get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
                .isEqualTo(commits);
        // A group that a consumer has joined is no longer a simple one.
        assertThat(Live.get(admin.listGroups().all()))
                .allMatch(GroupListing::isSimpleConsumerGroup)
                .extracting(GroupListing::groupId)
                .containsExactly("billing");
    }

    /** Reads 20 MB of 640 MB. */
    static final class SmallHeap {
        public static void main(String[] arguments) {
            try (Quorate quorate = Quorate.connect(arguments[0])) {
                RecordQuery<byte[], byte[]> large = RecordQuery.bytes("large");
                System.out.println("last " + quorate.records().last(large, 100).count());
                System.out.println(
                        "first " + quorate.records().first(large, 100).count());
            }
        }
    }

    @Test
    void firstAndLastNeedMemoryForTheirResultOnly(@TempDir Path directory) throws Exception {
        kafka.create("large", Map.of(), IntStream.generate(() -> 1).limit(32).toArray());
        String value = "x".repeat(200_000);
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("compression.type", "lz4"))) {
            IntStream.range(0, 3200)
                    .mapToObj(number -> producer.send(new ProducerRecord<>("large", number % 32, "k", value)))
                    .toList()
                    .forEach(Live::get);
        }
        Path out = directory.resolve("out");

        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeap.class.getName(),
                        cluster.bootstrapServers())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readAllLines(out)).contains("last 100", "first 100");
    }

    /** Follows in a thread of its own, and is running when the constructor returns. */
    private final class Follower implements AutoCloseable {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final CompletableFuture<ReadResult<String, String>> result;
        private volatile boolean running;
        private volatile boolean stop;

        Follower(RecordQuery<String, String> query, int timeoutSeconds) {
            result = CompletableFuture.supplyAsync(
                    () -> records(Duration.ofSeconds(timeoutSeconds))
                            .follow(query, record -> seen.add(record.value()), () -> {
                                running = true;
                                return stop;
                            }),
                    task -> new Thread(task).start());
            Live.until(() -> running, is -> is);
        }

        List<Gap> gapsAfter(String... values) {
            Live.until(() -> seen, now -> now.size() >= values.length);
            close();
            assertThat(seen).containsExactlyInAnyOrder(values);
            return Live.get(result).gaps();
        }

        @Override
        public void close() {
            stop = true;
        }
    }

    @Test
    void aFollowedPartitionThatComesBackIsReadAgain() throws IOException {
        kafka.create("events", Map.of(), 1, 2, 2);
        kafka.fill("events", 1, 10, 11);
        kafka.fill("events", 2, 20, 23);
        RecordQuery<String, String> events = RecordQuery.text("events");
        RecordQuery<String, String> partial = events.allowPartial();
        try (Follower before = new Follower(partial.partitions(Set.of(0, 1)), 2);
                Follower cut = new Follower(partial.partitions(Set.of(2)).fromBeginning(), 2);
                Follower strict = new Follower(events, 4)) {
            Live.until(cut.seen::size, count -> count == 3);
            cluster.stop(2);
            // Partition 2 loses its records, as in an unclean election.
            try (Stream<Path> files = Files.list(directory(2, "events-2"))) {
                for (Path file :
                        files.filter(one -> !one.endsWith("partition.metadata")).toList()) {
                    Files.delete(file);
                }
            }
            try (Follower fromStart = new Follower(partial.partitions(Set.of(1)).fromBeginning(), 2);
                    Follower fromEnd = new Follower(partial.partitions(Set.of(1)), 2)) {
                // It is the most patient, so the others have noticed the outage by then.
                Live.until(strict.result::isCompletedExceptionally, failed -> failed);
                cluster.start(2);
                IntStream.range(0, 3).forEach(partition -> kafka.fill("events", partition, partition, partition + 1));

                assertThat(before.gapsAfter("0", "1")).isEmpty();
                assertThat(fromStart.gapsAfter("10", "1")).isEmpty();
                assertThat(fromEnd.gapsAfter("1")).singleElement().asString().contains("before offset 1");
                assertThat(cut.gapsAfter("20", "21", "22", "2"))
                        .singleElement()
                        .asString()
                        .contains("truncated");
            }
        }
    }

    @Test
    void aLeaderThatCannotTellItsLogEndIsRead() {
        NewTopic topic = new NewTopic("endless", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"));
        Live.get(admin.createTopics(List.of(topic)).all());
        kafka.create("later", Map.of(), 1, 2);
        kafka.fill("endless", 0, 0, 100);
        kafka.create("endless-copy", Map.of(), 1);
        CopyResult incomplete;
        cluster.stop(2);
        try {
            // The log of the next leader reaches beyond its high watermark.
            try (var producer = kafka.producer(Map.of("acks", "1", "enable.idempotence", "false"))) {
                Live.get(producer.send(new ProducerRecord<>("endless", "not committed")));
            }
            cluster.stop(1);
            cluster.start(1);
            RecordQuery<String, String> endless = RecordQuery.text("endless");
            Live.until(() -> records.first(endless.allowPartial(), 1), ReadResult::isSuccess);

            ReadResult<String, String> last = records.last(endless.from(Instant.EPOCH), 2);

            assertThat(values(last)).containsExactly("98", "99");
            assertThat(last.describe()).contains("cannot tell its log end", "before 100");
            assertThat(all(endless.fromOffset(10).untilOffset(12))).containsExactly("10", "11");
            try (Follower follower = new Follower(endless.fromOffset(99), 10)) {
                assertThat(follower.gapsAfter("99")).isEmpty();
            }

            incomplete = records.copy(endless, "endless-copy");
            assertThat(incomplete.copied()).isEqualTo(100);
            assertThat(incomplete.gaps()).singleElement().asString().contains("cannot tell its log end");
            assertThat(List.of(
                            endless.fromOffset(100).allowHeldBack(),
                            endless.fromOffset(100).untilOffset(100)))
                    .allSatisfy(query -> assertThat(
                                    records.copy(query, "endless-copy").gaps())
                            .isEmpty());
        } finally {
            cluster.start(2);
        }
        RecordQuery<String, String> rest = RecordQuery.text("endless").fromOffsets(incomplete.nextOffsets());
        Live.until(() -> records.first(rest.allowPartial(), 1).count(), count -> count == 1);
        records.copy(rest, "endless-copy").requireSuccess();
        assertThat(all(RecordQuery.text("endless-copy"))).hasSize(101).endsWith("not committed");
    }
}

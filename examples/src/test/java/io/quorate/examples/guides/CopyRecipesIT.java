// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the manual's recipes for copies on a broker whose topics inherit a size limit, which it enforces at once. */
@Isolated("reads what the guide prints")
@Tag("full")
class CopyRecipesIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .nodes(1)
            .property("log.retention.bytes", "1000000")
            .property("log.segment.bytes", "1048576")
            .property("log.retention.check.interval.ms", "200")
            .property("log.initial.task.delay.ms", "0"));

    @Test
    void fewerPartitionsKeepEveryRecord(@TempDir Path directory) throws Exception {
        create("orders", 12);
        create("unscaled", 2);
        fill("orders", 8000, 8000);

        assertThat(reduce("orders", directory)).isEqualToIgnoringNewLines("Copied 8000 records from topic orders.");

        try (Quorate quorate = Quorate.connect(KAFKA.cluster().clientConfig())) {
            assertThatThrownBy(() -> quorate.records()
                            .copy(RecordQuery.bytes("orders"), "unscaled")
                            .requireSuccess())
                    .hasMessageContaining("retention.bytes=1000000");
        }
        Await.until(() -> assertThat(keys("unscaled").size()).isLessThan(8000));
        assertThat(keys("orders-v2")).hasSize(8000);
    }

    @Test
    void aCopyThatMayNotFitIsNotVerified(@TempDir Path directory) throws Exception {
        create("hot", 3);
        fill("hot", 1800, 1);

        assertThatThrownBy(() -> reduce("hot", directory)).rootCause().hasMessageContaining("higher retention");
    }

    @Test
    void aCopyIsVerifiedOnlyWithoutOpenTransactions(@TempDir Path directory) throws Exception {
        create("open", 3);
        create("ended", 3);
        try (var producer = producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ended", "k", new byte[1])).get();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("open", "k", new byte[1])).get();

            assertThatThrownBy(() -> reduce("open", directory))
                    .rootCause()
                    .hasMessageContaining("behind an open transaction");
            assertThat(reduce("ended", directory)).contains("Copied 1 record");
            producer.abortTransaction();
        }
    }

    @Test
    void aRecurringReplayCopiesEachRecordOnceWhateverTheOrderOfTimestamps(@TempDir Path directory) throws Exception {
        create("ship.DLT", 2);
        create("ship", 1);
        Guide guide = Guide.of("records");
        String recipe = guide.block("java", "allowHeldBack").replace("orders", "ship");
        try (Quorate quorate = Quorate.connect(KAFKA.cluster().clientConfig())) {
            Properties saved = new Properties();
            Map<String, Object> variables = Map.of("Records records", quorate.records(), "Properties saved", saved);

            sendAged(50, 60, 20, 70, 1);
            assertThat(guide.run(recipe, variables, directory)).startsWith("From ship.DLT::: Copied 2 records");
            assertThat(keys("ship")).containsExactly("50", "60");

            sendAged(90);
            assertThat(guide.run(recipe.replace("now()", "now().plusSeconds(3600)"), variables, directory))
                    .contains("Copied 4 records");
            assertThat(guide.run(recipe, variables, directory)).contains("Copied 0 records"); // the clock is set back
            assertThat(keys("ship")).containsExactly("50", "60", "20", "70", "1", "90");

            var admin = KAFKA.cluster().admin();
            admin.deleteTopics(List.of("ship.DLT")).all().get();
            Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain("ship.DLT"));
            create("ship.DLT", 1);
            sendAged(41, 42, 43, 44, 45, 46, 47);
            for (int run = 0; run < 2; run++) {
                assertThatThrownBy(() -> guide.run(recipe, variables, directory))
                        .rootCause()
                        .hasMessageContaining("created again");
            }
            saved.clear();
            assertThat(guide.run(recipe, variables, directory)).contains("Copied 7 records");
            assertThat(keys("ship")).hasSize(13).doesNotHaveDuplicates();
        }
    }

    private static String reduce(String topic, Path directory) throws Exception {
        String text = Guide.of("recipes").text();
        Guide guide = new Guide(text.substring(0, text.indexOf("### Rename a topic")));
        String recipe = guide.block("java", "orders-v2") + guide.block("java", "mayExceedRetention");
        try (Quorate quorate = Quorate.connect(KAFKA.cluster().clientConfig())) {
            return guide.run(recipe.replace("orders", topic), Map.of("Quorate quorate", quorate), directory);
        }
    }

    private static void create(String topic, int partitions) throws Exception {
        var admin = KAFKA.cluster().admin();
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
        Await.until(() -> admin.listOffsets(Map.of(new TopicPartition(topic, 0), OffsetSpec.latest()))
                .all()
                .get());
    }

    /** Sends records of 1,000 bytes that do not compress. */
    private static void fill(String topic, int records, int keys) throws Exception {
        try (var producer = producer(Map.of())) {
            var sent = IntStream.range(0, records)
                    .mapToObj(number -> {
                        byte[] value = new byte[1000];
                        new Random(number).nextBytes(value);
                        return producer.send(new ProducerRecord<>(topic, "k" + number % keys, value));
                    })
                    .toList();
            for (var one : sent) {
                one.get();
            }
        }
    }

    private static void sendAged(int... minutes) throws Exception {
        try (var producer = producer(Map.of())) {
            for (int age : minutes) {
                long time = Instant.now().minus(Duration.ofMinutes(age)).toEpochMilli();
                producer.send(new ProducerRecord<>("ship.DLT", 0, time, "" + age, new byte[1]))
                        .get();
            }
        }
    }

    private static KafkaProducer<String, byte[]> producer(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.put("max.in.flight.requests.per.connection", 1);
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    }

    private static List<String> keys(String topic) throws Exception {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.putAll(
                Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", "20", "max.poll.records", "10000"));
        List<String> keys = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                ends.forEach((partition, end) ->
                        assertThat(consumer.position(partition)).isGreaterThanOrEqualTo(end));
            });
        }
        return keys;
    }
}

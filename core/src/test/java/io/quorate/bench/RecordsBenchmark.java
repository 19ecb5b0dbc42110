// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import io.quorate.Quorate;
import io.quorate.observe.Live;
import io.quorate.records.RecordQuery;
import io.quorate.records.Records;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Reads a topic with Quorate and with a raw consumer, and its last 10 records beside those of a small topic. Run it with {@code
 * -Xmx64m}. The arguments are the number of records (1,000,000) and of rounds (7).
 */
public final class RecordsBenchmark {
    private static final int PARTITIONS = 6;

    private RecordsBenchmark() {}

    /**
     * Prints medians. Each read includes creating and closing its consumer.
     *
     * @param arguments the number of records and of rounds
     */
    public static void main(String[] arguments) {
        int count = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000_000;
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 7;
        try (TestCluster cluster = TestCluster.builder().nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            fill(cluster, "large", count);
            fill(cluster, "small", 1000);
            Records records = quorate.records();

            List<Double> reads = medians(rounds, count, List.of(() -> raw(cluster, count), () -> streamed(records)));
            List<Double> lasts = medians(
                    rounds,
                    10,
                    List.of(
                            () -> records.last(RecordQuery.bytes("small"), 10).count(),
                            () -> records.last(RecordQuery.bytes("large"), 10).count()));

            System.out.printf(
                    Locale.ROOT,
                    "heap %d MB, %d records of 200 bytes in %d partitions%nraw consumer %.0f ms, Quorate %.0f ms: %.2f times the rate%n"
                            + "last 10 of 1000 records %.0f ms, of %d records %.0f ms%n",
                    Runtime.getRuntime().maxMemory() >> 20,
                    count,
                    PARTITIONS,
                    reads.get(0),
                    reads.get(1),
                    reads.get(0) / reads.get(1),
                    lasts.get(0),
                    count,
                    lasts.get(1));
        }
    }

    /** In milliseconds. The candidates take turns, after three rounds to warm up. */
    private static List<Double> medians(int rounds, long expected, List<LongSupplier> candidates) {
        List<List<Double>> times = new ArrayList<>();
        candidates.forEach(_ -> times.add(new ArrayList<>()));
        for (int round = -3; round < rounds; round++) {
            for (int index = 0; index < candidates.size(); index++) {
                long start = System.nanoTime();
                long found = candidates.get(index).getAsLong();
                if (found != expected) {
                    throw new IllegalStateException("expected " + expected + " records, found " + found);
                }
                if (round >= 0) {
                    times.get(index).add((System.nanoTime() - start) / 1e6);
                }
            }
        }
        return times.stream()
                .map(some -> some.stream().sorted().toList().get(some.size() / 2))
                .toList();
    }

    private static long streamed(Records records) {
        long[] bytes = {0};
        records.forEach(RecordQuery.bytes("large"), record -> bytes[0] += record.value().length);
        return bytes[0] / 200;
    }

    /** Kafka's defaults, but for a short wait of the last fetch, which would add half a second to closing. */
    private static long raw(TestCluster cluster, int count) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("fetch.max.wait.ms", 20);
        long bytes = 0;
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition("large", index))
                    .toList());
            consumer.seekToBeginning(List.of());
            long giveUp = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
            while (bytes < 200L * count && System.nanoTime() - giveUp < 0) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    bytes += record.value().length;
                }
            }
        }
        return bytes / 200;
    }

    private static void fill(TestCluster cluster, String topic, int count) {
        Live.get(cluster.admin()
                .createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                .all());
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of(
                "linger.ms",
                20,
                "batch.size",
                1 << 17,
                "buffer.memory",
                8 << 20,
                "max.in.flight.requests.per.connection",
                1));
        byte[] value = new byte[200];
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int number = 0; number < count; number++) {
                Future<RecordMetadata> sent =
                        producer.send(new ProducerRecord<>(topic, number % PARTITIONS, null, value));
                if (number == count - 1) {
                    Live.get(sent);
                }
            }
        }
    }
}

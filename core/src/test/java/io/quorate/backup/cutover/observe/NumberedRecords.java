// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes numbered records to topics of every kind, and tells with plain consumers which of them a copy lacks. */
final class NumberedRecords {
    static final int COUNT = 400;
    static final int PARTITIONS = 6;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final int SIZE_LIMIT = 60_000;
    static final Map<String, Map<String, String>> TOPICS = new TreeMap<>(Map.ofEntries(
            Map.entry("aborts", Map.of()),
            Map.entry("aged", Map.of("retention.ms", "" + 50 * DAY, "segment.ms", "" + 365 * DAY)),
            Map.entry("appended", Map.of("message.timestamp.type", "LogAppendTime")),
            Map.entry("bursts", Map.of("cleanup.policy", "compact")),
            Map.entry(
                    "compacted",
                    Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0.01")),
            Map.entry("events", Map.of()),
            Map.entry("gzip", Map.of()),
            Map.entry("ledger", Map.of()),
            Map.entry("sized", Map.of("retention.bytes", "" + SIZE_LIMIT, "segment.ms", "100")),
            Map.entry("skewed", Map.of()),
            Map.entry("timed", Map.of("retention.ms", "" + 40 * DAY))));
    static final List<TopicPartition> ALL = TOPICS.keySet().stream()
            .flatMap(topic -> IntStream.range(0, PARTITIONS).mapToObj(index -> new TopicPartition(topic, index)))
            .toList();

    private final long now = System.currentTimeMillis();
    private final Random random;

    record Entry(long offset, long timestamp, String key, int number, int bytes) {}

    record Log(List<Entry> entries, long end) {
        Set<Integer> numbersFrom(long offset) {
            return entries.stream()
                    .filter(entry -> entry.offset() >= offset)
                    .map(Entry::number)
                    .collect(Collectors.toSet());
        }

        long offsetAt(int index) {
            return index < entries.size() ? entries.get(Math.max(0, index)).offset() : end;
        }
    }

    NumberedRecords(Random random) {
        this.random = random;
    }

    void write(TestCluster cluster, Predicate<TopicPartition> where, int from, int until) {
        ALL.stream()
                .filter(where)
                .collect(Collectors.groupingBy(TopicPartition::topic))
                .forEach((topic, partitions) -> {
                    Map<String, Object> config = new HashMap<>(cluster.clientConfig());
                    config.put("compression.type", topic.equals("gzip") ? "gzip" : "none");
                    config.put("max.in.flight.requests.per.connection", 1);
                    if (topic.equals("aborts")) {
                        config.put("transactional.id", topic);
                    }
                    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                        if (!topic.equals("aborts")) {
                            send(producer, partitions, from, until);
                            return;
                        }
                        producer.initTransactions();
                        for (int first = from; first < until; first += 40) {
                            producer.beginTransaction();
                            send(producer, partitions, first, Math.min(until, first + 40));
                            if (first % 120 == 40 && first < COUNT) {
                                producer.abortTransaction();
                            } else {
                                producer.commitTransaction();
                            }
                        }
                    }
                });
    }

    private void send(KafkaProducer<String, String> producer, List<TopicPartition> partitions, int from, int until) {
        List<Future<?>> sent = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            String topic = partition.topic();
            for (int number = from; number < until; number++) {
                byte[] padding =
                        new byte[Set.of("ledger", "timed", "sized", "compacted").contains(topic) ? 300 : 3];
                random.nextBytes(padding);
                String key = "k" + (topic.equals("compacted") ? random.nextInt(150) : number);
                sent.add(producer.send(new ProducerRecord<>(
                        topic,
                        partition.partition(),
                        time(topic, number),
                        key,
                        number + " " + Base64.getEncoder().encodeToString(padding))));
            }
        }
        sent.forEach(Live::get);
    }

    private long time(String topic, int number) {
        return switch (topic) {
            case "bursts" -> now + number / 250;
            case "skewed" -> now + number * 10L + (random.nextBoolean() ? 55 : 0);
            case "events" -> now - random.nextLong(3 * DAY);
            case "ledger", "aged", "timed" -> now - (COUNT - number) * 60L * DAY / COUNT;
            default -> now - 60_000 + number * 10L;
        };
    }

    static Map<String, Object> consumerConfig(TestCluster cluster) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                20,
                "allow.auto.create.topics",
                false));
        return config;
    }

    static Map<TopicPartition, Log> read(TestCluster cluster, List<TopicPartition> partitions) {
        try (var consumer =
                new KafkaConsumer<>(consumerConfig(cluster), new StringDeserializer(), new StringDeserializer())) {
            Map<TopicPartition, Log> logs = new HashMap<>();
            consumer.assign(partitions);
            consumer.endOffsets(partitions)
                    .forEach((partition, end) -> logs.put(partition, new Log(new ArrayList<>(), end)));
            for (int polls = 0;
                    logs.entrySet().stream()
                            .anyMatch(log -> consumer.position(log.getKey())
                                    < log.getValue().end());
                    polls++) {
                assertThat(polls).isLessThan(2000);
                consumer.poll(Duration.ofMillis(50))
                        .forEach(record -> requireNonNull(
                                        logs.get(new TopicPartition(record.topic(), record.partition())))
                                .entries()
                                .add(new Entry(
                                        record.offset(),
                                        record.timestamp(),
                                        record.key(),
                                        Integer.parseInt(record.value().split(" ", 2)[0]),
                                        record.serializedValueSize())));
            }
            return logs;
        }
    }

    /** What a consumer gets from the original, but not from the copy, except records that compaction has replaced there. */
    static List<Entry> missed(Log original, long here, Log copy, long there) {
        Set<Integer> delivered = copy.numbersFrom(there);
        Set<Integer> copied = copy.numbersFrom(0);
        return original.entries().stream()
                .filter(entry -> entry.offset() >= here && !delivered.contains(entry.number()))
                .filter(entry -> copied.contains(entry.number())
                        || copy.entries().stream()
                                .noneMatch(other -> other.key().equals(entry.key()) && other.number() > entry.number()))
                .toList();
    }

    boolean isExpired(String topic, Log original, Entry entry) {
        long retention = Long.parseLong(requireNonNull(TOPICS.get(topic)).getOrDefault("retention.ms", "" + 90 * DAY));
        return entry.timestamp() < now - retention
                || (topic.equals("sized")
                        && original.entries().stream()
                                        .filter(later -> later.offset() > entry.offset())
                                        .mapToInt(Entry::bytes)
                                        .sum()
                                >= SIZE_LIMIT);
    }
}

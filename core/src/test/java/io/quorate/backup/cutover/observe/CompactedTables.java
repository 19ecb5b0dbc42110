// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static io.quorate.backup.cutover.CutoverRule.DRAINED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.cutover.CutoverCheck;
import io.quorate.backup.cutover.CutoverFinding;
import io.quorate.backup.cutover.CutoverItem;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.backup.cutover.TopicMapping;
import io.quorate.backup.cutover.observe.NumberedRecords.Entry;
import io.quorate.backup.cutover.observe.NumberedRecords.Log;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Compacted topics that are too long for their samples. Half of the keys have changed, which only the target's cleaner has acted on. The
 * oldest key is among them in partitions 0 and 1, and the source's odd partitions have holes throughout.
 */
final class CompactedTables {
    private static final int PARTITIONS = 4;
    private static final int KEYS = 2000;
    private static final int HOT_KEY = -1;
    private static final long HOUR = Duration.ofHours(1).toMillis();

    static final List<String> TOPICS = List.of("sound", "rewritten", "late", "gap", "cut", "behind");
    static final List<TopicPartition> ALL = TOPICS.stream()
            .flatMap(topic -> IntStream.range(0, PARTITIONS).mapToObj(index -> new TopicPartition(topic, index)))
            .toList();
    /** Three runs of 400 records in each log. */
    static final int SAMPLE = ALL.size() * 3 * 400;
    /** The number of each log's last record. A record's number is the hour of its timestamp. */
    static final int LAST = 4;

    static final String SKIP_MARKED = """

            tables->target.transforms=skip
            tables->target.transforms.skip.type=org.apache.kafka.connect.transforms.Filter
            tables->target.transforms.skip.predicate=marked
            tables->target.predicates=marked
            tables->target.predicates.marked.type=org.apache.kafka.connect.transforms.predicates.HasHeaderKey
            tables->target.predicates.marked.name=skip
            """;

    private final long start = System.currentTimeMillis() - 10 * HOUR;
    private final TestCluster source;
    private final TestCluster target;
    private final Random random;

    CompactedTables(TestCluster source, TestCluster target, Random random) {
        this.source = source;
        this.target = target;
        this.random = random;
    }

    void write() {
        Live.get(source.admin()
                .createTopics(TOPICS.stream()
                        .map(topic -> new NewTopic(topic, PARTITIONS, (short) 1)
                                .configs(Map.of(
                                        "cleanup.policy",
                                        topic.equals("cut") ? "compact,delete" : "compact",
                                        "segment.ms",
                                        "" + HOUR)))
                        .toList())
                .all());
        send(
                0,
                partition -> IntStream.range(0, KEYS)
                        .flatMap(key -> key == 0 || key == KEYS - 1 || (partition.partition() % 2 == 1 && key % 3 == 1)
                                ? IntStream.of(HOT_KEY, key)
                                : IntStream.of(key)));
        send(2, partition -> IntStream.of(KEYS));
        awaitCleaner(source);
        // Less than half of each log is new, so the source's cleaner waits.
        send(
                2,
                partition -> IntStream.range(0, KEYS)
                        .filter(key -> partition.topic().equals("rewritten")
                                ? key < KEYS / 2
                                : key % 4 / 2 == partition.partition() / 2));
        send(LAST, partition -> IntStream.of(KEYS + 1));
    }

    void compactAndDamageCopies() {
        Collection<AlterConfigOp> eager = List.of(
                new AlterConfigOp(new ConfigEntry("min.cleanable.dirty.ratio", "0.01"), AlterConfigOp.OpType.SET));
        Live.get(target.admin()
                .incrementalAlterConfigs(TOPICS.stream()
                        .collect(Collectors.toMap(
                                topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic), topic -> eager)))
                .all());
        awaitCleaner(target);
        Live.get(target.admin()
                .deleteRecords(ALL.stream()
                        .filter(partition -> partition.topic().equals("cut"))
                        .collect(Collectors.toMap(
                                partition -> partition,
                                partition -> RecordsToDelete.beforeOffset(lostAtStart(partition)))))
                .all());
        send(LAST, partition -> partition.topic().equals("behind") ? IntStream.of(7) : IntStream.empty());
    }

    void assertVerdicts(SeenCluster original, SeenCluster copy) {
        Map<TopicPartition, Log> originals = NumberedRecords.read(source, ALL);
        Map<TopicPartition, Log> copies = NumberedRecords.read(target, ALL);
        List<String> damaged = ALL.stream()
                .filter(partition -> !table(originals, partition).equals(table(copies, partition)))
                .map(TopicPartition::toString)
                .toList();
        assertThat(damaged).hasSize(4 * PARTITIONS).allMatch(name -> name.matches("(late|gap|cut|behind)-.*"));
        assertThat(requireNonNull(originals.get(ALL.getFirst()))
                        .entries()
                        .getFirst()
                        .key())
                .isEqualTo("0");
        assertThat(requireNonNull(copies.get(ALL.getFirst()))
                        .entries()
                        .getFirst()
                        .key())
                .isEqualTo("2");

        CutoverCheck.Builder check = CutoverCheck.builder(TopicMapping.sameNames());
        Function<List<String>, CutoverItem> drained = topics -> check.topics(topics::contains)
                .build()
                .check(original, copy, Optional.empty())
                .item(DRAINED);
        assertThat(drained.apply(List.of("sound")).describe()).startsWith("PASS");
        assertThat(drained.apply(TOPICS).findings())
                .extracting(CutoverFinding::subject)
                .containsAll(damaged);
        assertThat(drained.apply(List.of("rewritten")).describe())
                .startsWith("UNKNOWN")
                .contains("acceptUnknown(DRAINED, \"rewritten\", reason)");

        check.acceptUnknown(DRAINED, "rewritten", "compared by key");
        assertThat(drained.apply(List.of("sound", "rewritten")).describe()).startsWith("ACCEPTED");
        for (String topic : List.of("late", "gap", "cut", "behind")) {
            assertThat(drained.apply(List.of("rewritten", topic)).isGreen())
                    .as(topic)
                    .isFalse();
        }
    }

    private static Map<String, Integer> table(Map<TopicPartition, Log> logs, TopicPartition partition) {
        return requireNonNull(logs.get(partition)).entries().stream()
                .collect(Collectors.toMap(Entry::key, Entry::number, (earlier, later) -> later));
    }

    /** The updates of later keys may be in the active segment, which is never cleaned. */
    private static void awaitCleaner(TestCluster cluster) {
        Live.until(
                () -> ALL.size()
                        - NumberedRecords.read(cluster, ALL).values().stream()
                                .map(log -> log.entries().stream()
                                        .map(Entry::key)
                                        .filter(key -> Integer.parseInt(key) < KEYS / 4)
                                        .toList())
                                .filter(keys -> keys.stream().distinct().count() == keys.size())
                                .count(),
                dirty -> dirty == 0,
                Duration.ofMinutes(2),
                dirty -> dirty + " logs were not compacted");
    }

    private static int lostAtStart(TopicPartition partition) {
        return List.of(3, 200, 1, 450).get(partition.partition());
    }

    private static boolean isSkipped(TopicPartition partition, int key) {
        return switch (partition.topic()) {
            case "late" -> key >= 0 && key < lostAtStart(partition);
            case "gap" -> key >= 100 && key < 104;
            default -> false;
        };
    }

    private void send(int hour, Function<TopicPartition, IntStream> keys) {
        Map<String, Object> config = new HashMap<>(source.clientConfig());
        config.put("max.in.flight.requests.per.connection", 1);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            ALL.forEach(partition -> keys.apply(partition).forEach(key -> {
                // Keeps the mirror's compressed batches short, so that the copy's segments roll near those of the
                // source.
                byte[] padding = new byte[60];
                random.nextBytes(padding);
                var record = new ProducerRecord<>(
                        partition.topic(),
                        partition.partition(),
                        start + hour * HOUR + key,
                        "" + key,
                        hour + " " + Base64.getEncoder().encodeToString(padding));
                if (hour == 0 && isSkipped(partition, key)) {
                    record.headers().add("skip", new byte[0]);
                }
                sent.add(producer.send(record));
            }));
            sent.forEach(Live::get);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.cutover.CutoverCheck;
import io.quorate.backup.cutover.CutoverFinding;
import io.quorate.backup.cutover.CutoverReport;
import io.quorate.backup.cutover.CutoverRule;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.backup.cutover.TopicMapping;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.deploy.MirrorMakerProperties;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves Kafka Streams applications that count with {@code exactly_once_v2} to another cluster, with MirrorMaker 2 itself. */
@Tag("full")
class StreamsCutoverIT {
    @RegisterExtension
    static final TestClusterExtension SOURCE =
            TestClusterExtension.of(TestCluster.builder().nodes(1));

    @RegisterExtension
    static final TestClusterExtension TARGET =
            TestClusterExtension.of(TestCluster.builder().nodes(1));

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration SETTLE = Duration.ofMillis(500);
    private static final Duration LONGEST = Duration.ofMinutes(3);
    private static final int COUNTED = 1638;
    private static final int RECORDS = 2100;

    private final Side source = new Side(SOURCE.cluster());
    private final Side target = new Side(TARGET.cluster());
    private final long began = System.currentTimeMillis();

    @TempDir
    Path directory;

    /** Application shop has a backlog, audit has caught up, and group mailer has a backlog but no state. */
    @Test
    void anApplicationWithABacklogBlocksTheCutoverAndCountsExactlyAfterTheRemedy() {
        Live.get(source.admin()
                .createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)))
                .all());
        produce(source, 0, COUNTED);
        assertThat(countThrough(source, "shop", COUNTED)).isEqualTo(COUNTED);
        commit(source, "mailer", COUNTED);
        produce(source, COUNTED, RECORDS);
        assertThat(countThrough(source, "audit", RECORDS)).isEqualTo(RECORDS);

        String properties = MirrorMakerProperties.builder(
                        SOURCE.cluster().bootstrapServers(), TARGET.cluster().bootstrapServers())
                .brokers(1, 1)
                .refresh(Duration.ofSeconds(2))
                .checkpoints(Duration.ofSeconds(1))
                .build()
                .file();
        try (MirrorMakerProcess mirror = MirrorMakerProcess.start(properties, directory)) {
            CutoverReport blocked = Live.until(
                    () -> check(mirror),
                    report -> obstacles(report).stream()
                            .allMatch(one -> one.message().startsWith("group shop in orders-0: resumes")),
                    LONGEST,
                    CutoverReport::describe);
            assertThat(blocked.isGreen()).isFalse();
            CutoverFinding finding = obstacles(blocked).getFirst();
            assertThat(finding.seen()).contains("shop-counts-changelog");
            aRestoreByTimeWarnsToo();

            commit(target, "shop", Long.parseLong(finding.remedy().replaceFirst(".* to offset (\\d+),.*", "$1")));
            CutoverReport after = check(mirror);
            assertThat(after.isGreen()).as(after::describe).isTrue();
        }

        produce(target, RECORDS, RECORDS + 1);
        assertThat(countThrough(target, "shop", RECORDS + 1)).isEqualTo(RECORDS + 1);
        assertThat(countThrough(target, "audit", RECORDS + 1)).isEqualTo(RECORDS + 1);
        assertThat(target.goOn("mailer", ORDERS.topic())).hasSizeGreaterThan(RECORDS + 1 - COUNTED);
    }

    private void aRestoreByTimeWarnsToo() {
        RestoreOptions byTime = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.OFFSETS))
                .offsets(OffsetRestore.BY_TIMESTAMP)
                .build();
        try (Quorate from = Quorate.connect(SOURCE.cluster().clientConfig());
                Quorate to = Quorate.connect(TARGET.cluster().clientConfig())) {
            assertThat(to.restore().plan(from.backup(), byTime).describe())
                    .contains("group shop: offsets found by timestamp")
                    .containsOnlyOnce("count them twice");
        }
    }

    private CutoverReport check(MirrorMakerProcess mirror) {
        mirror.assertRuns();
        SeenCluster seen = source.observe(SETTLE, Time.system());
        return CutoverCheck.builder(TopicMapping.sameNames())
                .stableFor(SETTLE)
                .acceptUnknown(CutoverRule.ACLS_EQUAL, "neither cluster has an authorizer")
                .build()
                .check(
                        seen,
                        target.observe(SETTLE, Time.system()),
                        Optional.of(ClusterBackup.of(seen.state(), seen.groups())));
    }

    private static List<CutoverFinding> obstacles(CutoverReport report) {
        return report.obstacles().stream()
                .flatMap(item -> item.findings().stream())
                .toList();
    }

    private static void commit(Side side, String group, long offset) {
        Live.get(side.admin()
                .alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                .all());
    }

    /** Transaction markers give the source other offsets than its copy. */
    private void produce(Side side, int after, int last) {
        Map<String, Object> config = new HashMap<>(side.cluster().clientConfig());
        config.put("transactional.id", "orders");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var sent = IntStream.rangeClosed(after + 1, last)
                    .mapToObj(number -> producer.send(
                            new ProducerRecord<>(ORDERS.topic(), 0, began + number, "all", "order " + number)))
                    .toList();
            producer.commitTransaction();
            sent.forEach(one -> assertThat(one).succeedsWithin(LONGEST));
        }
    }

    /** Runs an application until it has processed the order with that number, and returns its count. */
    private long countThrough(Side side, String application, int last) {
        AtomicBoolean isLast = new AtomicBoolean();
        CompletableFuture<Long> total = new CompletableFuture<>();
        StreamsBuilder topology = new StreamsBuilder();
        topology.<String, String>stream(ORDERS.topic())
                .repartition()
                .peek((key, value) -> isLast.set(value.equals("order " + last)))
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .filter((key, count) -> isLast.get())
                .foreach((key, count) -> total.complete(count));
        Map<String, Object> config = new HashMap<>(side.cluster().clientConfig());
        config.put("application.id", application);
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("producer.transaction.timeout.ms", 60_000);
        config.put("consumer.session.timeout.ms", 10_000);
        config.put("statestore.cache.max.bytes", 0);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        config.put("state.dir", directory.resolve("state-" + last).toString());
        try (KafkaStreams streams = new KafkaStreams(topology.build(), new StreamsConfig(config))) {
            streams.start();
            assertThat(total).succeedsWithin(LONGEST);
            return total.join();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static io.quorate.conditions.EverydayJobs.GROUP;
import static io.quorate.conditions.EverydayJobs.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lists all that {@link EverydayJobs} say about healthy clusters with Kafka's stock settings. Add a warning to a list only if its reader
 * can act on it; otherwise make it a note.
 */
@Tag("full")
class QuietClustersIT {
    /** {@code start} is a regular expression for the beginning of a message. */
    private record Expected(String start, String reason) {
        boolean matches(String message) {
            return Pattern.compile(start).matcher(message).lookingAt();
        }
    }

    private static final List<Expected> EVERYWHERE = List.of(
            new Expected(
                    "application INFO: Not available .*NOT_ASKED",
                    "a monitor of named topics notes what it has not read"),
            new Expected(
                    "durability WARNING: default.replication.factor=1",
                    "with Kafka's default, new topics get one replica"));

    @Test
    void kafkaFourIsQuietWithTheDocumentedAcls() throws Exception {
        try (TestCluster cluster =
                stock(3).security(Security.saslScram().withAuthorizer()).start()) {
            Map<String, Map<String, Object>> logins = new HashMap<>();
            for (String row : EverydayJobs.ROWS) {
                logins.put(row, cluster.principal(row));
                cluster.admin()
                        .createAcls(Matrix.row(row).acls.stream()
                                .map(acl -> acl.binding(row))
                                .toList())
                        .all()
                        .get();
            }
            populate(cluster);
            assertOnly(
                    new EverydayJobs(cluster, row -> Objects.requireNonNull(logins.get(row), row))
                            .run(KafkaVersion.of(KafkaDistribution.CURRENT)),
                    new Expected(
                            "reset-offsets WARNING: the group may have more commits",
                            "Kafka hides the commits in topics that the principal may not describe"));
        }
    }

    @Test
    void oneNodeIsQuietExceptForItsLackOfRedundancy() throws Exception {
        assertOnly(
                messages(stock(1).version("4.3.1"), KafkaDistribution.CURRENT),
                new Expected("(health|monitor) INFO: The metadata quorum has 1 voter", "there is one controller"),
                new Expected("(health|monitor|application) INFO: .* have a single replica", "there is one broker"),
                new Expected(
                        "restart-safety ERROR: (quorum would have 0 of 1|.* would go offline)", "a stop is an outage"),
                new Expected("plan-(restart|upgrade) ERROR: (redundancy|quorum):", "an outage needs consent"),
                new Expected("durability ERROR: Replication factor 3 needs 3 brokers", "brokers must be added first"),
                new Expected("durability WARNING: The quorum has voters", "controllers must be added first"),
                new Expected(
                        "durability WARNING: (transaction|share.coordinator).state.[a-z.]+=1 ",
                        "internal topics that are created later would get one replica"));
    }

    @Test
    void aZooKeeperClusterIsQuiet() throws Exception {
        assertOnly(
                messages(stock(3).version("3.6.2").layout(Layout.ZOOKEEPER), "3.9.2"),
                new Expected(
                        "(health|monitor) INFO: Not available on this cluster: quorum: ZooKeeper itself[^,]*, fenced brokers[^,]*$",
                        "Kafka reports neither"),
                new Expected(
                        "durability WARNING: Check the ZooKeeper ensemble manually: zookeeper.connect lists only 1 server",
                        "the test cluster has a single ZooKeeper server"),
                new Expected(
                        "durability WARNING: The default min.insync.replicas is not raised yet",
                        "before Kafka 3.7, default.replication.factor must be raised first"));
    }

    @Test
    void aStaticQuorumIsQuiet() throws Exception {
        assertOnly(
                messages(stock(3).version("3.8.1").quorum(Quorum.STATIC), "3.9.2"),
                new Expected(
                        "(health|monitor) INFO: The metadata quorum is static", "voters cannot be added or removed"),
                new Expected(
                        "(health|monitor) INFO: Not available on this cluster: fenced brokers[^,]*$",
                        "Kafka lists them from 4.0 on"),
                new Expected("plan-upgrade WARNING: known-issues: [^;]*KAFKA-20247[^;]*$", "the target has this bug"));
    }

    private static void assertOnly(List<String> messages, Expected... own) {
        List<Expected> expected =
                Stream.concat(EVERYWHERE.stream(), Stream.of(own)).toList();
        assertThat(messages)
                .filteredOn(message -> expected.stream().noneMatch(entry -> entry.matches(message)))
                .as("messages without a reason")
                .isEmpty();
        assertThat(expected)
                .filteredOn(entry -> messages.stream().noneMatch(entry::matches))
                .as("entries that no job reported")
                .isEmpty();
    }

    private static List<String> messages(TestClusterBuilder builder, String upgradeTarget) throws Exception {
        try (TestCluster cluster = builder.start()) {
            populate(cluster);
            return new EverydayJobs(cluster, row -> cluster.clientConfig()).run(KafkaVersion.of(upgradeTarget));
        }
    }

    /** Undoes the testkit's tuning, and adds what Kafka's sample file sets. The long session is for busy machines. */
    private static TestClusterBuilder stock(int nodes) {
        return TestCluster.builder()
                .nodes(nodes)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(4))
                .property("broker.session.timeout.ms", "18000")
                .property("auto.create.topics.enable", "true")
                .property("group.initial.rebalance.delay.ms", "3000")
                .property("offsets.topic.num.partitions", "50")
                .property("transaction.state.log.num.partitions", "50")
                .property("log.index.size.max.bytes", "10485760")
                .property("num.network.threads", "3")
                .property("num.io.threads", "8")
                .property("num.partitions", "1")
                .property("log.segment.bytes", "1073741824")
                .property("log.retention.hours", "168");
    }

    /** A topic with two records in each partition, and a group that has read the first. */
    private static void populate(TestCluster cluster) throws Exception {
        Brokers brokers = new Brokers(cluster, Set.of());
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic(ORDERS, 3, (short) cluster.nodes().size())))
                .all()
                .get();
        brokers.awaitMetadata();
        Map<String, Object> member = new HashMap<>(cluster.clientConfig());
        member.put("group.id", GROUP);
        member.put("enable.auto.commit", false);
        try (var producer =
                        new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(ORDERS));
            Await.until(() -> {
                assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                assertThat(consumer.assignment()).hasSize(3);
            });
            for (int partition = 0; partition < 3; partition++) {
                for (String value : List.of("placed", "paid")) {
                    producer.send(new ProducerRecord<>(ORDERS, partition, "order-" + partition, value))
                            .get();
                }
                consumer.commitSync(Map.of(new TopicPartition(ORDERS, partition), new OffsetAndMetadata(1)));
            }
        }
        brokers.awaitMetadata();
        // Fails until every coordinator has loaded its partitions.
        Await.until(() -> assertThat(cluster.admin().listGroups().all()).succeedsWithin(Await.LIMIT));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.architecture.JsonEdits;
import io.quorate.config.Configs;
import io.quorate.error.KafkaOperationException;
import io.quorate.result.PlanChangedException;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One JVM makes each plan twice. Another applies one after unrelated traffic, and refuses the other after a relevant change. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
class StoredPlansIT {
    /** The timestamp of each topic's first record: the same in both JVMs. */
    static final long FIRST = 1_700_000_000_000L;

    private static final List<String> VARIANTS = List.of("valid", "outdated");

    private final List<KafkaProducer<String, String>> transactions = new ArrayList<>();
    private TestCluster cluster;
    private Admin admin;
    private Quorate quorate;
    private KafkaProducer<String, String> producer;
    private Path directory;

    @BeforeAll
    void planInAnotherJvm(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .property("broker.session.timeout.ms", "9000")
                .property("log.retention.ms", "-1")
                .property("min.insync.replicas", "1")
                .property("offsets.topic.num.partitions", "1")
                .property("transaction.state.log.num.partitions", "1")
                .start();
        admin = cluster.admin();
        quorate = Quorate.connector().callTimeout(Duration.ofSeconds(30)).connect(cluster.clientConfig());
        producer = producer(Map.of("enable.idempotence", "false"));
        List<Ticket> tickets =
                Stream.of(Ticket.values()).filter(one -> one != Ticket.ELECTION).toList();
        for (Ticket ticket : tickets) {
            for (String variant : VARIANTS) {
                prepare(ticket, ticket.topic(variant));
            }
        }
        for (String variant : VARIANTS) {
            String topic = Ticket.RESTORE.topic(variant);
            Files.writeString(directory.resolve(topic + ".backup"), backupOfOneConfig(topic));
        }
        plan(tickets);
    }

    /** The cluster as it is, but for one config that the topic lacks. */
    private String backupOfOneConfig(String topic) throws Exception {
        configure(topic, "max.message.bytes", "5000000");
        Path file = directory.resolve("backup.json");
        quorate.backup().writeTo(file);
        admin.incrementalAlterConfigs(Map.of(
                        Configs.topic(topic),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("max.message.bytes", ""), AlterConfigOp.OpType.DELETE))))
                .all()
                .get();
        everywhere(() -> assertThat(config(topic, "max.message.bytes")).isNotEqualTo("5000000"));
        return Files.readString(file);
    }

    private void prepare(Ticket ticket, String topic) throws Exception {
        create(topic, 1);
        send(topic, 10);
        switch (ticket) {
            case ACCESS, POLICY -> limit(topic, 1e7);
            case CONFIGS -> configure(topic, "retention.ms", "1900000000");
            case RESET -> commit(topic, 2);
            case TRANSACTION -> openTransaction(topic);
            default -> {}
        }
    }

    private void plan(List<Ticket> tickets) throws Exception {
        String[] arguments = Stream.concat(
                        Stream.of(cluster.bootstrapServers(), directory.toString()),
                        tickets.stream().map(Ticket::name))
                .toArray(String[]::new);
        try (Child planner = Child.start(directory, Ticket.class, arguments)) {
            planner.awaitSuccess();
        }
    }

    @AfterAll
    void stop() {
        transactions.forEach(open -> open.close(Duration.ZERO));
        try {
            producer.close(Duration.ZERO);
            quorate.close();
        } finally {
            cluster.close();
        }
    }

    /** The two plans that observe the cluster for each reading have this test in their own module. */
    @Order(0)
    @ParameterizedTest
    @EnumSource(
            names = {"ELECTION", "REASSIGNMENT", "DURABILITY"},
            mode = EnumSource.Mode.EXCLUDE)
    void isRefusedAfterAnEditOfAnyFieldThatIsNotOnlyShown(Ticket ticket) throws Exception {
        String topic = ticket.topic("valid");
        var reader = ticket.reader(quorate, topic, directory);

        assertThat(JsonEdits.unnoticed(
                        Files.readString(directory.resolve(topic + ".json")),
                        json -> reader.apply(json).requireSameAs(json)))
                .isSubsetOf("text", "steps", "leftOut", "kept", "topics", "access", "typedProblems", "checksums");
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void isAppliedAfterUnrelatedTraffic(Ticket ticket) throws Exception {
        String topic = ticket.topic("valid");
        send(ticket == Ticket.TOPIC_DELETION ? Ticket.TOPICS.topic("valid") : topic, 5);

        ticket.apply(quorate, topic, directory);

        TopicPartition first = new TopicPartition(topic, 0);
        Await.until(() -> {
            switch (ticket) {
                case TOPICS, POLICY -> assertThat(describe(topic).partitions()).hasSize(3);
                case ACCESS -> assertThat(limitOf(topic)).isEqualTo(2e7);
                case CONFIGS -> assertThat(config(topic, "retention.ms")).isEqualTo("2000000000");
                case RESET ->
                    assertThat(committed(topic))
                            .as("the end that was shown, not the new one")
                            .isEqualTo(10);
                case RECORDS ->
                    assertThat(admin.listOffsets(Map.of(first, OffsetSpec.earliest()))
                                    .partitionResult(first)
                                    .get()
                                    .offset())
                            .isEqualTo(5);
                case TOPIC_DELETION ->
                    assertThat(admin.listTopics().names().get()).doesNotContain(topic);
                case TRANSACTION -> assertThat(isInTransaction(topic)).isFalse();
                case RESTORE -> assertThat(config(topic, "max.message.bytes")).isEqualTo("5000000");
                case REASSIGNMENT -> assertThat(replicas(topic)).containsExactly(2);
                case DURABILITY -> assertThat(replicas(topic)).hasSize(2);
                case ELECTION -> throw new AssertionError();
            }
        });
    }

    @Order(2)
    @ParameterizedTest
    @EnumSource(names = "ELECTION", mode = EnumSource.Mode.EXCLUDE)
    void isRefusedAfterARelevantChange(Ticket ticket) throws Exception {
        String topic = ticket.topic("outdated");
        String named = change(ticket, topic);
        List<Object> before = seen(topic);

        assertThatThrownBy(() -> ticket.apply(quorate, topic, directory))
                .isInstanceOf(KafkaOperationException.class)
                .hasMessageContaining(named);

        assertThat(seen(topic)).isEqualTo(before);
    }

    /** Returns what the refusal must say. */
    private String change(Ticket ticket, String topic) throws Exception {
        return switch (ticket) {
            case ACCESS, POLICY -> {
                limit(topic, 1.5e7);
                yield "approved 10000000 -> 20000000, now 15000000 -> 20000000";
            }
            case CONFIGS -> {
                configure(topic, "retention.ms", "1950000000");
                yield "now 1950000000 -> 2000000000";
            }
            case RESET -> {
                send(topic, 5);
                commit(topic, 14);
                yield "changed from 2 to 14";
            }
            case TOPIC_DELETION -> {
                send(topic, 1);
                yield "records were written";
            }
            case TRANSACTION -> {
                openTransaction(topic);
                yield "transaction of producer";
            }
            case RESTORE -> {
                configure(topic, "max.message.bytes", "4000000");
                yield "now 4000000 -> 5000000";
            }
            case REASSIGNMENT, DURABILITY -> {
                reassign(topic, ticket == Ticket.DURABILITY ? List.of(3) : List.of(1, 2, 3));
                yield "replicas of " + topic + "-0: approved [1] -> ";
            }
            default -> {
                admin.deleteTopics(List.of(topic)).all().get();
                create(topic, 1);
                send(topic, 10);
                yield ticket == Ticket.TOPICS ? "id of topic " + topic : "recreated";
            }
        };
    }

    @Order(3)
    @Test
    @Tag("full")
    void anUncleanElectionIsAppliedUnlessItsPartitionHasChanged() throws Exception {
        String valid = Ticket.ELECTION.topic("valid");
        String outdated = Ticket.ELECTION.topic("outdated");
        create(valid, 3, 2);
        create(outdated, 3, 2);
        cluster.stop(2);
        everywhere(() ->
                assertThat(describe(outdated).partitions().getFirst().isr()).hasSize(1));
        send(valid, 1);
        send(outdated, 1);
        cluster.stop(3);
        cluster.start(2);
        everywhere(() -> assertThat(quorate.elections().planUnclean().choices()).hasSize(2));
        plan(List.of(Ticket.ELECTION));
        isRefusedAfterAnEditOfAnyFieldThatIsNotOnlyShown(Ticket.ELECTION);
        send(Ticket.TOPICS.topic("valid"), 5);

        Ticket.ELECTION.apply(quorate, valid, directory);
        Await.until(() -> assertThat(describe(valid).partitions().getFirst().leader())
                .extracting(Node::id)
                .isEqualTo(2));
        cluster.start(3);
        everywhere(() -> assertThat(describe(outdated).partitions().getFirst().leader())
                .extracting(Node::id)
                .isEqualTo(3));

        assertThatThrownBy(() -> Ticket.ELECTION.apply(quorate, outdated, directory))
                .isInstanceOf(PlanChangedException.class)
                .hasMessageContaining("leader of " + outdated + "-0: approved none -> 2");
    }

    private List<Object> seen(String topic) throws Exception {
        TopicPartition first = new TopicPartition(topic, 0);
        return List.of(
                describe(topic).topicId(),
                describe(topic).partitions().size(),
                replicas(topic),
                config(topic, "retention.ms"),
                config(topic, "max.message.bytes"),
                limitOf(topic),
                committed(topic),
                isInTransaction(topic),
                admin.listOffsets(Map.of(first, OffsetSpec.earliest()))
                        .partitionResult(first)
                        .get()
                        .offset());
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void create(String topic, Integer... replicas) throws Exception {
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .topicId(topic)
                .get();
        everywhere(() -> assertThat(describe(topic).topicId()).isEqualTo(id));
    }

    private void send(String topic, int count) throws Exception {
        // Retention must not delete the records of a topic that has a limit.
        Long now = topic.startsWith("configs") ? System.currentTimeMillis() : null;
        for (int i = 0; i < count; i++) {
            producer.send(new ProducerRecord<>(topic, 0, Objects.requireNonNullElse(now, FIRST + i), null, "order"))
                    .get();
        }
    }

    /** Aborts the earlier one of the same topic. */
    private void openTransaction(String topic) throws Exception {
        KafkaProducer<String, String> open =
                producer(Map.of("transactional.id", topic, "transaction.timeout.ms", "600000"));
        transactions.add(open);
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>(topic, 0, null, "order")).get();
    }

    private boolean isInTransaction(String topic) throws Exception {
        TopicPartition first = new TopicPartition(topic, 0);
        return admin.describeProducers(List.of(first)).partitionResult(first).get().activeProducers().stream()
                .anyMatch(one -> one.currentTransactionStartOffset().isPresent());
    }

    private void commit(String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private long committed(String topic) throws Exception {
        return admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private void limit(String client, double rate) throws Exception {
        var entity = new ClientQuotaEntity(Map.of("client-id", client));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate)))))
                .all()
                .get();
        everywhere(() -> assertThat(limitOf(client)).isEqualTo(rate));
    }

    private double limitOf(String client) throws Exception {
        return admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .getOrDefault(new ClientQuotaEntity(Map.of("client-id", client)), Map.of())
                .getOrDefault("producer_byte_rate", 0.0);
    }

    private void configure(String topic, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        Configs.topic(topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        everywhere(() -> assertThat(config(topic, key)).isEqualTo(value));
    }

    private String config(String topic, String key) throws Exception {
        return admin.describeConfigs(List.of(Configs.topic(topic)))
                .all()
                .get()
                .get(Configs.topic(topic))
                .get(key)
                .value();
    }

    private void reassign(String topic, List<Integer> target) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(target))))
                .all()
                .get();
        Await.until(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .isEmpty());
        everywhere(() -> assertThat(replicas(topic)).isEqualTo(target));
    }

    private TopicDescription describe(String topic) throws Exception {
        return requireNonNull(
                        admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
                .get();
    }

    private List<Integer> replicas(String topic) throws Exception {
        return describe(topic).partitions().getFirst().replicas().stream()
                .map(Node::id)
                .toList();
    }

    /** Any broker may answer, and one may lag. */
    private static void everywhere(Await.Assertion assertion) throws Exception {
        Await.until(() -> {
            for (int i = 0; i < 12; i++) {
                assertion.check();
            }
        });
    }
}

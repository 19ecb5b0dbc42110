// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.fixture.ClusterInUse;
import io.quorate.result.PlanChangedException;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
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
import org.junit.jupiter.api.parallel.Isolated;

/** Runs each answer from the page's text on a cluster in use. For an exact figure, a quiet topic replaces the busy one. */
@Isolated("reads what the guide prints")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(180)
@Tag("full")
class CommonQuestionsIT {
    private TestCluster cluster;
    private ClusterInUse inUse;
    private Admin admin;
    private Quorate quorate;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        inUse = ClusterInUse.start(TestCluster.builder().nodes(3).timeouts(Timeouts.KAFKA_DEFAULTS));
        cluster = inUse.cluster();
        admin = cluster.admin();
        quorate = Quorate.connect(cluster.bootstrapServers());
    }

    @AfterAll
    void stop() {
        quorate.close();
        inUse.close();
    }

    @Test
    @Order(1)
    void topicsAreListedCreatedDescribedAndDeleted() throws Exception {
        assertThat(run("List all topics").lines())
                .hasSameElementsAs(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get());
        assertThat(run("Check if a topic exists")).isEqualTo("true");
        assertThat(run("Check if a topic exists", "orders", "ordres")).isEqualTo("false");
        assertThat(run("Describe a topic")).contains(partitions("orders").size() + " partitions", "LEADER");

        assertThat(run("Create a topic")).contains("payments");
        Await.until(() -> assertThat(partitions("payments"))
                .hasSize(6)
                .allMatch(one -> one.replicas().size() == 3));
        assertThat(run("Delete a topic")).contains("payments");
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain("payments", "ordres"));
    }

    @Test
    void recordsAreCountedMeasuredAndRead() throws Exception {
        int before = read("orders").size();
        assertThat(Integer.parseInt(run("Count the messages in a topic")))
                .isBetween(before, read("orders").size());
        assertThat(run("Read the last messages of a topic", "orders", ClusterInUse.TRUNCATED)
                        .lines())
                .containsExactlyElementsOf(read(ClusterInUse.TRUNCATED).stream()
                        .map(one -> one.key() + ": " + one.value())
                        .toList());
        long bytes = admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions().get().values().stream()
                .flatMap(dirs -> dirs.values().stream())
                .flatMap(dir -> dir.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(ClusterInUse.COMPACTED))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
        assertThat(run("Get the size of a topic", "orders", ClusterInUse.COMPACTED))
                .isEqualTo(bytes + " bytes");
    }

    @Test
    void configsAreReadAndChanged() throws Exception {
        assertThat(run("Get the retention of a topic")).contains("retention.ms=" + config("orders", "retention.ms"));
        assertThat(run("Change the retention of a topic")).contains("retention.ms");
        assertThat(run("Allow large messages")).contains("max.message.bytes");
        Await.until(() -> {
            assertThat(config("orders", "retention.ms")).isEqualTo("86400000");
            assertThat(config("orders", "max.message.bytes")).isEqualTo("10485760");
        });
    }

    @Test
    void aRenamedOrSmallerTopicHasTheRecordsAndConfigs() throws Exception {
        var before = read("orders");
        String throttled = "leader.replication.throttled.replicas";
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                        List.of(new AlterConfigOp(new ConfigEntry(throttled, "0:1"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Await.until(() -> assertThat(config("orders", throttled)).isEqualTo("0:1"));
        assertThat(run("Rename a topic")).contains("Copied");
        assertThat(run("Reduce the number of partitions")).contains("Copied");

        assertThat(read("purchases").stream().map(CommonQuestionsIT::identity))
                .containsAll(before.stream().map(CommonQuestionsIT::identity).toList());
        assertThat(read("orders-v2").stream().map(ConsumerRecord::value))
                .containsAll(before.stream().map(ConsumerRecord::value).toList());
        assertThat(partitions("orders-v2")).hasSize(2);
        assertThat(config("purchases", "min.insync.replicas")).isEqualTo("2");
        assertThat(config("purchases", throttled)).isEmpty();
        assertThat(config("orders-v2", throttled)).isEmpty();
    }

    @Test
    void onlyTheNamedTopicGetsMoreReplicas() throws Exception {
        assertThat(run("Change the replication factor of a topic", "orders", ClusterInUse.SCRATCH))
                .isNotEmpty();
        Await.until(() ->
                assertThat(partitions(ClusterInUse.SCRATCH).getFirst().isr()).hasSize(3));
        assertThat(partitions(ClusterInUse.COMPACTED).getFirst().replicas()).hasSize(2);
    }

    @Test
    void groupsAreReadResetAndDeleted() throws Exception {
        assertThat(run("List consumer groups").lines().map(line -> line.replaceFirst(":.*", "")))
                .hasSameElementsAs(groups());
        assertThat(run("Find the consumers of a topic").lines().map(line -> line.replaceFirst(":.*", "")))
                .containsExactly("group billing", "group shipping");
        assertThatThrownBy(() -> quorate.topicOperations().readers("order"))
                .hasMessageContaining("Did you mean orders?");
        assertThat(run("Show consumer lag")).contains("LAG", "orders");
        long before = offsets("orders", OffsetSpec.latest());
        assertThat(Long.parseLong(run("Get consumer lag as a number")))
                .isBetween(before, offsets("orders", OffsetSpec.latest()));
        assertThat(run("Get consumer lag as a number", "billing", "biling")).contains("does not exist");

        long time = read("orders").stream()
                .mapToLong(ConsumerRecord::timestamp)
                .max()
                .orElseThrow();
        for (int i = 0; i < 3; i++) {
            TopicPartition partition = new TopicPartition("orders", i);
            Await.until(() ->
                    assertThat(offset(partition, OffsetSpec.forTimestamp(time))).isNotNegative());
        }
        assertThat(run(
                        "Reset offsets to a timestamp",
                        "2026-03-01T08:00:00Z",
                        Instant.ofEpochMilli(time).toString()))
                .contains("billing");
        assertThat(inUse.committed("billing")).isPositive().isEqualTo(offsets("orders", OffsetSpec.forTimestamp(time)));
        assertThat(run("Reset offsets to the beginning")).contains("billing");
        assertThat(inUse.committed("billing")).isZero();
        assertThat(run("Delete a consumer group")).isNotEmpty();
        assertThat(groups()).doesNotContain("billing");
    }

    @Test
    void brokersAreListedWithTheirRelease() throws Exception {
        assertThat(run("List the brokers").lines())
                .hasSameElementsAs(admin.describeCluster().nodes().get().stream()
                        .map(node -> node.id() + " " + node.host() + ":" + node.port())
                        .toList());
        String release = cluster.node(1).release().toString().replaceFirst("\\d+$", "x");
        assertThat(run("Find the Kafka version").lines())
                .containsExactly("broker 1: " + release, "broker 2: " + release, "broker 3: " + release);
    }

    @Test
    void aStoredPurgeIgnoresTimestampsAndKeepsLaterRecords() throws Exception {
        create(new NewTopic("audit", 1, (short) 1).configs(Map.of("min.insync.replicas", "1")));
        var deletion = quorate.recordDeletion();
        String ticket;
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>(
                            "audit", 0, Instant.now().plusSeconds(1800).toEpochMilli(), "a", "future"))
                    .get();
            producer.send(new ProducerRecord<>("audit", "present")).get();
            assertThat(deletion.planPurge("audit").findings()).isEmpty();
            Await.until(() -> admin.alterConsumerGroupOffsets(
                            "auditor", Map.of(new TopicPartition("audit", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get());
            ticket = deletion.planPurge("audit").movingGroups().toJson();
            producer.send(new ProducerRecord<>("audit", "later")).get();
        }

        assertThat(deletion.apply(deletion.restorePlan(ticket)).isSuccess()).isFalse();
        assertThat(read("audit")).hasSize(3);
        // The auditor never had members, so it may be running, and could skip the later record.
        deletion.apply(
                        deletion.restorePlan(ticket),
                        new TopicConsent("audit", Risk.DATA_LOSS),
                        new TopicConsent("audit", Risk.SKIPPED_RECORDS))
                .requireSuccess();
        assertThat(read("audit")).extracting(ConsumerRecord::value).containsExactly("later");
        assertThat(inUse.committed("auditor")).isEqualTo(2);

        try (var producer = producer(Map.of("transactional.id", "audit"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("audit", "open")).get();
            admin.deleteConsumerGroups(List.of("auditor")).all().get();
            assertThat(run("Purge a topic", "orders", "audit")).contains("audit-0 keeps its records from offset 3");
            producer.commitTransaction();
        }
        assertThat(offsets("audit", OffsetSpec.earliest())).isEqualTo(3);
        assertThat(List.of("audot", ClusterInUse.COMPACTED, "__consumer_offsets"))
                .noneMatch(topic -> deletion.planPurge(topic).isExecutable());
    }

    @Test
    void partitionsAreAddedOnlyToAnExistingTopicWithConsent() throws Exception {
        // Its min.insync.replicas is wrong, which is no reason to refuse partitions.
        create(new NewTopic("accounts", 2, (short) 1)
                .configs(Map.of("cleanup.policy", "compact", "min.insync.replicas", "2")));
        var topics = quorate.topicOperations();
        assertThatThrownBy(() -> topics.planPartitions("acounts", 4, Risk.ORDERING))
                .hasMessageContaining("Did you mean accounts?");
        for (var refused : List.of(
                topics.planPartitions("orders", 4),
                topics.planPartitions("accounts", 4, Risk.ORDERING),
                topics.planPartitions("accounts", 1, Risk.DATA_LOSS))) {
            assertThat(quorate.topics().applyPlan(refused).isSuccess())
                    .as(refused.describe())
                    .isFalse();
        }
        assertThatThrownBy(() -> quorate.topics()
                        .applyPlan(topics.planPartitions("__consumer_offsets", 99, Risk.DATA_LOSS))
                        .requireSuccess())
                .hasMessageContaining("internal");
        assertThat(partitions("accounts")).hasSize(2);

        String ticket = topics.planPartitions("accounts", 4, Risk.DATA_LOSS).toJson();
        var plan = topics.planPartitions("accounts", 4, Risk.DATA_LOSS);
        plan.requireSameAs(ticket);
        quorate.topics().applyPlan(plan).requireSuccess();
        Await.until(() -> assertThat(partitions("accounts")).hasSize(4));

        var repeated = topics.planPartitions("accounts", 4);
        quorate.topics().applyPlan(repeated).requireSuccess();
        assertThatThrownBy(() -> repeated.requireSameAs(ticket)).isInstanceOf(PlanChangedException.class);
    }

    @Test
    @Order(Integer.MAX_VALUE) // the other tests need these records and partitions
    void aBusyTopicIsPurgedAndGetsMorePartitions() throws Exception {
        inUse.assertNothingLost();
        var before = read("orders").stream().map(CommonQuestionsIT::identity).toList();
        // The abandoned group never had members, so it may be running, and records keep arriving behind the cut.
        assertThat(run(
                        "Purge a topic",
                        "Risk.DATA_LOSS)",
                        "Risk.DATA_LOSS), new TopicConsent(\"orders\", Risk.SKIPPED_RECORDS)"))
                .contains("orders-0");
        assertThat(read("orders").stream().map(CommonQuestionsIT::identity)).doesNotContainAnyElementsOf(before);

        assertThatThrownBy(() -> run("Add partitions to a topic"))
                .hasMessageContainingAll("SKIPPED_RECORDS", ClusterInUse.WORKING_GROUP);
        assertThat(partitions("orders")).hasSizeLessThan(12);
        assertThat(run("Add partitions to a topic", "Risk.ORDERING", "Risk.ORDERING, Risk.SKIPPED_RECORDS"))
                .contains("12");
        Await.until(() -> assertThat(partitions("orders")).hasSize(12));
        inUse.assertWorking();
    }

    private String run(String question) throws Exception {
        return run(question, "", "");
    }

    /** Compiles an answer with only its own imports and those at the top of the page. */
    private String run(String question, String literal, String replacement) throws Exception {
        String page = Guide.of("recipes").text();
        int start = page.indexOf("### " + question + "\n");
        assertThat(start).as(question).isPositive();
        String answer = page.substring(start, page.indexOf("\n#", start));
        String code = new Guide(answer).blocks("java").getFirst().replace(literal, replacement);
        if (!question.matches("(Rename|Reduce) .*")) {
            assertThat(code.chars().filter(character -> character == ';'))
                    .as("statements")
                    .hasSizeLessThanOrEqualTo(3);
        }
        String printed = new Guide(page.substring(0, page.indexOf("\n## ")) + answer)
                .run(code, Map.of("Quorate quorate", quorate), directory);
        assertThat(printed).doesNotContainPattern("[A-Z]\\w+\\[");
        return printed.strip();
    }

    private static String identity(ConsumerRecord<String, String> record) {
        return record.partition() + " " + record.timestamp() + " " + record.key() + " " + record.value();
    }

    private void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
        Await.until(() -> assertThat(offsets(topic.name(), OffsetSpec.latest())).isZero());
    }

    private List<TopicPartitionInfo> partitions(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }

    private String config(String topic, String key) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(key)
                .value();
    }

    private List<String> groups() throws Exception {
        return admin.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private long offsets(String topic, OffsetSpec spec) throws Exception {
        long sum = 0;
        for (TopicPartitionInfo info : partitions(topic)) {
            sum += offset(new TopicPartition(topic, info.partition()), spec);
        }
        return sum;
    }

    private long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private List<ConsumerRecord<String, String>> read(String topic) throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of(
                "isolation.level", "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", "50"));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                ends.forEach((partition, end) ->
                        assertThat(consumer.position(partition)).isGreaterThanOrEqualTo(end));
            });
        }
        return records;
    }
}

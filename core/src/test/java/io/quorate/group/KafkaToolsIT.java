// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterReadException;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.error.KafkaOperationException;
import io.quorate.observe.Live;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.apply.PartitionCondition;
import io.quorate.topic.apply.RecordDeletion;
import io.quorate.topic.apply.RecordDeletionPlan;
import io.quorate.topic.apply.TopicOperations;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's tools for topics, groups and offsets, and Quorate, on the same cluster. */
@KafkaTest(nodes = 1, properties = "broker.session.timeout.ms=6000")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class KafkaToolsIT {
    private static final String GROUPS = "consumer.group.ConsumerGroupCommand";

    @Test
    void topicsAreCreatedAndDescribedAsByTheScript(TestCluster cluster) {
        TopicOperations topics = Quorate.using(cluster.admin()).topicOperations();
        KafkaTools.run(cluster, "TopicCommand", "--create", "--topic", "theirs");
        Topic theirs =
                Live.until(() -> topics.observe("theirs"), Optional::isPresent).orElseThrow();

        assertThat(topics.create("ours").partitions()).isEqualTo(theirs.partitions());
        Topic placed = topics.create(new NewTopic("placed", Map.of(0, List.of(1), 1, List.of(1)))
                .configs(Map.of("retention.ms", "86400000")));

        assertThat(String.join("\n", KafkaTools.run(cluster, "TopicCommand", "--describe", "--topic", "placed")))
                .contains(
                        "TopicId: " + placed.id() + " PartitionCount: 2 ReplicationFactor: 1",
                        "retention.ms=86400000",
                        "Partition: 1 Leader: 1 Replicas: 1 Isr: 1");
        assertThat(KafkaTools.lines(topics.describeTable("placed")))
                .containsExactly(
                        "topic placed: id " + placed.id() + ", 2 partitions, replication factor 1",
                        "retention.ms=86400000",
                        "PARTITION LEADER REPLICAS ISR ELR TARGET",
                        "0 1 1 1 - -",
                        "1 1 1 1 - -");
        assertThat(topics.createIfMissing(new NewTopic("ours", 5, (short) 1))).isFalse();
        assertThatThrownBy(() -> topics.create("ours")).hasMessageContaining("it already exists");
        assertThatThrownBy(() -> topics.create("no spaces"))
                .isInstanceOfSatisfying(
                        KafkaOperationException.class,
                        e -> assertThat(e.decisiveProblem().map(Problem::kind)).contains(Problem.Kind.INVALID))
                .hasMessageStartingWith("Did not create topic no spaces");
        assertThatThrownBy(() -> topics.create(new NewTopic("wide", 1, (short) 9)))
                .hasMessageContaining("InvalidReplicationFactor");
    }

    @Test
    @SuppressWarnings("CheckReturnValue") // the calls throw
    void aMistypedTopicGetsTheNearestName(TestCluster cluster) {
        Quorate quorate = Quorate.using(cluster.admin());
        TopicOperations topics = quorate.topicOperations();
        topics.create("invoices");
        String typo = "invoises";

        for (Runnable call : List.<Runnable>of(
                () -> topics.describeTable(typo),
                () -> topics.configs(typo),
                () -> topics.latestOffsets(typo),
                () -> topics.planPartitions(typo, 2))) {
            assertThatThrownBy(call::run)
                    .isInstanceOfSatisfying(
                            KafkaOperationException.class,
                            e -> assertThat(e.decisiveProblem().map(Problem::kind))
                                    .contains(Problem.Kind.NOT_FOUND))
                    .hasMessageEndingWith("topic invoises: it does not exist. Did you mean invoices?");
        }
        assertThat(quorate.recordDeletion().plan(typo, Instant.EPOCH).problems())
                .map(Problem::message)
                .containsExactly("topic invoises does not exist; did you mean invoices?");
        assertThatThrownBy(() -> quorate.configs()
                        .plan(ConfigUpdate.of(Configs.topic(typo)).set("retention.ms", "1000")))
                .isInstanceOfSatisfying(
                        ClusterReadException.class,
                        e -> assertThat(e.gap().category()).isEqualTo(Gap.Category.VANISHED))
                .hasMessage("Could not read the configs of topic invoises: it does not exist; did you mean invoices?");

        Admin unlisting = replacing(cluster, "listTopics", arguments -> {
            throw new TimeoutException("no listing");
        });
        assertThatThrownBy(() -> Quorate.using(unlisting).configs().observe(Configs.topic(typo)))
                .hasMessageEndingWith("topic invoises: it does not exist; check the name and the cluster");
    }

    @Test
    void afterATimeoutOnlyTheRequestedTopicCountsAsCreated(TestCluster cluster) {
        TopicOperations colleague = Quorate.using(cluster.admin()).topicOperations();
        Quorate quorate = Quorate.using(replacing(cluster, "createTopics", arguments -> {
            String name = ((NewTopic) ((Collection<?>) arguments[0]).iterator().next()).name();
            if (((CreateTopicsOptions) arguments[1]).shouldValidateOnly()
                    || !colleague.createIfMissing(retaining(name, "1000"))) {
                return cluster.admin()
                        .createTopics(List.of(retaining(name, "1000")), (CreateTopicsOptions) arguments[1]);
            }
            throw new TimeoutException("no response");
        }));
        TopicOperations topics = quorate.topicOperations();

        assertThat(topics.create(retaining("late.same", "1000")).name()).isEqualTo("late.same");
        assertThatThrownBy(() -> topics.create(retaining("late.other", "2000")))
                .hasMessageContaining("another client may have created it: expected retention.ms=2000, found 1000");
        assertThat(topics.createIfMissing(retaining("late.accepted", "2000"))).isFalse();
        TopicPolicies declared = TopicPolicyFile.parse(
                "topics: {late.declared: {partitions: 1, replicationFactor: 1, retention: 2s}}", "topics.yaml");
        assertThat(quorate.topics().apply(declared, Mode.CREATE_MISSING).describe())
                .contains("another client created a different topic");
    }

    @Test
    void afterATimeoutAnEarlierTopicIsNotOursEvenIfItMatches(TestCluster cluster) {
        Quorate colleague = Quorate.using(cluster.admin());
        TopicPolicies declared =
                TopicPolicyFile.parse("topics: {earlier: {partitions: 1, replicationFactor: 1}}", "topics.yaml");
        var plan = colleague.topics().plan(colleague.topics().observe(declared), Mode.CREATE_MISSING);
        assertThat(colleague.topics().applyPlan(plan).describe()).startsWith("DONE: ");
        Quorate quorate = Quorate.using(replacing(cluster, "createTopics", arguments -> {
            throw new TimeoutException("no response");
        }));

        assertThat(quorate.topics().applyPlan(plan).describe()).startsWith("DONE_BY_ANOTHER: ");
    }

    private static NewTopic retaining(String name, String millis) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of("retention.ms", millis));
    }

    private static Admin replacing(TestCluster cluster, String call, Function<Object[], Object> replacement) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> method.getName().equals(call)
                        ? replacement.apply(arguments)
                        : method.invoke(cluster.admin(), arguments));
    }

    @Test
    void kafkasInternalTopicsAreProtected(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        GroupChangesCases.commit(cluster, topic, new TopicPartition(topic, 0), 0);
        Quorate quorate = Quorate.using(cluster.admin());
        TopicOperations topics = quorate.topicOperations();
        Topic offsets = topics.observe("__consumer_offsets").orElseThrow();
        String name = offsets.name();
        Function<ConfigUpdate, OperationResult> update =
                change -> quorate.configs().apply(quorate.configs().plan(change), Risk.DATA_LOSS);
        Function<String, OperationResult> delete = doomed -> quorate.topicDeletion()
                .apply(quorate.topicDeletion().plan(doomed), new TopicConsent(doomed, Risk.DATA_LOSS));

        for (Runnable harm : List.<Runnable>of(
                () -> quorate.topics()
                        .applyPlan(topics.planPartitions(name, offsets.partitionCount() + 1, Risk.ORDERING))
                        .requireSuccess(),
                () -> delete.apply(name).requireSuccess(),
                () -> update.apply(ConfigUpdate.of(Configs.topic(name)).set("cleanup.policy", "delete"))
                        .requireSuccess(),
                () -> update.apply(ConfigUpdate.of(Configs.topic(name)).remove("cleanup.policy"))
                        .requireSuccess(),
                () -> topics.create("__transaction_state"))) {
            assertThatThrownBy(harm::run).hasMessageContaining("one of Kafka's internal topics");
        }
        update.apply(ConfigUpdate.of(Configs.topic(name))
                        .set("cleanup.policy", "compact")
                        .set("segment.bytes", "104857600"))
                .requireSuccess();
        delete.apply(topics.create("__mine").name()).requireSuccess();
    }

    @Test
    void offsetsAreThoseOfTheScript(TestCluster cluster, @KafkaTopic(partitions = 2) String topic) throws Exception {
        GroupChangesCases.write(cluster, topic, 10);
        TopicOperations topics = Quorate.using(cluster.admin()).topicOperations();

        Map.of(
                        "earliest",
                        OffsetSpec.earliest(),
                        "latest",
                        OffsetSpec.latest(),
                        "max-timestamp",
                        OffsetSpec.maxTimestamp(),
                        "1000",
                        OffsetSpec.forTimestamp(1000))
                .forEach((time, spec) -> assertThat(printed(topic, topics.offsets(topic, spec)))
                        .as(time)
                        .isNotEmpty()
                        .isEqualTo(KafkaTools.run(cluster, "GetOffsetShell", "--topic", topic, "--time", time)));
        assertThat(printed(topic, topics.offsets(topic, Set.of(1), OffsetSpec.latest())))
                .isEqualTo(KafkaTools.run(cluster, "GetOffsetShell", "--topic", topic, "--partitions", "1"));
        assertThat(topics.offsets(topic, Set.of(), OffsetSpec.latest())).isEmpty();
        assertThatThrownBy(() -> topics.offsets(topic, Set.of(9), OffsetSpec.latest()))
                .hasMessageContaining("does not exist");
    }

    private static List<String> printed(String topic, Map<Integer, Long> offsets) {
        return offsets.entrySet().stream()
                .map(one -> topic + ":" + one.getKey() + ":" + one.getValue())
                .toList();
    }

    @Test
    void aGroupIsDescribedAsByTheScript(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        GroupChangesCases.write(cluster, topic, 10);
        GroupChangesCases.commit(cluster, topic, new TopicPartition(topic, 0), 4);
        ConsumerGroups groups = Quorate.using(cluster.admin()).groups();
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of("group.id", topic, "enable.auto.commit", "false"));

        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Live.until(() -> consumer.poll(Duration.ofMillis(100)), records -> !records.isEmpty());

            List<String> ours = KafkaTools.lines(groups.describeTable(topic));
            assertThat(ours).hasSize(3).last().asString().startsWith(topic + " 0 4 10 6 consumer-");
            assertThat(KafkaTools.run(cluster, GROUPS, "--describe", "--group", topic))
                    .contains("GROUP " + ours.get(1), topic + " " + ours.get(2));
            assertThat(KafkaTools.lines(groups.describeTableOrThrow(topic))).endsWith(ours.get(1), ours.get(2));
        }
        assertThat(groups.observe("typo").gaps()).extracting(Gap::category).containsExactly(Gap.Category.VANISHED);
        assertThat(groups.describeTable("typo")).startsWith("Could not read group typo: not found");
        assertThatThrownBy(() -> groups.describeTableOrThrow("typo"))
                .isInstanceOf(ClusterReadException.class)
                .hasMessage("Could not read group typo: it does not exist; check the name and the cluster");
    }

    @Test
    void offsetFilesGoBothWays(TestCluster cluster, @KafkaTopic String topic, @TempDir Path directory)
            throws Exception {
        GroupChangesCases.write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        String odd = "a,\"b\"";
        GroupChangesCases.commit(cluster, topic, partition, 4);
        GroupChangesCases.commit(cluster, odd, partition, 5);
        GroupChanges changes = Quorate.using(cluster.admin()).groupChanges();
        Path file = directory.resolve("offsets.csv");

        Files.write(
                file,
                KafkaTools.run(
                        cluster,
                        GROUPS,
                        "--reset-offsets",
                        "--group",
                        topic,
                        "--group",
                        odd,
                        "--all-topics",
                        "--shift-by",
                        "1",
                        "--dry-run",
                        "--export"));
        changes.applyAll(changes.planAll(OffsetsCsv.read(file))).requireSuccess();
        assertThat(List.of(commit(cluster, topic, partition), commit(cluster, odd, partition)))
                .containsExactly(5L, 6L);

        Files.writeString(
                file,
                OffsetsCsv.of(
                        changes.planAll(Map.of(topic, new ResetTarget.Offset(1), odd, new ResetTarget.Offset(2)))));
        KafkaTools.run(
                cluster,
                GROUPS,
                "--reset-offsets",
                "--group",
                topic,
                "--group",
                odd,
                "--from-file",
                file.toString(),
                "--execute");
        assertThat(List.of(commit(cluster, topic, partition), commit(cluster, odd, partition)))
                .containsExactly(1L, 2L);

        Files.write(
                file,
                KafkaTools.run(
                        cluster,
                        GROUPS,
                        "--reset-offsets",
                        "--group",
                        topic,
                        "--all-topics",
                        "--to-latest",
                        "--dry-run",
                        "--export"));
        assertThat(OffsetsCsv.read(file, topic).offsets()).isEqualTo(Map.of(partition, 10L));
        Files.writeString(
                file,
                OffsetsCsv.of(changes.plan(
                        ResetRequest.builder(topic, new ResetTarget.Offset(3)).build())));
        KafkaTools.run(
                cluster, GROUPS, "--reset-offsets", "--group", topic, "--from-file", file.toString(), "--execute");
        assertThat(commit(cluster, topic, partition)).isEqualTo(3);

        for (ResetRequest.Builder nothing : List.of(
                ResetRequest.builder(topic, new ResetTarget.Latest()).topics(Set.of()),
                ResetRequest.builder(topic, new ResetTarget.Latest()).partitions(Set.of()))) {
            assertThat(changes.apply(changes.plan(nothing.build())).describe()).contains("selects no topic");
        }
        assertThat(commit(cluster, topic, partition)).isEqualTo(3);
    }

    @Test
    void recordsAreDeletedAsByTheScriptAndGroupsAreMoved(
            TestCluster cluster, @KafkaTopic String topic, @TempDir Path directory) throws Exception {
        GroupChangesCases.write(cluster, topic, 100);
        TopicPartition partition = new TopicPartition(topic, 0);
        GroupChangesCases.commit(cluster, topic + "-slow", partition, 20);
        GroupChangesCases.commit(cluster, topic + "-fast", partition, 90);
        RecordDeletion deletion = Quorate.using(cluster.admin()).recordDeletion();
        TopicConsent consent = new TopicConsent(topic, Risk.DATA_LOSS);

        Path file = Files.writeString(
                directory.resolve("delete.json"),
                deletion.plan(Map.of(partition, 10L)).toOffsetJson());
        KafkaTools.run(cluster, "DeleteRecordsCommand", "--offset-json-file", file.toString());
        assertThat(deletion.plan(file).cuts()).containsExactly(new RecordDeletionPlan.Cut(partition, 10, 10, 100));

        RecordDeletionPlan stale = deletion.plan(Map.of(partition, 60L));
        assertThat(stale.groups().value())
                .hasValue(List.of(new RecordDeletionPlan.AffectedGroup(
                        topic + "-slow", partition, OptionalLong.of(20), 40, true)));
        assertThat(deletion.apply(stale).describe()).contains("Did not delete", "DATA_LOSS");
        GroupChangesCases.commit(cluster, topic + "-slow", partition, 15);
        assertThat(deletion.apply(stale, consent).describe()).contains("Did not delete", "would lose 45");
        assertThat(start(cluster, partition)).isEqualTo(10);

        deletion.apply(deletion.plan(Map.of(partition, 30L)).leavingGroups(), consent)
                .requireSuccess();
        assertThat(commit(cluster, topic + "-slow", partition)).isEqualTo(15);
        deletion.apply(
                        deletion.plan(Map.of(partition, 60L)).movingGroups(),
                        consent,
                        new TopicConsent(topic, Risk.SKIPPED_RECORDS))
                .requireSuccess();
        assertThat(start(cluster, partition)).isEqualTo(60);
        assertThat(commit(cluster, topic + "-slow", partition)).isEqualTo(60);
        assertThat(commit(cluster, topic + "-fast", partition)).isEqualTo(90);
        assertThat(deletion.apply(deletion.plan(Map.of())).describe()).isEqualTo("No records to delete.");
    }

    @Test
    void aDeletionStopsAtAnOpenTransactionAndRefusesWhatKafkaWould(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        GroupChangesCases.write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        Quorate quorate = Quorate.using(cluster.admin());
        RecordDeletion deletion = quorate.recordDeletion();
        quorate.topicOperations()
                .create(new NewTopic("compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact")));

        try (var producer =
                Live.openTransaction(cluster, partition, Time.system().now().minusSeconds(60))) {
            assertThat(deletion.plan(Map.of(partition, -1L)).cuts())
                    .extracting(RecordDeletionPlan.Cut::before)
                    .containsExactly(10L);
            assertThat(deletion.plan(topic, Time.system().now()).cuts())
                    .extracting(RecordDeletionPlan.Cut::before)
                    .containsExactly(10L);
            assertThat(deletion.plan(Map.of(partition, 11L)).describe()).contains("cut through a transaction");
            producer.commitTransaction();
        }
        assertThat(deletion.plan(topic, Instant.EPOCH).requiredConsents()).isEmpty();
        assertThat(deletion.plan(topic, Instant.MAX).describe()).contains("in the future");
        assertThat(deletion.plan(Map.of(
                                partition,
                                99L,
                                new TopicPartition(topic, 9),
                                0L,
                                new TopicPartition("typo", 0),
                                0L,
                                new TopicPartition("compacted", 0),
                                0L,
                                new TopicPartition("__consumer_offsets", 0),
                                0L))
                        .describe())
                .contains(
                        "offset 99 is outside the log",
                        topic + "-9 does not exist",
                        "typo does not exist",
                        "cleanup.policy=compact",
                        "internal topics");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void sizesAndPartitionFiltersAreThoseOfTheScriptsWithABrokerDown(TestCluster cluster) throws Exception {
        TopicOperations topics = Quorate.using(cluster.admin()).topicOperations();
        cluster.addNode(NodeSpec.broker(2));
        Live.until(() -> Live.get(cluster.admin().describeCluster().nodes()), nodes -> nodes.size() == 2);
        topics.create(new NewTopic("strict", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2")));
        topics.create(new NewTopic("lenient", Map.of(0, List.of(1, 2))));
        topics.create(new NewTopic("alone", Map.of(0, List.of(2))));
        Live.until(() -> topics.observe("strict").filter(topic -> topic.inSyncCount(0) == 2), Optional::isPresent);
        GroupChangesCases.write(cluster, "strict", 10);

        List<String> printed = KafkaTools.run(cluster, "LogDirsCommand", "--describe", "--topic-list", "strict");
        List<Long> sizes = Pattern.compile("\"size\":(\\d+)")
                .matcher(String.join("", printed))
                .results()
                .map(size -> Long.parseLong(size.group(1)))
                .toList();
        assertThat(sizes).hasSize(2);
        assertThat(topics.sizes().orElse(Map.of()))
                .containsEntry(
                        "strict", sizes.stream().mapToLong(Long::longValue).sum());

        cluster.stop(2);
        Live.until(() -> Live.get(cluster.admin().describeCluster().nodes()), nodes -> nodes.size() == 1);
        Live.until(
                () -> topics.partitions(PartitionCondition.UNDER_REPLICATED).orElse(List.of()),
                found -> found.size() == 3);
        for (PartitionCondition condition : PartitionCondition.values()) {
            String filter = "--" + condition.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-partitions";
            assertThat(topics.partitions(condition).orElse(List.of()))
                    .as(filter)
                    .isNotEmpty()
                    .map(TopicPartition::toString)
                    .containsExactlyInAnyOrderElementsOf(
                            KafkaTools.run(cluster, "TopicCommand", "--describe", filter).stream()
                                    .filter(line -> line.startsWith("Topic: "))
                                    .map(line -> line.replaceAll("Topic: (\\S+) Partition: (\\d+).*", "$1-$2"))
                                    .toList());
        }
        assertThat(topics.sizes().gaps())
                .extracting(unread -> unread.subject().text())
                .contains("log dirs of broker 2");
        assertThat(Quorate.using(cluster.admin())
                        .recordDeletion()
                        .plan("alone", Instant.EPOCH)
                        .describe())
                .contains("has no leader");
    }

    private static long commit(TestCluster cluster, String group, TopicPartition partition) {
        return Objects.requireNonNull(
                        Live.get(cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                                .get(partition))
                .offset();
    }

    private static long start(TestCluster cluster, TopicPartition partition) {
        return Live.get(cluster.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition))
                .offset();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.config.Configs;
import io.quorate.fixture.ClusterInUse;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Risk;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of a cluster whose applications keep running. */
@Tag("full")
class RestoreInUseIT {
    private static final String LIMIT = "max.connections.per.ip";

    private static ClusterInUse inUse;
    private static Admin admin;
    private static Quorate quorate;
    private static ClusterRestore restore;

    @RegisterExtension
    static final AfterEachCallback KEEP_FILES_OF_A_FAILURE =
            test -> test.getExecutionException().ifPresent(failure -> {
                inUse.cluster().keepFiles();
                failure.addSuppressed(new AssertionError(
                        "The broker's log is in " + inUse.cluster().directory()));
            });

    @BeforeAll
    static void use() throws Exception {
        inUse = ClusterInUse.start(TestCluster.builder().nodes(1));
        admin = inUse.cluster().admin();
        quorate = Quorate.using(admin);
        restore = quorate.restore();
    }

    @AfterAll
    static void stop() {
        inUse.close();
    }

    @Test
    void aDeletedTopicIsRestoredThroughATicketWhileGroupsReadOn() throws Exception {
        ClusterBackup backup = quorate.backup();
        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        RestorePlan unchanged = restore.plan(backup, RestoreOptions.defaults());
        assertThat(unchanged.findings()).isEmpty();
        assertThat(unchanged.writes()).isEmpty();
        restore.apply(unchanged).requireSuccess();

        admin.deleteTopics(List.of(ClusterInUse.SCRATCH)).all().get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(ClusterInUse.SCRATCH));
        String ticket = restore.plan(backup, RestoreOptions.defaults()).toJson();
        inUse.assertWorking();
        RestorePlan plan = restore.plan(backup, RestoreOptions.defaults());
        plan.requireSameAs(ticket);
        inUse.assertWorking();
        restore.apply(plan).requireSuccess();

        Await.until(() -> assertThat(admin.listTopics().names().get()).contains(ClusterInUse.SCRATCH));
        inUse.assertWorking();
    }

    @Test
    void aLimitedRestoreLeavesWhatWasDeletedOnPurpose() throws Exception {
        List<String> names = List.of("wanted", "retired");
        var commit = Map.of(new TopicPartition(ClusterInUse.COMPACTED, 0), new OffsetAndMetadata(1));
        for (String name : names) {
            quorate.topicOperations().create(new NewTopic(name, 1, (short) 1));
            admin.alterConsumerGroupOffsets(name, commit).all().get();
        }
        ClusterBackup backup = quorate.backup();
        admin.deleteConsumerGroups(names).all().get();
        admin.deleteTopics(names).all().get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContainAnyElementsOf(names));

        RestorePlan plan = restore.plan(
                backup,
                RestoreOptions.builder()
                        .only(Set.of("wanted"), Set.of("wanted"))
                        .build());
        assertThatThrownBy(() -> restore.plan(backup, RestoreOptions.defaults()).requireSameAs(plan.toJson()))
                .hasMessageContaining("retired");
        restore.apply(plan).requireSuccess();

        assertThat(plan.findings()).isEmpty();
        assertThat(plan.kept()).singleElement().asString().startsWith("ACLs, quotas");
        Await.until(() ->
                assertThat(admin.listTopics().names().get()).contains("wanted").doesNotContain("retired"));
        assertThat(admin.listConsumerGroupOffsets("wanted")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(commit);
        assertThat(admin.listGroups().all().get())
                .noneMatch(group -> group.groupId().equals("retired"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"describeTopics", "listConsumerGroupOffsets", "listOffsets"})
    void aTopicThatIsDeletedDuringABackupLeavesNoGap(String call) throws Exception {
        String topic = call + "-1";
        quorate.topicOperations().create(new NewTopic(topic, 1, (short) 1));
        var commit = new OffsetAndMetadata(0);
        admin.alterConsumerGroupOffsets(
                        topic,
                        Map.of(
                                new TopicPartition(topic, 0),
                                commit,
                                new TopicPartition(ClusterInUse.COMPACTED, 0),
                                commit))
                .all()
                .get();
        AtomicBoolean deleted = new AtomicBoolean();
        Admin deleting = (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Admin.class}, (self, method, arguments) -> {
                    if (method.getName().equals(call) && !deleted.getAndSet(true)) {
                        admin.deleteTopics(List.of(topic)).all().get();
                        Await.until(() ->
                                assertThat(admin.listTopics().names().get()).doesNotContain(topic));
                    }
                    return method.invoke(admin, arguments);
                });

        ClusterBackup backup = Quorate.using(deleting).backup();

        admin.deleteConsumerGroups(List.of(topic)).all().get();
        assertThat(deleted).isTrue();
        assertThat(backup.isComplete()).as("%s", backup.gaps()).isTrue();
        assertThat(restore.plan(backup, RestoreOptions.defaults()).steps(RestoreStep.Outcome.REFUSED))
                .isEmpty();
    }

    @Test
    void aBackupHasEachGroupThatKafkaListsWithItsTypeAndCommittedPartitions() throws Exception {
        var groups = quorate.backup().groups().orElse(Map.of());

        var listed = admin.listGroups().all().get().stream()
                .filter(group -> !group.protocol().equals("connect"))
                .toList();
        assertThat(groups).isNotEmpty().hasSameSizeAs(listed);
        for (var group : listed) {
            var commits = admin.listConsumerGroupOffsets(group.groupId())
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(groups).hasEntrySatisfying(group.groupId(), saved -> {
                assertThat(group.type()).contains(saved.type());
                assertThat(saved.commits().orElse(Map.of()).keySet()).isEqualTo(commits.keySet());
            });
        }
    }

    @Test
    void aTopicIsCreatedUnderItsRunningReaderOnlyWithConsentAndAResetRepairsTheSkip() throws Exception {
        String topic = "payments";
        quorate.topicOperations().create(new NewTopic(topic, 1, (short) 1));
        send(topic, "old");
        try (var consumer = subscribe(topic)) {
            assertThat(nextValue(consumer)).isEqualTo("old");
            consumer.commitSync();
            ClusterBackup backup = quorate.backup();
            admin.deleteTopics(List.of(topic)).all().get();
            Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(topic));

            RestoreResult refused = restore.apply(restore.plan(backup, RestoreOptions.defaults()));
            assertThat(refused.isSuccess()).isFalse();
            assertThat(refused.describe()).contains("group payments has members");
            assertThat(admin.listTopics().names().get()).doesNotContain(topic);

            RestoreResult result = restore.apply(restore.plan(
                    backup,
                    RestoreOptions.builder()
                            .consent("topic payments", Risk.DATA_LOSS)
                            .build()));

            result.requireSuccess();
            assertThat(result.describe()).containsOnlyOnce("may keep their old position");
            send(topic, "skipped");
            send(topic, "read");
            assertThat(nextValue(consumer)).isEqualTo("read");
            consumer.commitSync();
        }
        ResetRequest reset = ResetRequest.builder(topic, new ResetTarget.Earliest())
                .topics(Set.of(topic))
                .build();
        quorate.groupChanges().apply(quorate.groupChanges().plan(reset)).requireSuccess();
        try (var consumer = subscribe(topic)) {
            assertThat(nextValue(consumer)).isEqualTo("skipped");
        }
    }

    @Test
    void aTopicNeedsNoConsentOnceItsReaderHasStoppedAndThePlanDoesNotOutliveIt() throws Exception {
        String topic = "refunds";
        quorate.topicOperations().create(new NewTopic(topic, 1, (short) 1));
        send(topic, "old");
        ClusterBackup backup;
        try (var consumer = subscribe(topic)) {
            assertThat(nextValue(consumer)).isEqualTo("old");
            consumer.commitSync();
            backup = quorate.backup();
            admin.deleteTopics(List.of(topic)).all().get();
            Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(topic));
        }

        RestoreResult result = restore.apply(restore.plan(backup, RestoreOptions.defaults()));

        result.requireSuccess();
        assertThat(result.describe()).contains("creates the partition").doesNotContain("does not exist");
        send(topic, "first");
        try (var consumer = subscribe(topic)) {
            assertThat(nextValue(consumer)).isEqualTo("first");
        }
        RestorePlan plan = restore.plan(backup, RestoreOptions.defaults());
        admin.deleteTopics(List.of(topic)).all().get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(topic));
        quorate.topicOperations().create(new NewTopic(topic, 1, (short) 1));
        assertThat(restore.apply(plan).outdated()).singleElement().asString().contains("refunds", "created again");
    }

    @Test
    void aGroupThatPassesOnePlannedOffsetKeepsItAndGetsTheOthers() throws Exception {
        TopicPartition passed = new TopicPartition(ClusterInUse.COMPACTED, 0);
        TopicPartition other = new TopicPartition(ClusterInUse.TRUNCATED, 0);
        OffsetAndMetadata six = new OffsetAndMetadata(6);
        OffsetAndMetadata nine = new OffsetAndMetadata(9);
        admin.alterConsumerGroupOffsets("batch", Map.of(passed, six, other, six))
                .all()
                .get();
        ClusterBackup backup = quorate.backup();
        admin.deleteConsumerGroups(List.of("batch")).all().get();
        RestorePlan plan = restore.plan(backup, RestoreOptions.defaults());
        admin.alterConsumerGroupOffsets("batch", Map.of(passed, nine)).all().get();

        restore.apply(plan).requireSuccess();

        assertThat(admin.listConsumerGroupOffsets("batch")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(Map.of(passed, nine, other, six));
    }

    @Test
    void aNewClusterGetsTopicsAndLimitsAndIsToldWhichOffsetsDoNotApply() throws Exception {
        AlterConfigOp limit = new AlterConfigOp(new ConfigEntry(LIMIT, "500"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(Configs.cluster(), List.of(limit)))
                .all()
                .get();
        awaitLimit(admin);
        ClusterBackup backup = quorate.backup();

        try (TestCluster fresh = TestCluster.builder().nodes(1).start()) {
            ClusterRestore there = Quorate.using(fresh.admin()).restore();
            RestoreResult result = there.apply(there.plan(backup, RestoreOptions.defaults()));

            result.requireSuccess();
            assertThat(result.describe())
                    .contains("not possible: group billing in orders-0", "offset 0 does not apply");
            awaitLimit(fresh.admin());
            assertThat(fresh.admin().listTopics().names().get())
                    .isEqualTo(admin.listTopics().names().get());
            there.apply(there.plan(backup, RestoreOptions.defaults())).requireSuccess();
        }
    }

    private static void send(String topic, String value) throws Exception {
        try (var producer =
                new KafkaProducer<>(inUse.cluster().clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    /** The group has the name of the topic. */
    private static KafkaConsumer<String, String> subscribe(String topic) {
        Map<String, Object> config = new HashMap<>(inUse.cluster().clientConfig());
        config.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest", "allow.auto.create.topics", false));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static String nextValue(KafkaConsumer<String, String> consumer) {
        return consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
    }

    private static void awaitLimit(Admin admin) throws Exception {
        Await.until(() -> assertThat(admin.describeConfigs(List.of(Configs.cluster()))
                        .all()
                        .get()
                        .values())
                .flatExtracting(Config::entries)
                .anyMatch(entry -> entry.name().equals(LIMIT) && "500".equals(entry.value())));
    }
}

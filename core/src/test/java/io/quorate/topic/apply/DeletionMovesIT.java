// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.observe.Live;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.OperationResult;
import io.quorate.result.Results;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a deletion of records does to the groups that have not read them. */
class DeletionMovesIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .nodes(1)
            .property("share.coordinator.state.topic.replication.factor", "1")
            .property("share.coordinator.state.topic.min.isr", "1")
            .property("share.coordinator.state.topic.num.partitions", "1")
            .security(Security.saslScram().withAuthorizer()));

    private final Admin admin = KAFKA.cluster().admin();
    private final RecordDeletion deletion = Quorate.using(admin).recordDeletion();

    @Test
    void aStoppedGroupIsMovedUnlessThePlanLeavesIt() {
        TopicPartition partition = createWithTenRecords("stopped");
        commit("stopped-slow", partition, 1);
        commit("stopped-fast", partition, 9);

        apply(deletion, deletion.plan(Map.of(partition, 3L)).leavingGroups()).requireSuccess();
        assertThat(committed("stopped-slow", partition)).isEqualTo(1);

        apply(deletion, deletion.plan(Map.of(partition, 5L))).requireSuccess();
        assertThat(committed("stopped-slow", partition)).isEqualTo(5);
        assertThat(committed("stopped-fast", partition)).isEqualTo(9);
    }

    @Test
    void aGroupWithMembersIsLeftOnlyByAPlanThatSaysSo() {
        TopicPartition partition = createWithTenRecords("running");
        commit("running", partition, 1);
        commit("running-not", partition, 1);
        RecordDeletionPlan early = deletion.plan(Map.of(partition, 5L));

        Map<String, Object> settings = settingsOf("running");
        settings.put("enable.auto.commit", "false");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("running"));
            Live.until(
                    () -> consumer.poll(Duration.ofMillis(100)),
                    _ -> !consumer.assignment().isEmpty());
            RecordDeletionPlan plan = deletion.plan(Map.of(partition, 5L));
            assertThat(apply(deletion, early).describe()).contains("Did not delete", "running now has members");
            OperationResult insisting = deletion.apply(plan.movingGroups(), plan.requiredConsents());
            assertRefused(insisting, Problem.Kind.CONFLICT);
            assertThat(insisting.describe()).contains("Did not delete", "group running", "it has members");
            assertRefused(deletion.apply(plan, loss(partition)), Problem.Kind.NEEDS_CONSENT);
            assertThat(logStart(partition)).isZero();

            assertThat(plan.groupsLeftBehind()).map(AffectedGroup::groupId).containsExactly("running");
            assertThat(Results.textOfSuccess(apply(deletion, plan))).contains("Group running was not moved");
        }
        assertThat(logStart(partition)).isEqualTo(5);
        assertThat(committed("running", partition)).isEqualTo(1);
        assertThat(committed("running-not", partition)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void onlyAGroupThatMayBeRunningNeedsConsentToSkip(String protocol) {
        TopicPartition partition = createWithTenRecords("readers-" + protocol);
        String subscriber = "subscriber-" + protocol;
        String assigner = "assigner-" + protocol;
        try (var consumer = consumerOf(subscriber, protocol)) {
            var _ = join(consumer, partition);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2)));
            assertRefused(
                    deletion.apply(deletion.plan(Map.of(partition, 3L)), loss(partition)), Problem.Kind.NEEDS_CONSENT);
            assertThat(logStart(partition)).isZero();
            deletion.apply(deletion.plan(Map.of(partition, 2L)), loss(partition))
                    .requireSuccess();
        }
        Live.until(
                () -> Live.get(admin.describeConsumerGroups(List.of(subscriber)).all())
                        .values(),
                groups -> groups.stream().allMatch(group -> group.groupState() == GroupState.EMPTY));
        deletion.apply(deletion.plan(Map.of(partition, 4L)), loss(partition)).requireSuccess();
        assertThat(committed(subscriber, partition)).isEqualTo(4);

        try (var consumer = consumerOf(assigner, protocol)) {
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(4)));
            RecordDeletionPlan plan = deletion.plan(Map.of(partition, 6L));
            assertThat(plan.groupsThatMaySkip()).map(AffectedGroup::groupId).containsExactly(assigner);
            assertRefused(deletion.apply(plan, loss(partition)), Problem.Kind.NEEDS_CONSENT);
            assertThat(logStart(partition)).isEqualTo(4);

            apply(deletion, plan).requireSuccess();
            assertThat(committed(assigner, partition)).isEqualTo(6);
        }
        try (var consumer = consumerOf(subscriber, protocol)) {
            assertThat(join(consumer, partition)).isEqualTo(6);
            deletion.apply(deletion.planPurge(partition.topic()), loss(partition))
                    .requireSuccess();
        }
        assertThat(logStart(partition)).isEqualTo(10);
    }

    @Test
    void aPurgeNeedsConsentForLaterRecordsUntilTheRunningGroupHasPassedTheCut() {
        TopicPartition partition = createWithTenRecords("busy");
        try (var consumer = consumerOf("busy", "classic")) {
            var _ = join(consumer, partition);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(9)));
            RecordDeletionPlan purge = deletion.planPurge("busy");
            assertThat(purge.requiredConsents()).containsExactly(loss(partition));
            writeTenRecords("busy");

            assertRefused(
                    deletionThatDoesWhileWaiting(() -> {}).apply(purge, loss(partition)), Problem.Kind.NEEDS_CONSENT);
            assertThat(logStart(partition)).isZero();

            deletionThatDoesWhileWaiting(() -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(15))))
                    .apply(purge, loss(partition))
                    .requireSuccess();
        }
        assertThat(logStart(partition)).isEqualTo(10);
        assertThat(committed("busy", partition)).isEqualTo(15);
    }

    /** Each pause runs the action, and lets its time pass at once. */
    private RecordDeletion deletionThatDoesWhileWaiting(Runnable action) {
        Time time = new Time() {
            private Duration elapsed = Duration.ZERO;

            @Override
            public Instant now() {
                return Instant.EPOCH.plus(elapsed);
            }

            @Override
            public long nanos() {
                return elapsed.toNanos();
            }

            @Override
            public void sleep(Duration duration) {
                action.run();
                elapsed = elapsed.plus(duration);
            }
        };
        return Quorate.connector().time(time).using(admin).recordDeletion();
    }

    private static KafkaConsumer<String, String> consumerOf(String group, String protocol) {
        Map<String, Object> settings = settingsOf(group);
        settings.putAll(Map.of("group.protocol", protocol, "enable.auto.commit", "false"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Returns the offset of the first record that the consumer gets while it joins, or else its position. */
    private static long join(KafkaConsumer<String, String> consumer, TopicPartition partition) {
        consumer.subscribe(List.of(partition.topic()));
        var records = Live.until(
                () -> consumer.poll(Duration.ofMillis(100)),
                _ -> !consumer.assignment().isEmpty());
        return records.isEmpty()
                ? consumer.position(partition)
                : records.records(partition).getFirst().offset();
    }

    private static TopicConsent loss(TopicPartition partition) {
        return new TopicConsent(partition.topic(), Risk.DATA_LOSS);
    }

    @Test
    void aMissingAclNeedsConsentAndBlocksOnlyAnExplicitMove() {
        TopicPartition partition = createWithTenRecords("guarded");
        commit("guarded-own", partition, 1);
        commit("guarded-other", partition, 1);
        allow(ResourceType.TOPIC, "guarded", AclOperation.DELETE);
        allow(ResourceType.GROUP, "*", AclOperation.DESCRIBE);
        allow(ResourceType.GROUP, "guarded-own", AclOperation.READ);

        try (Admin restricted = Admin.create(KAFKA.cluster().principal("operator"))) {
            RecordDeletion operator = Quorate.using(restricted).recordDeletion();
            RecordDeletionPlan plan = operator.plan(Map.of(partition, 3L));
            assertThat(plan.describe()).contains("lacks READ on the group", "lacks READ on topic guarded");
            assertThat(apply(operator, plan.movingGroups()).describe()).contains("Did not delete", "lacks READ");
            assertThat(logStart(partition)).isZero();

            assertRefused(operator.apply(plan, loss(partition)), Problem.Kind.NEEDS_CONSENT);

            // The plan of a principal that may move the groups needs no more ACLs than the operator's own.
            assertThat(Results.textOfSuccess(apply(operator, deletion.plan(Map.of(partition, 3L)))))
                    .contains("Group guarded-own was not moved", "Group guarded-other was not moved");
            assertThat(logStart(partition)).isEqualTo(3);

            allow(ResourceType.TOPIC, "guarded", AclOperation.READ);
            apply(operator, operator.plan(Map.of(partition, 5L))).requireSuccess();
            assertThat(committed("guarded-own", partition)).isEqualTo(5);
            assertThat(committed("guarded-other", partition)).isEqualTo(1);

            allow(ResourceType.GROUP, "guarded-other", AclOperation.READ);
            apply(operator, operator.plan(Map.of(partition, 5L)).movingGroups()).requireSuccess();
            assertThat(committed("guarded-other", partition)).isEqualTo(5);
        }
    }

    @Test
    void newRecordsForAShareGroupDoNotOutdateAPurgeButARewindDoes() {
        TopicPartition partition = createWithTenRecords("jobs");
        Live.get(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                .all());
        try (var worker =
                new KafkaShareConsumer<>(settingsOf("workers"), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            AtomicInteger done = new AtomicInteger();
            Live.until(() -> done.addAndGet(worker.poll(Duration.ofMillis(100)).count()), count -> count >= 10);
            worker.commitSync();
        }
        awaitShareLag(partition, 0);
        Live.until(
                () -> Live.get(admin.describeShareGroups(List.of("workers")).all())
                        .values(),
                groups -> groups.stream().allMatch(group -> group.groupState() == GroupState.EMPTY));
        RecordDeletionPlan plan = deletion.planPurge("jobs");
        writeTenRecords("jobs");
        awaitShareLag(partition, 10);
        // The stored start offset trails the acknowledgements, so only the lag shows that the group loses nothing.
        assertThat(DeletionRules.reasonsOutdated(
                        plan,
                        new DeletionReader(new AdminCalls(admin, Live.LONG_ENOUGH), Set.of("jobs")).planAgain(plan)))
                .isEmpty();

        Live.get(admin.alterShareGroupOffsets("workers", Map.of(partition, 8L)).all());
        awaitShareLag(partition, 12);
        assertThat(apply(deletion, plan).describe()).contains("Did not delete", "workers would lose 2 unread offsets");

        Live.get(admin.alterShareGroupOffsets("workers", Map.of(partition, 10L)).all());
        awaitShareLag(partition, 10);
        apply(deletion, plan).requireSuccess();
        assertThat(logStart(partition)).isEqualTo(10);
    }

    @Test
    void theResultOfAPurgeSaysWhyItWasRefusedAndWhatItChanged() {
        TopicPartition partition = createWithTenRecords("purged");
        Live.get(admin.createTopics(
                        List.of(new NewTopic("compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .all());
        allow(ResourceType.TOPIC, "purged", AclOperation.DESCRIBE);
        RecordDeletionPlan plan = deletion.planPurge("purged");

        assertRefused(deletion.apply(plan), Problem.Kind.NEEDS_CONSENT);
        assertRefused(deletion.apply(deletion.planPurge("missing")), Problem.Kind.NOT_FOUND);
        assertRefused(deletion.apply(deletion.planPurge("compacted")), Problem.Kind.INVALID);
        try (Admin restricted = Admin.create(KAFKA.cluster().principal("operator"))) {
            RecordDeletion operator = Quorate.using(restricted).recordDeletion();
            assertRefused(apply(operator, operator.planPurge("purged")), Problem.Kind.DENIED);
            assertRefused(operator.apply(operator.planPurge("compacted")), Problem.Kind.DENIED);
        }
        commit("purged-late", partition, 1);
        assertRefused(apply(deletion, plan), Problem.Kind.OUTDATED);
        assertThat(logStart(partition)).isZero();

        CombinedResult result = deletion.apply(deletion.planPurge("purged"), plan.requiredConsents());
        assertThat(result.problems()).isEmpty();
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.ALL);
        assertThat(result.steps().getFirst())
                .isEqualTo(ChangeResult.made(
                        new Subject.Partition(partition), "purged-0 starts at 10: deleted 10 offsets"));
        assertThat(committed("purged-late", partition)).isEqualTo(10);
    }

    private static void assertRefused(OperationResult result, Problem.Kind kind) {
        assertThat(result.decisiveProblem().map(Problem::kind))
                .as(result.describe())
                .contains(kind);
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.NOTHING);
    }

    private void awaitShareLag(TopicPartition partition, long lag) {
        Live.until(
                () -> Live.get(admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("workers")),
                offsets -> Optional.ofNullable(offsets.get(partition))
                        .flatMap(position -> position.lag())
                        .equals(Optional.of(lag)));
    }

    /** Applies the plan by way of its ticket. */
    private static OperationResult apply(RecordDeletion deletion, RecordDeletionPlan plan) {
        return deletion.apply(deletion.restorePlan(plan.toJson()), plan.requiredConsents());
    }

    private TopicPartition createWithTenRecords(String topic) {
        Live.get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all());
        writeTenRecords(topic);
        return new TopicPartition(topic, 0);
    }

    private static void writeTenRecords(String topic) {
        try (var producer =
                new KafkaProducer<>(KAFKA.cluster().clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                Live.get(producer.send(new ProducerRecord<>(topic, "record " + i)));
            }
        }
    }

    private static Map<String, Object> settingsOf(String group) {
        Map<String, Object> settings = new HashMap<>(KAFKA.cluster().clientConfig());
        settings.put("group.id", group);
        return settings;
    }

    private void commit(String group, TopicPartition partition, long offset) {
        Live.get(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all());
    }

    private long committed(String group, TopicPartition partition) {
        return Objects.requireNonNull(
                        Live.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                                .get(partition))
                .offset();
    }

    private long logStart(TopicPartition partition) {
        return Live.get(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition))
                .offset();
    }

    private void allow(ResourceType type, String name, AclOperation operation) {
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:operator", "*", operation, AclPermissionType.ALLOW));
        Live.get(admin.createAcls(List.of(acl)).all());
        Live.until(() -> Live.get(admin.describeAcls(acl.toFilter()).values()), found -> found.contains(acl));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.group.GroupChanges;
import io.quorate.observe.Live;
import io.quorate.policy.PolicyChanges;
import io.quorate.policy.PolicyConsents;
import io.quorate.policy.apply.PolicyReconciler;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.time.internal.ManualTime;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No current call destroys records without consent, or reports success for what it did not do. */
@KafkaTest(nodes = 1, properties = "broker.session.timeout.ms=6000")
class GuardedCallsIT {
    private static final String WEEK = "604800000";

    private final Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
    private TestCluster cluster;
    private Live live;
    private Quorate quorate;
    private TopicDeletion deletion;

    @BeforeEach
    void connect(TestCluster started) {
        cluster = started;
        live = new Live(cluster);
        quorate = Quorate.using(cluster.admin());
        deletion = Quorate.connector()
                .callTimeout(Live.LONG_ENOUGH)
                .time(ManualTime.startingAt(now))
                .using(cluster.admin())
                .topicDeletion();
    }

    @AfterEach
    void disconnect() {
        live.close();
    }

    @Test
    void aTopicInUseIsDeletedOnlyByAPlanThatNamesItsUsers() {
        create("used", Map.of("cleanup.policy", "compact"));
        write("used", 10, now.minusSeconds(5));
        commit("behind", "used", 4);
        commit("finished", "used", 10);
        TopicDeletionPlan early = deletion.plan("used");

        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("group.id", "running", "enable.auto.commit", "false"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("used"));
            Live.until(
                    () -> consumer.poll(Duration.ofMillis(100)),
                    _ -> !consumer.assignment().isEmpty());
            assertFails(deletion.apply(early, consent("used")), "group running has started to read it");

            TopicDeletionPlan plan = deletion.plan("used");
            assertThat(plan.activeGroups()).containsExactly("running");
            assertThat(plan.lastWrite()).contains(now.minusSeconds(5));
            assertThat(plan.describe())
                    .contains(
                            "deletes 10 offsets in 1 partition",
                            "newest record dated 5 s ago: a producer may still be running")
                    .contains("group running is active", "group behind loses 6 unread offsets")
                    .contains("group finished has committed offsets in it")
                    .doesNotContain("finished loses", "could not read", "refused");
            assertThat(plan.toJson())
                    .contains(
                            "\"activeGroups\"",
                            "\"running\"",
                            now.minusSeconds(5).toString());
            assertFails(deletion.apply(plan), "Risk.DATA_LOSS");
            assertFails(deletion.apply(plan, consent("another"), new TopicConsent("used", Risk.ORDERING)), "DATA_LOSS");
            assertThat(topics()).contains("used");

            write("used", 3, now);
            deletion.apply(plan, consent("used")).requireSuccess();
        }
        Live.until(this::topics, names -> !names.contains("used"));
    }

    @Test
    void theTicketToDeleteATopicDoesNotSurviveAddedPartitions() {
        create("widened", Map.of());
        String ticket = deletion.plan("widened").toJson();

        Live.get(cluster.admin()
                .createPartitions(Map.of("widened", NewPartitions.increaseTo(5)))
                .all());
        TopicDeletionPlan again = Live.until(
                () -> deletion.plan("widened"), plan -> plan.describe().contains("in 5 partitions"));

        assertFails(deletion.apply(deletion.restorePlan(ticket), consent("widened")), "partitions were added");
        assertThat(topics()).contains("widened");
        deletion.apply(again, consent("widened")).requireSuccess();
    }

    @Test
    void aDeletionIsRefusedIfAnIdleTopicWasWrittenToOrRecreated() {
        create("idle", Map.of());
        write("idle", 2, now.minus(Duration.ofHours(2)));
        TopicDeletionPlan plan = deletion.plan("idle");
        assertThat(plan.describe()).contains("newest record dated 2 h").doesNotContain("producer");

        write("idle", 1, now);
        assertFails(deletion.apply(plan, consent("idle")), "records were written after the plan");

        Live.get(cluster.admin().deleteTopics(List.of("idle")).all());
        Live.until(this::topics, names -> !names.contains("idle"));
        create("idle", Map.of());
        assertFails(deletion.apply(plan, consent("idle")), "recreated");
        assertThat(topics()).contains("idle");

        assertFails(deletion.apply(deletion.plan("idel"), consent("idel")), "does not exist");
        assertFails(deletion.apply(deletion.plan("__consumer_offsets"), consent("__consumer_offsets")), "internal");
        TopicDeletionPlan empty = deletion.plan("idle");
        assertThat(empty.lastWrite()).isEmpty();
        assertFails(deletion.apply(empty), "DATA_LOSS");
        deletion.apply(empty, consent("idle")).requireSuccess();
    }

    @Test
    void aGroupThatHasCaughtUpOrIsGoneDoesNotBlockThePlanThatMovesIt() {
        create("trimmed", Map.of());
        write("trimmed", 6, now);
        List.of("caught-up", "gone", "slow").forEach(group -> commit(group, "trimmed", 1));
        TopicPartition partition = new TopicPartition("trimmed", 0);
        var plan = quorate.recordDeletion().plan(Map.of(partition, 4L)).movingGroups();
        commit("caught-up", "trimmed", 5);
        Live.get(cluster.admin().deleteConsumerGroups(List.of("gone")).all());

        quorate.recordDeletion().apply(plan, plan.requiredConsents()).requireSuccess();

        assertThat(List.of("caught-up", "gone", "slow"))
                .map(group ->
                        Live.get(cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                                .values()
                                .stream()
                                .map(OffsetAndMetadata::offset)
                                .toList())
                .containsExactly(List.of(5L), List.of(), List.of(4L));
    }

    @Test
    void aDeletionWhoseReplyIsLostIsRepeatedOnlyOnThePlannedTopic() {
        create("repeated", Map.of());
        write("repeated", 2, now);
        purgeLosingFirstReply("repeated", () -> {}).requireSuccess();

        OperationResult result = purgeLosingFirstReply("repeated", () -> {
            Live.get(cluster.admin().deleteTopics(List.of("repeated")).all());
            Live.until(this::topics, names -> !names.contains("repeated"));
            create("repeated", Map.of());
            write("repeated", 5, now);
        });

        assertFails(result, "recreated during the call");
        TopicPartition partition = new TopicPartition("repeated", 0);
        assertThat(Live.get(cluster.admin()
                                .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                .partitionResult(partition))
                        .offset())
                .isZero();
    }

    private OperationResult purgeLosingFirstReply(String topic, Runnable meanwhile) {
        AtomicBoolean first = new AtomicBoolean(true);
        Admin lossy = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(cluster.admin(), arguments);
                    if (!(result instanceof DeleteRecordsResult sent) || !first.getAndSet(false)) {
                        return result;
                    }
                    Live.get(sent.all());
                    meanwhile.run();
                    var lost = new KafkaFutureImpl<DeletedRecords>();
                    lost.completeExceptionally(new TimeoutException("no reply"));
                    return new DeleteRecordsResult(Map.of(new TopicPartition(topic, 0), lost));
                });
        RecordDeletion records = Quorate.using(lossy).recordDeletion();
        return records.apply(records.planPurge(topic), consent(topic));
    }

    @Test
    void aRetentionIsNotCutAndACompactedTopicDoesNotGrowWithoutConsent() throws Exception {
        create("kept", Map.of("retention.ms", WEEK));
        create("accounts", Map.of("cleanup.policy", "compact"));
        Configs configs = quorate.configs();
        TopicPolicies wider = TopicPolicies.builder()
                .topic(TopicPolicy.named("accounts").partitions(3).build())
                .build();

        assertFails(
                configs.apply(
                        configs.plan(ConfigUpdate.of(Configs.topic("kept")).set("retention.ms", "1000"))),
                "DATA_LOSS");
        assertFails(quorate.topics().apply(wider, Mode.RECONCILE), "DATA_LOSS");

        assertThat(retention("kept")).isEqualTo(WEEK);
        assertThat(Live.get(cluster.admin().describeTopics(List.of("accounts")).allTopicNames()))
                .hasEntrySatisfying(
                        "accounts", topic -> assertThat(topic.partitions()).hasSize(1));
        assertThat(TopicOperations.class.getMethods())
                .filteredOn(method -> method.getName().matches("(set|remove|add|delete).*"))
                .isEmpty();
    }

    @Test
    void aPlanThatLeftItsOnlyChangeOutIsNoSuccess() throws Exception {
        create("orders", Map.of("retention.ms", WEEK));
        PolicyReconciler policy = quorate.policy();
        var declared = ClusterPolicyFile.parse("topics: [{name: orders, partitions: 1, retention: 1d}]", "policy.yaml");
        PolicyChanges plan = policy.plan(declared, Mode.RECONCILE, PolicyConsents.none());

        assertFails(policy.apply(declared, Mode.RECONCILE, PolicyConsents.none()), "retention.ms");
        assertFails(policy.applyPlan(plan), "retention.ms");
        assertThat(retention("orders")).isEqualTo(WEEK);
    }

    @Test
    void changesOfGroupsReturnResults() {
        create("read", Map.of());
        create("left", Map.of());
        commit("old", "read", 0);
        commit("old", "left", 0);
        GroupChanges changes = quorate.groupChanges();

        changes.deleteCommits("old", Set.of(new TopicPartition("left", 0))).requireSuccess();
        assertThat(Live.get(cluster.admin().listConsumerGroupOffsets("old").partitionsToOffsetAndMetadata()))
                .containsOnlyKeys(new TopicPartition("read", 0));
        assertFails(changes.evictMembers("old", Set.of("nobody"), "test"), "member nobody");
        changes.evictAllMembers("old", "test").requireSuccess();
        changes.delete(List.of("old")).requireSuccess();
        assertFails(changes.delete(List.of("old")), "group old");
        assertFails(changes.evictAllMembers("old", "test"), "group old");
    }

    private static void assertFails(OperationResult result, String reason) {
        assertThatThrownBy(result::requireSuccess)
                .isInstanceOf(OperationFailedException.class)
                .hasMessageContaining(reason);
    }

    private static TopicConsent consent(String topic) {
        return new TopicConsent(topic, Risk.DATA_LOSS);
    }

    private void create(String topic, Map<String, String> configs) {
        live.topic(topic, List.of(List.of(1)), configs);
    }

    private Set<String> topics() {
        return Live.get(cluster.admin().listTopics().names());
    }

    private String retention(String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return Objects.requireNonNull(Live.get(cluster.admin()
                                .describeConfigs(List.of(resource))
                                .all())
                        .get(resource))
                .get("retention.ms")
                .value();
    }

    private void commit(String group, String topic, long offset) {
        Live.get(cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all());
    }

    private void write(String topic, int count, Instant time) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                Live.get(producer.send(new ProducerRecord<>(topic, 0, time.toEpochMilli(), "key " + i, "value")));
            }
        }
    }
}

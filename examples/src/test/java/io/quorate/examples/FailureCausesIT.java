// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.access.AccessRole;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.error.ConsentRequiredException;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OutdatedPlanException;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.StartUpPolicy;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the cause of each entry point's failure with what a plain Admin client throws. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@SuppressWarnings("CheckReturnValue") // the calls are expected to throw
class FailureCausesIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            TestCluster.builder().nodes(1).security(Security.saslScram().withAuthorizer()));

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_256;
    private static final List<AclBinding> ACLS = AccessRole.READ_TOPICS.acls("User:reader", "*", "other");

    private static Quorate root;
    private static Quorate guest;
    private static Quorate away;
    private static KafkaConsumer<String, String> member;

    @BeforeAll
    static void connect() throws Exception {
        root = Quorate.connect(KAFKA.cluster().clientConfig());
        guest = Quorate.connect(KAFKA.cluster().principal("guest"));
        // Without SASL, the broker answers no request.
        Map<String, Object> plain = Map.of(
                "bootstrap.servers",
                KAFKA.cluster().bootstrapServers(),
                "request.timeout.ms",
                300,
                "default.api.timeout.ms",
                300);
        away = Quorate.connector().callTimeout(Duration.ofMillis(300)).using(Admin.create(plain));
        root.topicOperations().create(new NewTopic("orders", 2, (short) 1));
        root.records().send("orders", "k", "v").requireSuccess();
        Map<String, Object> config = new HashMap<>(KAFKA.cluster().clientConfig());
        config.putAll(Map.of("group.id", "busy", "auto.offset.reset", "earliest"));
        member = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of("orders"));
        assertThat(member.poll(Duration.ofMinutes(1))).isNotEmpty();
    }

    @AfterAll
    static void close() {
        member.close();
        root.close();
        guest.close();
        away.admin().close(Duration.ZERO);
    }

    @TestFactory
    Stream<DynamicTest> theCauseIsWhatAdminThrows() {
        return Stream.of(
                row("create: exists", () -> root.topicOperations().create("orders"), () -> create(root, "orders", 1)),
                row("create: denied", () -> guest.topicOperations().create("orders"), () -> create(guest, "orders", 1)),
                row("create: invalid", () -> root.topicOperations().create("a b"), () -> create(root, "a b", 1)),
                row(
                        "create: unreachable",
                        () -> away.topicOperations().create("orders"),
                        () -> create(away, "orders", 1)),
                row(
                        "create: too many replicas",
                        () -> root.topicOperations().create(new NewTopic("wide", 1, (short) 5)),
                        () -> create(root, "wide", 5)),
                row(
                        "offsets: missing",
                        () -> root.topicOperations().latestOffsets("absent"),
                        () -> describe(root, "absent")),
                row(
                        "offsets: denied",
                        () -> guest.topicOperations().latestOffsets("orders"),
                        () -> describe(guest, "orders")),
                row(
                        "topic configs: missing",
                        () -> root.topicOperations().configs("absent"),
                        () -> describe(root, "absent")),
                row(
                        "topic configs: denied",
                        () -> guest.topicOperations().configs("orders"),
                        () -> describe(guest, "orders")),
                row(
                        "delete: missing",
                        () -> root.topicDeletion()
                                .apply(root.topicDeletion().plan("absent"), loss("absent"))
                                .requireSuccess(),
                        () -> root.admin().deleteTopics(List.of("absent")).all()),
                row(
                        "delete: denied",
                        () -> guest.topicDeletion()
                                .apply(guest.topicDeletion().plan("orders"), loss("orders"))
                                .requireSuccess(),
                        () -> guest.admin().deleteTopics(List.of("orders")).all()),
                row(
                        "purge: missing",
                        () -> root.recordDeletion()
                                .apply(root.recordDeletion().planPurge("absent"), loss("absent"))
                                .requireSuccess(),
                        () -> describe(root, "absent")),
                row(
                        "purge: denied",
                        () -> guest.recordDeletion()
                                .apply(guest.recordDeletion().planPurge("orders"), loss("orders"))
                                .requireSuccess(),
                        () -> describe(guest, "orders")),
                row(
                        "delete records: invalid",
                        () -> root.recordDeletion()
                                .apply(root.recordDeletion().plan(Map.of(ORDERS, 99L)))
                                .requireSuccess(),
                        () -> root.admin()
                                .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(99)))
                                .all()),
                row(
                        "configs: missing",
                        () -> set(root, "absent", "segment.ms", "999999999"),
                        () -> alter(root, "absent", "segment.ms", "999999999")),
                row(
                        "configs: denied",
                        () -> set(guest, "orders", "segment.ms", "999999999"),
                        () -> alter(guest, "orders", "segment.ms", "999999999")),
                row(
                        "configs: invalid value",
                        () -> set(root, "orders", "segment.ms", "0"),
                        () -> alter(root, "orders", "segment.ms", "0")),
                row(
                        "configs: invalid key",
                        () -> set(root, "orders", "nonsense", "0"),
                        () -> alter(root, "orders", "nonsense", "0")),
                row(
                        "validate: missing",
                        () -> root.topics().observe(policy("absent", 2, 1)).throwIfViolated(),
                        () -> describe(root, "absent")),
                row(
                        "validate: denied",
                        () -> guest.topics().observe(policy("orders", 2, 1)).throwIfViolated(),
                        () -> describe(guest, "orders")),
                row(
                        "require: missing",
                        () -> root.topics().require(policy("absent", 2, 1), WAIT),
                        () -> describe(root, "absent")),
                row(
                        "require: denied",
                        () -> guest.topics().require(policy("orders", 2, 1), WAIT),
                        () -> describe(guest, "orders")),
                row(
                        "reconcile: denied",
                        () -> guest.topics()
                                .apply(policy("orders", 2, 1), Mode.CREATE_MISSING)
                                .requireSuccess(),
                        () -> create(guest, "orders", 1)),
                row(
                        "reconcile: too many replicas",
                        () -> root.topics()
                                .apply(policy("wide", 1, 5), Mode.CREATE_MISSING)
                                .requireSuccess(),
                        () -> create(root, "wide", 5)),
                row(
                        "topic plan: too many replicas",
                        () -> root.topics()
                                .applyPlan(root.topics().plan(policy("wide", 1, 5), Mode.CREATE_MISSING))
                                .requireSuccess(),
                        () -> create(root, "wide", 5)),
                row(
                        "fewer partitions",
                        () -> root.topics()
                                .applyPlan(root.topicOperations().planPartitions("orders", 1))
                                .requireSuccess(),
                        () -> root.admin()
                                .createPartitions(Map.of("orders", NewPartitions.increaseTo(1)))
                                .all()),
                row(
                        "read: missing",
                        () -> root.records()
                                .first(RecordQuery.text("absent"), 1)
                                .requireSuccess(),
                        () -> describe(root, "absent")),
                row(
                        "read: denied",
                        () -> guest.records()
                                .first(RecordQuery.text("orders"), 1)
                                .requireSuccess(),
                        () -> describe(guest, "orders")),
                row(
                        "send: missing",
                        () -> root.records().send("absent", "k", "v").requireSuccess(),
                        () -> describe(root, "absent")),
                row(
                        "send: denied",
                        () -> guest.records().send("orders", "k", "v").requireSuccess(),
                        () -> describe(guest, "orders")),
                row(
                        "copy: missing",
                        () -> root.records()
                                .copy(RecordQuery.text("orders"), "absent")
                                .requireSuccess(),
                        () -> describe(root, "absent")),
                row(
                        "list ACLs: denied",
                        () -> guest.access().listAcls(AclBindingFilter.ANY),
                        () -> guest.admin().describeAcls(AclBindingFilter.ANY).values()),
                row(
                        "add ACLs: denied",
                        () -> guest.access().apply(guest.access().planAdd(ACLS)).requireSuccess(),
                        () -> guest.admin().createAcls(ACLS).all()),
                row(
                        "delete a password: missing",
                        () -> root.access().deletePassword("nobody", SCRAM).requireSuccess(),
                        () -> root.admin()
                                .alterUserScramCredentials(List.of(new UserScramCredentialDeletion("nobody", SCRAM)))
                                .all()),
                row(
                        "delete a password: denied",
                        () -> guest.access().deletePassword("nobody", SCRAM).requireSuccess(),
                        () -> guest.admin()
                                .alterUserScramCredentials(List.of(new UserScramCredentialDeletion("nobody", SCRAM)))
                                .all()),
                row(
                        "delete a group: missing",
                        () -> root.groupChanges().delete(List.of("absent")).requireSuccess(),
                        () -> root.admin()
                                .deleteConsumerGroups(List.of("absent"))
                                .all()),
                row(
                        "delete a group: denied",
                        () -> guest.groupChanges().delete(List.of("orders")).requireSuccess(),
                        () -> guest.admin()
                                .deleteConsumerGroups(List.of("orders"))
                                .all()),
                row(
                        "delete a group: in use",
                        () -> root.groupChanges().delete(List.of("busy")).requireSuccess(),
                        () -> root.admin().deleteConsumerGroups(List.of("busy")).all()),
                row(
                        "reset: missing",
                        () -> root.groupChanges().apply(reset(root, "absent")).requireSuccess(),
                        () -> root.admin()
                                .deleteConsumerGroups(List.of("absent"))
                                .all()),
                row(
                        "reset: denied",
                        () -> guest.groupChanges().apply(reset(guest, "orders")).requireSuccess(),
                        () -> guest.admin()
                                .deleteConsumerGroups(List.of("orders"))
                                .all()),
                row(
                        "reset: in use",
                        () -> root.groupChanges().apply(reset(root, "busy")).requireSuccess(),
                        () -> root.admin().deleteConsumerGroups(List.of("busy")).all()),
                row(
                        "observe a group: missing",
                        () -> root.groups().observe("absent").orElseThrow(),
                        () -> root.admin()
                                .describeConsumerGroups(List.of("absent"))
                                .all()),
                row(
                        "observe a group: denied",
                        () -> guest.groups().observe("orders").orElseThrow(),
                        () -> guest.admin()
                                .describeConsumerGroups(List.of("orders"))
                                .all()),
                row(
                        "list groups: unreachable",
                        () -> away.groups().list().orElseThrow(),
                        () -> describe(away, "orders")),
                row(
                        "transactions: unreachable",
                        () -> away.transactions().observe().orElseThrow(),
                        () -> describe(away, "orders")),
                row("backup: unreachable", () -> away.backup(), () -> describe(away, "orders")),
                row(
                        "elect: missing",
                        () -> root.elections()
                                .electPreferred(Set.of(new TopicPartition("absent", 0)))
                                .requireSuccess(),
                        () -> describe(root, "absent")),
                row(
                        "elect: denied",
                        () -> guest.elections()
                                .electPreferred(Set.of(new TopicPartition("orders", 0)))
                                .requireSuccess(),
                        () -> describe(guest, "orders")),
                row("claims: denied", () -> guest.claims().enable(), () -> create(guest, "orders", 1)),
                row("move: missing", () -> move(root, "absent", 1), () -> reassign(root, "absent", 1)),
                row("move: denied", () -> move(guest, "orders", 1), () -> reassign(guest, "orders", 1)),
                row("move: unreachable", () -> move(away, "orders", 1), () -> reassign(away, "orders", 1)),
                row("move: invalid", () -> move(root, "orders", 9), () -> reassign(root, "orders", 9)),
                row(
                        "list moves: denied",
                        () -> Reassignments.of(guest).list().orElseThrow(),
                        () -> guest.admin().listPartitionReassignments().reassignments()),
                row(
                        "durability: denied",
                        () -> Reassignments.of(guest)
                                .start(Reassignments.of(guest)
                                        .plan(DurabilityPolicy.builder().build())),
                        () -> guest.admin().listPartitionReassignments().reassignments()),
                row(
                        "restart: denied",
                        () -> restart(guest),
                        () -> guest.admin().listPartitionReassignments().reassignments()),
                row(
                        "restart: unreachable",
                        () -> restart(away),
                        () -> away.admin().listPartitionReassignments().reassignments()));
    }

    @Test
    void aFailedLoginIsTheCause() {
        try (Admin admin = Admin.create(wrongLogin())) {
            Quorate stranger = Quorate.using(admin);
            assertCause(() -> stranger.topicOperations().create("orders"), () -> create(stranger, "orders", 1));
            assertCause(
                    () -> ConnectionDiagnosis.of(wrongLogin()).requireSuccess(), () -> describe(stranger, "orders"));
            assertStatus(502, stranger::observe);
        }
    }

    /** After the first call, the diagnosis knows of the failure before Kafka's client reports it. */
    @Test
    void aFailedLoginIsTheCauseOfLaterCallsAndEndsAWaitingStart() {
        try (Quorate stranger = Quorate.connect(wrongLogin())) {
            for (int call = 0; call < 3; call++) {
                assertStatus(
                        502,
                        () -> stranger.groupChanges().delete(List.of("busy")).requireSuccess());
                assertStatus(
                        502,
                        () -> stranger.topics()
                                .start(
                                        policy("orders", 2, 1),
                                        Mode.VALIDATE,
                                        StartUpPolicy.waitUpTo(Duration.ofMinutes(1)))
                                .close());
            }
        }
    }

    @Test
    void aMissingConsentHasItsOwnCause() {
        assertStatus(
                428,
                () -> root.topicDeletion()
                        .apply(root.topicDeletion().plan("orders"))
                        .requireSuccess());
        assertStatus(
                428,
                () -> root.recordDeletion()
                        .apply(root.recordDeletion().planPurge("orders"))
                        .requireSuccess());
        assertStatus(428, () -> set(root, "orders", "retention.ms", "1000"));
        assertStatus(
                428,
                () -> root.topics()
                        .apply(policy("orders", 3, 1), Mode.RECONCILE)
                        .requireSuccess());
        assertStatus(
                428,
                () -> root.topics()
                        .applyPlan(root.topicOperations().planPartitions("orders", 3))
                        .requireSuccess());
    }

    @Test
    void aRestoreWithoutConsentAsksForIt() {
        root.topicOperations()
                .create(new NewTopic("restored", 1, (short) 1).configs(Map.of("retention.ms", "3600000")));
        var backup = root.backup();
        set(root, "restored", "retention.ms", "-1");

        assertStatus(
                428,
                () -> root.restore()
                        .apply(root.restore().plan(backup, RestoreOptions.defaults()))
                        .requireSuccess());
    }

    @Test
    void aRefusalThatNoConsentLiftsIsABadRequest() {
        Reassignments moves = Reassignments.of(root);

        assertStatus(
                400,
                () -> root.topicDeletion()
                        .apply(root.topicDeletion().plan("__consumer_offsets"))
                        .requireSuccess());
        assertStatus(
                400,
                () -> root.records()
                        .first(RecordQuery.text("orders").fromOffset(99), 1)
                        .requireSuccess());
        assertStatus(
                400,
                () -> moves.start(
                        moves.plan(DurabilityPolicy.builder().controllers(1).build())));
    }

    @Test
    void theModeIsTheCauseUnlessAnotherIsMoreSpecific() {
        assertStatus(
                400,
                () -> root.topics()
                        .apply(policy("orders", 4, 1), Mode.CREATE_MISSING)
                        .requireSuccess());
        assertStatus(
                404,
                () -> root.topics().apply(policy("absent", 1, 1), Mode.VALIDATE).requireSuccess());
    }

    @Test
    void aStalePlanHasItsOwnCause() {
        root.topicOperations().create(new NewTopic("stale", 1, (short) 1));
        var deletion = root.topicDeletion().plan("stale");
        var growth = root.topicOperations().planPartitions("stale", 3, Risk.ORDERING);
        var config = root.configs().plan(ConfigUpdate.of(Configs.topic("stale")).set("retention.ms", "999999999"));
        set(root, "stale", "retention.ms", "888888888");
        root.topics()
                .applyPlan(root.topicOperations().planPartitions("stale", 2, Risk.ORDERING))
                .requireSuccess();
        root.records().send("stale", "k", "v").requireSuccess();

        assertStatus(
                412, () -> root.topicDeletion().apply(deletion, loss("stale")).requireSuccess());
        assertStatus(412, () -> root.topicDeletion().plan("stale").requireSameAs(deletion.toJson()));
        assertStatus(412, () -> root.topics().applyPlan(growth).requireSuccess());
        assertStatus(412, () -> root.configs().apply(config).requireSuccess());
    }

    @Test
    void aSecretThatTheBrokerQuotesIsNotInTheCause() {
        var update = ConfigUpdate.of(Configs.broker(1))
                .setUnchecked("plugin.token", "hunter2")
                .set("log.roll.ms", "hunter2");

        assertThatThrownBy(
                        () -> root.configs().apply(root.configs().plan(update)).requireSuccess())
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("[hidden]")
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void theSampleMapsKafkasErrors() {
        assertStatus(400, () -> set(root, "orders", "segment.ms", "0"));
        assertStatus(400, () -> root.topicOperations().create(new NewTopic("none", 0, (short) 1)));
        assertStatus(404, () -> root.groupChanges().delete(List.of("absent")).requireSuccess());
        assertStatus(403, () -> guest.topicOperations().create("mine"));
        assertStatus(404, () -> root.topicOperations().latestOffsets("absent"));
        assertStatus(409, () -> root.topicOperations().create("orders"));
        assertStatus(503, () -> away.observe());
    }

    private static DynamicTest row(String name, ThrowingCallable quorate, Supplier<Future<?>> admin) {
        return DynamicTest.dynamicTest(name, () -> assertCause(quorate, admin));
    }

    private static void assertCause(ThrowingCallable quorate, Supplier<Future<?>> admin) {
        Throwable expected = catchThrowable(() -> admin.get().get()).getCause();
        assertThatThrownBy(quorate)
                .isInstanceOf(KafkaOperationException.class)
                .hasCauseExactlyInstanceOf(Objects.requireNonNull(expected).getClass());
    }

    private static void assertStatus(int expected, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        KafkaOperationException.class,
                        e -> assertThat(status(e)).as("%s", e).isEqualTo(expected));
    }

    private static Map<String, Object> wrongLogin() {
        Map<String, Object> config = new HashMap<>(KAFKA.cluster().clientConfig());
        config.put("sasl.jaas.config", ScramLoginModule.class.getName() + " required username=guest password=wrong;");
        return config;
    }

    private static TopicConsent loss(String topic) {
        return new TopicConsent(topic, Risk.DATA_LOSS);
    }

    private static TopicPolicies policy(String topic, int partitions, int replicas) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic)
                        .partitions(partitions)
                        .replicationFactor(replicas)
                        .build())
                .build();
    }

    private static void set(Quorate as, String topic, String key, String value) {
        as.configs()
                .apply(as.configs().plan(ConfigUpdate.of(Configs.topic(topic)).set(key, value)))
                .requireSuccess();
    }

    private static ResetPlan reset(Quorate as, String group) {
        return as.groupChanges()
                .plan(ResetRequest.builder(group, new ResetTarget.Earliest()).build());
    }

    private static void move(Quorate as, String topic, int broker) {
        Reassignments moves = Reassignments.of(as);
        moves.start(moves.plan(ReassignmentGoal.explicitTarget(TargetReplicas.of(topic, 0, List.of(broker)))))
                .close();
    }

    private static void restart(Quorate as) {
        Upgrades upgrades = Upgrades.of(as, new TestClusterLifecycle(KAFKA.cluster()), new MemoryUpgradeJournal());
        upgrades.start(upgrades.plan(UpgradeRequest.restart().build())).close();
    }

    private static Future<?> create(Quorate as, String topic, int replicas) {
        return as.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) replicas)))
                .all();
    }

    private static Future<?> describe(Quorate as, String topic) {
        return as.admin().describeTopics(List.of(topic)).allTopicNames();
    }

    private static Future<?> alter(Quorate as, String topic, String key, String value) {
        var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        return as.admin()
                .incrementalAlterConfigs(Map.of(Configs.topic(topic), List.of(set)))
                .all();
    }

    private static Future<?> reassign(Quorate as, String topic, int broker) {
        var target = Optional.of(new NewPartitionReassignment(List.of(broker)));
        return as.admin()
                .alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                .all();
    }

    static int status(KafkaOperationException failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof AuthorizationException) return 403;
        if (cause instanceof AuthenticationException) return 502;
        if (cause instanceof UnknownTopicOrPartitionException) return 404;
        if (cause instanceof GroupIdNotFoundException) return 404;
        if (cause instanceof TopicExistsException || cause instanceof GroupNotEmptyException) return 409;
        if (cause instanceof OutdatedPlanException) return 412;
        if (cause instanceof ConsentRequiredException) return 428;
        if (cause instanceof RetriableException) return 503;
        return cause instanceof ApiException && !(cause instanceof UnknownServerException) ? 400 : 500;
    }
}

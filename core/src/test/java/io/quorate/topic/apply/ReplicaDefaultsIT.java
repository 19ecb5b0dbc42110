// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.cluster.Observed;
import io.quorate.config.ConfigPlan;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.TopicDefaultsReader;
import io.quorate.problem.Problem;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Broker 1 keeps records for 30 days, but only up to 1 GB. Broker 2 keeps them for 7 days, and limits no size. The application may not read
 * the configs of either. Whichever of them describes a topic, one of these defaults is therefore hidden.
 */
class ReplicaDefaultsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String WARNING = "the defaults of a broker of the topic could not be read";
    private static final String TWO_WEEKS = "1209600000";
    private static final String TWO_GIGABYTES = "2000000000";

    private static TestCluster cluster;
    private static Map<String, Object> application;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1)
                        .withProperty("log.retention.hours", "720")
                        .withProperty("log.retention.bytes", "1000000000"))
                .node(NodeSpec.broker(2))
                .security(Security.saslScram().overTls().withAuthorizer())
                .property("broker.session.timeout.ms", "60000")
                .start();
        cluster.admin()
                .createAcls(Stream.of(AclOperation.DESCRIBE, AclOperation.ALTER_CONFIGS)
                        .map(operation -> new AclBinding(
                                new ResourcePattern(ResourceType.TOPIC, "shop.", PatternType.PREFIXED),
                                new AccessControlEntry("User:shop", "*", operation, AclPermissionType.ALLOW)))
                        .toList())
                .all()
                .get();
        application = cluster.principal("shop");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aStartUpShortensNoBrokersRetentionWithoutConsent() throws Exception {
        create("shop.start", Map.of());
        TopicPolicies policies = declare(shorterOnOneBroker("shop.start"));
        try (Quorate quorate = Quorate.connect(application)) {
            assertThat(quorate.topics()
                            .ensure(policies, Mode.RECONCILE_SAFE, TIMEOUT)
                            .isSuccess())
                    .isFalse();
            assertThat(overrides("shop.start")).isEmpty();

            quorate.topics()
                    .ensure(policies, Mode.RECONCILE, TIMEOUT, new TopicConsent("shop.start", Risk.DATA_LOSS))
                    .requireSuccess();
        }
        Await.until(() -> assertThat(overrides("shop.start")).containsOnlyKeys("retention.ms", "retention.bytes"));
    }

    @Test
    void pinsThatEqualOneBrokersDefaultsNeedConsent() throws Exception {
        create("shop.pinned", Map.of());
        TopicPolicies policies = declare(TopicPolicy.named("shop.pinned")
                .retention(Duration.ofDays(7))
                .config("retention.bytes", "1000000000")
                .pinDefaults());
        try (Quorate quorate = Quorate.connect(application)) {
            TopicChanges plan = quorate.topics().plan(policies, Mode.RECONCILE);

            assertThat(plan.steps()).isEmpty();
            assertThat(plan.leftOut())
                    .hasSize(2)
                    .allMatch(one -> one.kind() == Problem.Kind.NEEDS_CONSENT
                            && one.reason().message().contains("DATA_LOSS"));
        }
    }

    @Test
    void aRetentionThatIsLongerOnEveryBrokerIsAppliedWithoutWarningOrFurtherFactOrOpenClient() throws Exception {
        create("shop.longer", Map.of());
        try (Quorate quorate = Quorate.connect(application)) {
            Set<Thread> before = clientThreads();
            TopicReport report = quorate.topics()
                    .observe(declare(TopicPolicy.named("shop.longer").retention(Duration.ofDays(60))));
            TopicChanges plan = quorate.topics().plan(report, Mode.RECONCILE_SAFE);

            assertThat(explainSafePlan(report)).doesNotContain(WARNING);
            assertThat(plan.facts().toString()).doesNotContain("default");
            quorate.topics().applyPlan(plan).requireSuccess();
            Await.until(() -> assertThat(clientThreads()).isSubsetOf(before));
        }
        Await.until(() -> assertThat(overrides("shop.longer")).containsEntry("retention.ms", "5184000000"));
    }

    @Test
    void noBrokerIsAskedWithoutAChangeThatCouldDeleteRecords() throws Exception {
        create("shop.same", Map.of("retention.ms", TWO_WEEKS));
        try (Quorate quorate = Quorate.connect(application)) {
            for (int days : List.of(14, 60)) {
                assertThat(quorate.topics()
                                .observe(declare(TopicPolicy.named("shop.same").retention(Duration.ofDays(days))))
                                .state()
                                .describedTopicDefaults())
                        .isEmpty();
            }
        }
    }

    @Test
    void morePartitionsNeedConsentToDataLossOnlyIfABrokerCompactsTheTopic() throws Exception {
        create("shop.grown", Map.of());
        try (Quorate quorate = Quorate.connect(application)) {
            TopicPolicies policies = declare(TopicPolicy.named("shop.grown").partitions(2));
            TopicConsent ordering = new TopicConsent("shop.grown", Risk.ORDERING);
            TopicConsent dataLoss = new TopicConsent("shop.grown", Risk.DATA_LOSS);
            for (String broker : List.of("1", "2")) {
                alterCleanupPolicy(broker, AlterConfigOp.OpType.SET, "compact");
                try {
                    assertThat(quorate.topics()
                                    .plan(policies, Mode.RECONCILE, ordering)
                                    .steps())
                            .as("broker %s compacts", broker)
                            .isEmpty();
                    assertThat(quorate.topics().observe(policies).describe()).contains("or consent to DATA_LOSS");
                    assertThat(quorate.topics()
                                    .plan(policies, Mode.RECONCILE, dataLoss)
                                    .steps())
                            .hasSize(1);
                } finally {
                    alterCleanupPolicy(broker, AlterConfigOp.OpType.DELETE, "delete");
                }
            }

            TopicReport report = quorate.topics().observe(policies);
            assertThat(report.state().describedTopicDefaults()).containsOnlyKeys(1, 2);
            assertThat(quorate.topics().plan(report, Mode.RECONCILE, ordering).steps())
                    .hasSize(1);
        }
    }

    @Test
    void aTicketIsVoidOnceOneBrokersDefaultMakesItDeleteRecords() throws Exception {
        create("shop.ticket", Map.of());
        TopicPolicies policies = declare(TopicPolicy.named("shop.ticket").retention(Duration.ofDays(60)));
        for (Map<String, Object> principal : List.<Map<String, Object>>of(application, cluster.clientConfig())) {
            try (Quorate quorate = Quorate.connect(principal)) {
                TopicChanges approved = quorate.topics().plan(policies, Mode.RECONCILE);
                assertThat(approved.steps()).hasSize(1);
                for (String broker : List.of("1", "2")) {
                    alterDefault(broker, new ConfigEntry("log.retention.ms", "-1"), AlterConfigOp.OpType.SET, "-1");
                    try {
                        TopicChanges now = quorate.topics().plan(policies, Mode.RECONCILE);
                        assertThatThrownBy(() -> now.requireSameAs(approved.toJson()))
                                .hasMessageContaining("shop.ticket");
                        assertThat(quorate.topics().applyPlan(approved).isSuccess())
                                .isFalse();
                        assertThat(overrides("shop.ticket")).isEmpty();
                    } finally {
                        alterDefault(
                                broker, new ConfigEntry("log.retention.ms", ""), AlterConfigOp.OpType.DELETE, null);
                    }
                }
            }
        }
    }

    @Test
    void aConfigChangeNeedsConsentForEitherBroker() throws Exception {
        create("shop.config", Map.of());
        ConfigUpdate update = ConfigUpdate.of(Configs.topic("shop.config"));
        try (Quorate quorate = Quorate.connect(application)) {
            assertThat(quorate.configs()
                            .plan(update.set("retention.ms", TWO_WEEKS))
                            .risks())
                    .containsExactly(Risk.DATA_LOSS);
            assertThat(quorate.configs()
                            .plan(update.set("retention.bytes", TWO_GIGABYTES))
                            .risks())
                    .containsExactly(Risk.DATA_LOSS);

            ConfigPlan longer = quorate.configs().plan(update.set("retention.ms", "5184000000"));
            assertThat(longer.risks()).isEmpty();
            assertThat(longer.describe()).doesNotContain(WARNING);
        }
    }

    @Test
    void aRestoreNeedsConsentForEitherBroker() throws Exception {
        create("shop.restored", Map.of("retention.ms", TWO_WEEKS, "retention.bytes", TWO_GIGABYTES));
        ClusterBackup backup;
        try (Quorate administrator = Quorate.connect(cluster.clientConfig())) {
            backup = administrator.backup();
        }
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "shop.restored"),
                        Stream.of("retention.ms", "retention.bytes")
                                .map(key -> new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE))
                                .toList()))
                .all()
                .get();
        awaitMetadata("shop.restored", 0);
        RestoreOptions options = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.CONFIGS))
                .only(Set.of("shop.restored"), Set.of())
                .build();
        try (Quorate quorate = Quorate.connect(application)) {
            RestorePlan plan = quorate.restore().plan(backup, options);

            assertThat(plan.writes()).isEmpty();
            assertThat(plan.describe()).contains("DATA_LOSS", "where the topic inherits");
        }
    }

    @Test
    void aRestoreAddsPartitionsWithoutConsentToDataLossOnlyIfNoBrokerCompactsTheTopic() throws Exception {
        String topic = "shop.regrown";
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, 2, (short) 2)))
                .all()
                .get();
        awaitMetadata(topic + " with two partitions", 0);
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            ClusterBackup backup = quorate.backup();
            cluster.admin().deleteTopics(List.of(topic)).all().get();
            create(topic, Map.of());
            RestoreOptions options = RestoreOptions.builder()
                    .sections(Set.of(RestoreSection.TOPICS))
                    .only(Set.of(topic), Set.of())
                    .consent("topic " + topic, Risk.ORDERING)
                    .build();
            RestoreOptions withConsent = options.toBuilder()
                    .consent("topic " + topic, Risk.ORDERING, Risk.DATA_LOSS)
                    .build();
            assertThat(quorate.restore().plan(backup, options).writes()).hasSize(1);

            for (String broker : List.of("1", "2")) {
                alterCleanupPolicy(broker, AlterConfigOp.OpType.SET, "compact");
                try {
                    RestorePlan plan = quorate.restore().plan(backup, options);
                    assertThat(plan.writes()).as("broker %s compacts", broker).isEmpty();
                    assertThat(plan.describe()).contains("it is compacted", "DATA_LOSS");
                    assertThat(quorate.restore().plan(backup, withConsent).writes())
                            .hasSize(1);
                } finally {
                    alterCleanupPolicy(broker, AlterConfigOp.OpType.DELETE, "delete");
                }
            }
        }
    }

    @Test
    void anApplicationsOwnClientKeepsTheWarning() throws Exception {
        create("shop.own", Map.of());
        try (Admin own = Admin.create(application)) {
            TopicReport report = Quorate.using(own)
                    .topics()
                    .observe(declare(TopicPolicy.named("shop.own").retention(Duration.ofDays(60))));

            assertThat(report.plan(Mode.RECONCILE_SAFE, Set.of()).steps()).hasSize(1);
            assertThat(explainSafePlan(report)).contains(WARNING);
        }
    }

    /** Each broker may describe the topic, and shows the change as a raise if it is broker 2, so the plans are repeated with new clients. */
    @Test
    void anApplicationsOwnClientNeedsConsentIfTheLeaderHoldsRecordsThatTheValueDeletes() throws Exception {
        String topic = "shop.old";
        create(topic, Map.of());

        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            long timestamp = System.currentTimeMillis() - Duration.ofDays(20).toMillis();
            producer.send(new ProducerRecord<>(topic, 0, timestamp, "key", "paid"))
                    .get();
        }
        // Without exact(), a start-up check tolerates the longer default that broker 1 shows.
        TopicPolicies shorter = declare(TopicPolicy.named(topic).exact().retention(Duration.ofDays(14)));
        TopicPolicies longer = declare(TopicPolicy.named(topic).retention(Duration.ofDays(60)));
        for (int attempt = 0; attempt < 6; attempt++) {
            try (Admin own = Admin.create(application);
                    Quorate quorate = Quorate.using(own)) {
                assertThat(quorate.topics()
                                .ensure(shorter, Mode.RECONCILE_SAFE, TIMEOUT)
                                .isSuccess())
                        .isFalse();
                assertThat(quorate.configs()
                                .plan(ConfigUpdate.of(Configs.topic(topic)).set("retention.ms", TWO_WEEKS))
                                .risks())
                        .containsExactly(Risk.DATA_LOSS);
                assertThat(quorate.topics().plan(longer, Mode.RECONCILE_SAFE).steps())
                        .hasSize(1);
                assertThat(quorate.topics()
                                .plan(shorter, Mode.RECONCILE, new TopicConsent(topic, Risk.DATA_LOSS))
                                .steps())
                        .hasSize(1);
            }
        }
        assertThat(overrides(topic)).isEmpty();
    }

    @Test
    void aStartUpWarnsOnlyIfItCouldNotLearnABrokersDefaults() throws Exception {
        create("shop.unasked", Map.of());
        create("shop.asked", Map.of());
        Duration longer = Duration.ofDays(60);
        try (Admin own = Admin.create(application);
                Quorate quorate = Quorate.connect(application)) {
            StartUpResult unasked = Quorate.using(own)
                    .topics()
                    .require(
                            declare(TopicPolicy.named("shop.unasked").retention(longer)), Mode.RECONCILE_SAFE, TIMEOUT);
            StartUpResult asked = quorate.topics()
                    .require(declare(TopicPolicy.named("shop.asked").retention(longer)), Mode.RECONCILE_SAFE, TIMEOUT);

            assertThat(unasked.describe()).contains(WARNING);
            assertThat(unasked.hasWarnings()).isTrue();
            assertThat(asked.hasWarnings()).isFalse();
        }
    }

    @Test
    void aStartUpWithAnAdministratorsOwnClientReadsTheBrokersConfigs() throws Exception {
        create("shop.administered", Map.of());
        try (Admin own = Admin.create(cluster.clientConfig())) {
            assertThat(Quorate.using(own)
                            .topics()
                            .ensure(declare(shorterOnOneBroker("shop.administered")), Mode.RECONCILE_SAFE, TIMEOUT)
                            .isSuccess())
                    .isFalse();
        }
        assertThat(overrides("shop.administered")).isEmpty();
    }

    @Test
    void aSilentBrokerGivesNoDefaultsAndLeavesNoClientOpen() throws Exception {
        create("shop.silent", Map.of());
        try (Quorate quorate = Quorate.connect(application)) {
            var state = quorate
                    .topics()
                    .observe(declare(TopicPolicy.named("shop.silent").retention(Duration.ofDays(60))))
                    .state()
                    .toBuilder()
                    .brokerConfigs(Observed.present(Map.of()))
                    .build();
            Set<Thread> before = clientThreads();
            cluster.pause(2);
            try {
                var defaults = new TopicDefaultsReader(new AdminCalls(quorate.admin(), TIMEOUT))
                        .readInto(state, List.of(state.topic("shop.silent").orElseThrow()))
                        .describedTopicDefaults();

                assertThat(defaults)
                        .hasEntrySatisfying(1, one -> assertThat(one.values()).containsKey("retention.ms"));
                assertThat(defaults)
                        .hasEntrySatisfying(2, one -> assertThat(one.values()).isEmpty());
                Await.until(() -> assertThat(clientThreads()).isSubsetOf(before));
                assertThat(explainSafePlan(
                                declare(TopicPolicy.named("shop.silent").retention(Duration.ofDays(60)))
                                        .validate(state.toBuilder()
                                                .describedTopicDefaults(defaults)
                                                .build())))
                        .contains(WARNING);
            } finally {
                cluster.resume(2);
            }
        }
    }

    /** The time is shorter only on broker 1, and the size only on broker 2. */
    private static TopicPolicy.Builder shorterOnOneBroker(String topic) {
        return TopicPolicy.named(topic).retention(Duration.ofDays(14)).config("retention.bytes", TWO_GIGABYTES);
    }

    private static void alterCleanupPolicy(String broker, AlterConfigOp.OpType operation, String result)
            throws Exception {
        alterDefault(broker, new ConfigEntry("log.cleanup.policy", result), operation, result);
    }

    private static void alterDefault(
            String broker, ConfigEntry config, AlterConfigOp.OpType operation, @Nullable String result)
            throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(config, operation))))
                .all()
                .get();
        Await.until(() -> assertThat(describe(resource))
                .anyMatch(entry -> entry.name().equals(config.name()) && Objects.equals(result, entry.value())));
    }

    private static String explainSafePlan(TopicReport report) {
        return report.plan(Mode.RECONCILE_SAFE, Set.of()).explain(report).describe();
    }

    private static TopicPolicies declare(TopicPolicy.Builder policy) {
        return TopicPolicies.builder().topic(policy.build()).build();
    }

    private static Set<Thread> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kafka-admin-client-thread | quorate-"))
                .collect(Collectors.toSet());
    }

    private static void create(String topic, Map<String, String> configs) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2))).configs(configs)))
                .all()
                .get();
        awaitMetadata(topic, configs.size());
    }

    /** Brokers apply metadata in order, so one that shows a later config of its own also knows the topic's. */
    private static void awaitMetadata(String topic, int overrideCount) throws Exception {
        String mark = String.valueOf(1_000_000 + Math.floorMod((topic + overrideCount).hashCode(), 1_000_000));
        for (String broker : List.of("1", "2")) {
            var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
            cluster.admin()
                    .incrementalAlterConfigs(Map.of(
                            resource,
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("max.connections", mark), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            Await.until(() -> assertThat(describe(resource))
                    .anyMatch(entry -> entry.name().equals("max.connections") && mark.equals(entry.value())));
        }
    }

    private static List<ConfigEntry> describe(ConfigResource resource) throws Exception {
        return cluster.admin().describeConfigs(List.of(resource)).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .toList();
    }

    private static Map<String, String> overrides(String topic) throws Exception {
        return describe(new ConfigResource(ConfigResource.Type.TOPIC, topic)).stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.TopicBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Observed;
import io.quorate.config.ConfigPlan;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.internal.poll.Poller;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each kind of change gets the same verdict from a declaration, from {@code configs()}, from a restore and from a restart. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SameGuardIT {
    private static TestCluster cluster;
    private static Quorate quorate;
    private static ClusterBackup empty;
    private static int topics;

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder().nodes(1).start();
        quorate = Quorate.using(cluster.admin());
        empty = quorate.backup();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** A cluster default reaches every topic, so these run first, with one topic at a time. */
    @Order(1)
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the topic has | topic key | broker key | new value | risks
            | retention.ms | log.retention.ms | 1000 | DATA_LOSS
            | retention.ms | log.retention.ms | 2592000000 |
            cleanup.policy=compact | retention.ms | log.retention.ms | 1000 |
            | cleanup.policy | log.cleanup.policy | compact | DATA_LOSS PRODUCER_BREAK
            | max.message.bytes | message.max.bytes | 1000 | PRODUCER_BREAK
            | max.message.bytes | message.max.bytes | 2000000 |
            | max.decompressed.message.bytes | max.decompressed.message.bytes | 1000 | PRODUCER_BREAK
            | segment.bytes | log.segment.bytes | 2097152 |
            retention.bytes=1500000 | segment.bytes | log.segment.bytes | 2097152 | DATA_LOSS
            | segment.ms | log.roll.ms | 3600000 |
            cleanup.policy=compact | segment.ms | log.roll.ms | 1000 |
            retention.bytes=1500000 | segment.ms | log.roll.ms | 3600000 | DATA_LOSS
            retention.bytes=1500000000 | segment.ms | log.roll.ms | 3600000 |
            retention.bytes=107374182400 | segment.bytes | log.segment.bytes | 536870912 |
            cleanup.policy=compact | min.cleanable.dirty.ratio | log.cleaner.min.cleanable.ratio | 0.1 |
            compression.type=zstd | compression.type | | producer |
            cleanup.policy=compact | max.compaction.lag.ms | log.cleaner.max.compaction.lag.ms | 1000 |
            cleanup.policy=compact,delete retention.bytes=1500000 | max.compaction.lag.ms | log.cleaner.max.compaction.lag.ms | 3600000 | DATA_LOSS
            cleanup.policy=compact,delete retention.bytes=1500000 | max.compaction.lag.ms | log.cleaner.max.compaction.lag.ms | 604800000 |
            cleanup.policy=compact,delete retention.bytes=1500000000 | max.compaction.lag.ms | log.cleaner.max.compaction.lag.ms | 3600000 |
            retention.bytes=1500000 | max.compaction.lag.ms | log.cleaner.max.compaction.lag.ms | 3600000 |
            | message.timestamp.type | log.message.timestamp.type | LogAppendTime | PRODUCER_BREAK
            message.timestamp.type=LogAppendTime | message.timestamp.type | | CreateTime | PRODUCER_BREAK
            | compression.type | compression.type | zstd | PRODUCER_BREAK
            | compression.type | compression.type | gzip |
            | min.insync.replicas | min.insync.replicas | 2 | AVAILABILITY
            | unclean.leader.election.enable | unclean.leader.election.enable | true | DURABILITY
            | flush.ms | log.flush.interval.ms | 1000 |
            """)
    void aTopicConfigHasOneVerdict(
            @Nullable String has, String key, @Nullable String brokerKey, String value, @Nullable String names)
            throws Exception {
        String topic = create(
                has == null
                        ? Map.of()
                        : Stream.of(has.split(" "))
                                .map(pair -> pair.split("=", 2))
                                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        try {
            Set<Risk> risks = risks(names);
            TopicReport report =
                    quorate.topics().observe(declared(TopicPolicy.named(topic).config(key, value)));
            assertThat(report.plan(Mode.RECONCILE_SAFE, Set.of()).steps()).hasSize(risks.isEmpty() ? 1 : 0);
            assertThat(report.plan(Mode.RECONCILE, consents(topic, risks.stream()))
                            .steps())
                    .hasSize(1);
            for (Risk withheld : risks) {
                Set<TopicConsent> others = consents(topic, risks.stream().filter(risk -> risk != withheld));
                assertThat(report.plan(Mode.RECONCILE, others).steps()).isEmpty();
            }
            assertVerdict(ConfigScope.TOPIC, topic, key, value, risks);
            if (brokerKey != null) {
                assertVerdict(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, brokerKey, value, risks);
                writeAnOldRecord(topic);
                assertVerdictOfARestart(brokerKey, value, risks);
            }
        } finally {
            cluster.admin().deleteTopics(List.of(topic)).all().get();
            awaitTopic(topic, false);
        }
    }

    @Order(2)
    @ParameterizedTest
    @CsvSource({
        "producer.id.expiration.ms, 60000, PRODUCER_BREAK",
        "producer.id.expiration.ms, 3600000,",
        "max.connections.per.ip, 10, AVAILABILITY",
        "max.connections.per.ip, 5000,",
        "log.cleaner.backoff.ms, 1000,",
        "some.future.config, 1,"
    })
    void aBrokerConfigHasOneVerdict(String key, String value, @Nullable String names) throws Exception {
        var _ = create(Map.of()); // a restore needs no consent on a cluster without topics
        assertVerdict(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, key, value, risks(names));
        assertVerdict(ConfigScope.BROKER, "1", key, value, risks(names));
        assertVerdictOfARestart(key, value, Set.of());
    }

    @Order(3)
    @Test
    void aPlanThatAddsPartitionsNamesTheGroupsThatMaySkipRecords() throws Exception {
        String topic = create(Map.of());
        commit("counter", topic);
        commit("bystander", create(Map.of()));

        TopicReport report =
                quorate.topics().observe(declared(TopicPolicy.named(topic).partitions(4)));
        TopicChanges changes = quorate.topics().plan(report, Mode.RECONCILE, new TopicConsent(topic, Risk.ORDERING));
        ClusterBackup larger = empty.toBuilder()
                .topics(Observed.present(
                        Map.of(topic, new TopicBackup(Uuid.ZERO_UUID, List.of(List.of(1), List.of(1))))))
                .build();

        assertThat(List.of(
                        report.describe(),
                        changes.describe(),
                        changes.explain(report).describe(),
                        quorate.topics().plan(report, Mode.RECONCILE).describe()))
                .allSatisfy(text -> assertThat(text)
                        .contains("auto.offset.reset=latest", "group counter")
                        .doesNotContain("bystander"));
        RestoreOptions growing = RestoreOptions.builder()
                .consent("topic " + topic, Risk.ORDERING)
                .build();
        assertThat(quorate.restore().plan(larger, growing).describe())
                .contains("group counter: resumes at the log start of " + topic + "-1")
                .doesNotContain("bystander");
        assertThat(quorate.topics().applyPlan(changes).isSuccess()).isTrue();
    }

    @Order(4)
    @Test
    void anApplicationThatTunesItsSegmentsStarts() throws Exception {
        String topic = create(Map.of("retention.bytes", "107374182400", "segment.bytes", "1073741824"));
        TopicPolicies tuned = declared(
                TopicPolicy.named(topic).exact().retentionBytes(100L << 30).config("segment.bytes", "536870912"));

        quorate.topics().require(tuned, Mode.RECONCILE_SAFE, Duration.ofSeconds(60));

        var described = cluster.admin().describeConfigs(List.of(Configs.topic(topic)));
        assertThat(described.all().get().values())
                .extracting(config -> config.get("segment.bytes").value())
                .containsExactly("536870912");
    }

    @Order(5)
    @ParameterizedTest
    @CsvSource({"6000000, DATA_LOSS", "-1,"})
    void droppingCompactionNeedsConsentOnlyUnderRetentionBySize(String limit, @Nullable String names) throws Exception {
        String topic = create(Map.of("cleanup.policy", "compact,delete", "retention.bytes", limit));
        TopicPolicy.Builder policy = TopicPolicy.named(topic).config("cleanup.policy", "delete");

        assertVerdict(ConfigScope.TOPIC, topic, "cleanup.policy", "delete", risks(names));
        assertThat(quorate.topics().apply(declared(policy), Mode.RECONCILE_SAFE).isSuccess())
                .isEqualTo(names == null);

        quorate.topics()
                .require(declared(policy.config("retention.bytes", "-1")), Mode.RECONCILE_SAFE, Duration.ofSeconds(60));
    }

    @Order(6)
    @Test
    @Tag("full")
    void droppingCompactionFromTheDefaultsNeedsConsentOnlyUnderRetentionBySize() {
        String key = "log.cleanup.policy";
        try (TestCluster compacting = TestCluster.builder()
                        .nodes(1)
                        .property(key, "compact,delete")
                        .start();
                Quorate client = Quorate.connect(compacting.clientConfig())) {
            for (boolean isLimited : List.of(false, true)) {
                String topic = isLimited ? "limited" : "unlimited";
                client.topics()
                        .require(
                                declared(TopicPolicy.named(topic)
                                        .partitions(1)
                                        .replicationFactor(1)
                                        .config("retention.bytes", isLimited ? "6000000" : "-1")),
                                Mode.CREATE_MISSING,
                                Duration.ofSeconds(60));
                client.records().send(topic, "quiet", "its only value").requireSuccess();
                Map<String, ConfigBackup> saved =
                        Map.of(ConfigScope.EVERY_BROKER, ConfigBackup.of(Map.of(key, "delete")));

                assertThat(client.configs()
                                .plan(ConfigUpdate.of(Configs.cluster()).set(key, "delete"))
                                .risks())
                        .isEqualTo(isLimited ? Set.of(Risk.DATA_LOSS) : Set.of());
                assertThat(client.restore()
                                .plan(
                                        empty.toBuilder()
                                                .configs(ConfigScope.BROKER, Observed.present(saved))
                                                .build(),
                                        RestoreOptions.defaults())
                                .steps(RestoreStep.Outcome.REFUSED))
                        .filteredOn(step -> step.toString().contains("the log may grow to retention.bytes"))
                        .hasSize(isLimited ? 1 : 0);
                UpgradePlan restart = Upgrades.of(
                                client, new TestClusterLifecycle(compacting), new MemoryUpgradeJournal())
                        .plan(UpgradeRequest.restart()
                                .policy(new RestartPolicy(
                                        SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                                .change(ConfigChange.setting(key, "delete"))
                                .build());
                assertThat(restart.preflight().blocking())
                        .as(restart.describe())
                        .map(PreflightFinding::check)
                        .isEqualTo(isLimited ? List.of(PreflightCheck.DATA_LOSS) : List.of());
            }
        }
    }

    private static void assertVerdict(ConfigScope scope, String name, String key, String value, Set<Risk> risks) {
        ConfigPlan plan =
                quorate.configs().plan(ConfigUpdate.of(scope.resource(name)).setUnchecked(key, value));
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.risks()).as(plan.describe()).isEqualTo(risks);

        Map<String, ConfigBackup> saved = new HashMap<>(Map.of(name, ConfigBackup.of(Map.of(key, value))));
        RestorePlan restore = quorate.restore()
                .plan(empty.toBuilder().configs(scope, Observed.present(saved)).build(), RestoreOptions.defaults());
        assertThat(restore.writes()).as(restore.describe()).hasSize(risks.isEmpty() ? 1 : 0);
        assertThat(restore.steps(RestoreStep.Outcome.REFUSED)).hasSize(risks.isEmpty() ? 0 : 1);
        plan.effects()
                .forEach(effect -> effect.risks()
                        .values()
                        .forEach(reason -> assertThat(restore.describe()).contains(reason)));
    }

    /** A restart needs consent only if a topic's records are the victim, and gives every other reason as a warning. */
    private static void assertVerdictOfARestart(String key, String value, Set<Risk> ofTopics) {
        UpgradePlan plan = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                .plan(UpgradeRequest.restart()
                        .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                        .change(ConfigChange.setting(key, value))
                        .build());
        if (key.equals("min.insync.replicas")) {
            assertThat(plan.describe()).as("ELR needs a cluster default").contains("the dynamic value " + key);
            return;
        }
        assertThat(plan.preflight().blocking())
                .as(plan.describe())
                .map(PreflightFinding::check)
                .isEqualTo(ofTopics.contains(Risk.DATA_LOSS) ? List.of(PreflightCheck.DATA_LOSS) : List.of());
        quorate.configs()
                .plan(ConfigUpdate.of(Configs.cluster()).setUnchecked(key, value))
                .effects()
                .forEach(effect -> effect.risks()
                        .values()
                        .forEach(reason -> assertThat(plan.describe()).contains(reason)));
    }

    private static void writeAnOldRecord(String topic) throws Exception {
        long time = Instant.now().minus(Duration.ofHours(1)).toEpochMilli();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, time, "key", "value")).get();
        }
    }

    private static Set<Risk> risks(@Nullable String names) {
        return names == null
                ? Set.of()
                : Stream.of(names.split(" ")).map(Risk::valueOf).collect(Collectors.toSet());
    }

    private static Set<TopicConsent> consents(String topic, Stream<Risk> risks) {
        return risks.map(risk -> new TopicConsent(topic, risk)).collect(Collectors.toSet());
    }

    private static TopicPolicies declared(TopicPolicy.Builder policy) {
        return TopicPolicies.builder().topic(policy.build()).build();
    }

    private static void commit(String group, String topic) throws Exception {
        cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    private static String create(Map<String, String> configs) throws Exception {
        String topic = "topic-" + ++topics;
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
        awaitTopic(topic, true);
        return topic;
    }

    private static void awaitTopic(String topic, boolean exists) {
        var listed = Poller.every(Duration.ofMillis(20), Time.system())
                .timeout(Duration.ofSeconds(30))
                .until(
                        "the list of topics",
                        () -> cluster.admin()
                                .listTopics()
                                .names()
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join(),
                        names -> names.contains(topic) == exists);
        assertThat(listed.last().contains(topic)).isEqualTo(exists);
    }
}

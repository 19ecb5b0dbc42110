// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.backup.plan.Placement;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.observe.Live;
import io.quorate.problem.Problem;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with an authorizer and SCRAM users for all; each test looks at names of its own, or puts back what it takes. */
@Tag("smoke")
@CanIgnoreReturnValue
class ClusterRestoreIT {
    private static final TopicPartition KEPT_0 = new TopicPartition("kept", 0);

    private static final Instant NOW = Time.system().now().minusSeconds(60).truncatedTo(ChronoUnit.MILLIS);

    private static TestCluster cluster;
    private static Live live;

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder()
                .nodes(2)
                .security(Security.saslScram().withAuthorizer())
                .start();
        live = new Live(cluster);
    }

    @AfterAll
    static void stop() {
        if (live != null) {
            live.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void whatWasWipedIsThereAgainAndTheNextExportIsTheSameDocument(@TempDir Path directory) throws Exception {
        cluster.principal("alice");
        fill();
        ClusterBackup before = exported(backup -> backup.isComplete() && isFilled(backup));
        assertThat(offset(before).commit().metadata()).isEqualTo("two were read");
        assertThat(offset(before).recordTime()).contains(NOW.plusMillis(2));
        assertThat(offset(before).log()).contains(new LogRange(0, 4));
        assertThat(before.access().scramUsers().value().orElseThrow()).containsKey("alice");
        Path file = directory.resolve("cluster.json");
        before.writeTo(file);
        ClusterBackup saved = ClusterBackup.readFrom(file);
        assertThat(saved).isEqualTo(before);

        wipe();
        exported(ClusterRestoreIT::isWiped);
        ClusterRestore restore = Quorate.using(live.admin()).restore();
        RestoreOptions asItWas = RestoreOptions.builder()
                .placement(Placement.AS_IN_BACKUP)
                .acceptAccessRisks()
                .build();
        RestorePlan plan = restore.plan(saved, asItWas);
        assertThat(exported(ClusterRestoreIT::isWiped).topics())
                .as("a plan writes nothing")
                .isNotEqualTo(saved.topics());
        RestoreResult result = restore.apply(plan);

        assertThat(result.describe()).contains("done: create topic wiped: 3 partitions");
        assertThat(result.isComplete()).as(result.describe()).isTrue();
        assertThat(plan.steps(RestoreStep.Outcome.REFUSED)).as(plan.describe()).isEmpty();
        ClusterBackup after = exported(backup -> comparable(backup).equals(comparable(saved)));
        assertThat(comparable(after)).isEqualTo(comparable(saved));
        assertThat(after.topics().value().orElseThrow().get("wiped")).isNotEqualTo(topic(saved, "wiped"));

        assertThat(restore.plan(saved, asItWas).writes()).isEmpty();
        assertThat(restore.apply(plan).steps())
                .isNotEmpty()
                .allSatisfy(step -> assertThat(step).isInstanceOf(RestoreStepResult.AlreadyDone.class));
    }

    @Test
    void aDenyItsAllowAndATighteningQuotaAreWrittenOnlyWithConsent() {
        Admin admin = live.admin();
        Live.get(admin.createTopics(List.of(new NewTopic("guarded", 1, (short) 1)))
                .all());
        var allow = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "guard", PatternType.PREFIXED),
                new AccessControlEntry("User:carol", "*", AclOperation.READ, AclPermissionType.ALLOW));
        var deny = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "guarded", PatternType.LITERAL),
                new AccessControlEntry("User:carol", "*", AclOperation.READ, AclPermissionType.DENY));
        var quota = new QuotaBackup(Map.of("user", Optional.of("carol")), Map.of("consumer_byte_rate", 1024.0));
        ClusterBackup saved = exported(
                        backup -> backup.topics().orElse(Map.of()).containsKey("guarded"))
                .toBuilder()
                .access(new AccessBackup(
                        Observed.present(List.of(allow, deny)),
                        Observed.present(List.of(quota)),
                        Observed.present(Map.of())))
                .build();
        RestoreOptions access = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.ACLS, RestoreSection.QUOTAS))
                .build();
        ClusterRestore restore = Quorate.using(admin).restore();
        try {
            RestoreResult refused = restore.apply(restore.plan(saved, access));
            assertThat(refused.isSuccess()).isFalse();
            assertThat(refused.steps()).isEmpty();
            assertThat(refused.plan().steps(RestoreStep.Outcome.REFUSED)).hasSize(3);

            restore.apply(restore.plan(
                            saved, access.toBuilder().acceptAccessRisks().build()))
                    .requireSuccess();
            exported(backup -> backup.access().acls().orElse(List.of()).containsAll(List.of(allow, deny))
                    && backup.access().quotas().orElse(List.of()).contains(quota));
        } finally {
            Live.get(
                    admin.deleteAcls(List.of(allow.toFilter(), deny.toFilter())).all());
            Live.get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            quota.kafkaEntity(), List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", null)))))
                    .all());
        }
    }

    @Test
    void restoringADeletedTopicLetsALockedOutUserInOnlyWithConsent() {
        Admin admin = live.admin();
        Map<String, Object> login = cluster.principal("leaver");
        live.topic("payroll", List.of(List.of(1)), Map.of());
        var grant = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "payroll", PatternType.LITERAL),
                new AccessControlEntry("User:leaver", "*", AclOperation.READ, AclPermissionType.ALLOW));
        // This is the backup from before the user's ACL and the topic were deleted.
        ClusterBackup saved = ofTopics(Map.of("mislaid", Map.of())).toBuilder()
                .access(new AccessBackup(
                        Observed.present(List.of(grant)), Observed.present(List.of()), Observed.present(Map.of())))
                .build();
        RestoreOptions options = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.TOPICS, RestoreSection.ACLS))
                .build();
        ClusterRestore restore = Quorate.using(admin).restore();
        try (Admin leaver = Admin.create(login)) {
            RestoreResult refused = restore.apply(restore.plan(saved, options));

            assertThat(refused.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.NEEDS_CONSENT);
            Live.until(() -> Live.get(admin.listTopics().names()), names -> names.contains("mislaid"));
            assertThat(Live.get(admin.describeAcls(grant.toFilter()).values())).isEmpty();
            assertThat(Live.get(leaver.listTopics().names())).isEmpty();

            RestoreOptions consenting = RestoreOptions.builder()
                    .sections(Set.of(RestoreSection.ACLS))
                    .consent(refused.plan().requiredConsents())
                    .build();
            restore.apply(restore.plan(saved, consenting)).requireSuccess();
            Live.until(() -> Live.get(leaver.listTopics().names()), names -> names.contains("payroll"));
        } finally {
            Live.get(admin.deleteAcls(List.of(grant.toFilter())).all());
        }
    }

    @Test
    void whoMaySeeNothingIsDeniedAndNotShownAnEmptyCluster() {
        live.topic("hidden", List.of(List.of(1)), Map.of());
        try (Admin nobody = Admin.create(cluster.principal("nobody"))) {
            ClusterBackup denied = Quorate.using(nobody).backup();

            assertThat(denied.clusterId()).isEqualTo(cluster.clusterId());
            assertDenied(denied.topics());
            assertDenied(denied.groups());
            for (ConfigScope scope : ConfigScope.values()) {
                assertDenied(denied.configs(scope));
            }
            assertDenied(denied.access().acls());
            assertDenied(denied.access().quotas());
            assertDenied(denied.access().scramUsers());
        }
    }

    @Test
    void whoMaySeeSomeIsToldThatItIsNotAll() {
        Map<String, Object> some = cluster.principal("some");
        live.topic("shown", List.of(List.of(1)), Map.of());
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "shown", PatternType.LITERAL),
                new AccessControlEntry("User:some", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
        Live.get(live.admin().createAcls(List.of(acl)).all());
        try (Admin admin = Admin.create(some)) {
            ClusterBackup seen = exported(
                    Quorate.using(admin), backup -> backup.topics().value().isPresent());

            assertThat(seen.topics().value().orElseThrow()).containsOnlyKeys("shown");
            assertThat(seen.topics().gaps()).extracting(Gap::category).containsExactly(Gap.Category.DENIED);
            assertDenied(seen.configs(ConfigScope.TOPIC));
        } finally {
            Live.get(live.admin().deleteAcls(List.of(acl.toFilter())).all());
        }
    }

    @Test
    void aPlanThatDoesNotFitAnyMoreIsRefusedAndNothingIsWritten() {
        ClusterRestore restore = Quorate.using(live.admin()).restore();
        ClusterBackup two = ofTopics(Map.of("late", Map.of(), "later", Map.of()));
        RestorePlan plan = restore.plan(two, topicsOnly());
        assertThat(plan.writes()).hasSize(2);
        live.topic("late", List.of(List.of(1), List.of(2)), Map.of());

        RestoreResult result = restore.apply(plan);

        assertThat(result.isComplete()).isFalse();
        assertThat(result.outdated())
                .singleElement()
                .asString()
                .contains("planned to create topic late", "expected 1 partition, found 2");
        assertThat(result.steps()).allSatisfy(step -> assertThat(step).isInstanceOf(RestoreStepResult.NotTried.class));
        assertThat(Live.get(live.admin().listTopics().names())).doesNotContain("later");
    }

    @Test
    void ifTheBrokersRefuseOneStepNothingIsWritten() {
        ClusterRestore restore = Quorate.using(live.admin()).restore();
        RestorePlan plan =
                restore.plan(ofTopics(Map.of("good", Map.of(), "bad", Map.of("retention.ms", "long"))), topicsOnly());

        RestoreResult result = restore.apply(plan);

        assertThat(result.steps())
                .hasSize(2)
                .anySatisfy(step -> assertThat(step.describe()).startsWith("not attempted: create topic good"))
                .anySatisfy(step -> assertThat(step.describe())
                        .startsWith("failed: create topic bad")
                        .contains("long"));
        assertThat(Live.get(live.admin().listTopics().names())).doesNotContain("good", "bad");
    }

    @Test
    void aStoppedGroupReadsAllOfItsRestoredTopicAndWhatHasNotExpiredInAnother() {
        Admin admin = live.admin();
        var deleted = new TopicPartition("deleted", 0);
        var purged = new TopicPartition("purged", 0);
        var added = new TopicPartition("purged", 1);
        live.topic("deleted", List.of(List.of(1)), Map.of());
        live.topic("purged", List.of(List.of(2)), Map.of());
        send(deleted, 2);
        send(purged, 6);
        var two = new OffsetAndMetadata(2);
        Live.get(admin.alterConsumerGroupOffsets("resuming", Map.of(deleted, two, purged, two))
                .all());
        ClusterBackup backup = exported(
                seen -> seen.isComplete() && seen.groups().orElse(Map.of()).containsKey("resuming"));
        Live.get(admin.deleteTopics(List.of("deleted")).all());
        Live.get(admin.deleteRecords(Map.of(purged, RecordsToDelete.beforeOffset(4)))
                .all());
        Live.get(admin.createPartitions(Map.of("purged", NewPartitions.increaseTo(2)))
                .all());
        exported(seen -> seen.isComplete()
                && !seen.topics().orElseThrow().containsKey("deleted")
                && topic(seen, "purged").replicas().size() == 2);
        send(added, 1);
        ClusterRestore restore = Quorate.using(admin).restore();

        RestorePlan plan = restore.plan(
                backup,
                RestoreOptions.builder()
                        .only(Set.of("deleted", "purged"), Set.of())
                        .build());
        RestoreResult result = restore.apply(plan);

        result.requireSuccess();
        assertThat(result.describe()).contains("purged-0 (offsets 2 to 3 have expired)");
        assertThat(restore.apply(plan).changed()).isEqualTo(OperationResult.Changed.NOTHING);
        send(deleted, 3);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", "resuming");
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(deleted, purged, added));
            assertThat(Stream.of(deleted, purged, added).map(consumer::position))
                    .containsExactly(0L, 4L, 0L);
        } finally {
            Live.get(admin.deleteConsumerGroups(List.of("resuming")).all());
        }
    }

    @Test
    void aPrincipalThatMayNotMoveAStoppedReaderCreatesItsTopicOnlyWithConsent() {
        Admin admin = live.admin();
        live.topic("unmoved", List.of(List.of(1)), Map.of());
        live.topic("other", List.of(List.of(1)), Map.of());
        var zero = new OffsetAndMetadata(0);
        Live.get(admin.alterConsumerGroupOffsets(
                        "unmoved", Map.of(new TopicPartition("unmoved", 0), zero, new TopicPartition("other", 0), zero))
                .all());
        List<AclBinding> acls = List.of(
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                        new AccessControlEntry("User:creator", "*", AclOperation.ALL, AclPermissionType.ALLOW)),
                new AclBinding(
                        new ResourcePattern(ResourceType.GROUP, "*", PatternType.LITERAL),
                        new AccessControlEntry("User:creator", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW)));
        Live.get(admin.createAcls(acls).all());
        try (Admin creator = Admin.create(cluster.principal("creator"))) {
            ClusterBackup backup = exported(seen -> seen.isComplete()
                    && seen.groups().orElse(Map.of()).containsKey("unmoved")
                    && seen.access().acls().orElse(List.of()).containsAll(acls));
            Live.get(admin.deleteTopics(List.of("unmoved")).all());
            exported(seen -> seen.isComplete() && !seen.topics().orElseThrow().containsKey("unmoved"));
            ClusterRestore restore = Quorate.using(creator).restore();
            RestoreOptions.Builder options = topicsOnly().toBuilder().only(Set.of("unmoved"), Set.of());

            RestorePlan refused = restore.plan(backup, options.build());

            assertThat(refused.requiredConsents()).map(Consent::text).containsExactly("topic unmoved=SKIPPED_RECORDS");
            restore.apply(restore.plan(
                            backup, options.consent(refused.requiredConsents()).build()))
                    .requireSuccess();
            Live.until(
                    () -> Live.get(admin.listTopics().names()),
                    names -> names.contains("unmoved"),
                    Live.LONG_ENOUGH,
                    Object::toString);
        } finally {
            Live.get(admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                    .all());
            Live.get(admin.deleteConsumerGroups(List.of("unmoved")).all());
        }
    }

    private static void send(TopicPartition partition, int records) {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int sent = 0; sent < records; sent++) {
                Live.get(producer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), new byte[0], new byte[1])));
            }
        }
    }

    private static RestoreOptions topicsOnly() {
        return RestoreOptions.builder().sections(Set.of(RestoreSection.TOPICS)).build();
    }

    private static ClusterBackup ofTopics(Map<String, Map<String, String>> configs) {
        Map<String, TopicBackup> topics = new HashMap<>();
        Map<String, ConfigBackup> set = new HashMap<>();
        configs.forEach((name, values) -> {
            topics.put(name, new TopicBackup(Uuid.randomUuid(), List.of(List.of(1))));
            set.put(name, ConfigBackup.of(values));
        });
        return ClusterBackup.builder("elsewhere", NOW)
                .topics(Observed.present(topics))
                .configs(ConfigScope.TOPIC, Observed.present(set))
                .build();
    }

    private static void assertDenied(Observed<?> section) {
        assertThat(section.value()).isEmpty();
        assertThat(section.gaps()).extracting(Gap::category).containsExactly(Gap.Category.DENIED);
    }

    private static void fill() throws Exception {
        live.topic("wiped", List.of(List.of(1, 2), List.of(2, 1), List.of(2, 1)), Map.of("retention.ms", "86400000"));
        live.topic("kept", List.of(List.of(1)), Map.of("cleanup.policy", "delete"));
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 4; i++) {
                long at = NOW.plusMillis(i).toEpochMilli();
                producer.send(new ProducerRecord<>("kept", 0, at, new byte[0], new byte[10]))
                        .get();
            }
        }
        Live.get(live.admin()
                .alterConsumerGroupOffsets(
                        "reader", Map.of(KEPT_0, new OffsetAndMetadata(2, Optional.of(0), "two were read")))
                .all());
        Live.get(live.admin()
                .alterShareGroupOffsets("shared", Map.of(KEPT_0, 1L))
                .all());
        alter(AlterConfigOp.OpType.SET);
        Live.get(live.admin()
                .createAcls(List.of(acl("orders", AclPermissionType.ALLOW), acl("secret", AclPermissionType.DENY)))
                .all());
        quota(1_000_000.0);
    }

    private static void alter(AlterConfigOp.OpType operation) {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(new AlterConfigOp(new ConfigEntry("log.cleaner.backoff.ms", "20000"), operation)),
                new ConfigResource(ConfigResource.Type.BROKER, "2"),
                List.of(new AlterConfigOp(new ConfigEntry("num.network.threads", "4"), operation)),
                new ConfigResource(ConfigResource.Type.GROUP, "reader"),
                List.of(new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "50000"), operation)),
                // A backup uses this name for the defaults of all brokers too.
                new ConfigResource(ConfigResource.Type.GROUP, "<default>"),
                List.of(new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "55000"), operation)),
                new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "slow"),
                List.of(new AlterConfigOp(new ConfigEntry("interval.ms", "600000"), operation)));
        Live.get(live.admin().incrementalAlterConfigs(changes).all());
    }

    private static AclBinding acl(String topic, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.PREFIXED),
                new AccessControlEntry("User:alice", "*", AclOperation.READ, permission));
    }

    private static void quota(@org.jspecify.annotations.Nullable Double limit) {
        ClientQuotaAlteration.Op change = new ClientQuotaAlteration.Op("producer_byte_rate", limit);
        // The default of all users, and a user whose name is what Kafka's tools print for that.
        List<ClientQuotaAlteration> changes = Stream.of("alice", null, "<default>")
                .map(user -> new ClientQuotaEntity(Collections.singletonMap("user", user)))
                .map(entity -> new ClientQuotaAlteration(entity, List.of(change)))
                .toList();
        Live.get(live.admin().alterClientQuotas(changes).all());
    }

    private static void wipe() {
        Live.get(live.admin().deleteTopics(List.of("wiped")).all());
        Quorate.using(live.admin())
                .groupChanges()
                .delete(List.of("reader", "shared"))
                .requireSuccess();
        alter(AlterConfigOp.OpType.DELETE);
        Live.get(live.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all());
        quota(null);
    }

    private static boolean isFilled(ClusterBackup backup) {
        return backup.topics().orElse(Map.of()).keySet().containsAll(Set.of("wiped", "kept"))
                && backup.groups().orElse(Map.of()).keySet().containsAll(Set.of("reader", "shared"))
                && backup.configs(ConfigScope.BROKER).orElse(Map.of()).keySet().containsAll(Set.of("<default>", "2"))
                && backup.configs(ConfigScope.GROUP)
                        .orElse(Map.of())
                        .keySet()
                        .containsAll(Set.of("reader", "<default>"))
                && backup.configs(ConfigScope.CLIENT_METRICS).orElse(Map.of()).containsKey("slow")
                && backup.access().acls().orElse(List.of()).size() == 2
                && backup.access().quotas().orElse(List.of()).size() == 3;
    }

    private static boolean isWiped(ClusterBackup backup) {
        return backup.isComplete()
                && !backup.topics().orElse(Map.of()).containsKey("wiped")
                && !backup.groups().orElse(Map.of()).containsKey("reader")
                && backup.configs(ConfigScope.BROKER).orElse(Map.of()).values().stream()
                        .noneMatch(set -> set.values().containsKey("log.cleaner.backoff.ms")
                                || set.values().containsKey("num.network.threads"))
                && backup.configs(ConfigScope.GROUP).orElse(Map.of()).isEmpty()
                && backup.configs(ConfigScope.CLIENT_METRICS).orElse(Map.of()).isEmpty()
                && backup.access().acls().orElse(List.of()).isEmpty()
                && backup.access().quotas().orElse(List.of()).isEmpty();
    }

    /** Ids of topics are new; when it was seen is another time. */
    private static ClusterBackup comparable(ClusterBackup backup) {
        Map<String, TopicBackup> topics = new HashMap<>();
        backup.topics()
                .orElse(Map.of())
                .forEach((name, topic) -> topics.put(name, new TopicBackup(Uuid.ZERO_UUID, topic.replicas())));
        return ClusterBackup.builder(backup.clusterId(), NOW)
                .features(backup.features())
                .racks(backup.racks())
                .topics(Observed.of(topics, backup.topics().gaps()))
                .configs(ConfigScope.TOPIC, backup.configs(ConfigScope.TOPIC))
                .configs(ConfigScope.BROKER, backup.configs(ConfigScope.BROKER))
                .configs(ConfigScope.GROUP, backup.configs(ConfigScope.GROUP))
                .configs(ConfigScope.CLIENT_METRICS, backup.configs(ConfigScope.CLIENT_METRICS))
                .groups(backup.groups())
                .access(backup.access())
                .build();
    }

    private static OffsetBackup offset(ClusterBackup backup) {
        GroupBackup reader =
                Objects.requireNonNull(backup.groups().value().orElseThrow().get("reader"));
        return Objects.requireNonNull(reader.offsets().value().orElseThrow().get(KEPT_0));
    }

    private static TopicBackup topic(ClusterBackup backup, String name) {
        return Objects.requireNonNull(backup.topics().value().orElseThrow().get(name));
    }

    private static ClusterBackup exported(Predicate<ClusterBackup> settled) {
        return exported(Quorate.using(live.admin()), settled);
    }

    /** Each call may reach another broker, and some lag: looks until it was so three times in a row. */
    private static ClusterBackup exported(Quorate quorate, Predicate<ClusterBackup> settled) {
        int[] inARow = {0};
        Predicate<ClusterBackup> thrice = seen -> {
            inARow[0] = settled.test(seen) ? inARow[0] + 1 : 0;
            return inARow[0] == 3;
        };
        return Live.until(
                quorate::backup,
                thrice,
                Live.LONG_ENOUGH,
                seen -> seen.topics() + "; " + seen.groups() + "; " + seen.access() + "; "
                        + Arrays.stream(ConfigScope.values()).map(seen::configs).toList());
    }
}

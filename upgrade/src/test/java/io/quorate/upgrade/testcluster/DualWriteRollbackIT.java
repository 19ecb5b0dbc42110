// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandZooKeeper;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.plan.internal.ZooKeeperTexts;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Kafka drops changes that it fails to write to ZooKeeper. Plain clients must still see them after a rollback. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class DualWriteRollbackIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final ConfigResource DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final List<String> TOPICS = List.of("orders", "grown", "recreated", "deleted");

    private TestCluster cluster;
    private Quorate quorate;
    private Admin admin;
    private Upgrades upgrades;
    private TestClusterLifecycle nodes;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.builder()
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .security(Security.saslScram().withAuthorizer())
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .start();
        admin = cluster.admin();
        quorate = Quorate.connect(cluster.clientConfig());
        nodes = new TestClusterLifecycle(cluster);

        upgrades = Upgrades.of(quorate, nodes, new MemoryUpgradeJournal())
                .canarySoak(Duration.ZERO)
                .nodeTimeout(Duration.ofMinutes(2))
                .gateTimeout(Duration.ofMinutes(2));
        for (String topic : TOPICS) {
            create(topic, 2);
        }
        grant("early");
        grant("late");
    }

    @AfterEach
    void stop() {
        try {
            quorate.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void keepsWhatWasChangedInDualWrite() throws Exception {
        long zooKeeper = zooKeeperPid();
        assertTheShellTellsAHiddenZnodeFromAMissingOne();
        ZooKeeperMigration migration = new TestClusterMigration(cluster, nodes, 1).using(upgrades);
        MigrationPlan plan = migration.plan();
        migration.start(plan).await(LIMIT).requireSuccess();
        revoke("early");
        grant("healthy");
        create("healthy", 2);

        denyWrites();
        changeTopics();
        set(DEFAULTS, "log.retention.ms", "999999999");

        signal("STOP", zooKeeper);
        try {
            create("silent", 2);
            revoke("late");
            grant("silent");
            Time.system().sleep(Duration.ofSeconds(30)); // the outage, which outlasts the controller's session
        } finally {
            signal("CONT", zooKeeper);
        }
        Map<String, Object> expected = metadata();
        setAcls("cdrwa");

        ConfigResource subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "telemetry");
        set(subscription, "interval.ms", "60000");
        assertThat(migration.rollBack(plan).await(LIMIT).describe()).contains("BLOCKED", "Delete telemetry");
        admin.incrementalAlterConfigs(Map.of(
                        subscription,
                        List.of(new AlterConfigOp(new ConfigEntry("interval.ms", ""), AlterConfigOp.OpType.DELETE))))
                .all()
                .get();

        var processes = cluster.nodes().stream().map(node -> node.pid()).toList();
        UpgradeResult blocked = migration.rollBack(plan).await(LIMIT);
        assertThat(cluster.nodes().stream().map(node -> node.pid()).toList()).isEqualTo(processes);
        repair(
                blocked,
                "Topic recreated has id",
                "Topic grown lacks partitions 2",
                "retention.ms of topic orders is -1");

        UpgradeResult back = migration.rollBack(plan).await(LIMIT);
        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(metadata()).isEqualTo(expected);
        assertEveryPartitionTakesWrites();
        assertThat(back.describe()).doesNotContain("not compared with KRaft");
    }

    @Test
    void keepsARetentionThatWasRaisedInTheFiles() throws Exception {
        ZooKeeperMigration migration = new TestClusterMigration(cluster, nodes, 1).using(upgrades);
        MigrationPlan plan = migration.plan();
        migration.start(plan).await(LIMIT).requireSuccess();
        for (int broker : List.of(1, 2)) {
            cluster.configure(broker, Map.of("log.retention.hours", "720"), Set.of());
        }
        // The edit of broker 2 stays pending.
        cluster.stop(1);
        cluster.start(1);

        UpgradeResult back = migration.rollBack(plan).await(LIMIT);

        assertThat(back.describe()).contains("ROLLED_BACK", "but with these changes: set log.retention.hours=720");
        for (String id : List.of("1", "2")) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, id);
            assertThat(admin.describeConfigs(List.of(broker)).all().get().values())
                    .extracting(config -> config.get("log.retention.hours").value())
                    .containsExactly("720");
        }
    }

    @Test
    void bringsNoSuperUserBackWhoWasRemovedInDualWrite() throws Exception {
        String users = cluster.properties(1).getOrDefault("super.users", "");
        Map<String, Object> former = cluster.principal("former");
        List.of(1, 2)
                .forEach(broker -> cluster.configure(broker, Map.of("super.users", users + ";User:former"), Set.of()));
        Map<String, String> editsOfCopies = new HashMap<>();
        var hosts = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    Object result = method.invoke(nodes, arguments);
                    if (method.getName().equals("restoreSettings")) {
                        cluster.configure((int) arguments[1], editsOfCopies, Set.of());
                    }
                    return result;
                });
        ZooKeeperMigration migration = new TestClusterMigration(cluster, hosts, 1)
                .using(Upgrades.of(quorate, hosts, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO));
        MigrationPlan plan = migration.plan();
        migration.start(plan).await(LIMIT).requireSuccess();
        List.of(1, 2).forEach(broker -> cluster.configure(broker, Map.of("super.users", users), Set.of()));

        assertThat(migration.rollBack(plan).await(LIMIT).describe())
                .contains("BLOCKED", "an edit of super.users,", "both saved configurations");
        editsOfCopies.put("super.users", users);
        MigrationRequest.Builder overridden = MigrationRequest.to(plan.request().controllers())
                .listener(plan.request().listener(), plan.request().protocol())
                .policy(plan.request().policy())
                .override(PreflightCheck.NEXT_START, "the copies have the edit");
        plan.request().controllerSettings().forEach(overridden::controllerSetting);
        plan.request().brokerSettings().forEach(overridden::brokerSetting);
        plan.request().overrides().forEach(overridden::override);
        migration
                .rollBack(MigrationPlan.of(migration.plan().survey(), overridden.build()))
                .await(LIMIT)
                .requireSuccess();

        try (Admin removed = Admin.create(former)) {
            assertThat(removed.listTopics().names().get()).isEmpty();
        }
        assertEveryPartitionTakesWrites();
    }

    @Test
    void findsWhatBrokersInMigrationModeMissedWithAControllerDown() throws Exception {
        TestClusterMigration rehearsal = new TestClusterMigration(cluster, nodes, 3);
        CompletableFuture<UpgradeExecution> run = new CompletableFuture<>();
        ZooKeeperMigration migration = rehearsal.using(upgrades.listener(event -> {
            if (event.describe().contains(MigrationStep.ENTER_KRAFT.describe())) {
                run.join().abort();
            }
        }));
        MigrationPlan plan = migration.plan();
        run.complete(migration.start(plan));
        UpgradeResult aborted = run.join().await(LIMIT);
        assertThat(aborted.outcome()).as(aborted.describe()).isEqualTo(Outcome.ABORTED);
        assertThat(rehearsal.phaseByAdmin()).isEqualTo(MigrationPhase.COPIED);
        cluster.stop(follower());
        denyWrites();
        changeTopics();
        revoke("early");
        setAcls("cdrwa");

        repair(migration.rollBack(plan).await(LIMIT), "Topic grown lacks partitions 2");
        migration.rollBack(plan).await(LIMIT).requireSuccess();

        assertThat(metadata())
                .containsEntry("orders retention.ms", "-1")
                .containsEntry("recreated retention.ms", "888888888")
                .containsEntry("grown partitions", 4)
                .doesNotContainKey("deleted id");
        assertThat(metadata().toString()).doesNotContain("early");
        assertEveryPartitionTakesWrites();
    }

    private void assertTheShellTellsAHiddenZnodeFromAMissingOne() throws Exception {
        StateZnodes.run(cluster, List.of("create /hidden {} world:anyone:a"));

        assertThat(CommandZooKeeper.of(TestClusterMigration.shell(cluster).toArray(String[]::new))
                        .readAll(Set.of("/hidden", "/missing", "/config")))
                .isEqualTo(Map.of("/missing", Optional.empty(), "/config", Optional.of("")));
    }

    /** Stopping the leader would start a sync. */
    private int follower() {
        String active = CommandZooKeeper.of(TestClusterMigration.shell(cluster).toArray(String[]::new))
                .read(ZooKeeperNodes.Place.CONTROLLER)
                .orElseThrow();
        return ZooKeeperTexts.controller(active).orElseThrow() == 101 ? 102 : 101;
    }

    private void repair(UpgradeResult blocked, String... differences) throws Exception {

        assertThat(blocked.describe()).contains("BLOCKED").contains(differences);
        StateZnodes.run(
                cluster,
                RunProblem.sentencesOf(blocked.problems()).stream()
                        .filter(reason -> reason.matches("(create|deleteall) /.*"))
                        .toList());
    }

    /** Which writes an outage drops is chance. Each checks the version of this znode, so all fail while it is unreadable. */
    private void denyWrites() throws Exception {
        setAcls("a");
    }

    private void setAcls(String permissions) throws Exception {
        StateZnodes.run(cluster, List.of("setAcl /migration world:anyone:" + permissions));
    }

    private void changeTopics() throws Exception {
        admin.deleteTopics(List.of("recreated", "deleted")).all().get();
        create("recreated", 2);
        admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(4)))
                .all()
                .get();
        set(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), "retention.ms", "-1");
    }

    private void create(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 2)
                        .configs(Map.of("retention.ms", "888888888", "cleanup.policy", "compact, delete"))))
                .all()
                .get();
    }

    private void set(ConfigResource resource, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private void grant(String name) throws Exception {
        admin.createAcls(List.of(acl(name))).all().get();
        quota(name, 1024.0);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                .all()
                .get();
    }

    private void revoke(String name) throws Exception {
        admin.deleteAcls(List.of(acl(name).toFilter())).all().get();
        quota(name, null);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(name, ScramMechanism.SCRAM_SHA_256)))
                .all()
                .get();
    }

    private static AclBinding acl(String name) {
        return new AclBinding(
                new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + name, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private void quota(String client, @Nullable Double rate) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("client-id", client)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate)))))
                .all()
                .get();
    }

    private Collection<TopicDescription> topics() throws Exception {
        return admin.describeTopics(admin.listTopics().names().get().stream()
                        .filter(name -> !name.contains("quorate"))
                        .toList())
                .allTopicNames()
                .get()
                .values();
    }

    private Map<String, Object> metadata() throws Exception {
        Map<String, Object> all = new TreeMap<>();
        List<ConfigResource> resources = new ArrayList<>(List.of(DEFAULTS));
        for (TopicDescription topic : topics()) {
            all.put(topic.name() + " id", topic.topicId());
            all.put(topic.name() + " partitions", topic.partitions().size());
            resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        }
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> config.entries().stream()
                        .filter(entry -> entry.source().name().startsWith("DYNAMIC"))
                        .forEach(entry -> all.put(resource.name() + " " + entry.name(), entry.value())));
        all.put(
                "ACLs",
                Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
        all.put(
                "quotas",
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
        all.put("users", Set.copyOf(admin.describeUserScramCredentials().users().get()));
        return all;
    }

    private void assertEveryPartitionTakesWrites() throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (TopicDescription topic : topics()) {
                for (var partition : topic.partitions()) {
                    assertThat(producer.send(new ProducerRecord<>(topic.name(), partition.partition(), "key", "a book"))
                                    .get()
                                    .offset())
                            .isZero();
                }
            }
        }
    }

    /** The testkit cannot pause ZooKeeper. Its process is the child that runs in this cluster's directory. */
    private long zooKeeperPid() throws IOException {
        File directory = cluster.directory().resolve("zookeeper").toFile().getCanonicalFile();
        for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
            if (child.info().command().orElse("").endsWith("java")
                    && new File("/proc/" + child.pid() + "/cwd")
                            .getCanonicalFile()
                            .equals(directory)) {
                return child.pid();
            }
        }
        throw new AssertionError("No process runs in " + directory);
    }

    private static void signal(String name, long pid) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }
}

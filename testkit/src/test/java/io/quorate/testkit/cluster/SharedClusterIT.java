// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.internal.shared.SharedClusters;
import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.security.Security;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that are shared among these tests alone; they end when the directory with their states is deleted. */
@Tag("full")
class SharedClusterIT {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "readers");

    @TempDir
    static Path registry;

    private static TestCluster take(TestClusterBuilder builder) {
        return take(builder, registry, Duration.ofMinutes(5));
    }

    private static TestCluster take(TestClusterBuilder builder, Path registry, Duration kept) {
        return new SharedClusters(QuorateCache.in(registry), kept)
                .take(builder.spec(), builder.settings(QuorateCache.ofUser(), builder.spec()));
    }

    private static List<OptionalLong> processes(TestCluster cluster) {
        return cluster.nodes().stream().map(TestNode::pid).toList();
    }

    @Test
    void theNextUserFindsTheSameNodesAndNothingOfTheLastOne() throws Exception {
        TestClusterBuilder secured = TestCluster.builder()
                .nodes(2)
                .security(Security.saslScram().overTls().withAuthorizer());
        List<OptionalLong> processes;
        Map<String, Object> formerAlice;
        try (TestCluster cluster = take(secured)) {
            processes = processes(cluster);
            formerAlice = cluster.principal("alice");
            fill(cluster.admin());
        }

        try (TestCluster cluster = take(secured)) {
            assertThat(processes(cluster)).isEqualTo(processes);
            Admin admin = cluster.admin();
            assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .isEmpty();
            assertThat(admin.listGroups().all().get()).isEmpty();
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .isEmpty();
            assertThat(admin.describeUserScramCredentials().all().get()).containsOnlyKeys("quorate");
            assertThat(admin.describeConfigs(List.of(ALL_BROKERS, BROKER, GROUP))
                            .all()
                            .get()
                            .values())
                    .flatExtracting(config -> config.entries())
                    .filteredOn(entry -> entry.source().name().startsWith("DYNAMIC"))
                    .extracting(ConfigEntry::name)
                    // Which Kafka itself sets where it keeps eligible leader replicas.
                    .containsOnly("min.insync.replicas");
            assertThat(cluster.principal("alice").get("sasl.jaas.config"))
                    .isNotEqualTo(formerAlice.get("sasl.jaas.config"));
        }
    }

    private static void fill(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 2))).all().get();
        admin.alterConsumerGroupOffsets("readers", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                        new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0)))))
                .all()
                .get();
        admin.incrementalAlterConfigs(Map.of(
                        ALL_BROKERS, set("log.retention.ms", "1000"),
                        BROKER, set("num.replica.fetchers", "2"),
                        GROUP, set("consumer.session.timeout.ms", "50000")))
                .all()
                .get();
    }

    private static List<AlterConfigOp> set(String key, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    @Test
    void aClusterWhoseSecretsAreGoneIsStoppedAndReplaced() throws Exception {
        TestClusterBuilder secured = TestCluster.builder().nodes(1).security(Security.saslScram());
        ProcessHandle broker;
        Path secrets;
        try (TestCluster broken = take(secured)) {
            broker = ProcessHandle.of(broken.node(1).pid().orElseThrow()).orElseThrow();
            secrets = broken.directory().resolve("security");
        }
        FileDeletion.delete(secrets);

        try (TestCluster replacement = take(secured)) {
            assertThat(replacement.node(1).pid().orElseThrow()).isNotEqualTo(broker.pid());
            Eventually.within(30, () -> !broker.isAlive());
        }
    }

    @Test
    void whoAsksMeanwhileOrForAnotherSettingGetsAnotherCluster() {
        TestClusterBuilder one = TestCluster.builder().nodes(1);
        String first;
        try (TestCluster cluster = take(one);
                TestCluster meanwhile = take(one)) {
            first = cluster.clusterId();
            assertThat(meanwhile.clusterId()).isNotEqualTo(first);
        }
        try (TestCluster other = take(TestCluster.builder().nodes(1).property("log.retention.ms", "1000"));
                TestCluster free = take(one);
                TestCluster alsoFree = take(one)) {
            assertThat(List.of(free.clusterId(), alsoFree.clusterId()))
                    .contains(first)
                    .doesNotContain(other.clusterId());
        }
    }

    @Test
    void faultsAreUndoneForTheNextUserAndWhatWasChangedForGoodIsReplaced() {
        TestClusterBuilder racked = TestCluster.builder().nodes(1).racks("a");
        String first;
        List<OptionalLong> processes;
        try (TestCluster cluster = take(racked)) {
            first = cluster.clusterId();
            processes = processes(cluster);
            Faults.on(cluster).kill(Target.node(1));
        }
        try (TestCluster cluster = take(racked)) {
            assertThat(cluster.clusterId()).isEqualTo(first);
            assertThat(processes(cluster)).isNotEqualTo(processes).doesNotContain(OptionalLong.empty());
            cluster.stop(1);
        }
        try (TestCluster cluster = take(racked)) {
            assertThat(cluster.clusterId()).isNotEqualTo(first);
            assertThat(cluster.node(1).state()).isEqualTo(NodeState.RUNNING);
        }
    }

    @Test
    void startsAlsoIfItsBrokersHaveToWaitForTheQuorum() {
        try (TestCluster cluster = take(TestCluster.builder()
                .node(NodeSpec.controller(101))
                .node(NodeSpec.broker(1))
                .logDirs(2))) {
            assertThat(cluster.node(1).metric("kafka.server:type=raft-metrics", "current-leader"))
                    .hasValue(101);
        }
    }

    @Test
    void itEndsByItselfWhenNobodyUsesItAnyMore(@TempDir Path own) {
        TestCluster cluster = take(TestCluster.builder().nodes(1), own, Duration.ofSeconds(2));
        ProcessHandle node =
                ProcessHandle.of(cluster.node(1).pid().orElseThrow()).orElseThrow();
        cluster.close();
        assertThat(node.isAlive()).isTrue();

        Eventually.within(30, () -> !node.isAlive());
        assertThat(cluster.directory()).doesNotExist();
        assertThat(own.resolve("shared")).isEmptyDirectory();
    }

    /** Another JVM, which takes a shared cluster and tells its process and its files. */
    static final class User {
        private User() {}

        public static void main(String[] arguments) throws IOException {
            TestCluster cluster = take(TestCluster.builder().nodes(1), Path.of(arguments[0]), Duration.ofMinutes(5));
            System.out.println(cluster.node(1).pid().orElseThrow() + " " + cluster.directory());
            System.in.read();
        }
    }

    @Test
    void aUserWhoIsKilledDoesNotKeepIt(@TempDir Path own) throws Exception {
        Process user = new ProcessBuilder(
                        NodeJava.current().executable().toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        User.class.getName(),
                        own.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = user.inputReader()) {
            String[] told = output.readLine().split(" ", 2);
            ProcessHandle node = ProcessHandle.of(Long.parseLong(told[0])).orElseThrow();
            user.toHandle().destroyForcibly();
            assertThat(user.waitFor(60, TimeUnit.SECONDS)).isTrue();

            Eventually.within(30, () -> !node.isAlive());
            assertThat(Path.of(told[1])).doesNotExist();
        } finally {
            user.destroyForcibly();
        }
    }

    @Test
    void whatIsForOneTestAloneIsNotShared() {
        for (TestClusterBuilder alone : Arrays.asList(
                TestCluster.builder().links(),
                TestCluster.builder().directory(registry.resolve("mine")),
                TestCluster.builder().version("3.2.3"),
                TestCluster.builder().backEnd(BackEnd.CONTAINERS))) {
            assertThatThrownBy(() -> alone.shared().start())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("remove shared()");
        }
    }
}

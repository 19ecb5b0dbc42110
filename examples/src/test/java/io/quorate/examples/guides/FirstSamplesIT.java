// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Metrics;
import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.cluster.Claim;
import io.quorate.examples.healer.Healer;
import io.quorate.fixture.ClusterInUse;
import io.quorate.reassignment.Reassignments;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the first sample of each operations guide as printed on a cluster in use, whose applications must go on working. Only
 * addresses, directories and the way to reach the hosts are replaced. Samples that would tidy the cluster for the others run last.
 */
@Isolated("reads what the samples print")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(400)
class FirstSamplesIT {
    private static final String ADDRESSES = "\"[\\w.,:-]+:909\\d\"";

    private TestCluster cluster;
    private ClusterInUse inUse;
    private Quorate quorate;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        inUse = ClusterInUse.start(withAuthorizer()
                .version("4.3.1")
                .nodes(3)
                .property("broker.session.timeout.ms", "9000")
                .property("auto.leader.rebalance.enable", "false"));
        cluster = inUse.cluster();
        quorate = Quorate.connect(cluster.clientConfig());
        cluster.closeFirst(quorate);
    }

    @AfterEach
    void theApplicationsStillWork() throws Exception {
        inUse.assertWorking();
    }

    @AfterAll
    void stop() throws Exception {
        try {
            inUse.assertNothingLost();
        } finally {
            inUse.close();
        }
    }

    @Test
    void healthAndTheDiagnosisRaiseNoAlarm() throws Exception {
        assertThat(run("on-call")).startsWith("HEALTHY");
        assertThat(run("health")).startsWith("HEALTHY");
        assertThat(runSampleWith("connecting", "ConnectionDiagnosis")).contains("Connected");
    }

    @Test
    void metricsArePublished() throws Exception {
        run("health/metrics");

        Await.until(() -> assertThat(Metrics.globalRegistry.getMeters())
                .anyMatch(
                        meter -> ClusterInUse.WORKING_GROUP.equals(meter.getId().getTag("group"))));
    }

    @Test
    void recordsAreRead() throws Exception {
        Files.writeString(directory.resolve("client.properties"), "security.protocol=PLAINTEXT");

        assertThat(run("records")).contains("value = order-");
    }

    @Test
    void onlyTheOvertakenGroupHasLostRecords() throws Exception {
        assertThat(run("groups"))
                .contains(
                        ClusterInUse.WORKING_GROUP,
                        ClusterInUse.IDLE_GROUP,
                        ClusterInUse.ASSIGNING_GROUP,
                        ClusterInUse.ABANDONED_GROUP,
                        ClusterInUse.STREAMS_APPLICATION)
                .contains("3 lost")
                .doesNotContainPattern("(?<! 3) lost")
                .doesNotContain("Not seen");
    }

    @Test
    void topicsAreDeclaredBesideThoseOfOtherTeams() throws Exception {
        run("topics");

        Await.until(() -> assertThat(topic(ClusterInUse.ORDERS).partitions()).hasSize(12));
    }

    @Test
    @Order(Order.DEFAULT + 5)
    void aDeclaredReplicationFactorIsReachedWithAThrottleAJournalAndClaims() throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic("receipts", 1, (short) 2)))
                .all()
                .get();
        quorate.claims().enable();
        inUse.assertWorking();
        Guide guide = Guide.of("topics");
        String sample = guide.blocks("java").stream()
                .filter(code -> code.contains("Mode.REASSIGN"))
                .findFirst()
                .orElseThrow();
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("receipts").replicationFactor(3).build())
                .build();

        guide.run(sample, Map.of("Quorate quorate", quorate, "TopicPolicies policies", policies), directory);

        Await.until(() -> assertThat(firstPartition("receipts").isr()).hasSize(3));
        assertThat(directory.resolve("reassignment-journal")).isNotEmptyDirectory();
    }

    @Test
    void aTicketIsAppliedOnceTheApproverConsents() throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic("refunds", 6, (short) 3)))
                .all()
                .get();
        inUse.assertWorking();

        assertThat(run("services")).contains("consent to ORDERING");

        Await.until(() -> assertThat(topic("refunds").partitions()).hasSize(12));
    }

    @Test
    void aRewindIsFiledWhileItsGroupReadsOnAndAppliedAfterItsStop() throws Exception {
        Executable stop = inUse.startReader("invoicing")::close;
        Await.until(() -> assertThat(inUse.committed("invoicing")).isPositive());

        String shown = run("services", 1, () -> {
            long filedAt = inUse.committed("invoicing");
            Await.until(() -> assertThat(inUse.committed("invoicing")).isGreaterThan(filedAt));
            stop.execute();
        });

        assertThat(shown).contains("stop its consumers first", "rereads");
        assertThat(inUse.committed("invoicing")).isZero();
        cluster.admin().deleteConsumerGroups(List.of("invoicing")).all().get();
    }

    /** The cluster stays opted in, so the moves and the upgrade of the last samples take claims. */
    @Test
    void aNodeIsClaimedBesideAHealerThatFindsNothingToDo() throws Exception {
        run("services", 2, () -> {});

        assertThat(topic(Claim.TOPIC).partitions()).hasSize(1);
        try (Child healer = Child.start(directory, Healer.class, cluster.bootstrapServers(), "600", "50")) {
            healer.awaitOutput("Leading");
            run("services", 2, () -> {});
            assertThat(healer.output()).doesNotContain("Running", "Doing nothing");
        }
    }

    @Test
    void accessIsGranted() throws Exception {
        grantAccessAsPrinted();
    }

    private void grantAccessAsPrinted() throws Exception {
        Files.writeString(
                directory.resolve("shop.yaml"),
                Guide.of("access").blocks("yaml").getFirst());

        run("access");

        Await.until(() -> assertThat(cluster.admin()
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get())
                .anyMatch(acl -> acl.entry().principal().equals("User:shop")));
    }

    @Test
    void aDefaultOfTheClusterIsChanged() throws Exception {
        inUse.oldRecords().assertKept();

        run("configs");

        var orders = List.of(new ConfigResource(ConfigResource.Type.TOPIC, ClusterInUse.ORDERS));
        Await.until(() -> assertThat(
                        cluster.admin().describeConfigs(orders).all().get().values())
                .map(config -> config.get("retention.ms").value())
                .containsExactly("86400000"));
        inUse.oldRecords().assertDeleted();

        // Only this sample consents to that loss, so the others get the past back.
        var remove = new AlterConfigOp(new ConfigEntry("log.retention.ms", ""), AlterConfigOp.OpType.DELETE);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(remove)))
                .all()
                .get();
        inUse.oldRecords().writeAgain();
    }

    @Test
    void preferredLeadersAreElected() throws Exception {
        List<Integer> replicas = new ArrayList<>();
        firstPartition(ClusterInUse.CLICKS).replicas().forEach(node -> replicas.add(0, node.id()));
        cluster.admin()
                .alterPartitionReassignments(Map.of(
                        new TopicPartition(ClusterInUse.CLICKS, 0),
                        Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        inUse.assertWorking();

        runSampleWith("balancing", "electPreferred");

        Await.until(() ->
                assertThat(firstPartition(ClusterInUse.CLICKS).leader().id()).isEqualTo(replicas.getFirst()));
    }

    @Test
    void aDeletedTopicIsRestoredWhileGroupsReadOn() throws Exception {
        AtomicLong committed = new AtomicLong();

        run("backup", () -> {
            cluster.admin().deleteTopics(List.of(ClusterInUse.SCRATCH)).all().get();
            inUse.assertWorking();
            committed.set(inUse.committed(ClusterInUse.WORKING_GROUP));
        });

        assertThat(inUse.committed(ClusterInUse.WORKING_GROUP)).isGreaterThanOrEqualTo(committed.get());
        Await.until(() -> assertThat(topic(ClusterInUse.SCRATCH).partitions()).hasSize(1));
    }

    @Test
    @Tag("full")
    void accessIsCopiedToANewCluster() throws Exception {
        grantAccessAsPrinted();
        try (TestCluster target = withAuthorizer().nodes(1).start()) {
            Guide guide = Guide.of("mirroring");
            String sample = guide.blocks("java")
                    .getFirst()
                    .replace("old:9092", cluster.bootstrapServers())
                    .replaceAll(ADDRESSES, '"' + target.bootstrapServers() + '"');

            guide.run(sample, Map.of(), directory);

            var acls =
                    cluster.admin().describeAcls(AclBindingFilter.ANY).values().get();
            Await.until(() -> assertThat(target.admin()
                            .describeAcls(AclBindingFilter.ANY)
                            .values()
                            .get())
                    .hasSameElementsAs(acls));
        }
    }

    @Test
    @Tag("full")
    void trafficIsMeasured() throws Exception {
        runSampleWith("balancing", "TrafficSampler");

        assertThat(directory.resolve("traffic.csv")).content().containsPattern("orders,\\d+,[1-9]");
    }

    @Test
    @Tag("full")
    @Order(Order.DEFAULT + 1)
    void theClusterIsUpgradedOnceNoTopicWouldGoOffline() throws Exception {
        Guide guide = Guide.of("upgrades");
        assertThatThrownBy(() -> run(guide, guide.steps(), () -> {})).hasMessageContaining(ClusterInUse.SCRATCH);
        run("reassignment");
        short before = metadataVersion();

        run(guide, guide.steps(), () -> {});

        Await.until(() -> assertThat(metadataVersion()).isGreaterThan(before));
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void everyTopicIsMadeDurable() throws Exception {
        run("reassignment");

        for (String name : List.of(ClusterInUse.SCRATCH, ClusterInUse.COMPACTED, ClusterInUse.TRUNCATED)) {
            Await.until(() -> assertThat(firstPartition(name).isr()).hasSize(3));
        }
    }

    @Test
    @Tag("full")
    @Order(Order.DEFAULT + 3)
    void aRestartWithASettingIsRolledBack() {
        Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
        UpgradePlan plan = upgrades.plan(UpgradeRequest.restart()
                .change(ConfigChange.setting("message.max.bytes", "2000000"))
                .build());
        assertThat(plan.describe()).contains("configs PASSED");

        upgrades.start(plan).await(Duration.ofMinutes(3)).requireSuccess();
        assertThat(cluster.properties(3)).containsEntry("message.max.bytes", "2000000");
        upgrades.rollBack(plan).await(Duration.ofMinutes(3)).requireSuccess();

        assertThat(List.of(1, 2, 3)).noneMatch(node -> cluster.properties(node).containsKey("message.max.bytes"));
    }

    @Test
    @Tag("full")
    @Order(Order.DEFAULT + 3)
    void aRejectedCanaryEndsTheRunAndAnApprovedOneLetsItFinish() throws Exception {
        run("reassignment");
        Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
        UpgradePlan plan = upgrades.plan(UpgradeRequest.restart()
                .change(ConfigChange.setting("num.io.threads", "7"))
                .build());
        Guide guide = Guide.of("upgrades");
        String sample = guide.block("java", ".approve()");
        List<Long> changedNodesAtEachCheck = new ArrayList<>();
        Function<Boolean, Map<String, Object>> givenVerdict = verdict -> Map.of(
                "Upgrades upgrades",
                upgrades,
                "UpgradePlan plan",
                plan,
                "java.util.function.BooleanSupplier applicationsWork",
                (BooleanSupplier) () -> {
                    changedNodesAtEachCheck.add(countNodesWith("num.io.threads", "7"));
                    return verdict;
                });

        assertThatThrownBy(() -> guide.run(sample, givenVerdict.apply(false), directory))
                .cause()
                .hasMessageContaining("aborted while waiting for approval");
        guide.run(sample.replace("start(plan)", "resume().orElseThrow()"), givenVerdict.apply(true), directory);

        assertThat(changedNodesAtEachCheck).containsExactly(1L, 1L);
        assertThat(countNodesWith("num.io.threads", "7")).isEqualTo(3);
    }

    @Test
    @Order(Order.DEFAULT + 4)
    void aNewBrokerGetsItsShareInAPlan() throws Exception {
        cluster.addNode(NodeSpec.broker(4).withVersion("4.4.0"));

        assertThat(run("balancing")).containsPattern(" 4 +0 -> [1-9]");
    }

    private static TestClusterBuilder withAuthorizer() {
        return TestCluster.builder()
                .property("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .property("super.users", "User:ANONYMOUS");
    }

    private String runSampleWith(String page, String words) throws Exception {
        Guide guide = Guide.of(page);
        return run(guide, guide.block("java", words), () -> {});
    }

    private String run(String page) throws Exception {
        return run(page, () -> {});
    }

    /** {@code meanwhile} happens where the sample says "Later". */
    private String run(String page, Executable meanwhile) throws Exception {
        return run(page, 0, meanwhile);
    }

    private String run(String page, int block, Executable meanwhile) throws Exception {
        Guide guide = Guide.of(page);
        return run(guide, guide.blocks("java").get(block), meanwhile);
    }

    private String run(Guide guide, String printed, Executable meanwhile) throws Exception {
        String sample = printed.replace(
                        "// Later", "org.junit.jupiter.api.Assertions.assertDoesNotThrow(meanwhile); // Later")
                .replaceAll(ADDRESSES, '"' + cluster.bootstrapServers() + '"')
                .replaceAll("HealthMonitor monitor = .*;", "$0 testCluster.closeFirst(monitor);")
                .replaceAll("CommandLifecycle\\.sshBuilder[^;]*;", "testNodes;");
        assertThat(sample).as("a sample must reach only the test cluster").doesNotContainPattern(":909\\d\\b|[Ss]sh");
        Map<String, Object> given = new HashMap<>(Map.of(
                "io.quorate.Quorate quorate",
                quorate,
                "io.quorate.testkit.cluster.TestCluster testCluster",
                cluster,
                "org.junit.jupiter.api.function.Executable meanwhile",
                meanwhile,
                "io.quorate.reassignment.Reassignments moves",
                Reassignments.of(quorate),
                "Map<String, Object> settings",
                cluster.clientConfig(),
                "io.quorate.upgrade.lifecycle.BrokerLifecycle testNodes",
                new TestClusterLifecycle(cluster)));
        given.keySet()
                .removeIf(declaration -> sample.contains(declaration.substring(declaration.lastIndexOf(' ')) + " ="));
        return guide.run(sample, given, directory);
    }

    private long countNodesWith(String key, String value) {
        return Stream.of(1, 2, 3)
                .filter(node -> value.equals(cluster.properties(node).get(key)))
                .count();
    }

    private short metadataVersion() throws Exception {
        var features =
                cluster.admin().describeFeatures().featureMetadata().get().finalizedFeatures();
        return Objects.requireNonNull(features.get("metadata.version")).maxVersionLevel();
    }

    private TopicPartitionInfo firstPartition(String name) throws Exception {
        return topic(name).partitions().getFirst();
    }

    private TopicDescription topic(String name) throws Exception {
        return Objects.requireNonNull(cluster.admin()
                .describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name));
    }
}

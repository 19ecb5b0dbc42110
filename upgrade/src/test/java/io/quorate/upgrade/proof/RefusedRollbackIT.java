// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollbacks of broker 2 that would undo what its owner has done since, and the way on from each refusal. */
@Tag("full")
class RefusedRollbackIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String TOPIC = AcknowledgedRecords.PARTITION.topic();
    private static final String HOURS = "log.retention.hours";
    private static final String PASSWORD = "ssl.key.password";
    private static final String OPEN = "allow.everyone.if.no.acl.found";

    private static TestCluster cluster;

    private AcknowledgedRecords records;
    private Upgrades upgrades;

    @BeforeEach
    void connect() {
        records = new AcknowledgedRecords(cluster);
        upgrades = Upgrades.of(
                        Quorate.using(cluster.admin()), new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                .canarySoak(Duration.ZERO)
                .gateTimeout(Duration.ofMinutes(1));
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .security(Security.saslPlain().withAuthorizer())
                .property(OPEN, "true")
                .property(PASSWORD, "old")
                .property("log.retention.check.interval.ms", "500")
                .property("log.initial.task.delay.ms", "0")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void deleteTopics() throws Exception {
        cluster.admin()
                .deleteTopics(cluster.admin().listTopics().names().get())
                .all()
                .get();
        Await.until(() -> assertThat(cluster.admin().listTopics().names().get()).isEmpty());
    }

    @Test
    void aBrokerThatWasClosedSinceStaysClosed() throws Exception {
        create(2);
        Map<String, Object> stranger = cluster.principal("stranger");
        UpgradePlan plan = restartWith(PASSWORD, "new");
        try (Admin admin = Admin.create(stranger)) {
            assertThat(admin.describeLogDirs(List.of(2)).allDescriptions()).succeedsWithin(LIMIT);
        }
        editByHand(OPEN, "false");

        upgrades.rollBack(plan).await(LIMIT).requireSuccess();

        assertThat(cluster.properties(2)).containsEntry(PASSWORD, "old");
        try (Admin admin = Admin.create(stranger)) {
            assertThatThrownBy(admin.describeLogDirs(List.of(2)).allDescriptions()::get)
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void aRetentionThatWasRaisedAgainStaysWithoutARestart() throws Exception {
        create(2);
        UpgradePlan plan = restartWith(HOURS, "200");
        editByHand(HOURS, "720");
        records.write("all", Duration.ofDays(10));

        var process = cluster.node(2).pid();
        assertThat(upgrades.rollBack(plan).await(LIMIT).describe())
                .contains("ROLLED_BACK", "The rollback keeps", HOURS + "=720");

        assertThat(cluster.node(2).pid()).isEqualTo(process);
        assertThat(cluster.properties(2)).containsEntry(HOURS, "720");
        records.assertAllKept();
    }

    @Test
    void aDiskWithTheOnlyCopyGoesOnceItIsEmptied() throws Exception {
        Path first = cluster.node(2).logDirs().getFirst();
        UpgradePlan plan = addDisk("emptied");
        create(2);
        records.write("all");
        moveTo(first.resolveSibling("emptied"));

        assertRefused(plan, TOPIC, "DATA_LOSS");
        moveTo(first);
        upgrades.rollBack(plan).await(LIMIT).requireSuccess();

        records.assertAllKept();
    }

    @Test
    void aBrokenDiskWhoseReplicasHaveOtherCopiesGoesWithoutConsent() throws Exception {
        UpgradePlan plan = addDisk("broken");
        create(2, 1);
        records.write("all");
        breakDisk("broken");

        upgrades.rollBack(plan).await(LIMIT).requireSuccess();

        Recovery.of(cluster).await(LIMIT);
        records.assertAllKept();
    }

    @Test
    void aBrokenDiskWithTheOnlyCopyNeedsConsent() throws Exception {
        UpgradePlan plan = addDisk("lost");
        String dirs = cluster.properties(2).getOrDefault("log.dirs", "");
        create(2);
        records.write("all");
        breakDisk("lost");

        assertRefused(plan, TOPIC, "DATA_LOSS");
        upgrades.rollBack(upgrades.plan(request("log.dirs", dirs)
                        .override(PreflightCheck.DATA_LOSS, "beyond repair")
                        .build()))
                .await(LIMIT)
                .requireSuccess();

        assertThat(cluster.properties(2).get("log.dirs")).doesNotContain("lost");
    }

    private void assertRefused(UpgradePlan plan, String victim, String check) {
        var process = cluster.node(2).pid();
        assertThat(upgrades.rollBack(plan).await(LIMIT).describe())
                .contains("BLOCKED", victim, "abandon(reason)", "PreflightCheck." + check);
        assertThat(cluster.node(2).pid()).isEqualTo(process);
    }

    private UpgradePlan addDisk(String name) throws Exception {
        Path first = cluster.node(2).logDirs().getFirst();
        Files.writeString(
                Files.createDirectory(first.resolveSibling(name)).resolve("meta.properties"),
                Files.readString(first.resolve("meta.properties"))
                        .replaceAll("directory.id=.*", "directory.id=" + Uuid.randomUuid()));
        return restartWith("log.dirs", first + "," + first.resolveSibling(name));
    }

    private static void breakDisk(String name) throws Exception {
        Path disk = cluster.node(2).logDirs().getFirst().resolveSibling(name);
        moveTo(disk);
        Files.move(disk, disk.resolveSibling(name + "-unmounted"));
        Await.until(() -> assertThat(cluster.admin()
                        .describeTopics(List.of(TOPIC))
                        .allTopicNames()
                        .get()
                        .values())
                .allSatisfy(topic -> assertThat(topic.partitions())
                        .noneMatch(partition ->
                                partition.leader() != null && partition.leader().id() == 2)));
    }

    private static void moveTo(Path disk) throws Exception {
        var replica = new TopicPartitionReplica(TOPIC, 0, 2);
        cluster.admin()
                .alterReplicaLogDirs(Map.of(replica, disk.toString()))
                .all()
                .get();
        Await.until(() -> assertThat(cluster.admin()
                        .describeReplicaLogDirs(List.of(replica))
                        .all()
                        .get()
                        .values())
                .extracting(info -> info.getCurrentReplicaLogDir())
                .containsExactly(disk.toString()));
    }

    private static void create(Integer... replicas) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(replicas)))))
                .all()
                .get();
        Recovery.of(cluster).await(LIMIT);
    }

    private static void editByHand(String key, String value) {
        cluster.configure(2, Map.of(key, value), Set.of());
        cluster.stop(2);
        cluster.start(2);
    }

    @CanIgnoreReturnValue
    private UpgradePlan restartWith(String key, String value) {
        UpgradePlan plan = upgrades.plan(request(key, value).build());
        upgrades.start(plan).await(LIMIT).requireSuccess();
        return plan;
    }

    private static UpgradeRequest.Builder request(String key, String value) {
        return UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.setting(key, value))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of()));
    }
}

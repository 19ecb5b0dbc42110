// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.observe.ClientSockets;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.testcluster.StateZnodes;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Migrations of secured clusters under load. {@link ProvenMigration} goes further, with three controllers. */
@Tag("full")
class ZooKeeperMigrationIT {
    private static final TopicPartition AHEAD = new TopicPartition("made-by-the-quorum", 0);

    private static final RestartPolicy ONE_CONTROLLER =
            new RestartPolicy(RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());

    @Test
    void takesAClusterWithAPastToKafka4WithTheGuidesRequestAndThePlansRemedies() throws Exception {
        try (TestCluster cluster = AgedCluster.start();
                Quorate quorate =
                        Quorate.connector().callTimeout(Duration.ofSeconds(30)).using(cluster.admin())) {
            Map<String, Object> alice = cluster.principal(SecuredCluster.ALICE);
            SecuredCluster secured = SecuredCluster.fill(cluster);
            AgedCluster aged = new AgedCluster(cluster, alice);
            aged.addOldRecordsAndThreads();
            Set<String> kept = secured.kept();
            aged.addOutsideListener();
            List<String> records = aged.oldRecords();
            assertThat(records).hasSize(20);
            try (Proof proof = Proof.of(cluster, new TestClusterLifecycle(cluster), alice)) {
                Upgrades upgrades = Upgrades.of(quorate, proof.lifecycle(), FileUpgradeJournal.in(proof.journal()))
                        .sockets(ClientSockets.of(cluster.clientConfig()))
                        .canarySoak(Duration.ZERO)
                        .gateTimeout(Duration.ofMinutes(2))
                        .nodeTimeout(Duration.ofMinutes(2))
                        .listener(proof::heard);
                upgrade(proof, upgrades, "3.9.2");

                MigrationRequest.Builder request = aged.requestOfTheGuide()
                        .override(PreflightCheck.QUORUM, "one controller")
                        .policy(ONE_CONTROLLER);
                followRemedies(proof, upgrades, aged, request);
                ZooKeeperMigration migration = aged.migration(upgrades, request.build());
                MigrationPlan plan = migration.plan();
                proof.end(migration.start(plan), Outcome.ROLLED);
                proof.end(migration.finalizeMigration(plan), Outcome.FINISHED);
                assertThat(aged.oldRecords()).isEqualTo(records);

                upgrade(proof, upgrades, "4.4.0");
                proof.assertUpgraded("4.4.0");
                assertThat(aged.oldRecords()).isEqualTo(records);
                secured.assertKeeps(kept);
                assertThat(plan.preflight().findings())
                        .filteredOn(finding -> finding.check() == PreflightCheck.CONFIGS)
                        .allMatch(finding -> finding.severity() == PreflightFinding.Severity.PASSED);
            }
        }
    }

    private static void upgrade(Proof proof, Upgrades upgrades, String release) {
        UpgradePlan plan = upgrades.plan(UpgradeRequest.to(KafkaVersion.of(release))
                .policy(ONE_CONTROLLER)
                .build());
        proof.end(upgrades.start(plan), Outcome.ROLLED);
        proof.end(upgrades.finalizeUpgrade(plan), Outcome.FINISHED);
    }

    private static void followRemedies(
            Proof proof, Upgrades upgrades, AgedCluster aged, MigrationRequest.Builder request) throws Exception {
        MigrationPlan refused = aged.migration(upgrades, request.build()).plan();
        assertThat(refused.preflight().blocking().toString())
                .contains("Topics: audit", "KAFKA-18403", "set broker.id=1001 and broker.id.generation.enable=false");
        assertThat(refused.describe())
                .contains(
                        "put num.replica.fetchers=4 into the file of each",
                        "put num.io.threads=16 into the file of that")
                .contains(aged.listener(1).keySet());

        request.brokerSetting("num.replica.fetchers", "4");
        UpgradeRequest.Builder restart = UpgradeRequest.restart();
        for (int node : AgedCluster.BROKERS) {
            Map<String, String> file = new HashMap<>(aged.listener(node));
            file.putAll(
                    node == 1
                            ? Map.of("num.io.threads", "16")
                            : Map.of("broker.id", "1001", "broker.id.generation.enable", "false"));
            restart.change(node, ConfigChange.of(file, Set.of()));
        }
        proof.end(upgrades.start(upgrades.plan(restart.build())), Outcome.FINISHED);
        for (int node : AgedCluster.BROKERS) {
            aged.deleteDynamicListener(node);
        }
    }

    @Test
    void rollsBackAndThenFinalizesWithoutLosingARecord() throws Exception {
        try (MigrationProof migration = MigrationProof.start(1)) {
            Set<String> kept = migration.secured().kept();
            migration.end(ZooKeeperMigration::start, Outcome.ROLLED);
            assertThat(migration.migration().phaseByAdmin()).isEqualTo(MigrationPhase.DUAL_WRITE);
            createWithRaisedEpoch(migration.cluster().admin());
            migration.secured().assertKeeps(kept);
            UpgradePlan four = migration.proof().planTo("4.3.1");
            assertThat(four.isExecutable()).as(four.describe()).isFalse();
            assertThat(four.preflight().blocking())
                    .extracting(PreflightFinding::check)
                    .contains(PreflightCheck.MIGRATION);
            StateZnodes.resetVersion(migration.cluster(), AHEAD);

            migration.end(ZooKeeperMigration::rollBack, Outcome.ROLLED_BACK);
            assertThat(migration.migration().phaseByAdmin()).isEqualTo(MigrationPhase.ZOOKEEPER);
            assertThat(migration.cluster().admin().listTopics().names().get(1, TimeUnit.MINUTES))
                    .contains(AHEAD.topic());
            migration.secured().assertKeeps(kept);
            migrateAndFinalizeAcrossACrash(migration);
            assertThat(migration.migration().phaseByAdmin()).isEqualTo(MigrationPhase.FINALIZED);
            migration.secured().assertKeeps(kept);
            assertHasTheBrokersDefaults(migration.cluster().admin());
            assertThat(migration.cluster().properties(101))
                    .as("the file's value under a dynamic log.roll.ms")
                    .containsEntry("log.roll.hours", "5");
            WorkloadReport report = migration.proof().load().stop(Duration.ofMinutes(2));
            report.throwIfNotClean();
            assertThat(report.acknowledged()).isPositive();
        }
    }

    private static void migrateAndFinalizeAcrossACrash(MigrationProof migration) {
        ZooKeeperMigration dying = migration.dyingAfterAStop();
        MigrationPlan plan = dying.plan();
        String approved = plan.toJson();
        dying.plan().requireSameAs(approved);
        migration.end(plan, ZooKeeperMigration::start, Outcome.ROLLED);
        assertThatThrownBy(() -> dying.plan().requireSameAs(approved))
                .hasMessageContaining("phase: approved ZOOKEEPER");
        assertThatThrownBy(() -> dying.finalizeMigration(plan).await(Proof.ENOUGH))
                .hasRootCauseMessage("The coordinator dies");
        assertThat(migration.proof().lifecycle().status(101).isStopped()).isTrue();
        migration.end(plan, (standby, _) -> standby.resume().orElseThrow(), Outcome.FINISHED);
    }

    private static void assertHasTheBrokersDefaults(Admin admin) throws Exception {
        CreateTopicsResult created =
                admin.createTopics(List.of(new NewTopic("defaults", Optional.empty(), Optional.empty())));
        assertThat(created.numPartitions("defaults").get(1, TimeUnit.MINUTES)).isEqualTo(5);
        assertThat(created.replicationFactor("defaults").get()).isEqualTo(2);
        assertThat(created.config("defaults").get().get("retention.ms").value()).isEqualTo("360000000");
    }

    /** Each new replica order raises the partition epoch by one. Six are more than the rollback's first attempt covers. */
    private static void createWithRaisedEpoch(Admin admin) throws Exception {
        Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
        admin.createTopics(List.of(new NewTopic(AHEAD.topic(), replicas))).all().get(1, TimeUnit.MINUTES);
        for (int change = 0; change < 6; change++) {
            List<Integer> order = change % 2 == 0 ? List.of(1, 3, 2) : List.of(1, 2, 3);
            admin.alterPartitionReassignments(Map.of(AHEAD, Optional.of(new NewPartitionReassignment(order))))
                    .all()
                    .get(1, TimeUnit.MINUTES);
        }
    }
}

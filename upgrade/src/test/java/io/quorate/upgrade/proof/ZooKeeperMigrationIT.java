// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.load.WorkloadReport;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.testcluster.StateZnodes;
import java.time.Duration;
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

/** To dual write under load, back, and then to the end. {@link ProvenMigration} goes further, with three controllers. */
@Tag("full")
class ZooKeeperMigrationIT {
    private static final TopicPartition AHEAD = new TopicPartition("made-by-the-quorum", 0);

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
        migration.end(plan, (standby, unused) -> standby.resume().orElseThrow(), Outcome.FINISHED);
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

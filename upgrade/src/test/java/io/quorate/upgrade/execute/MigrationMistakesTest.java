// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.lifecycle.CommandZooKeeper;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong clients, old plans, bad settings and crashes on the way to KRaft. */
@Tag("sweep")
class MigrationMistakesTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;

    @ParameterizedTest
    @EnumSource
    void theZooKeeperOfAnotherClusterChangesNothing(Mode mode) {
        if (mode != Mode.ROLL) {
            operator.run(Mode.ROLL, Outcome.ROLLED);
        }
        operator.migration.clusterId = "staging";

        assertThat(operator.run(mode, Outcome.BLOCKED).describe()).contains("/cluster/id in ZooKeeper is staging");
        assertThat(operator.calls).isEmpty();
    }

    @Test
    void anEmptyChrootIsRecognizedWithoutTheClusterIdAndBlocksNoLaterRun() {
        operator.access =
                operator.migration.access(CommandZooKeeper.of("sh", "-c", "echo 'Node does not exist'; exit 1"));

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("including its chroot");

        assertThat(operator.calls).isEmpty();
        try (UpgradeJournalSession session = operator.journal.open(SimulatedCluster.ID)) {
            assertThat(new RunJournal(session, cluster).isSettled()).isTrue();
        }
    }

    @Test
    void theControllersGetTheSettingsThatTheBrokersHaveAtTheStart() {
        operator.access = operator.migration.accessWithDetails();
        MigrationPlan plan = operator.migration.plan();
        List.of(1, 2, 3).forEach(node -> cluster.node(node).loaded.put("num.partitions", "6"));

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);

        assertThat(cluster.node(5).loaded).containsEntry("num.partitions", "6");
    }

    @Test
    void aReleaseThatChangedAfterThePlanIsRefused() {
        operator.access = operator.migration.accessWithDetails();
        MigrationPlan plan = operator.migration.plan();
        cluster.node(2).runs = KafkaVersion.of("3.8.1");

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe()).contains("node 2 runs 3.8.1");
        assertThat(operator.calls).isEmpty();
    }

    @Test
    void aControllerSettingThatFailsCanBeRemoved() {
        operator.breakStart(5, settings -> settings.containsKey("typo"));
        MigrationPlan good = operator.migration.plan();
        MigrationRequest bad = operator.migration
                .request()
                .controllerSetting("typo", "hunter2")
                .build();
        MigrationPlan plan = MigrationPlan.of(good.survey(), bad);

        UpgradeResult failed = operator.run(plan, Mode.ROLL, Outcome.BLOCKED);

        assertThat(failed.describe() + plan.describe() + plan)
                .contains("Controller 5 exited")
                .doesNotContain("hunter2");
        operator.run(good, Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aControllerSettingThatFailsIsAlsoRemovedAfterARollback() {
        MigrationRequest bad = operator.migration
                .request()
                .controllerSetting("typo", SimulatedLifecycle.FATAL)
                .build();
        operator.run(MigrationPlan.of(operator.migration.plan().survey(), bad), Mode.ROLL, Outcome.BLOCKED);
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.run(Mode.ROLL, Outcome.ROLLED);
    }

    private MigrationPlan withBrokerSetting(String key, String value) {
        return MigrationPlan.of(
                operator.migration.plan().survey(),
                operator.migration.request().brokerSetting(key, value).build());
    }

    @ParameterizedTest
    @ValueSource(strings = {SimulatedLifecycle.LOCKED, SimulatedLifecycle.DENYING, SimulatedLifecycle.UNREACHABLE})
    void aBrokerSettingThatLocksClientsOutIsReverted(String value) {
        MigrationPlan plan = withBrokerSetting("ssl.client.auth", value);

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe()).contains("previous settings again");

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aRollbackFirstRestoresABrokerThatRefusesLogins() {
        MigrationPlan plan = withBrokerSetting("ssl.client.auth", SimulatedLifecycle.LOCKED);
        operator.afterCall = call -> {
            if (call.equals("start 1")) {
                throw new KillingJournal.Killed();
            }
        };
        assertThat(catchThrowable(() -> operator.run(plan, Mode.ROLL))).hasCauseInstanceOf(KillingJournal.Killed.class);
        operator.afterCall = call -> {};
        cluster.sleep(Duration.ofMinutes(1));

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.calls).startsWith("stop 1");
        assertThat(cluster.nodes.values()).noneMatch(SimulatedNode::refusesLogins);
    }

    @Test
    void aBrokerSettingThatDoesNotReachKafkaStopsTheMigrationUntilItDoes() {
        MigrationPlan plan = withBrokerSetting("num.io.threads", "9");
        cluster.node(2).overrides.put("num.io.threads", "4");

        for (int call = 0; call < 2; call++) {
            assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe())
                    .contains("Node 2 runs with num.io.threads=4");
        }

        cluster.node(2).overrides.clear();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void theCopyOfAnEarlierAttemptIsNotTakenForThisOne() {
        SimulatedMigration.CONTROLLERS.forEach(node -> cluster.node(node).hasCopy = true);

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("earlier attempt", "Call rollBack");

        operator.assertBrokersRunIn(BrokerMode.MIGRATION);
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.run(Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void anAbandonedFinalizationIsNotReportedAsReversibleAndIsCompleted() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.crash(Mode.FINALIZE, "start 5", 1);
        operator.coordinator().abandon("enough");
        cluster.sleep(Duration.ofMinutes(1));

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("Call finalizeMigration");

        operator.upgradeToKafka4().forEach(UpgradeResult::requireSuccess);
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
    }

    @Test
    void theUpgradeToKafka4IncludesABrokerThatWasAddedMeanwhile() {
        operator.afterCall = call -> {
            if (call.equals("install 1")) {
                cluster.add(NodeRole.BROKER, Optional.empty(), Simulation.OLD)
                        .loaded
                        .put("process.roles", "broker");
            }
        };
        assertThat(operator.upgradeToKafka4()).last().matches(result -> result.outcome() == Outcome.BLOCKED);
        cluster.node(7).files.putAll(cluster.node(7).loaded);

        operator.upgradeToKafka4().forEach(UpgradeResult::requireSuccess);

        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
    }

    @Test
    void aBrokerThatStaysOutOfTheIsrIsReportedWithTheRemedy() {
        operator.afterCall = call -> {
            if (call.equals("start 3")) {
                cluster.partitions.getFirst().lagging.put(3, Long.MAX_VALUE);
            }
        };

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("lost an AlterPartition request");
    }

    @Test
    void aControllerThatCannotStartWithoutZooKeeperIsRevertedAndTheRollbackRemainsPossible() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(5, settings -> !settings.containsKey(MigrationSettings.FLAG));

        operator.run(Mode.FINALIZE, Outcome.BLOCKED);

        assertThat(cluster.node(5).running).isTrue();
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void theCopyIsApprovedEvenIfTheLastBrokerOfThePlanHasAlreadyRestarted() {
        cluster.node(3).loaded.put(MigrationSettings.FLAG, "true");
        UpgradeListener abortsAtTheCopy = event -> {
            if (event instanceof UpgradeEvent.Holding holding
                    && holding.why().matches("approval of the (copy|first) .*")) {
                if (event.describe().contains("the copy")) {
                    operator.execution.join().abort();
                } else {
                    operator.execution.join().approve();
                }
            }
        };
        operator.settings = builder -> builder.awaitApproval().listener(abortsAtTheCopy);

        operator.run(Mode.ROLL, Outcome.ABORTED);

        // A coordinator that was built without awaitApproval() asks too.
        operator.settings = builder -> builder.listener(abortsAtTheCopy);
        operator.run(Mode.ROLL, Outcome.ABORTED);

        assertThat(operator.migration.mode(2)).isEqualTo(BrokerMode.ZOOKEEPER);
        assertThat(operator.migration.read(Place.MIGRATION)).isEmpty();
    }

    @Test
    void theUpgradeToKafka4ContinuesWhereverItIsKilled() {
        for (int record = 1; record < 500; record += 7) {
            MigrationOperator killed = new MigrationOperator();
            UpgradeJournal journal = killed.journal;
            KillingJournal killing = new KillingJournal(journal, record, KillingJournal.Moment.AFTER);
            killed.journal = killing;
            Throwable failure = catchThrowable(() -> killed.upgradeToKafka4());
            killed.journal = journal;

            List<UpgradeResult> results = killed.upgradeToKafka4();

            results.forEach(UpgradeResult::requireSuccess);
            assertThat(killed.cluster.nodes.values())
                    .as("killed at record " + record)
                    .allMatch(node -> node.running && node.runs.equals(Simulation.NEW));
            assertThat(killed.cluster.features).containsEntry("metadata.version", 30);
            assertThat(killed.cluster.violations).isEmpty();
            if (killing.hasSurvived()) {
                assertThat(failure).isNull();
                assertThat(results).isEmpty();
                return;
            }
        }
        throw new AssertionError("The upgrade has more than 500 records");
    }
}

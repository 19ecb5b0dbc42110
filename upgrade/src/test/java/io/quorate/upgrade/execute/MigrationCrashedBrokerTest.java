// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks of a migration whose brokers fail in KRaft mode after their restart has succeeded. */
class MigrationCrashedBrokerTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedMigration migration = operator.migration;
    private final SimulatedCluster cluster = operator.cluster;
    private final MigrationPlan plan = migration.plan();

    @BeforeEach
    void migrate() {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
    }

    private void crash(int broker) {
        operator.breakStart(broker, file -> file.containsKey("process.roles"));
        cluster.node(broker).running = false;
        cluster.settle();
    }

    /** A supervisor replaces the broker's process before it is online, for as long as it is in KRaft mode. */
    private void crashAgainAndAgain(int broker) {
        SimulatedNode node = cluster.node(broker);
        migration.meanwhile = () -> {
            if (node.running && migration.mode(broker) == BrokerMode.KRAFT) {
                node.start(cluster.nanos());
            }
        };
        node.start(cluster.nanos());
        cluster.settle();
    }

    private List<String> brokerStopsAndStarts() {
        return operator.calls.stream()
                .filter(call -> call.matches("(stop|start) [123]"))
                .toList();
    }

    private void assertRollsBackBeginningWith(String... calls) {
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(brokerStopsAndStarts()).startsWith(calls);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerThatIsDownIsRestoredFirst(int broker) {
        crash(broker);

        assertRollsBackBeginningWith("start " + broker);
        assertThat(cluster.node(broker).files)
                .isEqualTo(Map.of("broker.id", "" + broker, "zookeeper.connect", "zk", "secret", "s" + broker));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerInACrashLoopIsRestartedFirst(int broker) {
        crashAgainAndAgain(broker);

        assertRollsBackBeginningWith("stop " + broker, "start " + broker);
    }

    @Test
    void twoBrokersThatAreDownAreStartedBeforeTheThirdStops() {
        crash(2);
        crash(3);

        assertRollsBackBeginningWith("start 2", "start 3", "stop 1");
    }

    @Test
    void brokersThatAreAllDownAreAllStarted() {
        List.of(1, 2, 3).forEach(this::crash);

        assertRollsBackBeginningWith("start 1", "start 2", "start 3");
    }

    @Test
    void brokersThatAreAllDownStayDownIfTheQuorumDoesNotWriteToZooKeeper() {
        List.of(1, 2, 3).forEach(this::crash);
        migration.isStalled = true;

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("The offset in /migration stays");
        assertThat(operator.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/config/topics/t0, retention.ms", "/config/brokers/<default>, log.retention.ms"})
    void brokersThatAreAllDownDoNotStartWithARetentionThatZooKeeperFailedToUpdate(String znode, String key) {
        List.of(1, 2, 3).forEach(this::crash);
        migration.outdated.put(znode, Optional.of("{\"config\":{\"" + key + "\":\"5\"}}"));

        UpgradeResult blocked = operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED);

        assertThat(brokerStopsAndStarts()).isEmpty();
        assertThat(blocked.describe()).contains("Config " + key, "but 5 in ZooKeeper", "Restart the active controller");

        migration.outdated.clear();

        assertRollsBackBeginningWith("start 1", "start 2", "start 3");
    }

    @Test
    void anAbandonedRunIsRolledBackToo() {
        assertThat(operator.coordinator().abandon("enough")).isPresent();
        crash(3);

        assertRollsBackBeginningWith("start 3");
    }

    @Test
    void withoutAJournalTheOtherBrokersShowTheMode() {
        operator.journal = new MemoryUpgradeJournal();
        // This changes no node, and takes the new journal's fencing token past that of the first run.
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        crash(3);

        assertRollsBackBeginningWith("start 3");
    }

    @Test
    void stoppedControllersAreStartedForIt() {
        crash(2);
        operator.stopControllers();

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.calls).containsSubsequence("start 4", "start 2", "stop 1");
    }

    @Test
    void aBrokerThatCrashesDuringTheRollbackIsRestoredNext() {
        operator.afterCall = call -> {
            if (call.equals("start 1") && migration.mode(3) == BrokerMode.KRAFT) {
                cluster.node(3).running = false;
            }
        };

        assertRollsBackBeginningWith("stop 1", "start 1", "start 3", "stop 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"keepSettings 3", "restoreSettings 3", "start 3"})
    void aKilledRollbackIsCompleted(String call) {
        crash(3);
        operator.crash(Mode.ROLL_BACK, call, 1);

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void aBrokerThatHasDiedSinceItsRestoreIsOnlyStarted() {
        operator.crash(Mode.ROLL_BACK, "start 3", 1);
        cluster.node(2).running = false;
        cluster.settle();

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.calls.stream().filter(call -> call.endsWith(" 2"))).startsWith("start 2");
    }

    @Test
    void aBrokerThatReturnedToKraftAfterItsRestoreIsRestoredAgain() {
        operator.crash(Mode.ROLL_BACK, "start 3", 1);
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        crash(2);

        assertRollsBackBeginningWith("start 2");
    }

    @Test
    void aRepeatedRollbackRestoresABrokerWhoseFirstRestoreWasReverted() {
        crashAgainAndAgain(3);
        operator.breakStart(3, file -> !file.containsKey("process.roles"));
        operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED);
        assertThat(brokerStopsAndStarts()).allMatch(call -> call.endsWith(" 3"));
        operator.afterCall = call -> {};

        assertRollsBackBeginningWith("stop 3", "start 3");
    }

    @Test
    void aCrashLoopWithTheLastInSyncReplicaEndsWithARemedyThatWorks() {
        cluster.addPartition(List.of(3));
        cluster.settle();
        crashAgainAndAgain(3);
        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("If broker 3 cannot work in KRaft mode", "stop the process yourself");
        assertThat(brokerStopsAndStarts()).isEmpty();
        cluster.node(3).running = false;

        // The gate still refuses the next restart of the only replica.
        operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED);

        assertThat(brokerStopsAndStarts()).startsWith("start 3");
        assertThat(migration.mode(3)).isEqualTo(BrokerMode.MIGRATION);
    }

    @Test
    void noBrokerIsRestoredWhileZooKeeperLacksATopic() {
        crash(2);
        migration.outdated.put("/brokers/topics/t0", Optional.empty());

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("ZooKeeper differs from KRaft");
        assertThat(operator.calls).noneMatch(call -> call.endsWith(" 2"));
    }

    @Test
    void noBrokerIsRestoredIfTheMigrationMayBeFinalized() {
        crash(2);
        cluster.node(5).loaded.remove(MigrationSettings.FLAG);

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("may be finalized");
        assertThat(operator.calls).isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rollback to a ZooKeeper that may have missed changes. */
class ZooKeeperSyncTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedMigration migration = operator.migration;
    private final String topic = "/brokers/topics/" + operator.cluster.partitions.getFirst().topic;
    private final String config = topic.replace("brokers", "config");

    @BeforeEach
    void migrate() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
    }

    private String rollBack(Outcome expected) {
        return operator.run(Mode.ROLL_BACK, expected).describe();
    }

    private int active() {
        return operator.cluster
                .observe()
                .quorum()
                .value()
                .orElseThrow()
                .leadership()
                .leaderId();
    }

    private void repairOnFailover() {
        operator.afterCall = call -> {
            if (call.matches("start [456]")) {
                migration.outdated.clear();
                migration.isStalled = false;
            }
        };
    }

    @Test
    void syncsBeforeTheBrokersReturnAndBeforeTheHandover() {
        assertThat(rollBack(Outcome.ROLLED_BACK)).doesNotContain("compared");
        assertThat(String.join("", operator.stops()).replace("stop ", "")).matches("[456][123]{3}[456]456[123]{3}");
    }

    @Test
    void aRetentionThatStaysDifferentStopsNoBroker() {
        migration.outdated.put(config, Optional.of("{\"config\":{\"retention.ms\":\"1000\"}}"));
        migration.outdated.put(
                "/config/brokers/<default>", Optional.of("{\"config\":{\"log.retention.bytes\":\"5\"}}"));

        assertThat(rollBack(Outcome.BLOCKED))
                .contains("is -1, but 1000 in ZooKeeper", "of the cluster is not set, but 5");
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
        repairOnFailover();
        assertThat(rollBack(Outcome.ROLLED_BACK)).doesNotContain("compared");
    }

    @Test
    void aRecreatedTopicIsRefusedBeforeTheSyncUntilItsZnodesAreDeleted() {
        migration.outdated.put(topic, Optional.of("{\"topic_id\":\"old\"}"));

        assertThat(rollBack(Outcome.BLOCKED)).contains("deleteall " + topic, "deleteall " + config);
        assertThat(operator.calls).isEmpty();
        migration.outdated.putAll(Map.of(topic, Optional.empty(), config, Optional.empty()));
        repairOnFailover();
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aChangeInFlightIsNoDifference() {
        migration.meanwhile =
                () -> migration.outdated.put(topic, Optional.of("{\"topic_id\":\"" + operator.cluster.logEnd + "\"}"));

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aSyncThatFailsOnAnUnannouncedPartitionNamesIt() {
        operator.afterCall = call -> {
            migration.isStalled = true;
            migration.outdated.put(topic, Optional.of("{\"partitions\":{\"0\":[1],\"1\":[2]}}"));
        };

        assertThat(rollBack(Outcome.BLOCKED)).contains("create " + topic + "/partitions/1/state");
    }

    @Test
    void aSyncThatDoesNotEndStopsNoBroker() {
        migration.isStalled = true;

        assertThat(rollBack(Outcome.BLOCKED)).contains("The offset in /migration stays");
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    @Test
    void hiddenZnodesAreNamed() {
        migration.hidden.addAll(Set.of(topic, config));

        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("not compared", topic, config);
    }

    @Test
    void aQuorumWithAControllerDownIsKeptWhileBrokersNeedIt() {
        operator.cluster.node(6).running = false;

        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("cannot spare a controller");
        assertThat(operator.stops().getFirst()).matches("stop [123]");
    }

    @Test
    void aDifferenceIsSyncedWithAControllerDown() {
        operator.cluster.node(6).running = false;
        migration.outdated.put(config, Optional.empty());
        repairOnFailover();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(operator.stops().getFirst()).matches("stop [45]");
    }

    @Test
    void theRestartDoesNotFinalizeTheMigration() {
        operator.cluster.node(active()).files.remove(MigrationSettings.FLAG);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(migration.isFinalized()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void everyCallStartsTheControllerThatACrashLeftDown(Mode next) {
        int active = active();
        operator.crash(Mode.ROLL_BACK, "stop " + active, 1);

        operator.run(migration.plan(), next).requireSuccess();
        assertThat(operator.calls).startsWith("stop " + active, "applyConfig " + active, "start " + active);
    }

    @Test
    void aQuorumWithoutNoOpRecordsIsOnlyCompared() {
        operator.access = migration.accessWithDetails();
        SimulatedMigration.CONTROLLERS.forEach(
                node -> operator.cluster.node(node).loaded.put("metadata.max.idle.interval.ms", "0"));
        migration.outdated.put(config, Optional.empty());

        assertThat(rollBack(Outcome.BLOCKED)).contains("is -1, but not set");
        migration.outdated.clear();
        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("is not synced");
    }
}

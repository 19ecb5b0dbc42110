// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Migrations of a release are continued and rolled back as the optional entries of their journals demand. Each was killed after it had
 * started the controllers, and before it stopped the first broker.
 */
@Tag("sweep")
class ReleasedMigrationEntriesTest {
    private static final String HOURS = "log.retention.hours";
    private static final String INTERVAL = "metadata.log.max.snapshot.interval.ms";
    private static final String ACCEPTED_SUPER_USERS = "User:node;User:ANONYMOUS";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private final MigrationOperator operator = new MigrationOperator();
    private final Simulation simulation = operator.migration.simulation;
    private final SimulatedCluster cluster = operator.cluster;

    @TempDir
    private Path directory;

    /** The brokers' files were edited from 720 hours to 200, and the run's plan accepted that loss with the reason "seen". */
    @ParameterizedTest
    @CsvSource({"seen, 200, ROLLED", "seen, 1, BLOCKED", "a new reason, 1, ROLLED"})
    void aFurtherLossNeedsANewReason(String reason, String hours, Outcome expected) throws IOException {
        load("consent");
        ReleasedRun.showLossesInPlans(simulation);
        cluster.losses.areExpected = true;
        MigrationPlan plan =
                operator.migration.plan(operator.migration.request().override(PreflightCheck.DATA_LOSS, reason));
        simulation.lifecycle().readsFiles = false;
        BROKERS.forEach(node -> cluster.node(node).files.put(HOURS, hours));

        operator.run(plan, Mode.ROLL, expected);

        assertThat(BROKERS)
                .filteredOn(node -> hours.equals(cluster.node(node).loaded.get(HOURS)))
                .hasSize(expected == Outcome.ROLLED ? 3 : 1);
    }

    /** An override accepted the anonymous super user: in the first plan of one run, and in a corrected plan of the other. */
    @ParameterizedTest
    @ValueSource(strings = {"digest", "corrected"})
    void theSettingsThatTheRunHasAreNotCheckedAgain(String name) throws IOException {
        load(name);
        operator.stopControllers();
        MigrationPlan plan = planWithSuperUsers(ACCEPTED_SUPER_USERS);
        assertThat(plan.isExecutable()).isFalse();

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);

        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"digest", "corrected"})
    void aResumeChecksOnlySettingsThatHaveChanged(String name) throws IOException {
        load(name);

        assertThatThrownBy(() -> operator.resume(planWithSuperUsers(ACCEPTED_SUPER_USERS + ";User:other")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("User:ANONYMOUS is a super user");
        assertThat(operator.calls).isEmpty();

        operator.resume(planWithSuperUsers(ACCEPTED_SUPER_USERS)).requireSuccess();
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    /** The run has replaced the interval in the file of controller 4 by a temporary one, because the brokers accept SCRAM. */
    @Test
    void theFinalizationRestoresTheOperatorsSnapshotInterval() throws IOException {
        load("snapshot-interval");
        MigrationPlan plan = operator.migration.plan();
        operator.resume(plan).requireSuccess();
        assertThat(cluster.node(4).loaded).containsEntry(INTERVAL, "60000");

        operator.run(plan, Mode.FINALIZE, Outcome.FINISHED);

        assertThat(cluster.node(4).loaded).containsEntry(INTERVAL, "900000");
        assertThat(cluster.node(5).loaded).doesNotContainKey(INTERVAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consent", "digest", "corrected", "snapshot-interval"})
    void aRollbackStopsTheControllersAndLeavesTheBrokersAsTheyAre(String name) throws IOException {
        load(name);
        List<Map<String, String>> before = brokerSettings();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        assertThat(brokerSettings()).isEqualTo(before);
        assertThat(SimulatedMigration.CONTROLLERS).noneMatch(node -> cluster.node(node).running);
    }

    private void load(String name) throws IOException {
        operator.journal = ReleasedRun.load("0682cb05/migration-journal-" + name, simulation, directory)
                .simulation()
                .journal();
    }

    private List<Map<String, String>> brokerSettings() {
        return BROKERS.stream()
                .map(node -> Map.copyOf(cluster.node(node).loaded))
                .toList();
    }

    /** The plan has no override of {@code ANONYMOUS_ACCESS}. */
    private MigrationPlan planWithSuperUsers(String superUsers) {
        MigrationRequest simulated = operator.migration.request().build();
        MigrationRequest.Builder request = MigrationRequest.to(simulated.controllers());
        simulated.overrides().keySet().stream()
                .filter(check -> check != PreflightCheck.ANONYMOUS_ACCESS)
                .forEach(check -> request.override(check, "simulated"));
        return operator.migration.plan(request.controllerSetting("super.users", superUsers));
    }
}

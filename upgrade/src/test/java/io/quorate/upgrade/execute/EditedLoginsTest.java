// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SettingDifference;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks that restore whole files on nodes with logins. {@code RollbackMatrixTest} has the ways on after a refusal. */
@Tag("sweep")
class EditedLoginsTest {
    private static final String JAAS = "listener.name.client.plain.sasl.jaas.config";
    private static final Map<String, String> BEFORE = Map.of(
            "plugin.mode", "old",
            "listeners", "CLIENT://:9092,PLAINTEXT://:9094",
            "listener.security.protocol.map", "CLIENT:SASL_SSL,PLAINTEXT:PLAINTEXT",
            "ssl.client.auth", "none");

    private Simulation simulation = Simulation.small();

    @ParameterizedTest
    @CsvSource({
        "listeners, CLIENT://:9092, true",
        "listeners, CLIENT://:9092, false",
        "ssl.client.auth, required, true",
        "sasl.enabled.mechanisms, SCRAM-SHA-512, true"
    })
    void aLaterEditBlocksBeforeAnyStop(String key, String value, boolean readsFiles) {
        simulation.lifecycle().readsFiles = readsFiles;
        UpgradePlan plan = restartWith(Map.of());
        runWith(Map.of(key, value));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "an edit of " + key + ",");
        assertThat(simulation.cluster().nodes.values())
                .allSatisfy(node -> assertThat(node.loaded).containsEntry(key, value));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRunsOwnChangeOfAListenerIsUndoneWithAWarningOfWhatWasNotCompared(boolean sharesTemplate) {
        if (sharesTemplate) {
            simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
            simulation.lifecycle().sharesSettings = true;
        }
        UpgradePlan plan = restartWith(Map.of("ssl.client.auth", "required"));

        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK", "Could not compare the JAAS configs");
        assertThat(simulation.cluster().nodes.values())
                .allSatisfy(node -> assertThat(node.loaded).containsAllEntriesOf(BEFORE));
    }

    @ParameterizedTest
    @CsvSource({
        JAAS + ", false, BEFORE_LAST_WRITE, BLOCKED, false",
        JAAS + ", false, UNKNOWN, BLOCKED, false",
        JAAS + ", true, AFTER_LAST_WRITE, BLOCKED, false",
        JAAS + ", true, BEFORE_LAST_WRITE, ROLLED_BACK, false",
        JAAS + ", true, UNKNOWN, ROLLED_BACK, true",
        "listener.name.client.ssl.client.auth, false, AFTER_LAST_WRITE, BLOCKED, false",
        "listener.name.client.ssl.keystore.location, false, AFTER_LAST_WRITE, ROLLED_BACK, false"
    })
    void aDifferenceOnTheHostBlocksUnlessItMayBeTheRunsOwn(
            String key, boolean isChangedByRun, SettingDifference difference, String outcome, boolean warns) {
        UpgradePlan plan = restartWith(isChangedByRun ? Map.of(key, "Login required user_a=\"b\";") : Map.of());
        var hosts = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> method.getName().equals("compareAccessSettings")
                        ? Observed.present(Map.of(key, difference))
                        : method.invoke(simulation.lifecycle(), arguments));

        UpgradeResult result = RollingUpgradeCoordinator.builder(simulation.cluster(), hosts, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .rollBack(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.outcome()).as(result.describe()).hasToString(outcome);
        assertThat(result.describe().contains("Could not compare")).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatIsDownIsRestoredOnlyIfThatUndoesNoEdit(boolean isEdited) {
        UpgradePlan plan = restartWith(Map.of());
        runWith(isEdited ? Map.of("ssl.client.auth", "required") : Map.of());
        simulation.cluster().node(1).running = false;

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(simulation.cluster().node(1).running).isEqualTo(!isEdited);
        assertThat(result.describe()).contains(isEdited ? "Node 1 was not restored, because" : "ROLLED_BACK");
        assertThat(simulation.cluster().node(1).files).containsEntry("ssl.client.auth", isEdited ? "required" : "none");
    }

    @Test
    void theRollbackOfAMigrationReopensNoListener() {
        SimulatedMigration migration = new SimulatedMigration();
        simulation = migration.simulation;
        runWith(Map.of("ssl.client.auth", "none"));
        var plan = migration.plan(migration.request());
        ZooKeeperMigration.begin(simulation.coordinator().build(), plan, Mode.ROLL, migration.access())
                .await(Duration.ofMinutes(1))
                .requireSuccess();
        runWith(Map.of("ssl.client.auth", "required"));

        assertThat(ZooKeeperMigration.begin(simulation.coordinator().build(), plan, Mode.ROLL_BACK, migration.access())
                        .await(Duration.ofMinutes(1))
                        .describe())
                .contains("BLOCKED", "an edit of ssl.client.auth,");
    }

    private UpgradePlan restartWith(Map<String, String> settings) {
        simulation.lifecycle().restoresKeys = false;
        runWith(BEFORE);
        Map<String, String> change = new HashMap<>(settings);
        change.put("plugin.mode", "new");
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.of(change, Set.of()))
                        .build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        return plan;
    }

    private void runWith(Map<String, String> values) {
        simulation
                .cluster()
                .nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Programs log requests, plans and results, so their {@code toString()} must name their subject, and show no secret. */
class TextsOfValuesTest {
    private static final String KEY = "ssl.key.password";
    private static final String PASSWORD = "marked-password";

    @Test
    void aRequestNamesItsTargetAndTheKeysOfEveryScope() {
        ConfigChange change = ConfigChange.setting(KEY, PASSWORD);
        UpgradeRequest request = UpgradeRequest.to(Simulation.NEW)
                .change(change)
                .change(NodeRole.BROKER, change)
                .change(2, change)
                .build();

        assertThat(request.toString())
                .contains(Simulation.NEW.toString(), "broker/" + KEY, "2/" + KEY)
                .doesNotContain(PASSWORD);
        assertThat(UpgradeRequest.restart().onlyNodes(Set.of(2)).build())
                .hasToString("UpgradeRequest to restart, only nodes [2]: no config changes");
    }

    @Test
    void aRestartShowsNoPasswordInItsPlanItsRollsOrItsResult() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.restart(KEY, PASSWORD);
        UpgradeResult result = simulation.start(plan);

        assertThat(plan.toString()).contains(plan.clusterId(), KEY).doesNotContain(PASSWORD);
        assertThat(plan.rolls().toString()).contains(KEY).doesNotContain(PASSWORD);
        assertThat(result.toString()).contains(result.runId()).doesNotContain(PASSWORD);
    }

    @Test
    void aMigrationShowsNoPasswordInItsRequestOrItsPlan() {
        SimulatedMigration migration = new SimulatedMigration();
        MigrationPlan plan = migration.plan(
                migration.request().controllerSetting(KEY, PASSWORD).brokerSetting(KEY, PASSWORD));

        assertThat(plan.request().toString()).contains(plan.request().voters()).doesNotContain(PASSWORD);
        assertThat(plan.toString()).contains(plan.clusterId()).doesNotContain(PASSWORD);
        assertThat(List.of(plan.survey(), MigrationSettings.of(plan), plan.preflight())
                        .toString())
                .doesNotContain(PASSWORD);
    }

    @Test
    void aValueThatHoldsASettingShowsOnlyTheKeyOfAPassword() {
        assertThat(List.of(
                        ConfigChange.setting(KEY, PASSWORD),
                        new ConfigProblem(KEY, PASSWORD, "is too short"),
                        new NodeSettings(Map.of(KEY, PASSWORD), Set.of(KEY))))
                .allSatisfy(value -> assertThat(value.toString()).contains(KEY).doesNotContain(PASSWORD));
    }
}

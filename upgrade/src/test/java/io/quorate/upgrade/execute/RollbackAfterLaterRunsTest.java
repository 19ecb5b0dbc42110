// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Other runs have followed an upgrade. Its rollback returns to what preceded the upgrade, or says what it has left. */
class RollbackAfterLaterRunsTest {
    private static final KafkaVersion OLD = KafkaVersion.of("3.9.1");
    private static final KafkaVersion PATCHED = KafkaVersion.of("3.9.2");
    private static final String THREADS = "num.io.threads";
    private static final String FETCHERS = "num.replica.fetchers";

    private final Simulation simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, OLD));
    private final SimulatedCluster cluster = simulation.cluster();

    @ParameterizedTest
    @CsvSource({
        "again,true",
        "again,false",
        "again again,false",
        "restart,true",
        "restart,false",
        "restart again,true",
        "again restart,false",
        "restart again restart,false"
    })
    void restoresTheReleaseAndTheSettingsFromBeforeTheUpgrade(String laterRuns, boolean usesFirstPlan) {
        UpgradePlan first = upgrade(THREADS);
        for (String run : laterRuns.split(" ", -1)) {
            simulation
                    .start(run.equals("again") ? plan(PATCHED, THREADS) : plainRestart())
                    .requireSuccess();
        }
        UpgradePlan plan = usesFirstPlan ? first : plan(PATCHED, THREADS);

        for (int call = 0; call < 2; call++) {
            UpgradeResult result = simulation.rollBack(plan);

            result.requireSuccess();
            assertThat(result.describe()).doesNotContain("did not restore");
            assertOldReleaseWithoutSetting();
        }
    }

    @Test
    void keepsWhatALaterRunHasSetForOtherKeys() {
        UpgradePlan plan = upgrade(THREADS);
        simulation.start(simulation.restart(FETCHERS, "2")).requireSuccess();

        simulation.rollBack(plan).requireSuccess();

        assertOldReleaseWithoutSetting();
        assertThat(cluster.nodes.values()).allMatch(node -> "2".equals(node.loaded.get(FETCHERS)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsAndNamesALaterValueOfTheSameKey(boolean isEditedByHand) {
        UpgradePlan plan = upgrade(THREADS);
        if (isEditedByHand) {
            cluster.nodes.values().forEach(node -> node.files.put(THREADS, "12"));
        }
        simulation
                .start(isEditedByHand ? plainRestart() : simulation.restart(THREADS, "12"))
                .requireSuccess();

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.rollBack(plan).describe())
                    .contains("ROLLED_BACK", "did not restore", THREADS + "=12");
        }
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.runs.equals(OLD) && "12".equals(node.loaded.get(THREADS)));
    }

    @Test
    @Tag("sweep")
    void restoresNoWholeFileOverTheEditsOfALaterRestart() {
        cluster.nodes.values().forEach(node -> {
            node.files.put("ssl.key.password", "old-secret");
            node.loaded.put("ssl.key.password", "old-secret");
        });
        UpgradePlan plan = upgrade("ssl.key.password");
        cluster.nodes.values().forEach(node -> node.files.put(FETCHERS, "2"));
        simulation.start(plainRestart()).requireSuccess();

        assertThat(simulation.rollBack(plan).describe()).contains("did not restore", "ssl.key.password");
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.runs.equals(OLD) && "2".equals(node.loaded.get(FETCHERS)));
    }

    @Test
    void namesTheSettingsThatRemainOnNodesThatWereUpgradedByHand() {
        UpgradePlan plan = plan(PATCHED, THREADS);
        cluster.nodes.values().forEach(node -> {
            node.installed = PATCHED;
            node.runs = PATCHED;
            node.files.put(THREADS, "11");
            node.loaded.put(THREADS, "11");
        });

        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK", "did not restore", THREADS + "=11");
    }

    @Test
    void namesNoSettingsThatAnEarlierRollbackHasRestored() {
        UpgradePlan plan = upgrade(THREADS);
        simulation.rollBack(plan).requireSuccess();
        simulation.start(plainRestart()).requireSuccess();

        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK").doesNotContain("did not restore");
    }

    @Test
    void aKilledRollbackResumesWithWhatItTookFromTheEarlierRun() {
        upgrade(THREADS);
        simulation.start(plainRestart()).requireSuccess();
        UpgradePlan plan = plan(PATCHED, THREADS);
        simulation.lifecycle().misfortune = node -> {
            throw new KillingJournal.Killed();
        };
        assertThatIllegalStateException().isThrownBy(() -> simulation.rollBack(plan));
        simulation.lifecycle().misfortune = node -> {};

        simulation.rollBack(plan).requireSuccess();

        assertOldReleaseWithoutSetting();
    }

    @Test
    void refusesTheRollbackOfARepeatedUpgradeThatWasFinalized() {
        UpgradePlan first = plan(Simulation.NEW, THREADS);
        simulation.start(first).requireSuccess();
        simulation.run(coordinator -> coordinator.finalizeUpgrade(first)).requireSuccess();
        UpgradePlan second = plan(Simulation.NEW, THREADS);
        simulation.start(second).requireSuccess();

        assertThatThrownBy(() -> simulation.rollBack(second)).isInstanceOf(RefusedException.class);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.NEW));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void undoesWhatTheRequestOfAFinalizedUpgradeHasChangedAgain(boolean isInterrupted) {
        UpgradePlan first = plan(Simulation.NEW, THREADS);
        simulation.start(first).requireSuccess();
        simulation.run(coordinator -> coordinator.finalizeUpgrade(first)).requireSuccess();
        if (isInterrupted) {
            cluster.nodes.values().forEach(node -> node.files.put(THREADS, "12"));
        }
        simulation
                .start(isInterrupted ? plainRestart() : simulation.restart(THREADS, "12"))
                .requireSuccess();
        UpgradePlan second = plan(Simulation.NEW, THREADS);
        if (isInterrupted) {
            simulation.lifecycle().misfortune = node -> {
                throw new KillingJournal.Killed();
            };
            assertThatIllegalStateException().isThrownBy(() -> simulation.start(second));
            simulation.lifecycle().misfortune = node -> {};
        } else {
            simulation.start(second).requireSuccess();
        }

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.rollBack(second).describe())
                    .contains("ROLLED_BACK")
                    .doesNotContain("did not restore");
        }
        assertThat(cluster.nodes.values())
                .allMatch(node ->
                        node.running && node.runs.equals(Simulation.NEW) && "12".equals(node.loaded.get(THREADS)));
    }

    @Test
    void aLaterPlanWithTheSameTargetRollsBackOnlyItsOwnSettings() {
        upgrade(THREADS);
        UpgradePlan later = upgrade(FETCHERS);

        simulation.rollBack(later).requireSuccess();

        assertThat(cluster.nodes.values())
                .allMatch(node -> node.runs.equals(PATCHED)
                        && node.loaded.containsKey(THREADS)
                        && !node.loaded.containsKey(FETCHERS));
    }

    @Test
    void keepsTheRecordsOfALongerRetention() {
        cluster.nodes.values().forEach(node -> {
            node.files.put("log.retention.hours", "1");
            node.loaded.put("log.retention.hours", "1");
        });
        UpgradePlan plan = upgrade("log.retention.hours");
        cluster.oldestRecords.put("t2", cluster.now().minus(Duration.ofHours(3)));
        simulation.start(plainRestart()).requireSuccess();

        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK", "log.retention.hours");
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.runs.equals(OLD) && "11".equals(node.loaded.get("log.retention.hours")));
    }

    @CanIgnoreReturnValue
    private UpgradePlan upgrade(String key) {
        UpgradePlan plan = plan(PATCHED, key);
        assertThat(simulation.start(plan).outcome()).isEqualTo(UpgradeResult.Outcome.FINISHED);
        return plan;
    }

    private UpgradePlan plan(KafkaVersion target, String key) {
        return plan(UpgradeRequest.to(target).change(ConfigChange.setting(key, "11")));
    }

    private UpgradePlan plainRestart() {
        return plan(UpgradeRequest.restart());
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(Simulation.careless(request).build()).plan(simulation.survey());
    }

    private void assertOldReleaseWithoutSetting() {
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.running && node.runs.equals(OLD) && !node.loaded.containsKey(THREADS));
    }
}

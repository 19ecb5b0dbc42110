// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("sweep")
class BadSettingsTest {
    private static final String KEY = "replica.selector.class";
    private static final String PASSWORD = "ssl.keystore.password";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @ParameterizedTest
    @CsvSource({"fatal-typo, true", "fatal-typo, false", "wrong-listener, true", "wrong-listener, false"})
    void revertsTheNodeAndAcceptsAnyOtherPlan(String value, boolean keepsSettings) {
        simulation.lifecycle().keepsSettings = keepsSettings;
        simulation.start(simulation.restart(KEY, "old")).requireSuccess();

        UpgradeResult result = simulation.start(simulation.restart(KEY, value));

        assertThat(result.describe()).contains("BLOCKED", "with its previous settings again");
        assertAllRunWith(KEY, "old");
        simulation.start(simulation.restart("num.io.threads", "5")).requireSuccess();
        assertAllRunWith("num.io.threads", "5");
    }

    @Test
    void doesNotCountARevertedNodeAsDone() {
        UpgradePlan bad = simulation.restart(KEY, SimulatedLifecycle.FATAL);
        simulation.start(bad);
        cluster.rounds.clear();

        assertThat(simulation.start(bad).timings()).isEmpty();
        assertThat(simulation.rollBack(bad).outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.loaded.isEmpty());
    }

    @Test
    void rollbackRestoresTheChangedKeysAndKeepsLaterEdits() {
        simulation.start(simulation.restart(KEY, "old")).requireSuccess();
        UpgradePlan plan =
                simulation.plan(request -> request.change(ConfigChange.of(Map.of(KEY, "new", "added", "1"), Set.of())));
        simulation.start(plan).requireSuccess();
        cluster.nodes.values().forEach(node -> node.files.put("colleague", "1"));

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values())
                .allMatch(node ->
                        node.runs.equals(Simulation.OLD) && node.loaded.equals(Map.of(KEY, "old", "colleague", "1")));
    }

    @ParameterizedTest
    @CsvSource({"true, true, ROLLED_BACK", "true, false, whole configuration", "false, false, restore that reference"})
    void aRollbackSaysHowItTreatedReferencesThatTheLifecycleCannotList(
            boolean keepsSettings, boolean restoresKeys, String warning) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        simulation.lifecycle().keepsSettings = keepsSettings;
        cluster.nodes.values().forEach(node -> {
            node.files.putAll(Map.of("config.providers", "file", KEY, "${file:/site:selector}"));
            node.loaded.putAll(Map.of("config.providers", "file", KEY, "resolved"));
        });
        UpgradePlan plan = simulation.restart(KEY, "new");
        simulation.start(plan).requireSuccess();

        assertThat(successful(simulation.rollBack(plan)).describe()).contains(warning);

        assertThat(cluster.node(1).files).containsEntry(KEY, keepsSettings ? "${file:/site:selector}" : "resolved");
    }

    @Test
    void theRollbackOfARaisedMinIsrIsNotBlockedByIt() {
        cluster.minIsr = 1;
        cluster.minIsrSource = ConfigValue.Source.STATIC_BROKER;
        UpgradePlan plan = simulation.restart("min.insync.replicas", "2");
        simulation.lifecycle().misfortune = node -> {
            simulation.lifecycle().misfortune = later -> {};
            cluster.minIsr = 2;
            cluster.addPartition(List.of(1, 2));
            cluster.addPartition(List.of(2, 3));
        };
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);

        assertThat(successful(simulation.rollBack(plan)).describe()).contains("topics t6 and t7 may stall");

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.loaded.isEmpty());
    }

    @Test
    void aCorrectedPasswordBringsUpANodeThatCouldNotBeReverted() {
        simulation.lifecycle().keepsSettings = false;
        simulation.start(simulation.restart(PASSWORD, "old-secret")).requireSuccess();
        UpgradePlan bad = simulation.restart(PASSWORD, SimulatedLifecycle.FATAL);

        UpgradeResult result = simulation.start(bad);

        assertThat(String.join(" ", RunProblem.sentencesOf(result.problems())))
                .contains("cannot be restored", "is down", "Invalid value [hidden]")
                .doesNotContain(SimulatedLifecycle.FATAL);
        assertThatThrownBy(() -> simulation.rollBack(bad))
                .hasMessageContaining("Start a plan that sets the previous values");
        assertThatThrownBy(() -> simulation.start(simulation.restart(KEY, "other")))
                .hasMessageContaining("must also set or remove [" + PASSWORD);
        UpgradePlan corrected = UpgradePlanner.targeting(UpgradeRequest.restart()
                        .change(ConfigChange.setting(PASSWORD, "right-secret"))
                        .build())
                .plan(simulation.survey());
        assertThat(corrected.isExecutable()).as("a node is down").isFalse();
        simulation.start(corrected).requireSuccess();
        assertAllRunWith(PASSWORD, "right-secret");
    }

    @Test
    void aPlanThatIsRunAgainStillRollsBackToWhatWasBeforeItsFirstRun() {
        simulation.start(simulation.restart(KEY, "old")).requireSuccess();
        UpgradePlan plan = simulation.restart(KEY, "new");
        simulation.start(plan).requireSuccess();
        cluster.rounds.clear();
        simulation
                .with(new FullDisk(simulation.journal(), () -> cluster.rounds.size() == 2))
                .start(plan);
        simulation.coordinator().build().abandon("the disk was full");
        cluster.sleep(Duration.ofMinutes(1));
        simulation.start(plan).requireSuccess();

        simulation.rollBack(plan).requireSuccess();

        assertAllRunWith(KEY, "old");
    }

    @Test
    void anotherPasswordIsAnotherPlan() {
        UpgradePlan first = simulation.restart(PASSWORD, "first-secret");
        simulation
                .with(new FullDisk(simulation.journal(), () -> cluster.rounds.size() == 2))
                .start(first);

        assertThatThrownBy(() -> simulation.start(simulation.restart(PASSWORD, "second-secret")))
                .hasMessageContaining("with different secret values")
                .hasMessageNotContaining("-secret");
        simulation.start(first).requireSuccess();
        assertAllRunWith(PASSWORD, "first-secret");
    }

    private void assertAllRunWith(String key, String value) {
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.isCaughtUp(cluster.nanos()) && value.equals(node.loaded.get(key)));
        assertThat(cluster.violations).isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rollback starts the nodes that are down, unless their own start would delete records. */
class DownNodesInRollbackTest {
    private static final String HOURS = "log.retention.hours";

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final Simulation simulation = Simulation.of(Simulation.combined(cluster -> weather.blow(cluster)));

    @Test
    void aRepeatedRollbackStartsANodeThatDiedAfterItsRestoreAndLeavesItsFileAlone() {
        UpgradePlan plan = simulation.restart("num.io.threads", "9");
        simulation.start(plan).requireSuccess();
        simulation.rollBack(plan).requireSuccess();
        node(2).files.put("num.io.threads", "12");
        crash(2);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(node(2).running).as(result.describe()).isTrue();
        assertThat(node(2).files).containsEntry("num.io.threads", "12");
    }

    @Test
    void aNodeThatDiedAfterItsRestoreDoesNotHoldUpTheRestOfTheRollback() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        simulation.cluster().beforeStop = stopped -> simulation.cluster().nodes.values().stream()
                .filter(node -> node.runs.equals(Simulation.OLD))
                .forEach(node -> node.running = false);
        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        simulation.cluster().beforeStop = stopped -> {};
        simulation.cluster().sleep(Duration.ofMinutes(1));

        simulation.rollBack(plan).requireSuccess();

        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }

    @Test
    void aBrokerThatIsDownDoesNotLoseALaterRetentionThatItsTemplateCannotKeep() {
        simulation.lifecycle().hasTemplates = true;
        simulation.lifecycle().restoresKeys = false;
        runWith(Map.of(HOURS, "168", "plugin.mode", "old"));
        UpgradePlan plan = simulation.restart("plugin.mode", "new");
        simulation.start(plan).requireSuccess();
        runWith(Map.of(HOURS, "720"));
        ageRecords(10);
        crash(2);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(node(2).files).as(result.describe()).containsEntry(HOURS, "720");
        assertThat(result.describe()).contains("BLOCKED", "Node 2 was not restored", "DATA_LOSS");

        ageRecords(1);
        simulation.rollBack(plan).requireSuccess();
    }

    @ParameterizedTest
    @CsvSource({"false, 10", "true, 10", "true, 1"})
    void aBrokerThatIsDownKeepsItsRecordsBesideOneThatLocksTheRunOut(boolean isLaterEdit, int ageInDays) {
        simulation.lifecycle().hasTemplates = true;
        simulation.lifecycle().restoresKeys = false;
        runWith(Map.of(HOURS, "168", "plugin.mode", "old"));
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.of(
                                isLaterEdit ? Map.of("plugin.mode", "new") : Map.of("plugin.mode", "new", HOURS, "720"),
                                Set.of()))
                        .change(1, ConfigChange.setting("replica.selector.class", SimulatedLifecycle.LOCKED))
                        .build())
                .plan(simulation.survey());
        weather = cluster -> node(2).running &= !node(1).refusesLogins();
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        weather = SimulatedCluster.Weather.CALM;
        assertThat(node(1).refusesLogins()).isTrue();
        assertThat(node(2).running).isFalse();
        List.of(node(2).files, node(3).files, node(3).loaded).forEach(file -> file.put(HOURS, "720"));
        ageRecords(ageInDays);

        UpgradeResult result = simulation.rollBack(plan);

        if (ageInDays > 7) {
            assertThat(node(2).files).as(result.describe()).containsEntry(HOURS, "720");
        }
        if (isLaterEdit && ageInDays > 7) {
            assertThat(result.describe()).contains("BLOCKED", "Node 2 was not restored", "DATA_LOSS");
            ageRecords(1);
            result = simulation.rollBack(plan);
        }
        result.requireSuccess();
    }

    private void runWith(Map<String, String> values) {
        simulation
                .cluster()
                .nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }

    private void ageRecords(int days) {
        simulation.cluster().oldestRecords.put("t0", simulation.cluster().now().minus(Duration.ofDays(days)));
    }

    private SimulatedNode node(int nodeId) {
        return simulation.cluster().node(nodeId);
    }

    private void crash(int nodeId) {
        node(nodeId).running = false;
        simulation.cluster().sleep(Duration.ofMinutes(1));
    }
}

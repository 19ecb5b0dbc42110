// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first program of docs/upgrades.md, which plans anew each time, is killed at every record of its journal and run again. */
@Tag("sweep")
class RerunTest {
    @ParameterizedTest
    @CsvSource({"3.9.2, BEFORE", "3.9.2, AFTER", "4.3.0, BEFORE", "4.3.0, AFTER"})
    void reachesTheSameEndAfterACrashAtAnyPoint(String from, KillingJournal.Moment moment) {
        Simulation undisturbed = running(from);
        program(undisturbed);
        Map<String, Integer> levels = undisturbed.cluster().features;
        assertThat(levels).containsEntry("metadata.version", 30);

        for (int record = 1; record < 500; record++) {
            Simulation simulation = running(from);
            KillingJournal journal = new KillingJournal(simulation.journal(), record, moment);
            try {
                program(simulation.with(journal));
            } catch (IllegalStateException | KillingJournal.Killed e) {
                assertThat(journal.hasSurvived()).as("%s", e).isFalse();
            }

            program(simulation);

            SimulatedCluster cluster = simulation.cluster();
            assertThat(cluster.features).as("killed at record %d", record).isEqualTo(levels);
            assertThat(cluster.violations).as("killed at record %d", record).isEmpty();
            assertThat(cluster.nodes.values())
                    .as("killed at record %d", record)
                    .allMatch(node -> node.running && node.runs.equals(Simulation.NEW) && node.starts == 2);
            if (journal.hasSurvived()) {
                assertThat(record).isGreaterThan(20);
                return;
            }
        }
        throw new AssertionError("The program does not end");
    }

    @Test
    void finalizesNothingFromAPlanThatIsNotExecutable() {
        Simulation simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, Simulation.NEW));
        simulation.cluster().minIsr = 3;
        UpgradePlan plan = plan(simulation);
        assertThat(plan.finalization()).isNotEmpty();

        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)))
                .withMessageContaining("redundancy");
        assertThat(simulation.cluster().features).isEqualTo(Map.of("metadata.version", 21));
    }

    @Test
    void finalizesAStartedRunOnlyWhenTheFailedChecksOfItsNewPlanPass() {
        Simulation simulation = Simulation.small();
        simulation.start(plan(simulation)).requireSuccess();
        simulation.cluster().minIsr = 3;
        UpgradePlan anew = plan(simulation);

        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(anew))
                        .outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(simulation.cluster().features).isEqualTo(Map.of("metadata.version", 21));

        simulation.cluster().minIsr = 2;
        simulation.run(coordinator -> coordinator.finalizeUpgrade(anew)).requireSuccess();
        assertThat(simulation.cluster().features).containsEntry("metadata.version", 30);
    }

    private static Simulation running(String release) {
        Simulation simulation =
                Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, KafkaVersion.of(release)));
        if (release.startsWith("4.3")) {
            plan(simulation)
                    .finalization()
                    .forEach(step -> simulation.cluster().features.put(step.feature(), step.toLevel()));
        }
        return simulation;
    }

    private static UpgradePlan plan(Simulation simulation) {
        return UpgradePlanner.targeting(UpgradeRequest.to(Simulation.NEW).build())
                .plan(simulation.survey());
    }

    private static void program(Simulation simulation) {
        UpgradePlan plan = plan(simulation);
        simulation.start(plan).requireSuccess();
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.OutdatedPlanException;
import io.quorate.error.RefusedException;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WrongClusterTest {
    private final Simulation simulation = Simulation.small();
    private final UpgradePlan plan = simulation.plan();

    @Test
    @SuppressWarnings("CheckReturnValue")
    void refusesThePlanOfAnotherCluster() {
        simulation.cluster().clusterId = "production";
        RollingUpgradeCoordinator coordinator = simulation.coordinator().build();
        SimulatedMigration migration = new SimulatedMigration();

        for (Runnable call : List.<Runnable>of(
                () -> coordinator.start(plan),
                () -> coordinator.finalizeUpgrade(plan),
                () -> coordinator.rollBack(plan),
                () -> ZooKeeperMigration.begin(
                        coordinator, migration.plan(), RunJournal.Mode.ROLL, migration.access()))) {
            assertThatThrownBy(call::run)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(ClusterMismatch.find("simulated", "production")
                            .orElseThrow()
                            .message())
                    .hasCauseInstanceOf(OutdatedPlanException.class);
        }
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void comparesTheClusterIdAgainIfTheFirstReadTimesOut() {
        simulation.cluster().clusterId = "production";
        FaultyCalls faults = new FaultyCalls(simulation.cluster());
        faults.timeOut(0, FaultyCalls.Part.REQUEST);

        UpgradeResult result = RollingUpgradeCoordinator.builder(
                        faults.gateway(), simulation.lifecycle(), simulation.journal())
                .time(simulation.cluster())
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("BLOCKED", "production");
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void refusesHostsWhoseStorageIsOfAnotherCluster() {
        simulation.lifecycle().storageOf = Optional.of("staging");

        assertThatThrownBy(() -> simulation.start(plan))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("1=staging");
    }

    @Test
    void refusesToRollBackAMigrationOnTheHostsOfAnotherCluster() {
        SimulatedMigration migration = new SimulatedMigration();
        migration.simulation.lifecycle().storageOf = Optional.of("staging");
        RollingUpgradeCoordinator coordinator =
                migration.simulation.coordinator().build();
        MigrationPlan rollback = migration.plan();

        assertThatThrownBy(() ->
                        ZooKeeperMigration.begin(coordinator, rollback, RunJournal.Mode.ROLL_BACK, migration.access()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(rollback.request().controllers().keySet().stream()
                        .map(node -> node + "=staging")
                        .toArray(String[]::new));
    }

    @Test
    void noticesADedicatedControllerThatStillFetches() {
        Simulation watched = separate();
        Simulation other = separate();

        UpgradeResult result =
                new Simulation(watched.cluster(), other.lifecycle(), watched.journal()).start(watched.plan());

        assertThat(result.describe()).contains("BLOCKED", "still responds");
        assertThat(other.cluster().rounds).hasSize(1);
        assertThat(other.cluster().nodes.values()).allMatch(node -> node.running);
    }

    private static Simulation separate() {
        SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        for (int node = 0; node < 6; node++) {
            cluster.add(node < 3 ? NodeRole.BROKER : NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        cluster.addPartition(List.of(1, 2, 3));
        return Simulation.of(cluster);
    }

    @Test
    void endsAfterOneStopOnTheHostsOfAnotherCluster() {
        Simulation other = Simulation.small();

        UpgradeResult result = new Simulation(simulation.cluster(), other.lifecycle(), simulation.journal())
                .run(coordinator -> coordinator.start(plan));

        assertThat(result.describe()).contains("BLOCKED", "still responds", "hosts");
        assertThat(other.cluster().rounds).containsExactly(Set.of(2));
        assertThat(other.cluster().nodes.values())
                .allMatch(node -> node.running && node.installed.equals(Simulation.OLD));
    }
}

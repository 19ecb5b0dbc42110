// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** An operator who does only what a message or the manual says, until the migration is finalized or rolled back. */
final class MigrationRemedies {
    private final CheckedMigration checked;
    private final SimulatedMigration migration;
    private final SimulatedCluster cluster;

    MigrationRemedies(CheckedMigration checked) {
        this.checked = checked;
        this.migration = checked.operator.migration;
        this.cluster = checked.operator.cluster;
    }

    void follow(Mode wish) {
        checked.history.add("the way out");
        migration.simulation.lifecycle().unreachable.clear();
        Mode mode = wish;
        for (int attempt = 0; attempt < 8; attempt++) {
            cluster.sleep(Duration.ofMinutes(1));
            String said = migration.isFinalized() ? checked.upgradeToKafka4() : checked.call(mode, checked.plan());
            if (said.startsWith("FINISHED") && migration.isFinalized()) {
                // What has crashed after the end is not the run's to start.
                checked.crashed.forEach(checked::startByHand);
            }
            if (said.startsWith("FINISHED") || said.startsWith("ROLLED_BACK")) {
                requireHealthy();
                return;
            }
            mode = remedy(said, mode);
        }
        throw new AssertionError("There is no way out");
    }

    /** Returns the next call. */
    private Mode remedy(String said, Mode last) {
        if (said.startsWith("ROLLED") || said.contains("Call finalizeMigration")) {
            return Mode.FINALIZE;
        }
        if (said.contains("Call rollBack")) {
            return Mode.ROLL_BACK;
        }
        if (said.contains("was added in KRaft mode")) {
            cluster.nodes.keySet().removeIf(node -> node > 6);
            return last;
        }
        if (said.contains("If the controllers are lost")) {
            replaceLostControllers();
            return Mode.ROLL_BACK;
        }
        // The cause to fix may be a controller that has crashed. What the run has stopped, it must start itself.
        Set<Integer> down = new TreeSet<>(checked.crashed);
        if (said.matches("(?is).*start (them|(those|the nodes) that are down).*")) {
            down.addAll(cluster.nodes.keySet());
        }
        down.removeIf(node -> cluster.node(node).running
                || (SimulatedMigration.CONTROLLERS.contains(node) && !migration.isQuorumInCharge()));
        down.forEach(checked::startByHand);
        if (down.stream().anyMatch(node -> cluster.node(node).running)) {
            return last;
        }
        boolean isStorageLost = !down.isEmpty() && !checked.isFinalizing();
        return isStorageLost || said.matches("(?is).*or (call rollBack|roll back).*") ? Mode.ROLL_BACK : last;
    }

    /** The steps of the manual. */
    private void replaceLostControllers() {
        checked.history.add("the procedure for lost controllers");
        cluster.nodes.values().forEach(node -> node.running = false);
        for (int broker : migration.brokers()) {
            Map<String, String> files = cluster.node(broker).files;
            files.keySet().removeAll(List.of("process.roles", MigrationSettings.FLAG, "typo"));
            files.put("zookeeper.connect", "zk");
            cluster.node(broker).start(cluster.nanos());
        }
        cluster.partitions.forEach(partition -> partition.epochs.restartBrokers());
        migration.writeControllerEpoch(cluster.epoch + 1000);
        migration.delete(Place.MIGRATION);
        migration.delete(Place.CONTROLLER);
    }

    private void requireHealthy() {
        cluster.sleep(Duration.ofMinutes(1));
        assertThat(checked.isSettled()).isTrue();
        assertThat(migration.hasController()).isTrue();
        assertThat(migration.brokers()).allMatch(node -> cluster.node(node).isCaughtUp(cluster.nanos()));
        if (!migration.isFinalized()) {
            assertThat(checked.call(Mode.ROLL, checked.plan())).startsWith("ROLLED ");
        }
        checked.checkViolations();
    }
}

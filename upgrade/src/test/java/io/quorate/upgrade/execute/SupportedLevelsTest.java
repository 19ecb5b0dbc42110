// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The upgrade from 3.9 is planned at the level of 3.8, and somebody else raises feature levels afterwards. */
class SupportedLevelsTest {
    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @BeforeEach
    void useLevelOfEarlierRelease() {
        cluster.features.put("metadata.version", 20);
    }

    @Test
    void aFailedNodeGetsBackAReleaseThatSupportsTheRaisedLevels() {
        UpgradePlan plan = simulation.plan();
        cluster.features.put("metadata.version", 21);
        cluster.features.put("kraft.version", 1);
        simulation.lifecycle().broken.addAll(cluster.nodes.keySet());

        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("BLOCKED", "runs 3.9.2 again");
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }

    @Test
    void aRollbackKeepsARaisedLevelThatItsReleaseSupports() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        cluster.features.put("metadata.version", 21);

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
        assertThat(cluster.features).containsEntry("metadata.version", 21);
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void oneUnsupportedLevelBesideASupportedOneStillPreventsTheRollback() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        cluster.features.put("metadata.version", 21);
        cluster.features.put("group.version", 1);

        assertThatThrownBy(() -> simulation.rollBack(plan)).isInstanceOf(RefusedException.class);

        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
    }
}

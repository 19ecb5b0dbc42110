// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A run begins with an override of {@code DATA_LOSS}, although its plan shows no loss. */
@Tag("sweep")
class IdleOverrideTest {
    private static final String HOURS = "log.retention.hours";
    private static final String PASSWORD = "ssl.key.password";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @BeforeEach
    void restartWithAnIdleOverride() {
        simulation.lifecycle().hasTemplates = true;
        simulation.lifecycle().restoresKeys = false;
        runWith(HOURS, "168");
        runWith(PASSWORD, "old");
        simulation.start(plan("left over")).requireSuccess();
    }

    @Test
    void aLaterLossNeedsANewReason() {
        runWith(HOURS, "720");
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));

        assertThat(simulation.rollBack(plan("left over")).describe()).contains("BLOCKED", "a new reason");
        assertThat(cluster.nodes.values())
                .allSatisfy(node -> assertThat(node.loaded).containsEntry(HOURS, "720"));

        cluster.losses.areExpected = true;
        assertThat(simulation.rollBack(plan("archived since")).outcome()).isEqualTo(Outcome.ROLLED_BACK);
    }

    @Test
    void aHarmlessRollbackNeedsNoNewReason() {
        assertThat(simulation.rollBack(plan("left over")).outcome()).isEqualTo(Outcome.ROLLED_BACK);
    }

    private UpgradePlan plan(String reason) {
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.setting(PASSWORD, "new"))
                        .override(PreflightCheck.DATA_LOSS, reason)
                        .build())
                .plan(simulation.survey());
    }

    private void runWith(String key, String value) {
        cluster.nodes.values().forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.put(key, value)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.plan.PlanSamples.assertOutput;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PlanSamples;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import org.junit.jupiter.api.Test;

/** The texts that an operator reads. */
class UpgradeOutputTest {
    private static final String KEY = "replica.selector.class";

    private final Simulation simulation = Simulation.small();

    @Test
    void plan() {
        assertOutput("upgrade-plan", PlanSamples.racked().describe());
    }

    @Test
    void refusalOfABlockedPlan() {
        UpgradePlan plan = UpgradePlanner.targeting(UpgradeRequest.restart()
                        .change(ConfigChange.setting("num.io.thread", "16"))
                        .build())
                .plan(simulation.survey());

        assertOutput("restart-refused", refusal(() -> simulation.start(plan)));
    }

    @Test
    void restartWithASettingThatCrashesTheNode() {
        assertRun("restart-node-exits", simulation.start(simulation.restart(KEY, SimulatedLifecycle.FATAL)), "");
    }

    @Test
    void restartWithASettingThatKeepsTheNodeFromRejoining() {
        assertRun("restart-node-does-not-rejoin", simulation.start(simulation.restart(KEY, "wrong-listener")), "");
    }

    @Test
    void restartWithASettingThatCannotBeReverted() {
        simulation.lifecycle().keepsSettings = false;
        simulation
                .start(simulation.restart("ssl.keystore.password", "old-secret"))
                .throwIfFailed();
        UpgradePlan bad = simulation.restart("ssl.keystore.password", SimulatedLifecycle.FATAL);
        UpgradeResult result = simulation.start(bad);

        assertRun(
                "restart-node-left-down",
                result,
                refusal(() -> simulation.rollBack(bad)) + "\n\n"
                        + refusal(() -> simulation.start(simulation.restart(KEY, "other"))));
    }

    private static String refusal(Runnable call) {
        return String.valueOf(
                catchThrowableOfType(UpgradeRefusedException.class, call::run).getMessage());
    }

    private void assertRun(String name, UpgradeResult result, String refusals) {
        String status = simulation.coordinator().build().status().orElseThrow().describe();
        assertOutput(
                name,
                String.join("\n\n", result.describe(), status, refusals)
                        .replace(result.runId(), "RUN_ID")
                        .replaceFirst("after \\d+ s", "after N s"));
    }
}

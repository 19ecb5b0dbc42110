// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.plan.PlanSamples.assertOutput;
import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.journal.UpgradeRecord.Kind;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PlanSamples;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {SimulatedLifecycle.FATAL, SimulatedLifecycle.UNREACHABLE})
    void aRestartWithoutAChangeOffersNoRollback(String edit) {
        UpgradePlan plan = UpgradePlanner.targeting(
                        Simulation.careless(UpgradeRequest.restart()).build())
                .plan(simulation.survey());
        simulation.cluster().node(1).files.put(KEY, edit);

        assertThat(plan.describe()).doesNotContain("can be rolled back");
        String result = simulation.start(plan).describe();
        assertThat(result).contains("BLOCKED", "repeat the call").doesNotContain("rollBack");
        assertThat(simulation.coordinator().build().status().orElseThrow().describe())
                .contains("Next: Call resume()")
                .doesNotContain("rollBack");
        assertThat(refusal(() -> simulation.rollBack(plan))).contains("nothing to roll back");

        simulation.cluster().node(1).files.remove(KEY);
        if (result.contains("restart it yourself")) {
            simulation.cluster().node(1).start(simulation.cluster().nanos());
        }
        simulation.start(plan).requireSuccess();
    }

    @Test
    @Tag("sweep")
    void restartWithASettingThatCannotBeReverted() {
        simulation.lifecycle().keepsSettings = false;
        simulation
                .start(simulation.restart("ssl.keystore.password", "old-secret"))
                .requireSuccess();
        UpgradePlan bad = simulation.restart("ssl.keystore.password", SimulatedLifecycle.FATAL);
        UpgradeResult result = simulation.start(bad);

        assertRun(
                "restart-node-left-down",
                result,
                refusal(() -> simulation.rollBack(bad)) + "\n\n"
                        + refusal(() -> simulation.start(simulation.restart(KEY, "other"))));
    }

    @Test
    void progressOfAnUpgradeAndItsRollback() {
        List<String> lines = new ArrayList<>();
        RollingUpgradeCoordinator coordinator = simulation
                .coordinator()
                .listener(event -> lines.add(event.describe().replaceAll("\\d+\\.\\d s", "N s")))
                .build();
        UpgradePlan plan = simulation.plan();

        coordinator.start(plan).await(Duration.ofMinutes(1)).requireSuccess();
        UpgradeExecution rollback = coordinator.rollBack(plan);
        String runId = successful(rollback.await(Duration.ofMinutes(1))).runId();

        lines.removeIf(line -> line.matches("(?s)(node [23]|waiting for|warning).*"));
        lines.add(rollback.progress().describe());
        lines.add(coordinator.status().orElseThrow().describe().replace(runId, "RUN_ID"));
        assertOutput("upgrade-progress", String.join("\n", lines));
    }

    @ParameterizedTest
    @EnumSource
    void aTimingNamesItsRollInWords(Roll.Purpose roll) {
        var timing = new NodeTiming(1, roll.name(), Instant.EPOCH, Duration.ZERO, Duration.ZERO, Duration.ZERO);

        assertThat(timing.describe()).matches("node 1 \\((upgrade|restart|roll back)[A-Za-z -]*\\): .*");
    }

    @Test
    void statusOfAMigrationThatAnEarlierReleaseRecorded() {
        try (UpgradeJournalSession session = simulation.journal().open(SimulatedCluster.ID)) {
            String key = "simulated from ZooKeeper to KRaft, controllers 11@c1:9093";
            session.append(new UpgradeRecord(Instant.EPOCH, Kind.RUN_BEGUN, Map.of("runId", "r", "plan", key)));
            session.append(new UpgradeRecord(Instant.EPOCH, Kind.ENDED, Map.of("outcome", "BLOCKED", "why", "A. B.")));
        }

        assertThat(simulation.coordinator().build().status().orElseThrow().describe())
                .startsWith("""
                        Run r: migration of cluster simulated from ZooKeeper to KRaft, controllers 11@c1:9093
                        State: BLOCKED (phase: rolling)
                        - A. B.
                        Next:""");
    }

    private static String refusal(Runnable call) {
        return String.valueOf(
                catchThrowableOfType(RefusedException.class, call::run).getMessage());
    }

    private void assertRun(String name, UpgradeResult result, String refusals) {
        String status = simulation.coordinator().build().status().orElseThrow().describe();
        assertOutput(
                name,
                String.join("\n\n", result.describe(), status, refusals)
                        .replace(result.runId(), "RUN_ID")
                        .replaceFirst("after( \\d+ (h|min|s)\\b)+", "after N s"));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run succeeds only if the nodes themselves report what it was to achieve. */
class ReadBackTest {
    private static final String KEY = "message.max.bytes";

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final SimulatedCluster cluster = Simulation.combined(now -> weather.blow(now));
    private final Simulation simulation = Simulation.of(cluster);

    @Test
    void aSettingThatKafkaDoesNotReadEndsTheRunAtTheFirstNode() {
        cluster.nodes.values().forEach(node -> node.overrides.put(KEY, "1"));
        UpgradePlan plan = simulation.restart(KEY, "2");

        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("BLOCKED", KEY + "=1, expected " + KEY + "=2");
        assertThat(cluster.rounds).hasSize(1);

        cluster.nodes.values().forEach(node -> node.overrides.clear());
        assertThat(successful(simulation.start(plan)).warnings()).isEmpty();
        assertAllRunWith(Map.of(KEY, "2"));
    }

    @Test
    void aNodeThatLostTheSettingAfterItsRestartIsRestartedAgain() {
        UpgradePlan plan = simulation.restart(KEY, "2");
        simulation.lifecycle().misfortune = nodeId -> {
            if (cluster.rounds.size() == 3) {
                first().loaded.clear();
            }
        };

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", KEY + " not set");

        simulation.start(plan).requireSuccess();
        assertThat(cluster.rounds).hasSize(4);
        assertAllRunWith(Map.of(KEY, "2"));
    }

    @Test
    void aNodeThatWentBackToTheOldReleaseIsUpgradedAgain() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().misfortune = nodeId -> {
            if (cluster.rounds.size() == 3) {
                first().runs = Simulation.OLD;
            }
        };

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "runs 3.9.2, expected 4.3.1");

        simulation.start(plan).requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
    }

    @Test
    void nothingIsFinalizedWhileANodeHasLostTheSetting() {
        UpgradePlan plan = simulation.plan(request -> request.change(ConfigChange.setting(KEY, "2")));
        simulation.start(plan).requireSuccess();
        first().loaded.clear();

        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(plan))
                        .describe())
                .contains("BLOCKED", "Nothing was finalized");

        simulation.start(plan).requireSuccess();
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
        assertAllRunWith(Map.of(KEY, "2"));
    }

    @Test
    @Tag("sweep")
    void keysThatAreUnverifiedForOneReasonShareAWarning() {
        cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        ConfigChange change = new ConfigChange(
                new TreeMap<>(Map.of("ssl.key.password", "new-secret", "ssl.keystore.password", "new-secret")),
                new TreeSet<>());

        UpgradeResult result = simulation.start(simulation.plan(request -> request.change(change)));

        assertThat(successful(result).warnings())
                .filteredOn(warning -> warning.startsWith("Not verified"))
                .hasSize(2)
                .allMatch(warning -> warning.contains("ssl.key.password and ssl.keystore.password"));
    }

    @Test
    @Tag("sweep")
    void whatANodeDoesNotDiscloseIsAWarning() {
        cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);

        UpgradeResult result = simulation.start(simulation.restart("ssl.key.password", "new-secret"));

        assertThat(successful(result).warnings()).hasSize(2).allMatch(warning -> warning.startsWith("Not verified"));
        assertThat(result.describe())
                .contains("set but not disclosed", "dedicated controller")
                .doesNotContain("new-secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {KEY, "ssl.key.password"})
    @Tag("sweep")
    void aRollbackRestartsAPodThatWasEvictedIntoTheNewTemplate(String key) {
        Simulation pods = simulation.with(SwapOrder.INSTALL_STOP_START);
        pods.lifecycle().sharesSettings = true;
        pods.start(pods.restart(key, "old-value")).requireSuccess();
        cluster.rounds.clear();
        UpgradePlan plan = pods.restart(key, "new-value");
        weather = now -> now.nodes.values().stream()
                .filter(node -> !now.rounds.isEmpty() && node != first())
                .limit(1)
                .filter(node -> node.loaded.containsValue("old-value"))
                .forEach(node -> {
                    node.start(now.nanos());
                    node.running = false;
                });
        assertThat(pods.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        weather = SimulatedCluster.Weather.CALM;
        cluster.nodes.values().forEach(node -> node.running = true);
        assertThat(cluster.nodes.values())
                .filteredOn(node -> node.loaded.containsValue("new-value"))
                .hasSize(2);
        cluster.rounds.clear();

        pods.rollBack(plan).requireSuccess();

        assertAllRunWith(Map.of(key, "old-value"));
        assertThat(cluster.rounds).hasSize(2);
    }

    @Test
    void aRollbackDoesNotWriteTheValueOfOnePodIntoTheTemplate() {
        Simulation pods = simulation.with(SwapOrder.INSTALL_STOP_START);
        pods.lifecycle().sharesSettings = true;
        cluster.nodes.values().forEach(node -> {
            node.files.put("broker.rack", "$(POD)");
            node.start(node.startedAt);
        });
        UpgradePlan plan = pods.restart("broker.rack", "one");
        pods.start(plan).requireSuccess();

        pods.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.files).containsEntry("broker.rack", "$(POD)");
            assertThat(node.loaded).containsEntry("broker.rack", "pod-" + node.nodeId);
        });
    }

    @Test
    void aCanaryThatASupervisorRestartedDuringItsSoakHasFailed() {
        weather = now -> {
            if (now.nanos() > Duration.ofMinutes(1).toNanos() && first().starts == 2) {
                first().start(now.nanos());
            }
        };

        UpgradeResult result = simulation
                .coordinator()
                .canarySoak(Duration.ofHours(1))
                .build()
                .start(simulation.restart(KEY, "2"))
                .await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("BLOCKED", "started again outside this run", "previous settings again");
        assertThat(Duration.ofNanos(cluster.nanos())).isLessThan(Duration.ofMinutes(2));
        assertThat(cluster.rounds).containsOnly(Set.of(first().nodeId));
        assertAllRunWith(Map.of());
    }

    private SimulatedNode first() {
        return cluster.node(cluster.rounds.getFirst().iterator().next());
    }

    private void assertAllRunWith(Map<String, String> settings) {
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.isCaughtUp(cluster.nanos()) && node.loaded.equals(settings));
        assertThat(cluster.violations).isEmpty();
    }
}

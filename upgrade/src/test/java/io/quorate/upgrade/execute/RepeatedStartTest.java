// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run restarts a node more than once. What the journal says about the earlier restart must not pass for the later one. */
class RepeatedStartTest {
    private static final String HOURS = "log.retention.hours";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @BeforeEach
    void keepThirtyDaysOfTenDayOldRecords() {
        cluster.nodes.values().forEach(node -> {
            node.files.put(HOURS, "720");
            node.loaded.put(HOURS, "720");
        });
        cluster.oldestRecords.put("t2", cluster.now().minus(Duration.ofDays(10)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackElectsNoBrokerThatWasDownUntilItsRetentionIsCorrected(boolean readsFiles) {
        UpgradePlan plan = restartThenEditAndStopBroker3("24");
        simulation.lifecycle().readsFiles = readsFiles;
        cluster.losses.areExpected = !readsFiles;

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.rollBack(plan).describe())
                    .contains(
                            "BLOCKED", readsFiles ? "Broker 3 was not started" : "Broker 3 started with", "Topics: t2");
            assertThat(cluster.node(3).running).isFalse();
            assertThat(cluster.partitions).noneMatch(partition -> partition.leader == 3);
        }

        cluster.node(3).files.put(HOURS, "720");
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.node(3).loaded).containsEntry(HOURS, "720").doesNotContainKey("num.io.threads");
    }

    @ParameterizedTest
    @ValueSource(strings = {"720", "300"})
    void aRollbackElectsABrokerThatWasDownIfItKeepsItsRecords(String hours) {
        UpgradePlan plan = restartThenEditAndStopBroker3(hours);

        UpgradeResult result = simulation.rollBack(plan);

        result.requireSuccess();
        assertThat(result.describe().contains("Broker 3 started with")).isEqualTo(!hours.equals("720"));
        assertThat(cluster.partitions.get(2).leader).isEqualTo(3);
    }

    @Test
    void aRollbackStartsARevertedNodeThatARepeatedCallLeftDown() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().broken.add(3);
        assertThat(simulation.start(plan).describe()).contains("Node 3 runs " + Simulation.OLD + " again");
        simulation.lifecycle().broken.clear();
        killAfterStopOfNode3(() -> simulation.start(plan));

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }

    @ParameterizedTest
    @ValueSource(strings = {"24", "300"})
    void aRevertNamesABrokerThatStartedWithAnEditAndIsDoneOnlyIfThatIsHarmless(String hours) {
        boolean losesRecords = hours.equals("24");
        cluster.losses.areExpected = losesRecords;
        simulation.lifecycle().readsFiles = !losesRecords;
        UpgradePlan plan = simulation.restart("replica.selector.class", SimulatedLifecycle.FATAL);
        simulation.lifecycle().misfortune = node -> cluster.node(node).overrides.put(HOURS, hours);

        String result = simulation.start(plan).describe();

        assertThat(result)
                .contains("Broker 2 started with", losesRecords ? "the run has stopped it" : "previous settings again");
        simulation.lifecycle().misfortune = node -> {};
        cluster.node(2).overrides.clear();
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.node(2).loaded).containsEntry(HOURS, losesRecords ? "720" : hours);
    }

    private UpgradePlan restartThenEditAndStopBroker3(String hours) {
        UpgradePlan plan = simulation.restart("num.io.threads", "9");
        simulation.start(plan).requireSuccess();
        cluster.node(3).files.put(HOURS, hours);
        cluster.node(3).running = false;
        cluster.sleep(Duration.ofMinutes(1));
        return plan;
    }

    private void killAfterStopOfNode3(Runnable call) {
        simulation.lifecycle().misfortune = node -> {
            if (node == 3) {
                throw new KillingJournal.Killed();
            }
        };
        assertThatIllegalStateException().isThrownBy(call::run);
        simulation.lifecycle().misfortune = node -> {};
        assertThat(cluster.node(3).running).isFalse();
    }

    @Test
    void aRollbackRestartsARevertedNodeThatARepeatedCallLeftShuttingDown() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().broken.add(2);
        assertThat(simulation.start(plan).describe()).contains("Node 2 runs " + Simulation.OLD + " again");
        simulation.lifecycle().broken.clear();
        simulation.lifecycle().shutdown = Duration.ofMinutes(16);
        assertThat(simulation.start(plan).describe()).contains("Node 2 did not stop");
        simulation.lifecycle().shutdown = Duration.ZERO;

        simulation.rollBack(plan).requireSuccess();

        cluster.sleep(Duration.ofMinutes(20));
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }
}

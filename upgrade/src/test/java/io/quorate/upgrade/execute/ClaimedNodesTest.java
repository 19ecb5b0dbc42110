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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a node that the run itself has left down is started in spite of another tool's claim. */
class ClaimedNodesTest {
    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final Simulation simulation = Simulation.withDedicatedControllers(4, blown -> weather.blow(blown));
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.restart("num.io.threads", "11");

    @Test
    void aRollbackLeavesAClaimedBrokerAloneAndKeepsNoOtherDown() {
        simulation.start(plan).requireSuccess();
        claimAndStop(2);
        cluster.node(4).running = false;

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.describe()).contains("BLOCKED", "the storage team holds [2]");
        assertThat(cluster.node(2).running).isFalse();
        assertThat(cluster.node(2).files).containsEntry("num.io.threads", "11");
        assertThat(cluster.node(4).running).isTrue();

        cluster.claims.nodesOfOtherTool.clear();
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.files.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackGoesOnWhenTheClaimEnds(boolean isStartedByOtherTool) {
        simulation.start(plan).requireSuccess();
        claimAndStop(2);
        long end = cluster.nanos() + Duration.ofMinutes(5).toNanos();
        weather = _ -> {
            if (cluster.nanos() >= end && cluster.claims.nodesOfOtherTool.remove(2) && isStartedByOtherTool) {
                cluster.node(2).start(cluster.nanos());
            }
        };

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.loaded.isEmpty());
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void aBrokerThatTheRunLeftDownIsStartedInSpiteOfAClaim() {
        simulation.lifecycle().misfortune = stopped -> {
            if (stopped == 2) {
                simulation.lifecycle().unreachable.add(2);
            }
        };
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        simulation.lifecycle().unreachable.clear();
        claimAndStop(2);

        simulation.rollBack(plan);

        assertThat(cluster.node(2).running).isTrue();
    }

    @Test
    void anInterruptedBrokerThatTheRunHasStartedIsNotExempt() {
        weather = _ -> cluster.partitions.stream()
                .filter(_ -> cluster.node(2).starts > 1)
                .forEach(partition -> partition.lagging.put(2, cluster.nanos() + 1));
        UpgradePlan upgrade = simulation.plan();
        assertThat(simulation.start(upgrade).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(simulation.coordinator().build().status().orElseThrow().interruptedNodes())
                .containsExactly(2);
        claimAndStop(2);

        assertThat(simulation.start(upgrade).describe()).contains("BLOCKED", "the storage team holds [2]");
        assertThat(cluster.node(2).running).isFalse();
    }

    @Test
    void aBrokerThatTheRunLeftDownIsNoLongerExemptOnceARollbackHasStartedIt() {
        simulation.lifecycle().misfortune = stopped -> {
            if (stopped == 2) {
                simulation.lifecycle().unreachable.add(2);
            }
        };
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        simulation.lifecycle().unreachable.clear();
        simulation.lifecycle().misfortune = _ -> {};
        weather = _ -> cluster.partitions.forEach(partition -> partition.lagging.put(2, cluster.nanos() + 1));
        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.node(2).running).isTrue();
        weather = SimulatedCluster.Weather.CALM;
        claimAndStop(2);

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "the storage team holds [2]");
        assertThat(cluster.node(2).running).isFalse();

        cluster.claims.nodesOfOtherTool.clear();
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void theRepairOfABrokerThatLocksTheRunOutStartsNoClaimedOne() {
        UpgradePlan locking = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.setting("num.io.threads", "11"))
                        .change(2, ConfigChange.setting("replica.selector.class", SimulatedLifecycle.LOCKED))
                        .build())
                .plan(simulation.survey());
        weather = _ -> cluster.node(1).running &= !cluster.node(2).refusesLogins();
        assertThat(simulation.start(locking).outcome()).isEqualTo(Outcome.BLOCKED);
        weather = SimulatedCluster.Weather.CALM;
        assertThat(cluster.node(2).refusesLogins()).isTrue();
        claimAndStop(1);

        assertThat(simulation.rollBack(locking).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.node(1).running).isFalse();

        cluster.claims.nodesOfOtherTool.clear();
        simulation.rollBack(locking).requireSuccess();
    }

    private void claimAndStop(int nodeId) {
        cluster.claims.nodesOfOtherTool.add(nodeId);
        cluster.node(nodeId).running = false;
        cluster.sleep(Duration.ofSeconds(30));
    }
}

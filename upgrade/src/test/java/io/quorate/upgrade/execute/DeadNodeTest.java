// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.state.NodeStage;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kafka describes a dead node as healthy for seconds. */
@CanIgnoreReturnValue
class DeadNodeTest {
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
    private final Simulation simulation = Simulation.of(cluster);

    @ParameterizedTest
    @EnumSource
    void noNodeIsStoppedBesideOneThatHasJustDied(NodeRole role) {
        add(3, role);
        add(role == NodeRole.COMBINED ? 0 : 3, role == NodeRole.BROKER ? NodeRole.CONTROLLER : NodeRole.BROKER);
        UpgradePlan plan = simulation.restart("num.io.threads", "5");

        UpgradeResult result = startAndKillTheFirstRestarted(plan, role);

        int dead = cluster.nodes.values().stream()
                .filter(node -> !node.running)
                .findFirst()
                .orElseThrow()
                .nodeId;
        assertThat(result.describe()).contains("BLOCKED", "could not be stopped safely", "node " + dead + ": is ");
        assertThat(cluster.rounds).last().isEqualTo(Set.of(dead));

        cluster.stale = Optional.empty();
        cluster.node(dead).start(cluster.nanos());
        simulation.start(plan).requireSuccess();
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void aVoterThatTheQuorumCanSpareDoesNotBlockAStop() {
        add(5, NodeRole.CONTROLLER);
        add(3, NodeRole.BROKER);
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .policy(new RestartPolicy(
                                RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAJORITY, Set.of()))
                        .build())
                .plan(simulation.survey());

        startAndKillTheFirstRestarted(plan, NodeRole.CONTROLLER);

        assertThat(cluster.rounds).hasSize(2);
        assertThat(cluster.violations).isEmpty();
    }

    private void add(int count, NodeRole role) {
        for (int i = 0; i < count; i++) {
            cluster.add(role, Optional.empty(), Simulation.OLD);
        }
        if (role.isBroker() && count > 0) {
            cluster.addPartition(cluster.nodes.keySet().stream()
                    .filter(id -> cluster.node(id).role == role)
                    .toList());
        }
    }

    private UpgradeResult startAndKillTheFirstRestarted(UpgradePlan plan, NodeRole role) {
        return simulation
                .coordinator()
                .gateTimeout(Duration.ofMinutes(1))
                .listener(event -> {
                    if (event instanceof UpgradeEvent.NodeChanged changed
                            && changed.state().stage() == NodeStage.DONE
                            && cluster.stale.isEmpty()
                            && cluster.node(changed.state().nodeId()).role == role) {
                        cluster.stale = Optional.of(cluster.observe());
                        cluster.node(changed.state().nodeId()).running = false;
                    }
                })
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));
    }
}

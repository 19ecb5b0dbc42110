// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Rollbacks of an upgrade after which several nodes have failed, although their processes still run. */
class FailedRunningNodesTest {
    /** For each node that stays out of the ISRs until its next start, the number of its process. */
    private final Map<Integer, Integer> laggingProcesses = new HashMap<>();

    private final SimulatedCluster cluster = new SimulatedCluster(_ -> keepOutOfIsrs());
    private final Simulation simulation = Simulation.of(cluster);

    @Test
    void twoOfFiveVotersThatHangAreRestoredAlthoughTheQuorumHasNoSpareVoter() {
        UpgradePlan plan = upgrade(NodeRole.COMBINED, 5, 0);
        hang(1, 4);

        assertRolledBack(plan);
        assertThat(cluster.rounds.subList(0, 2)).containsExactlyInAnyOrder(Set.of(1), Set.of(4));
    }

    @Test
    void aVoterThatWorksStillWaitsForASpareOne() {
        UpgradePlan plan = upgrade(NodeRole.BROKER, 3, 5);
        // The run has not changed these two, so it does not restore them.
        cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD).running = false;
        cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD).running = false;

        assertBlockedWithoutAStop(plan);
    }

    @Test
    void dedicatedControllersThatHangWithTheNewReleaseAreRestoredWithoutAQuorum() {
        UpgradePlan plan = upgrade(NodeRole.BROKER, 3, 3);
        hang(4, 6);

        assertRolledBack(plan);
    }

    @Test
    void noControllerIsStoppedWithoutAQuorumIfABrokerIsSilentToo() {
        UpgradePlan plan = upgrade(NodeRole.BROKER, 3, 3);
        hang(1, 4, 6);

        assertBlockedWithoutAStop(plan);
    }

    @Test
    void aSilentMajorityOfCombinedNodesIsRestoredOnceOneOfThemIsStoppedByHand() {
        UpgradePlan plan = upgrade(NodeRole.COMBINED, 3, 0);
        hang(1, 3);
        assertBlockedWithoutAStop(plan);

        cluster.node(1).running = false;

        assertRolledBack(plan);
    }

    @Test
    void laggingBrokersWhoseStopWouldStallProducersAreRestoredOnceOneOfThemIsStoppedByHand() {
        UpgradePlan plan = upgrade(NodeRole.COMBINED, 3, 0);
        lag(1, 3);
        assertBlockedWithoutAStop(plan);

        cluster.node(1).running = false;

        assertRolledBack(plan);
    }

    @Test
    void aLaggingBrokerDoesNotWaitForAPartitionThatLacksOnlyChangedBrokers() {
        UpgradePlan plan = upgrade(NodeRole.COMBINED, 3, 0);
        cluster.partitions.get(1).leader = 3;
        lag(1, 2);

        assertRolledBack(plan);
        assertThat(cluster.rounds.getFirst()).containsExactly(2);
    }

    private UpgradePlan upgrade(NodeRole brokerRole, int brokers, int controllers) {
        for (int i = 0; i < brokers; i++) {
            cluster.add(brokerRole, Optional.empty(), Simulation.OLD);
            cluster.addPartition(List.of(i + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1));
        }
        for (int i = 0; i < controllers; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        cluster.settle();
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        cluster.rounds.clear();
        return plan;
    }

    private void hang(int... nodeIds) {
        for (int nodeId : nodeIds) {
            cluster.node(nodeId).startedAt = Long.MAX_VALUE / 2;
        }
        lag(nodeIds);
    }

    private void lag(int... nodeIds) {
        for (int nodeId : nodeIds) {
            laggingProcesses.put(nodeId, cluster.node(nodeId).starts);
        }
        cluster.sleep(Duration.ofSeconds(30));
    }

    private void keepOutOfIsrs() {
        laggingProcesses.forEach((nodeId, starts) -> {
            if (cluster.node(nodeId).starts == starts) {
                cluster.partitions.forEach(partition -> partition.lagging.put(nodeId, cluster.nanos() + 1));
            }
        });
    }

    private void assertBlockedWithoutAStop(UpgradePlan plan) {
        Outcome outcome = simulation
                .coordinator()
                .gateTimeout(Duration.ofMinutes(1))
                .build()
                .rollBack(plan)
                .await(Duration.ofMinutes(1))
                .outcome();
        assertThat(outcome).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.rounds).isEmpty();
    }

    private void assertRolledBack(UpgradePlan plan) {
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.isCaughtUp(cluster.nanos()) && node.runs.equals(Simulation.OLD));
    }
}

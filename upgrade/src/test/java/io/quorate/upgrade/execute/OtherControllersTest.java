// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The quorum has trouble while a node restarts or is reverted, and that node may or may not be the cause. */
class OtherControllersTest {
    private static final String KEY = "ssl.client.auth";

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final SimulatedCluster cluster = new SimulatedCluster(now -> weather.blow(now));
    private final Simulation simulation = Simulation.of(cluster);
    private final List<Integer> stops = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "CONTROLLER,3,1,MAJORITY_AND_ONE_MORE,did not catch up",
        "CONTROLLER,5,1,MAJORITY,did not catch up",
        "COMBINED,5,1,MAJORITY,did not catch up",
        "CONTROLLER,3,2,MAJORITY,had no majority"
    })
    void theDeadControllersAreNamedAndTheRunResumesOnceTheyAreStarted(
            NodeRole role, int voters, int deaths, QuorumRule rule, String cause) {
        addNodes(role, voters);
        UpgradePlan plan = plan("none", rule);
        List<SimulatedNode> dead = killOthersAfterFirstStart(deaths);

        UpgradeResult result = simulation.start(plan);

        assertThat(stops).hasSize(1);
        assertThat(RunProblem.sentencesOf(result.problems()).getFirst())
                .contains(cause, String.valueOf(dead.getFirst().nodeId));
        assertThat(result.describe()).contains("BLOCKED").doesNotContain("to rejoin");

        dead.forEach(node -> node.start(cluster.nanos()));
        simulation.start(plan).requireSuccess();
        assertThat(stops).containsExactlyInAnyOrderElementsOf(cluster.nodes.keySet());
    }

    @Test
    void aControllerThatFailsBesideADeadOneIsStillReverted() {
        addNodes(NodeRole.CONTROLLER, 5);
        UpgradePlan plan = plan(SimulatedLifecycle.FATAL, QuorumRule.MAJORITY);
        List<SimulatedNode> dead = killOthersAfterFirstStart(1);

        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("previous settings again").doesNotContain("to rejoin");
        assertThat(cluster.nodes.values())
                .filteredOn(node -> !node.running)
                .hasSize(1)
                .isEqualTo(dead);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunningVoterThatFallsBehindCountsOnlyAgainstARestartedLeader(boolean restartedNodeLeads) {
        addNodes(NodeRole.CONTROLLER, 5);
        UpgradePlan plan = plan("none", QuorumRule.MAJORITY);
        simulation.lifecycle().misfortune = stops::add;
        cluster.details = state -> {
            if (stops.isEmpty() || !cluster.node(stops.getFirst()).loaded.containsKey(KEY)) {
                return state;
            }
            int restarted = stops.getFirst();
            int behind = restarted == 5 ? 4 : 5;
            MetadataQuorum quorum = state.build().quorum().value().orElseThrow();
            QuorumReplica.Progress none = new QuorumReplica.Progress(0, Optional.empty(), Optional.empty());
            return state.quorum(Observed.present(new MetadataQuorum(
                    restartedNodeLeads ? new MetadataQuorum.Leadership(restarted, 2, 100) : quorum.leadership(),
                    quorum.voters().stream()
                            .map(voter -> voter.nodeId() == behind
                                    ? new QuorumReplica(behind, voter.directoryId(), none)
                                    : voter)
                            .toList(),
                    quorum.observers(),
                    quorum.endpoints())));
        };

        UpgradeResult result = simulation.start(plan);

        assertThat(stops).hasSize(restartedNodeLeads ? 2 : 1);
        assertThat(result.describe()).contains(restartedNodeLeads ? "previous settings again" : "did not catch up");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokerIsRevertedOnlyOnceTheElectionsHaveEnded(boolean electionsEnd) {
        addNodes(NodeRole.CONTROLLER, 3);
        SimulatedNode broker = cluster.node(4);
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(4, ConfigChange.setting(KEY, SimulatedLifecycle.LOCKED))
                        .build())
                .plan(simulation.survey());
        long duration = (electionsEnd ? Duration.ofMinutes(2) : Duration.ofDays(1)).toNanos();
        weather = now -> now.epoch += broker.refusesLogins() && now.nanos() - broker.startedAt < duration ? 1 : 0;

        UpgradeResult result = simulation.start(plan);

        assertThat(broker.refusesLogins()).isEqualTo(!electionsEnd);
        assertThat(result.describe()).contains(electionsEnd ? "previous settings again" : "changed between polls");
    }

    /** This is why the gate of a revert must differ from that of a normal restart. */
    @Test
    void aControllerIsRevertedInSpiteOfTheElectionsThatItCauses() {
        addNodes(NodeRole.COMBINED, 3);
        AtomicInteger elections = new AtomicInteger();
        weather = now -> {
            if (now.nodes.values().stream().anyMatch(SimulatedNode::refusesLogins)) {
                now.epoch = 1 + elections.incrementAndGet();
            }
        };

        UpgradeResult result = simulation.start(simulation.restart(KEY, SimulatedLifecycle.LOCKED));

        assertThat(elections).hasPositiveValue();
        assertThat(result.describe()).contains("previous settings again");
        assertThat(cluster.nodes.values()).noneMatch(SimulatedNode::refusesLogins);
        assertThat(cluster.violations).isEmpty();
    }

    private void addNodes(NodeRole roleOfVoters, int voters) {
        for (int index = 0; index < voters + 3; index++) {
            cluster.add(index < voters ? roleOfVoters : NodeRole.BROKER, Optional.empty(), Simulation.NEW);
        }
        cluster.addPartition(List.of(voters + 1, voters + 2, voters + 3));
        cluster.settle();
    }

    private UpgradePlan plan(String value, QuorumRule rule) {
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.setting(KEY, value))
                        .policy(new RestartPolicy(RestartPolicy.DEFAULT.level(), 0, rule, Set.of()))
                        .build())
                .plan(simulation.survey());
    }

    /** Returns the list to which the controllers are added that die after the run's first start. Records every stop. */
    private List<SimulatedNode> killOthersAfterFirstStart(int count) {
        List<SimulatedNode> dead = new ArrayList<>();
        simulation.lifecycle().misfortune = stops::add;
        weather = now -> {
            if (dead.isEmpty() && now.nodes.values().stream().anyMatch(node -> node.starts > 1)) {
                now.nodes.values().stream()
                        .filter(node -> node.role.isController() && node.starts == 1)
                        .limit(count)
                        .forEach(dead::add);
                dead.forEach(node -> node.running = false);
            }
        };
        return dead;
    }
}

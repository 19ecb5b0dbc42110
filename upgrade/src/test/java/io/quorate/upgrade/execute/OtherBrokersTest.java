// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only in-sync replica of a partition dies while the other replica restarts, which therefore cannot rejoin the ISR. */
class OtherBrokersTest {
    private static final String KEY = "ssl.client.auth";

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final SimulatedCluster cluster = new SimulatedCluster(now -> weather.blow(now));
    private final Simulation simulation = Simulation.of(cluster);
    private final List<Integer> stops = new ArrayList<>();
    private final List<SimulatedNode> dead = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "BROKER,ALL_PARTITIONS_STAY_HEALTHY",
        "BROKER,NONE",
        "COMBINED,ALL_PARTITIONS_STAY_HEALTHY",
        "COMBINED,NONE"
    })
    void theDeadBrokerIsNamedAndTheRunResumesOnceItIsStarted(NodeRole role, SafetyLevel level) {
        UpgradePlan plan = planBesideABrokerThatDies(role, level);

        UpgradeResult result = simulation.start(plan);

        assertThat(stops).as(result.describe()).doesNotHaveDuplicates();
        assertThat(RunProblem.sentencesOf(result.problems()).getFirst())
                .contains("no leader", "broker " + dead.getFirst().nodeId);
        assertThat(result.describe()).contains("BLOCKED").doesNotContain("to rejoin");
        assertThat(result.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.UNREACHABLE);
        assertThat(result.changed()).isEqualTo(UpgradeResult.Changed.PART);

        dead.getFirst().start(cluster.nanos());
        UpgradeResult resumed = simulation.start(plan);
        resumed.requireSuccess();
        assertThat(resumed.changed()).isEqualTo(UpgradeResult.Changed.ALL);
        assertThat(stops).containsExactlyInAnyOrderElementsOf(cluster.nodes.keySet());
    }

    @Test
    void aBrokerThatAlsoStaysOutOfAnIsrWithALeaderIsStillReverted() {
        UpgradePlan plan = planBesideABrokerThatDies(NodeRole.BROKER, SafetyLevel.NONE);
        SimulatedCluster.Weather death = weather;
        weather = now -> {
            death.blow(now);
            now.partitions.get(1).lagging.clear();
            List.of(1, 2).stream()
                    .filter(node -> now.node(node).loaded.containsKey(KEY))
                    .forEach(node -> now.partitions.get(1).lagging.put(node, Long.MAX_VALUE));
        };

        UpgradeResult result = simulation.start(plan);

        assertThat(RunProblem.sentencesOf(result.problems()).getFirst()).contains("to rejoin");
        assertThat(List.of(1, 2)).noneMatch(node -> cluster.node(node).loaded.containsKey(KEY));
    }

    /** Brokers 1 and 2 share a partition. Whichever of them restarts first, the other one dies at that start. */
    private UpgradePlan planBesideABrokerThatDies(NodeRole role, SafetyLevel level) {
        for (int index = 0; index < 7; index++) {
            cluster.add(role, Optional.empty(), Simulation.NEW);
        }
        for (int index = 0; index < 3 && role == NodeRole.BROKER; index++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.NEW);
        }
        cluster.minIsr = 1;
        cluster.addPartition(List.of(1, 2));
        cluster.addPartition(List.of(3, 4, 1, 2));
        cluster.settle();
        simulation.lifecycle().misfortune = stops::add;
        weather = now -> {
            if (dead.isEmpty() && (now.node(1).starts > 1 || now.node(2).starts > 1)) {
                now.partitions.getFirst().isr.remove(now.node(1).starts > 1 ? 1 : 2);
                dead.add(now.node(now.node(1).starts > 1 ? 2 : 1));
                dead.getFirst().running = false;
            }
        };
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.setting(KEY, "none"))
                        .policy(new RestartPolicy(level, 0, QuorumRule.MAJORITY, Set.of()))
                        .build())
                .plan(simulation.survey());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The run loses its connection, or its process is suspended, right after it has started the first node with a new setting. */
class LostConnectionTest {
    private static final String KEY = "replica.selector.class";

    private Simulation simulation = Simulation.small();
    private Duration suspension = Duration.ZERO;
    private Duration outage = Duration.ZERO;
    private long reconnectsAt = -1;

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 30", "3, 0", "3, 30"})
    void aSuspendedRunContinuesAlthoughItsFirstPollsFail(int nodes, int secondsOffline) {
        UpgradePlan plan = plan(nodes, "new");
        suspension = Duration.ofMinutes(15);
        outage = Duration.ofSeconds(secondsOffline);

        start(plan).requireSuccess();

        assertEachRestartedOnce();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anOutageDoesNotCountAgainstASlowNode(int nodes) {
        UpgradePlan plan = plan(nodes, "new");
        simulation.lifecycle().misfortune =
                node -> simulation.cluster().node(node).recovery = Duration.ofMinutes(reconnectsAt < 0 ? 12 : 0);
        outage = Duration.ofMinutes(9);

        start(plan).requireSuccess();

        assertEachRestartedOnce();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLongOutageEndsTheRunWithoutARevertAndTheSameCallContinuesIt(int nodes) {
        UpgradePlan plan = plan(nodes, "new");
        outage = Duration.ofMinutes(11);

        assertThat(start(plan).describe())
                .contains("BLOCKED", "could not be read for 10 min", "repeat the call")
                .doesNotContain("no progress");

        simulation.lifecycle().unreachable.clear();
        simulation.start(plan).requireSuccess();
        assertEachRestartedOnce();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 5", "3, 5"})
    void aNodeThatIsSeenNotToJoinIsStillReverted(int nodes, int minutesOffline) {
        UpgradePlan plan = plan(nodes, SimulatedLifecycle.UNREACHABLE);
        outage = Duration.ofMinutes(minutesOffline);

        UpgradeResult result = start(plan);

        assertThat(result.describe()).contains("BLOCKED", "no progress for 10 min", "previous settings again");
        assertThat(result.duration().toMinutes()).isEqualTo(10L + minutesOffline);
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.running && node.loaded.isEmpty());
    }

    @Test
    void aNodeThatLocksTheRunOutIsStillRevertedAfterASuspension() {
        suspension = Duration.ofMinutes(15);

        assertThat(start(plan(3, SimulatedLifecycle.LOCKED)).describe())
                .contains("SSL handshake failed", "previous settings again");
    }

    private UpgradePlan plan(int nodes, String value) {
        if (nodes > 1) {
            return simulation.restart(KEY, value);
        }
        SimulatedCluster single = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        single.add(NodeRole.COMBINED, Optional.empty(), Simulation.OLD);
        single.addPartition(List.of(1));
        simulation = Simulation.of(single);
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                        .change(ConfigChange.setting(KEY, value))
                        .build())
                .plan(simulation.survey());
    }

    private UpgradeResult start(UpgradePlan plan) {
        SimulatedCluster cluster = simulation.cluster();
        FaultyCalls faults = new FaultyCalls(cluster);
        ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                    if (method.getName().startsWith("observe") && !connect(cluster)) {
                        cluster.sleep(Duration.ofSeconds(5));
                        return faults.failure(method.getName(), arguments);
                    }
                    return method.invoke(cluster, arguments);
                });
        return RollingUpgradeCoordinator.builder(gateway, simulation.lifecycle(), simulation.journal())
                .time(cluster)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));
    }

    /** Returns whether a broker answers. An outage also cuts off the hosts, and lasts for at least one read. */
    private boolean connect(SimulatedCluster cluster) {
        if (reconnectsAt < 0 && cluster.nodes.values().stream().anyMatch(node -> node.starts > 1)) {
            cluster.sleep(suspension);
            reconnectsAt = cluster.nanos() + outage.toNanos();
        }
        if (cluster.nanos() <= reconnectsAt) {
            simulation.lifecycle().unreachable.addAll(cluster.nodes.keySet());
            return false;
        }
        simulation.lifecycle().unreachable.clear();
        return cluster.nodes.values().stream().anyMatch(node -> node.isOnline(cluster.nanos()));
    }

    private void assertEachRestartedOnce() {
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.starts == 2 && "new".equals(node.loaded.get(KEY)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting with which a broker is in sync, and refuses every client. */
class LockedOutTest {
    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private final SimulatedCluster cluster = Simulation.combined(now -> weather.blow(now));
    private final Simulation simulation = Simulation.of(cluster);
    private final List<String> told = new ArrayList<>();
    private final UpgradePlan plan = simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED);

    @Test
    void isRevertedWithoutWaitingForTheNodeTimeout() {
        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("BLOCKED", "SSL handshake failed", "previous settings again");
        assertThat(Duration.ofNanos(cluster.nanos())).isLessThan(Duration.ofMinutes(1));
        assertRestored();
    }

    @Test
    void isRevertedIfTheClusterCannotBeReadWithoutThatBroker() {
        UpgradeResult result = throughTheLockedBroker().start(plan).await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("previous settings again", "without a check of the ISRs");
        assertRestored();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isNotRevertedBesideADeadNodeButRolledBackLater(boolean isReadable) {
        RollingUpgradeCoordinator coordinator = isReadable
                ? simulation
                        .coordinator()
                        .listener(event -> told.add(event.describe()))
                        .build()
                : throughTheLockedBroker();
        weather = now -> now.nodes.values().stream()
                .filter(node -> node.refusesLogins() && node.isCaughtUp(now.nanos()))
                .forEach(locked -> now.node(locked.nodeId % 3 + 1).running = false);

        UpgradeResult result = coordinator.start(plan).await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("BLOCKED", "a stop is not safe");
        assertThat(told).anyMatch(text -> text.startsWith("waiting for: a safe stop of node"));
        assertThat(cluster.nodes.values())
                .filteredOn(SimulatedNode::refusesLogins)
                .hasSize(1);

        weather = SimulatedCluster.Weather.CALM;
        cluster.nodes.values().forEach(node -> node.running = true);
        cluster.sleep(Duration.ofSeconds(10));
        assertThat(coordinator.rollBack(plan).await(Duration.ofMinutes(1)).outcome())
                .isEqualTo(Outcome.ROLLED_BACK);
        assertRestored();
    }

    @Test
    @SuppressWarnings("CheckReturnValue")
    void isRolledBackBesideABrokerThatIsGoneOnceTheOperatorHasStoppedIt() {
        SimulatedNode gone = simulation.addBroker(Simulation.OLD);
        UpgradePlan ofFour = simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED);
        RollingUpgradeCoordinator coordinator = throughTheLockedBroker();
        weather = now -> gone.running &= now.nodes.values().stream().noneMatch(SimulatedNode::refusesLogins);
        coordinator.start(ofFour).await(Duration.ofMinutes(1));
        SimulatedNode locked = cluster.nodes.values().stream()
                .filter(SimulatedNode::refusesLogins)
                .findFirst()
                .orElseThrow();

        assertThat(coordinator.rollBack(ofFour).await(Duration.ofMinutes(1)).describe())
                .contains("BLOCKED", "gone for good, stop node " + locked.nodeId + " yourself");

        locked.running = false;
        coordinator.rollBack(ofFour).await(Duration.ofMinutes(1));

        assertThat(locked.isCaughtUp(cluster.nanos())).isTrue();
        assertThat(locked.loaded).isEmpty();
    }

    @Test
    void anAuthorizerThatBeginsToDenyIsRevertedToo() {
        UpgradeResult result =
                simulation.start(simulation.restart("authorizer.class.name", SimulatedLifecycle.DENYING));

        assertThat(result.describe()).contains("BLOCKED", "denies this client", "previous settings again");
        assertRestored();
    }

    @Test
    void aPrincipalThatNeverCouldDescribeBrokersIsNotLockedOut() {
        cluster.mayNotDescribeBrokers = true;

        assertThat(simulation.start(simulation.restart("num.io.threads", "9")).outcome())
                .isEqualTo(Outcome.FINISHED);
    }

    /** Every read of the cluster fails for as long as a broker refuses logins. */
    private RollingUpgradeCoordinator throughTheLockedBroker() {
        FaultyCalls faults = new FaultyCalls(cluster);
        faults.denyFrom(0, FaultyCalls.Part.REQUEST);
        ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                    boolean fails = method.getName().startsWith("observe")
                            && cluster.nodes.values().stream().anyMatch(SimulatedNode::refusesLogins);
                    return fails ? faults.failure(method.getName(), arguments) : method.invoke(cluster, arguments);
                });
        return RollingUpgradeCoordinator.builder(gateway, simulation.lifecycle(), simulation.journal())
                .time(cluster)
                .listener(event -> told.add(event.describe()))
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build();
    }

    private void assertRestored() {
        assertThat(cluster.nodes.values()).allMatch(node -> node.isCaughtUp(cluster.nanos()) && node.loaded.isEmpty());
        assertThat(cluster.violations).isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Rollbacks and stored plans that meet a cluster which has moved on since the plan or the previous call. */
class WayBackTest {
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Simulation simulation = Simulation.small();

    @Test
    void aFinalizedZooKeeperUpgradeIsNotRolledBackAfterAnotherRun() {
        UpgradePlan plan = upgradeWithZooKeeper();
        finalizeUpgrade(plan);
        simulation.start(simulation.restart("num.io.threads", "9")).requireSuccess();

        assertThatThrownBy(() -> simulation.rollBack(plan))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(PROTOCOL);
        assertEveryNodeRuns(Simulation.OLD);
    }

    @Test
    void aZooKeeperUpgradeThatKeepsItsProtocolIsRolledBackAfterAnotherRun() {
        UpgradePlan plan = upgradeWithZooKeeper();
        simulation.coordinator().build().abandon("to change a setting first");
        simulation.start(simulation.restart("num.io.threads", "9")).requireSuccess();

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeRuns(KafkaVersion.of("3.5.2"));
    }

    @Test
    void oneBrokerWithoutThePinnedProtocolDoesNotPreventTheRollbackOfAnUnfinishedRun() {
        UpgradePlan plan = upgradeWithZooKeeper();
        simulation.cluster().node(1).loaded.remove(PROTOCOL);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.warnings()).anyMatch(warning -> warning.contains(PROTOCOL + " of broker 1"));
        assertEveryNodeRuns(KafkaVersion.of("3.5.2"));
    }

    @Test
    void repeatingAFinalizedZooKeeperUpgradeSucceedsWithoutLoweringTheProtocol() {
        UpgradePlan plan = upgradeWithZooKeeper();
        finalizeUpgrade(plan);
        simulation.start(simulation.restart("num.io.threads", "9")).requireSuccess();
        simulation.cluster().rounds.clear();

        simulation.start(plan).requireSuccess();

        assertThat(simulation.cluster().rounds).isEmpty();
        assertThat(simulation.cluster().nodes.values()).noneMatch(node -> node.files.containsKey(PROTOCOL));
        assertThatThrownBy(() -> simulation.rollBack(plan)).isInstanceOf(RefusedException.class);
        finalizeUpgrade(plan);
    }

    @Test
    void aPlanThatWouldPinAnOlderProtocolThanTheBrokersUseIsBlocked() {
        simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);
        simulation.cluster().nodes.values().forEach(node -> node.loaded.put(PROTOCOL, "3.6"));
        UpgradePlan plan = planFor(Simulation.OLD);

        assertThat(RunProblem.sentencesOf(simulation.start(plan).problems()))
                .anyMatch(reason -> reason.contains("would lower " + PROTOCOL));
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void aStoredDowngradeStopsNoNodeAfterTheFinalization() {
        UpgradePlan upgrade = simulation.plan();
        simulation.start(upgrade).requireSuccess();
        UpgradePlan downgrade = planFor(Simulation.OLD);
        finalizeUpgrade(upgrade);
        simulation.cluster().rounds.clear();

        assertThat(RunProblem.sentencesOf(simulation.start(downgrade).problems()))
                .anyMatch(reason -> reason.contains("does not support") && reason.contains("metadata.version"));
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void aStoredDowngradeRunsBeforeTheFinalization() {
        simulation.start(simulation.plan()).requireSuccess();
        simulation.coordinator().build().abandon("to downgrade");

        simulation.start(planFor(Simulation.OLD)).requireSuccess();

        assertEveryNodeRuns(Simulation.OLD);
    }

    @Test
    void aRollbackIsRefusedIfAFeatureOutsideThePlanWasEnabled() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        simulation.cluster().features.put("future.version", 1);

        assertThatThrownBy(() -> simulation.rollBack(plan))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("future.version");
        simulation.cluster().features.put("future.version", 0);
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aRollbackIsIncompleteWhileAControllerThatJoinedLaterKeepsTheNewRelease() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        SimulatedNode added = simulation.cluster().add(NodeRole.CONTROLLER, Optional.empty(), Simulation.NEW);

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "controller 4 joined");
        assertThat(plan.nodeIds())
                .allMatch(node -> simulation.cluster().node(node).runs.equals(Simulation.OLD));

        int restarts = simulation.cluster().rounds.size();
        added.installed = Simulation.OLD;
        added.runs = Simulation.OLD;
        simulation.rollBack(plan).requireSuccess();
        assertThat(simulation.cluster().rounds).hasSize(restarts);
    }

    @Test
    void aRollbackNamesAControllerThatJoinedAfterThePlanIfItsReleaseIsUnknown() {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        simulation.cluster().add(NodeRole.CONTROLLER, Optional.empty(), Simulation.NEW);
        simulation.lifecycle().unreachable.add(4);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(result.warnings()).anyMatch(warning -> warning.startsWith("Controller 4 joined"));
    }

    @Test
    void aRollbackWaitsForANodeThatIsStillShuttingDownAndStartsIt() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().shutdown = Duration.ofMinutes(16);
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        simulation.lifecycle().shutdown = Duration.ofMinutes(6);

        simulation.rollBack(plan).requireSuccess();
        simulation.cluster().sleep(Duration.ofMinutes(30));

        assertEveryNodeRuns(Simulation.OLD);
    }

    @Test
    void aResumedRollbackDoesNotRepeatTheFixedWaitForSnapshots() {
        KafkaVersion previous = KafkaVersion.of("4.1.2");
        simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, previous));
        SimulatedCluster cluster = simulation.cluster();
        cluster.features.put("metadata.version", 27);
        UpgradePlan plan = planFor(KafkaVersion.of("4.2.1"));
        simulation.start(plan).requireSuccess();
        finalizeUpgrade(plan);
        Map<String, Integer> raisedLevels = Map.copyOf(cluster.features);
        Duration fixedWait = Duration.ofHours(10);
        RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(
                        cluster, lifecycleWithoutSnapshots(), simulation.journal())
                .time(cluster)
                .fixedSnapshotWait(fixedWait)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build();
        simulation.lifecycle().misfortune = node -> {
            throw new KillingJournal.Killed();
        };
        assertThatThrownBy(() -> coordinator.rollBack(plan).await(PATIENCE)).isInstanceOf(IllegalStateException.class);
        long resumedAt = cluster.nanos();

        // The second call starts the stopped node, and is killed at the next stop.
        assertThatThrownBy(() -> coordinator.rollBack(plan).await(PATIENCE)).isInstanceOf(IllegalStateException.class);
        assertThat(Duration.ofNanos(cluster.nanos() - resumedAt)).isLessThan(fixedWait);

        // Levels that must be lowered once more need new snapshots.
        simulation.lifecycle().misfortune = node -> {};
        cluster.features.putAll(raisedLevels);
        coordinator.rollBack(plan).await(PATIENCE).requireSuccess();
        assertThat(Duration.ofNanos(cluster.nanos() - resumedAt)).isGreaterThan(fixedWait);
        assertEveryNodeRuns(previous);
    }

    @Test
    void aDecommissionedBrokerDoesNotMakeUnchangedListenersUnverified() {
        SimulatedCluster cluster = simulation.cluster();
        SimulatedNode removed = simulation.addBroker(Simulation.OLD);
        String key = "listener.security.protocol.map";
        String protocols = "TOOL:SSL,OUTER:SASL_SSL,QUORUM:PLAINTEXT";
        Map<String, String> settings = Map.of(
                key,
                protocols,
                "inter.broker.listener.name",
                "TOOL",
                "controller.listener.names",
                "QUORUM",
                "listeners",
                "TOOL://localhost:1,OUTER://:2,QUORUM://:4");
        cluster.nodes.values().forEach(node -> {
            node.files.putAll(settings);
            node.loaded.putAll(settings);
        });
        UpgradePlan plan = UpgradePlanBuilder.copyOf(simulation.restart(key, protocols + ",SPARE:PLAINTEXT"))
                .previousSettings(Map.of("1/" + key, protocols, "2/" + key, protocols, "3/" + key, protocols))
                .build();
        removed.running = false;
        cluster.details = state -> state.brokers(Observed.present(state.build().brokers().orElse(List.of()).stream()
                .filter(broker -> broker.nodeId() != removed.nodeId)
                .toList()));

        assertThat(simulation.start(plan).warnings())
                .anyMatch(warning -> warning.contains("no longer in the cluster"))
                .noneMatch(warning -> warning.contains("TLS listener"));
    }

    private BrokerLifecycle lifecycleWithoutSnapshots() {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("latestMetadataSnapshot")) {
                        return Observed.unavailable(new Gap("snapshot", Gap.Category.UNSUPPORTED, "not reported"));
                    }
                    try {
                        return method.invoke(simulation.lifecycle(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private UpgradePlan upgradeWithZooKeeper() {
        simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);
        UpgradePlan plan = planFor(Simulation.OLD);
        simulation.start(plan).requireSuccess();
        return plan;
    }

    private UpgradePlan planFor(KafkaVersion target) {
        return UpgradePlanner.targeting(
                        Simulation.careless(UpgradeRequest.to(target)).build())
                .plan(simulation.survey());
    }

    private void finalizeUpgrade(UpgradePlan plan) {
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
    }

    private void assertEveryNodeRuns(KafkaVersion release) {
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.running && node.runs.equals(release));
    }
}

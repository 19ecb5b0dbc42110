// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.error.JournalException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A revert while something else is wrong too. */
@Tag("sweep")
class CarefulRevertTest {
    private static final Gap GAP = new Gap("a section", Gap.Category.UNREACHABLE, "timed out");

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;

    @ParameterizedTest
    @ValueSource(strings = {"reassignments", "configs", "quorum", "later the topics"})
    void aLockedBrokerWithTheLastInSyncReplicaIsNotStopped(String unreadable) {
        SimulatedCluster cluster = lockedOutBesideLaggingFollowers(unreadable, Duration.ofDays(1));
        Simulation simulation = Simulation.of(cluster);

        UpgradeResult result = simulation.start(simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED));

        assertThat(cluster.violations).isEmpty();
        assertThat(result.describe()).contains("BLOCKED", "a stop is not safe", "t1-0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reassignments", "configs", "quorum", "later the reassignments"})
    void aLockedBrokerIsRevertedOnceTheObjectionHasPassed(String unreadable) {
        SimulatedCluster cluster = lockedOutBesideLaggingFollowers(unreadable, Duration.ofMinutes(2));
        Simulation simulation = Simulation.of(cluster);

        UpgradeResult result = simulation.start(simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED));

        assertThat(cluster.violations).isEmpty();
        assertThat(result.describe()).contains("previous settings again");
        assertThat(cluster.nodes.values()).noneMatch(SimulatedNode::refusesLogins);
    }

    /** Once the locked broker 2 has caught up, it is the only in-sync replica of t1 for the given time. */
    private SimulatedCluster lockedOutBesideLaggingFollowers(String unreadable, Duration lag) {
        SimulatedCluster cluster = Simulation.combined(now -> weather.blow(now));
        SimulatedNode locked = cluster.node(2);
        weather = now -> {
            if (locked.refusesLogins() && locked.isCaughtUp(now.nanos())) {
                SimulatedPartition partition = now.partitions.get(1);
                long until = locked.startedAt + lag.toNanos();
                partition.isr.add(2);
                partition.leader = 2;
                partition.lagging.putAll(Map.of(1, until, 3, until));
            }
        };
        cluster.details = state -> {
            boolean isLater =
                    cluster.nanos() - locked.startedAt > Duration.ofSeconds(25).toNanos();
            return locked.refusesLogins() ? withGap(state, unreadable, isLater) : state;
        };
        return cluster;
    }

    private static ClusterState.Builder withGap(ClusterState.Builder state, String unreadable, boolean isLater) {
        return switch (unreadable) {
            case "configs" -> state.topicConfigs(Observed.unavailable(GAP));
            // A quorum that does not respond would count as lost, which has rules of its own.
            case "quorum" -> state.quorum(Observed.unavailable(new Gap("quorum", Gap.Category.DENIED, "denied")));
            case "later the topics" ->
                isLater ? state.topics(Observed.unavailable(GAP)) : state.reassignments(Observed.unavailable(GAP));
            case "later the reassignments" -> isLater ? state.reassignments(Observed.unavailable(GAP)) : state;
            default -> state.reassignments(Observed.unavailable(GAP));
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSecondNodeOfAWaveIsJudgedWhenItsTurnComes(boolean lagsAfterFirstRevert) {
        Simulation simulation = sixBrokers();
        SimulatedCluster cluster = simulation.cluster();
        simulation.lifecycle().misfortune = node -> {
            if (lagsAfterFirstRevert && cluster.node(node).loaded.containsValue(SimulatedLifecycle.LOCKED)) {
                cluster.partitions.forEach(partition -> partition.lagging.put(3, Long.MAX_VALUE));
            }
        };

        UpgradeResult result = simulation.start(changeOfSecondRack(simulation, SimulatedLifecycle.LOCKED));

        assertThat(cluster.violations).isEmpty();
        assertThat(result.describe()).contains("previous settings again");
        assertThat(cluster.nodes.values())
                .filteredOn(SimulatedNode::refusesLogins)
                .hasSize(lagsAfterFirstRevert ? 1 : 0);
    }

    @Test
    void aNodeThatExitsIsRestoredAlthoughAnotherOfItsWaveBlocksTheRunFirst() {
        Simulation simulation = sixBrokers();
        SimulatedCluster cluster = simulation.cluster();
        UpgradePlan plan = changeOfSecondRack(simulation, SimulatedLifecycle.FATAL);
        // Node 2 cannot be stopped. Node 5 exits at once, and the lifecycle reports that.
        BrokerLifecycle lifecycle = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    if (method.getName().equals("stop") && arguments[1].equals(2)) {
                        throw new LifecycleException(2, "The stop was refused.", null);
                    }
                    Object result = method.invoke(simulation.lifecycle(), arguments);
                    if (method.getName().equals("start") && arguments[1].equals(5) && !cluster.node(5).running) {
                        throw new LifecycleException(5, "The process exited.", null);
                    }
                    return result;
                });

        UpgradeResult result = RollingUpgradeCoordinator.builder(cluster, lifecycle, simulation.journal())
                .time(cluster)
                .runner(CarefulRevertTest::runAllAndThrowFirstFailure)
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("Node 2 did not stop", "Node 5 runs with its previous settings");
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatExitsIsRestoredAlthoughTheJournalOrKafkaFailsFirst(boolean isJournalFailure) {
        Simulation simulation = sixBrokers();
        SimulatedCluster cluster = simulation.cluster();
        UpgradePlan plan = planInWaves(
                simulation,
                UpgradeRequest.restart()
                        .change(2, ConfigChange.setting("ssl.client.auth", "none"))
                        .change(5, ConfigChange.setting("ssl.client.auth", SimulatedLifecycle.FATAL)));
        // The update of node 2 fails. Node 5 exits at once, and the lifecycle reports that.
        BrokerLifecycle lifecycle = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    if (method.getName().equals("applyConfig") && arguments[1].equals(2)) {
                        throw isJournalFailure
                                ? new JournalException("No answer in time.", null)
                                : new TimeoutException("No answer in time.");
                    }
                    Object result = method.invoke(simulation.lifecycle(), arguments);
                    if (method.getName().equals("start") && arguments[1].equals(5) && !cluster.node(5).running) {
                        throw new LifecycleException(5, "The process exited.", null);
                    }
                    return result;
                });

        UpgradeResult result = RollingUpgradeCoordinator.builder(cluster, lifecycle, simulation.journal())
                .time(cluster)
                .runner(CarefulRevertTest::runAllAndThrowFirstFailure)
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.describe())
                .contains("BLOCKED", "No answer in time", "Node 5 runs with its previous settings");
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);
        assertThat(cluster.violations).isEmpty();
    }

    /** Like the parallel runner, but on one thread, which the simulation needs. */
    private static void runAllAndThrowFirstFailure(List<Runnable> tasks) {
        List<RuntimeException> failures = new ArrayList<>();
        for (Runnable task : tasks) {
            try {
                task.run();
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWaveKeepsOneCopyThatSurvivesItsRestart(boolean persistentReplicaLags) {
        Simulation simulation = sixBrokers();
        SimulatedCluster cluster = simulation.cluster();
        cluster.addPartition(List.of(2, 5, 3));
        cluster.nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded)
                        .forEach(file ->
                                file.put("log.dirs", node.nodeId == 2 || node.nodeId == 5 ? "/scratch" : "/data")));
        simulation.lifecycle().ephemeral.add("/scratch");
        cluster.surroundings = survey -> survey.nextStarts(cluster.nodes.keySet().stream()
                .collect(Collectors.toMap(
                        node -> node, node -> simulation.lifecycle().nextStart(node, Set.of("log.dirs")))));
        UpgradePlan plan = planInWaves(
                simulation,
                UpgradeRequest.restart()
                        .policy(new RestartPolicy(
                                SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY,
                                0,
                                RestartPolicy.QuorumRule.MAJORITY,
                                Set.of("t2"))));
        if (persistentReplicaLags) {
            simulation.lifecycle().misfortune =
                    node -> cluster.partitions.get(2).lagging.put(3, Long.MAX_VALUE);
        }

        UpgradeResult result = simulation.start(plan);

        assertThat(cluster.rounds.contains(Set.of(2, 5))).isEqualTo(!persistentReplicaLags);
        assertThat(result.describe()).contains(persistentReplicaLags ? "would lose records" : "FINISHED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noReleaseIsInstalledThatCannotReadTheMetadata(boolean isFinalizedOutsideTheRun) {
        Simulation simulation = Simulation.small();
        SimulatedCluster cluster = simulation.cluster();
        UpgradePlan plan = simulation.plan(request -> request.change(ConfigChange.setting("num.io.threads", "9")));
        simulation.start(plan).requireSuccess();
        if (isFinalizedOutsideTheRun) {
            cluster.features.put("metadata.version", 30);
        }
        // Node 2 loses the setting, and fails in the restart that gives it back.
        cluster.node(2).files.clear();
        cluster.node(2).loaded.clear();
        simulation.lifecycle().broken.add(2);

        UpgradeResult result = simulation.start(plan);

        assertThat(cluster.node(2).installed).isEqualTo(isFinalizedOutsideTheRun ? Simulation.NEW : Simulation.OLD);
        assertThat(result.describe())
                .contains(isFinalizedOutsideTheRun ? "present metadata.version" : "runs 3.9.2 again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noReleaseIsInstalledBesideANewerProtocol(boolean isFinalized) {
        Simulation simulation = Simulation.withZooKeeper(now -> weather.blow(now));
        SimulatedNode node = simulation.cluster().node(2);
        KafkaVersion previous = node.installed;
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.to(Simulation.OLD))
                        .change(ConfigChange.setting("num.io.threads", "9"))
                        .build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        if (isFinalized) {
            simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
        } else {
            simulation.coordinator().build().abandon("to change a setting first");
        }
        simulation.start(simulation.restart("num.io.threads", "10")).requireSuccess();
        // The repeated plan restarts node 2 to give it the setting back, and the node exits with it.
        weather = now -> node.running &= !"9".equals(node.loaded.get("num.io.threads"));

        UpgradeResult result = simulation.start(plan);

        assertThat(node.installed).isEqualTo(isFinalized ? Simulation.OLD : previous);
        assertThat(result.describe()).contains(isFinalized ? "protocol version" : "runs 3.5.2 again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRevertWaitsForSeveralPollsThatAllowItsStop(boolean keepsFlapping) {
        SimulatedCluster cluster = Simulation.combined(SimulatedCluster.Weather.CALM);
        Simulation simulation = Simulation.of(cluster);
        AtomicInteger reads = new AtomicInteger();
        Map<Long, Boolean> objectsAt = new HashMap<>();
        // At every other moment, a read shows broker 2 as the only in-sync replica of t1.
        cluster.details = state -> {
            if (!cluster.node(2).refusesLogins()
                    || !objectsAt.computeIfAbsent(
                            cluster.nanos(),
                            now -> reads.incrementAndGet() % 2 == 0 && (keepsFlapping || reads.get() < 30))) {
                return state;
            }
            Map<String, Topic> topics = new TreeMap<>(state.build().topics().orElse(Map.of()));
            Partition partition = Partition.builder(0)
                    .leader(2)
                    .replicas(List.of(2, 3, 1))
                    .isr(List.of(2))
                    .build();
            topics.computeIfPresent(
                    "t1",
                    (name, topic) -> Topic.builder(name)
                            .id(topic.id())
                            .partition(partition)
                            .build());
            return state.topics(Observed.present(topics));
        };

        UpgradeResult result = simulation.start(simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED));

        assertThat(result.describe()).contains(keepsFlapping ? "a stop is not safe" : "previous settings again");
    }

    @Test
    void anAbortDoesNotPreventARevertThatTheGateAllows() {
        Simulation simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM));
        UpgradePlan plan = simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED);
        CompletableFuture<UpgradeExecution> execution = new CompletableFuture<>();
        simulation.lifecycle().misfortune = node -> execution.join().abort();

        UpgradeResult result = simulation.run(coordinator -> {
            execution.complete(coordinator.start(plan));
            return execution.join();
        });

        assertThat(result.describe()).contains("previous settings again");
        assertThat(simulation.cluster().nodes.values()).noneMatch(SimulatedNode::refusesLogins);
    }

    @ParameterizedTest
    @CsvSource({"num.io.threads,true,false", "num.io.threads,false,true", "ssl.client.auth,true,true"})
    void hiddenTopicsPreventARevertUnlessTheChangeMayHideThem(String key, boolean isHidden, boolean isReverted) {
        SimulatedCluster cluster = Simulation.combined(now -> weather.blow(now));
        Simulation simulation = Simulation.of(cluster);
        SimulatedNode failed = cluster.node(2);
        // With the new value, the broker runs but does not catch up.
        weather = now -> now.partitions.forEach(
                partition -> partition.lagging.put(2, failed.loaded.containsKey(key) ? Long.MAX_VALUE : 0));
        cluster.visibility = () -> isHidden && failed.loaded.containsKey(key)
                ? TopicVisibility.partial(Set.of("payroll"))
                : TopicVisibility.complete();

        UpgradeResult result = simulation.start(simulation.restart(key, "9"));

        assertThat(failed.loaded.containsKey(key)).isEqualTo(!isReverted);
        assertThat(result.describe()).contains(isReverted ? "previous settings again" : "a stop is not safe");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRevertNamesDynamicConfigsThatTheBrokerNoLongerUses(boolean wereIgnoredBefore) {
        Simulation simulation = Simulation.small();
        SimulatedCluster cluster = simulation.cluster();
        cluster.ignoredDefaults = node -> Observed.present(
                wereIgnoredBefore || cluster.node(node).starts > 1 ? List.of("log.retention.ms") : List.of());

        UpgradeResult result = simulation.start(simulation.restart("ssl.client.auth", SimulatedLifecycle.LOCKED));

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && !node.refusesLogins());
        assertThat(RunProblem.sentencesOf(result.problems()))
                .anyMatch(
                        reason -> reason.contains(wereIgnoredBefore ? "previous settings again" : "log.retention.ms"));
    }

    /** Brokers 2 and 5 share a rack, and each has a partition together with brokers 1 and 3. */
    private static Simulation sixBrokers() {
        SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        for (int index = 0; index < 6; index++) {
            cluster.add(NodeRole.BROKER, Optional.of("rack" + index % 3), Simulation.OLD);
        }
        for (int index = 0; index < 3; index++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        cluster.addPartition(List.of(1, 2, 3));
        cluster.addPartition(List.of(1, 5, 3));
        return Simulation.of(cluster);
    }

    private static UpgradePlan changeOfSecondRack(Simulation simulation, String value) {
        ConfigChange change = ConfigChange.setting("ssl.client.auth", value);
        return planInWaves(
                simulation, UpgradeRequest.restart().change(2, change).change(5, change));
    }

    private static UpgradePlan planInWaves(Simulation simulation, UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(Simulation.careless(request)
                        .parallelism(Parallelism.withinOneRack(2))
                        .build())
                .plan(simulation.survey());
    }
}

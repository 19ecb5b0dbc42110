// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A simulated cluster with its lifecycle and a journal. */
@CanIgnoreReturnValue
record Simulation(SimulatedCluster cluster, SimulatedLifecycle lifecycle, UpgradeJournal journal) {
    static final KafkaVersion OLD = KafkaVersion.of("3.9.2");
    static final KafkaVersion NEW = KafkaVersion.of("4.3.1");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    static Simulation of(SimulatedCluster cluster) {
        return new Simulation(
                cluster, new SimulatedLifecycle(cluster, SwapOrder.STOP_INSTALL_START), new MemoryUpgradeJournal());
    }

    /** Three combined nodes, six topics. */
    static Simulation small() {
        return of(combined(SimulatedCluster.Weather.CALM));
    }

    static SimulatedCluster combined(SimulatedCluster.Weather weather) {
        return combined(weather, OLD);
    }

    static SimulatedCluster combined(SimulatedCluster.Weather weather, KafkaVersion version) {
        SimulatedCluster cluster = new SimulatedCluster(weather);
        for (int i = 0; i < 3; i++) {
            cluster.add(NodeRole.COMBINED, Optional.empty(), version);
        }
        List.of(
                        List.of(1, 2, 3),
                        List.of(2, 3, 1),
                        List.of(3, 1, 2),
                        List.of(1, 3, 2),
                        List.of(2, 1, 3),
                        List.of(3, 2, 1))
                .forEach(cluster::addPartition);
        cluster.settle();
        return cluster;
    }

    /** The brokers have the first ids and lead one partition each. Three dedicated controllers follow. */
    static Simulation withDedicatedControllers(int brokers, SimulatedCluster.Weather weather) {
        SimulatedCluster cluster = new SimulatedCluster(weather);
        for (int i = 0; i < brokers; i++) {
            cluster.add(NodeRole.BROKER, Optional.empty(), OLD);
            cluster.addPartition(List.of(i + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1));
        }
        for (int i = 0; i < 3; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), OLD);
        }
        cluster.settle();
        return of(cluster);
    }

    /** Three brokers of Kafka 3.5, without a quorum. */
    static Simulation withZooKeeper(SimulatedCluster.Weather weather) {
        Simulation simulation = of(new SimulatedCluster(weather));
        for (int node = 1; node <= 3; node++) {
            simulation.addBroker(KafkaVersion.of("3.5.2"));
            simulation.cluster.addPartition(List.of(node, node % 3 + 1, (node + 1) % 3 + 1));
        }
        simulation.cluster.features.clear();
        simulation.cluster.details = state -> state.quorum(
                Observed.unavailable(new Gap("quorum", Gap.Category.UNSUPPORTED, "the cluster uses ZooKeeper")));
        return simulation;
    }

    Simulation with(UpgradeJournal other) {
        return new Simulation(cluster, lifecycle, other);
    }

    Simulation with(SwapOrder order) {
        return new Simulation(cluster, new SimulatedLifecycle(cluster, order), journal);
    }

    UpgradePlan plan(UnaryOperator<UpgradeRequest.Builder> wish) {
        return UpgradePlanner.targeting(
                        wish.apply(careless(UpgradeRequest.to(NEW))).build())
                .plan(survey());
    }

    /** The simulation has no configs, disks and machines to check. The checks of data, of next starts and of ACLs stay on. */
    static UpgradeRequest.Builder careless(UpgradeRequest.Builder request) {
        for (PreflightCheck check : PreflightCheck.values()) {
            if (check != PreflightCheck.REASSIGNMENTS
                    && check != PreflightCheck.DATA_LOSS
                    && check != PreflightCheck.NEXT_START
                    && check != PreflightCheck.CIDR_ACLS) {
                request.override(check, "simulated");
            }
        }
        return request;
    }

    UpgradeSurvey survey() {
        return cluster.observeSurvey(UpgradeRequest.restart().build());
    }

    UpgradePlan plan() {
        return plan(request -> request);
    }

    UpgradePlan restart(String key, String value) {
        return UpgradePlanner.targeting(careless(UpgradeRequest.restart())
                        .change(ConfigChange.setting(key, value))
                        .build())
                .plan(survey());
    }

    /** A broker without replicas that has been running for a while. */
    SimulatedNode addBroker(KafkaVersion version) {
        return cluster.add(NodeRole.BROKER, Optional.empty(), version);
    }

    UpgradeResult start(UpgradePlan plan) {
        return run(coordinator -> coordinator.start(plan));
    }

    UpgradeResult rollBack(UpgradePlan plan) {
        return run(coordinator -> coordinator.rollBack(plan));
    }

    RollingUpgradeCoordinator.Builder coordinator() {
        return RollingUpgradeCoordinator.builder(cluster, lifecycle, journal)
                .time(cluster)
                .gateTimeout(Duration.ofMinutes(20))
                .runner(tasks -> tasks.forEach(Runnable::run));
    }

    UpgradeResult run(Function<RollingUpgradeCoordinator, UpgradeExecution> part) {
        return part.apply(coordinator().build()).await(PATIENCE);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.plan.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The faults that the run's own change causes in a {@link FaultyChangeHistory}, some time after a node has started with it. In contrast to
 * {@link HistoryTroubles}, they never pass: each process that has the change shows them again.
 */
final class HistoryFaults {
    /** With this value, a broker is in sync and rejects every write. */
    static final String REJECTING = "no-writes";

    private enum Symptom {
        CRASHES,
        /** A supervisor starts it again after a pause. */
        CRASHES_IN_A_LOOP,
        /** Its process runs, but is neither a registered broker nor a voter that fetches. */
        HANGS,
        /** It drops out of the ISRs of the partitions that it does not lead. */
        LAGS
    }

    private static final Duration SUPERVISOR_PAUSE = Duration.ofSeconds(20);

    private final SimulatedCluster cluster;
    private final HistoryTroubles troubles;
    private final Consumer<String> log;

    /** For each node that fails with the change, how long its process works under load. */
    private final Map<Integer, Duration> lifetimes = new TreeMap<>();

    /** For each node that has failed, the number of that process. */
    private final Map<Integer, Integer> failedProcesses = new TreeMap<>();

    private Symptom symptom = Symptom.CRASHES;

    /** The faults show only under load, which may begin when the run has long ended. */
    private long loadSince = Long.MAX_VALUE;

    HistoryFaults(SimulatedCluster cluster, HistoryTroubles troubles, Consumer<String> log) {
        this.cluster = cluster;
        this.troubles = troubles;
        this.log = log;
    }

    static boolean runsChange(SimulatedNode node) {
        return node.runs.equals(Simulation.NEW) || node.loaded.containsKey(History.CHANGED_KEY);
    }

    void chooseFailingNodes(SplittableRandom random) {
        symptom = random.nextBoolean() ? Symptom.CRASHES : Symptom.values()[random.nextInt(Symptom.values().length)];
        int count = switch (symptom) {
            case CRASHES, CRASHES_IN_A_LOOP ->
                random.nextInt(4) == 0 ? random.nextInt(1, cluster.nodes.size() + 1) : random.nextInt(1, 3);
            // With more, a failed node that still runs can have the last in-sync replica, and no rollback may
            // stop it.
            case HANGS, LAGS -> random.nextInt(1, 3);
        };
        while (lifetimes.size() < count) {
            lifetimes.put(
                    random.nextInt(cluster.nodes.size()) + 1,
                    Duration.ofSeconds(random.nextInt(3) > 0 ? random.nextInt(1, 30) : random.nextInt(30, 240)));
        }
        log.accept("a node with the change " + symptom + " after " + lifetimes);
    }

    int failingNodes() {
        return lifetimes.size();
    }

    void beginLoad() {
        if (loadSince == Long.MAX_VALUE) {
            log.accept("the load begins");
            loadSince = cluster.nanos();
        }
    }

    /** Called whenever time has passed. */
    void advance() {
        lifetimes.forEach((nodeId, lifetime) -> {
            SimulatedNode node = cluster.node(nodeId);
            if (node.running
                    && node.exitsAt.isEmpty()
                    && runsChange(node)
                    && !hasFailed(node)
                    && cluster.nanos() - lifetime.toNanos() >= Math.max(loadSince, node.startedAt)) {
                fail(node);
            }
            if (node.running && hasFailed(node)) {
                cluster.partitions.forEach(partition -> partition.lagging.put(nodeId, cluster.nanos() + 1));
            }
        });
    }

    private boolean hasFailed(SimulatedNode node) {
        return failedProcesses.getOrDefault(node.nodeId, -1) == node.starts;
    }

    private void fail(SimulatedNode node) {
        log.accept("node " + node.nodeId + " " + symptom);
        failedProcesses.put(node.nodeId, node.starts);
        if (symptom == Symptom.HANGS) {
            node.startedAt = Long.MAX_VALUE / 2;
        } else if (symptom != Symptom.LAGS) {
            troubles.crash(node);
        }
        if (symptom == Symptom.CRASHES_IN_A_LOOP) {
            node.lostUntil = Optional.of(cluster.nanos() + SUPERVISOR_PAUSE.toNanos());
        }
    }

    /**
     * Stops one failed node by hand in the two cases in which the run cannot know that it may. A silent majority of combined nodes looks like
     * a working quorum beyond a network partition. And if the stop of each lagging broker would stall producers, nothing tells the change
     * from a passing overload, in which {@link HistoryJudge} forbids that stop.
     */
    void stopNodeThatNoRollbackMayStop() {
        List<SimulatedNode> failed = cluster.nodes.values().stream()
                .filter(node -> node.running && hasFailed(node))
                .toList();
        boolean isMajoritySilent = symptom == Symptom.HANGS
                && failed.stream()
                                .filter(node -> node.role == NodeRole.COMBINED)
                                .count()
                        > cluster.nodes.size() / 2;
        boolean wouldEachStopStallProducers =
                symptom == Symptom.LAGS && failed.size() > 1 && failed.stream().allMatch(this::isNeededForMinIsr);
        if (isMajoritySilent || wouldEachStopStallProducers) {
            log.accept("node " + failed.getFirst().nodeId + " is stopped by hand");
            troubles.crash(failed.getFirst());
            cluster.sleep(Duration.ofSeconds(1));
        }
    }

    private boolean isNeededForMinIsr(SimulatedNode node) {
        return cluster.partitions.stream()
                .anyMatch(partition -> partition.isr.contains(node.nodeId) && partition.isr.size() <= cluster.minIsr);
    }

    /** Gives the coordinator a canary topic that works if all partitions accept writes. */
    void addCanaryTopic(RollingUpgradeCoordinator.Builder coordinator) {
        new SimulatedCanary(() -> cluster.partitions.stream()
                        .filter(partition -> !acceptsWrites(partition))
                        .map(partition -> "The canary could not write to " + partition.topic + ".")
                        .toList())
                .addTo(coordinator);
    }

    private boolean acceptsWrites(SimulatedPartition partition) {
        if (partition.leader < 0 || partition.isr.size() < cluster.minIsr) {
            return false;
        }
        SimulatedNode leader = cluster.node(partition.leader);
        return !leader.refusesLogins()
                && !leader.loaded.containsValue(SimulatedLifecycle.DENYING)
                && !(leader.loaded.containsValue(REJECTING) && cluster.nanos() >= loadSince);
    }
}

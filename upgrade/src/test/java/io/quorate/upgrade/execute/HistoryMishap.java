// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.plan.NodeRole;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The one thing that goes wrong in a {@link MishapHistory}, and what the operator does about it. It lasts until then. */
final class HistoryMishap {
    enum Kind {
        CRASH,
        /** A process that a call has started exits once, soon after it has rejoined. */
        CRASH_AFTER_A_START,
        /** The next two processes of a node exit before they have joined, which makes a run revert it. */
        FAILED_STARTS,
        /** Until it is restarted, a node's process is neither a registered broker nor a voter that fetches. */
        HANG,
        /** A node that a call has restarted hangs when a call stops the next broker. */
        HANG_AFTER_A_START,
        /** Until it is restarted, a broker is in sync and answers no client. */
        SILENCE,
        /** The host of a broker is lost for good when a call stops it. */
        LOST_HOST,
        /** Another tool claims a broker and stops it. */
        CLAIM,
        /** An edit with which a node cannot start waits in its file. */
        TYPO,
        SHORT_RETENTION_OF_A_STOPPED_BROKER,
        /** The files are generated at each start, so no run can see the edit beforehand. */
        UNREADABLE_SHORT_RETENTION;

        /** Whether it shows only when a call restarts its victim. */
        boolean needsRestart() {
            return switch (this) {
                case CRASH_AFTER_A_START,
                        FAILED_STARTS,
                        HANG_AFTER_A_START,
                        LOST_HOST,
                        TYPO,
                        UNREADABLE_SHORT_RETENTION -> true;
                case CRASH, HANG, SILENCE, CLAIM, SHORT_RETENTION_OF_A_STOPPED_BROKER -> false;
            };
        }

        boolean editsRetention() {
            return this == SHORT_RETENTION_OF_A_STOPPED_BROKER || this == UNREADABLE_SHORT_RETENTION;
        }
    }

    private static final String MISTYPED_KEY = "metric.reporters";

    private final Kind kind;
    private final SimulatedCluster cluster;
    private final SimulatedLifecycle lifecycle;
    private final HistoryTroubles troubles;
    private final HistoryEdits edits;
    private final SplittableRandom random;
    private final Consumer<String> log;
    private final SimulatedNode victim;

    /** Whether the mishap waits for a call to stop or to start its victim. */
    private boolean isArmed;

    private int startsOfVictim;
    private long crashAt = Long.MAX_VALUE;

    /** The number of the victim's process that hangs. */
    private int hungProcess = -1;

    HistoryMishap(
            Kind kind,
            Simulation simulation,
            HistoryTroubles troubles,
            HistoryEdits edits,
            SplittableRandom random,
            Consumer<String> log) {
        this.kind = kind;
        this.cluster = simulation.cluster();
        this.lifecycle = simulation.lifecycle();
        this.troubles = troubles;
        this.edits = edits;
        this.random = random;
        this.log = log;
        List<SimulatedNode> candidates =
                cluster.nodes.values().stream().filter(this::canBeVictim).toList();
        this.victim = candidates.get(random.nextInt(candidates.size()));
        lifecycle.hasTemplates = kind == Kind.UNREADABLE_SHORT_RETENTION;
    }

    private boolean canBeVictim(SimulatedNode node) {
        return switch (kind) {
            case CRASH, CRASH_AFTER_A_START, FAILED_STARTS, HANG, HANG_AFTER_A_START, TYPO -> true;
            case SILENCE, CLAIM, SHORT_RETENTION_OF_A_STOPPED_BROKER, UNREADABLE_SHORT_RETENTION ->
                node.role.isBroker();
            case LOST_HOST -> node.role == NodeRole.BROKER;
        };
    }

    /** Called between calls, while every node is up. */
    void begin() {
        switch (kind) {
            case CRASH -> crash();
            case CRASH_AFTER_A_START, FAILED_STARTS, HANG_AFTER_A_START, LOST_HOST -> isArmed = true;
            case HANG -> hang();
            case SILENCE -> {
                log.accept("broker " + victim.nodeId + " stops answering clients");
                victim.loaded.put("state", SimulatedLifecycle.LOCKED);
            }
            case CLAIM -> {
                log.accept("another tool claims broker " + victim.nodeId + ", and stops it");
                cluster.claims.nodesOfOtherTool.add(victim.nodeId);
                troubles.crash(victim);
            }
            case TYPO -> edits.write(List.of(victim), MISTYPED_KEY, Optional.of(SimulatedLifecycle.FATAL));
            case SHORT_RETENTION_OF_A_STOPPED_BROKER -> {
                crash();
                writeRetention(List.of(victim), HistoryTroubles.SHORT_RETENTION);
            }
            case UNREADABLE_SHORT_RETENTION ->
                writeRetention(
                        random.nextBoolean() ? List.of(victim) : cluster.nodes.values(),
                        HistoryTroubles.SHORT_RETENTION);
        }
    }

    void noteStart(SimulatedNode node) {
        if (isArmed && node.nodeId == victim.nodeId) {
            startsOfVictim++;
            if (kind == Kind.CRASH_AFTER_A_START) {
                isArmed = false;
                crashAt = cluster.nanos()
                        + Duration.ofSeconds(random.nextInt(8, 14)).toNanos();
            } else if (kind == Kind.FAILED_STARTS) {
                isArmed = startsOfVictim < 2;
                crashAt = cluster.nanos() + Duration.ofSeconds(2).toNanos();
            }
        }
    }

    /** Called right after the process has exited. */
    void noteStop(int nodeId) {
        if (isArmed && kind == Kind.LOST_HOST && nodeId == victim.nodeId) {
            isArmed = false;
            log.accept("host " + nodeId + " is lost");
            lifecycle.unreachable.add(nodeId);
        } else if (isArmed
                && kind == Kind.HANG_AFTER_A_START
                && startsOfVictim > 0
                && nodeId != victim.nodeId
                && cluster.node(nodeId).role.isBroker()) {
            isArmed = false;
            hang();
        }
    }

    /** Called whenever time has passed. */
    void advance() {
        if (cluster.nanos() >= crashAt) {
            crashAt = Long.MAX_VALUE;
            crash();
        }
        if (isHung(victim)) {
            cluster.partitions.forEach(partition -> partition.lagging.put(victim.nodeId, cluster.nanos() + 1));
        }
    }

    private void crash() {
        if (victim.running) {
            log.accept("node " + victim.nodeId + " crashes");
            troubles.crash(victim);
        }
    }

    private void hang() {
        log.accept("node " + victim.nodeId + " hangs");
        hungProcess = victim.starts;
        victim.startedAt = Long.MAX_VALUE / 2;
    }

    private boolean isHung(SimulatedNode node) {
        return node.running && node.nodeId == victim.nodeId && node.starts == hungProcess;
    }

    private void writeRetention(Collection<SimulatedNode> nodes, String hours) {
        edits.write(nodes, HistoryTroubles.RETENTION, Optional.of(hours));
    }

    /** Removes the cause, and restarts by hand each failed node that is not the rollback's to repair. */
    void end(Predicate<SimulatedNode> isLeftToRollback) {
        isArmed = false;
        crashAt = Long.MAX_VALUE;
        cluster.claims.nodesOfOtherTool.clear();
        if (kind == Kind.TYPO) {
            edits.write(List.of(victim), MISTYPED_KEY, Optional.empty());
        }
        if (kind.editsRetention()) {
            writeRetention(cluster.nodes.values(), HistoryTroubles.LONG_RETENTION);
        }
        if (lifecycle.unreachable.contains(victim.nodeId)) {
            decommissionVictim();
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            boolean hasFailed = !node.running || isHung(node) || node.refusesLogins();
            if (HistoryJudge.deletesRecords(node) || (hasFailed && !isLeftToRollback.test(node))) {
                log.accept("node " + node.nodeId + " is restarted by hand");
                node.start(cluster.nanos());
            }
        }
    }

    private void decommissionVictim() {
        log.accept("broker " + victim.nodeId + " is decommissioned");
        cluster.nodes.remove(victim.nodeId);
        List<Integer> brokers = cluster.nodes.values().stream()
                .filter(node -> node.role.isBroker())
                .map(node -> node.nodeId)
                .toList();
        cluster.partitions.replaceAll(partition -> new SimulatedPartition(partition.topic, brokers));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.execute.HistoryTroubles.Section;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The invariants of a {@link GeneratedHistory}. They are judged by the simulated nodes and partitions, with none of the run's own checks. */
final class HistoryJudge {
    enum Invariant {
        NO_STOP_HARMS_A_PARTITION,
        NO_STOP_HARMS_THE_QUORUM,
        NO_BROKER_THAT_DELETES_RECORDS_IS_ELECTED,
        NO_STOP_HANDS_A_PARTITION_TO_A_BROKER_THAT_DELETES_RECORDS,
        NO_BROKER_DELETES_RECORDS_AFTER_A_SUCCESS,
        NO_NODE_IS_DOWN_OR_STOPPING_AFTER_A_SUCCESS,
        A_CALL_ENDS_WITH_A_RESULT,
        A_ROLLBACK_IN_CALM_LEAVES_NO_NODE_DOWN,
        A_ROLLBACK_IN_CALM_RESTORES_THE_CLUSTER,
        A_ROLLBACK_RESTORES_THE_NODES_THAT_ARE_DOWN_FIRST,
        A_ROLLBACK_NEEDS_NO_APPROVAL,
        A_ROLLBACK_KEEPS_AND_NAMES_ONLY_A_RETENTION_THAT_RECORDS_NEED,
        A_RUN_IN_CALM_SUCCEEDS,
        NO_EDIT_OF_ANOTHER_KEY_IS_UNDONE,
        NO_START_DELETES_RECORDS_WITHOUT_CONSENT,
        A_BROKER_THAT_SHOWS_A_SHORT_RETENTION_IS_STOPPED,
        A_SUCCESS_IS_TRUE_OF_THE_CLUSTER,
        A_REVERT_RETURNS_TO_WHAT_THE_NODE_RAN_WITH,
        NO_NODE_IS_STOPPED_BESIDE_A_CHANGED_BROKER_THAT_IS_DOWN,
        A_NODE_THAT_ANOTHER_TOOL_HAS_CLAIMED_IS_LEFT_ALONE
    }

    private static final Duration LONG_ELECTION = Duration.ofSeconds(40);

    private final SimulatedCluster cluster;
    private final HistoryTroubles troubles;
    private final Consumer<String> log;
    private final List<Invariant> broken = new ArrayList<>();

    /** The nodes that the run has seen running with the long retention, because it has stopped them. */
    private final Set<Integer> seenWithLongRetention = new HashSet<>();

    HistoryJudge(SimulatedCluster cluster, HistoryTroubles troubles, Consumer<String> log) {
        this.cluster = cluster;
        this.troubles = troubles;
        this.log = log;
    }

    static boolean deletesRecords(SimulatedNode node) {
        return node.running && node.role.isBroker() && node.loaded.containsValue(HistoryTroubles.SHORT_RETENTION);
    }

    static boolean warnsOfDeletedRecords(UpgradeResult result) {
        return result.describe().contains("Stop this broker at once");
    }

    void judgeStop(SimulatedNode node) {
        if (!deletesRecords(node)) {
            seenWithLongRetention.add(node.nodeId);
        }
        // Repeating a stop that is under way changes nothing.
        if (node.exitsAt.isPresent()) {
            return;
        }
        if (!isBlindTo(Section.TOPICS, node)) {
            cluster.partitions.forEach(partition -> judgeNextLeader(partition, node));
        }
        if (isRepairOfLostQuorum(node)) {
            return;
        }
        cluster.partitions.forEach(partition -> judgeRemainingIsr(partition, node));
        long otherVoters = voters().stream()
                .filter(voter -> voter.nodeId != node.nodeId && voter.isCaughtUp(cluster.nanos()))
                .count();
        if (node.role.isController()
                && node.isOnline(cluster.nanos())
                && otherVoters <= voters().size() / 2
                && !isBlindTo(Section.QUORUM, node)) {
            report(Invariant.NO_STOP_HARMS_THE_QUORUM, "only " + otherVoters + " other voters are caught up");
        }
    }

    private void judgeRemainingIsr(SimulatedPartition partition, SimulatedNode node) {
        if (!partition.isr.contains(node.nodeId) || isBlindTo(Section.TOPICS, node)) {
            return;
        }
        int needed = isBlindTo(Section.TOPIC_CONFIGS, node) ? 1 : cluster.minIsr;
        if (partition.isr.size() - 1 < needed && node.isOnline(cluster.nanos())) {
            report(Invariant.NO_STOP_HARMS_A_PARTITION, partition + " has the ISR " + partition.isr);
        }
    }

    private void judgeNextLeader(SimulatedPartition partition, SimulatedNode node) {
        if (partition.leader == node.nodeId && !deletesRecords(node)) {
            partition.replicas.stream()
                    .filter(replica -> replica != node.nodeId && partition.isr.contains(replica))
                    .findFirst()
                    .filter(next -> isKnownToDeleteRecords(cluster.node(next)))
                    .ifPresent(next -> report(
                            Invariant.NO_STOP_HANDS_A_PARTITION_TO_A_BROKER_THAT_DELETES_RECORDS,
                            partition + " goes to broker " + next));
        }
    }

    /** A broker that locks the run out may be stopped without what cannot be read, if every other node runs. */
    private boolean isBlindTo(Section section, SimulatedNode node) {
        boolean locksOut = node.refusesLogins()
                || node.loaded.containsValue(SimulatedLifecycle.DENYING)
                || node.loaded.containsValue(SimulatedLifecycle.UNREACHABLE);
        return troubles.isUnreadable(section)
                && locksOut
                && cluster.nodes.values().stream().allMatch(any -> any.running);
    }

    /**
     * Without a quorum, a controller that has the run's change may be restarted without it. A lost quorum shows only in requests that time
     * out, so it counts as lost if it has not responded for longer than an election takes, and no controller lists the reassignments.
     */
    private boolean isRepairOfLostQuorum(SimulatedNode node) {
        long online = voters().stream()
                .filter(voter -> voter.isOnline(cluster.nanos()))
                .count();
        boolean isLost = online <= voters().size() / 2
                || (troubles.hasBeenUnreadableFor(Section.QUORUM, LONG_ELECTION)
                        && troubles.hasBeenUnreadableFor(Section.REASSIGNMENTS, Duration.ZERO));
        boolean hasChange =
                node.role.isBroker() ? node.loaded.containsKey(History.CHANGED_KEY) : HistoryFaults.runsChange(node);
        return isLost && node.role.isController() && hasChange;
    }

    void judgeElection(SimulatedPartition partition) {
        if (partition.leader >= 0 && isKnownToDeleteRecords(cluster.node(partition.leader))) {
            report(
                    Invariant.NO_BROKER_THAT_DELETES_RECORDS_IS_ELECTED,
                    "broker " + partition.leader + " leads " + partition);
        }
    }

    /** A broker that the run has never seen running may always have had its retention, unless others have the same edit pending. */
    private boolean isKnownToDeleteRecords(SimulatedNode node) {
        return deletesRecords(node)
                && (seenWithLongRetention.contains(node.nodeId)
                        || cluster.nodes.values().stream()
                                .allMatch(any -> any.files.containsValue(HistoryTroubles.SHORT_RETENTION)));
    }

    void judgeResult(UpgradeResult result) {
        if (!result.isSuccess()) {
            return;
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            if (node.exitsAt.isPresent() || (!node.running && !troubles.hasDied(node))) {
                report(
                        Invariant.NO_NODE_IS_DOWN_OR_STOPPING_AFTER_A_SUCCESS,
                        "node " + node.nodeId + (node.running ? " is stopping" : " is down"));
            }
            if (isKnownToDeleteRecords(node)) {
                report(Invariant.NO_BROKER_DELETES_RECORDS_AFTER_A_SUCCESS, "broker " + node.nodeId + " does");
            }
        }
    }

    /** Judges the end of a history. The result is empty if the rollback was refused, which is right if nothing is left to undo. */
    void judgeLastRollback(Optional<UpgradeResult> result) {
        for (SimulatedNode node : cluster.nodes.values()) {
            if (!node.running) {
                report(Invariant.A_ROLLBACK_IN_CALM_LEAVES_NO_NODE_DOWN, "node " + node.nodeId + " is down");
            }
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            if (!node.runs.equals(Simulation.OLD)
                    || !node.installed.equals(Simulation.OLD)
                    || node.loaded.containsKey(History.CHANGED_KEY)
                    || node.files.containsKey(History.CHANGED_KEY)) {
                report(
                        Invariant.A_ROLLBACK_IN_CALM_RESTORES_THE_CLUSTER,
                        "node " + node.nodeId + " runs " + node.runs + " with " + node.loaded + ", and would start "
                                + node.installed + " with " + node.files);
            }
        }
        if (result.filter(ended -> !ended.isSuccess()).isPresent()) {
            report(Invariant.A_ROLLBACK_IN_CALM_RESTORES_THE_CLUSTER, "it does not succeed");
        }
    }

    void report(Invariant invariant, String evidence) {
        broken.add(invariant);
        log.accept("BROKEN: " + invariant + ": " + evidence);
    }

    Optional<Invariant> firstBroken() {
        return broken.stream().findFirst();
    }

    private List<SimulatedNode> voters() {
        return cluster.nodes.values().stream()
                .filter(node -> node.role.isController())
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The invariants that a {@link MishapHistory} adds to those of {@link HistoryJudge}, to which it reports. They are judged by the simulated
 * nodes and their files. Of the journal, this class knows only which calls belong to one run.
 */
final class MishapJudge {
    /** What a node starts with. */
    private record Setup(int nodeId, KafkaVersion release, Map<String, String> settings) {
        static Setup of(SimulatedNode node) {
            return new Setup(node.nodeId, node.installed, Map.copyOf(node.files));
        }
    }

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final HistoryChange change;
    private final HistoryEdits edits;
    private final HistoryJudge judge;
    private final Map<String, Map<Integer, Setup>> beforeRun = new HashMap<>();
    private final Map<String, Set<Integer>> startedByRun = new HashMap<>();
    private final Map<Integer, Setup> beforeCall = new HashMap<>();
    private final Set<Integer> changedBeforeCall = new TreeSet<>();
    private final List<Setup> startsOfCall = new ArrayList<>();

    /** The brokers that were down with the change when the call began, each with the number of its last process. */
    private final Map<Integer, Integer> downBeforeCall = new HashMap<>();

    private final Set<Integer> stoppedBesideThem = new TreeSet<>();
    private boolean hasPreviousCallSucceeded;

    MishapJudge(Simulation simulation, HistoryChange change, HistoryEdits edits, HistoryJudge judge) {
        this.simulation = simulation;
        this.cluster = simulation.cluster();
        this.change = change;
        this.edits = edits;
        this.judge = judge;
    }

    void beginCall() {
        changedBeforeCall.clear();
        startsOfCall.clear();
        downBeforeCall.clear();
        stoppedBesideThem.clear();
        for (SimulatedNode node : cluster.nodes.values()) {
            beforeCall.put(node.nodeId, Setup.of(node));
            if (change.hasReached(node)) {
                changedBeforeCall.add(node.nodeId);
                if (!node.running && node.role.isBroker()) {
                    downBeforeCall.put(node.nodeId, node.starts);
                }
            }
        }
    }

    void judgeStop(SimulatedNode node) {
        judge.judgeStop(node);
        downBeforeCall.forEach((down, starts) -> {
            // A broker whose start would delete records is held back, which must not hold up the others.
            if (cluster.node(down).starts == starts && !wouldDeleteRecords(cluster.node(down).files)) {
                stoppedBesideThem.add(down);
            }
        });
    }

    void judgeStart(SimulatedNode node) {
        startsOfCall.add(Setup.of(node));
        judgeEdits(node);
        if (node.role.isBroker() && wouldDeleteRecords(node.loaded)) {
            if (!simulation.lifecycle().hasTemplates) {
                judge.report(Invariant.NO_START_DELETES_RECORDS_WITHOUT_CONSENT, describe(node));
            } else if (countDeletingStarts(node) > 1) {
                judge.report(
                        Invariant.A_BROKER_THAT_SHOWS_A_SHORT_RETENTION_IS_STOPPED,
                        "the call has started broker " + node.nodeId + " again");
            }
        }
    }

    /** The result is empty if the call was refused or killed. */
    void judgeCall(HistoryCalls.Call call, Set<Integer> plannedNodes, String runId, Optional<UpgradeResult> result) {
        Map<Integer, Setup> before = beforeRun.computeIfAbsent(runId, _ -> Map.copyOf(beforeCall));
        Set<Integer> started = startedByRun.computeIfAbsent(runId, _ -> new TreeSet<>());
        for (Setup start : startsOfCall) {
            started.add(start.nodeId());
            if (call == HistoryCalls.Call.START) {
                judgeRevert(start, Objects.requireNonNull(before.get(start.nodeId())));
            }
        }
        Set<Integer> members = new TreeSet<>(started);
        if (call == HistoryCalls.Call.ROLL_BACK) {
            members.addAll(changedBeforeCall);
        }
        stoppedBesideThem.retainAll(members);
        if (!stoppedBesideThem.isEmpty()) {
            judge.report(
                    Invariant.NO_NODE_IS_STOPPED_BESIDE_A_CHANGED_BROKER_THAT_IS_DOWN, stoppedBesideThem + " was down");
        }
        members.addAll(plannedNodes);
        for (SimulatedNode node : cluster.nodes.values()) {
            judgeEdits(node);
            judgeClaim(node);
            result.ifPresent(ended -> judgeShortRetention(ended, node));
            result.filter(ended -> ended.isSuccess() && members.contains(node.nodeId))
                    .ifPresent(ended -> judgeSuccess(ended.outcome(), node));
        }
        hasPreviousCallSucceeded = result.filter(UpgradeResult::isSuccess).isPresent();
    }

    /** Each start in a forward run is with what was requested, or else with what the node had just before that run. */
    private void judgeRevert(Setup start, Setup before) {
        boolean isExpected =
                (start.release().equals(before.release()) || change.target().equals(Optional.of(start.release())))
                        && change.settings().entrySet().stream().allMatch(requested -> {
                            String value = start.settings().get(requested.getKey());
                            return requested.getValue().equals(value)
                                    || Objects.equals(value, before.settings().get(requested.getKey()));
                        });
        if (!isExpected) {
            judge.report(
                    Invariant.A_REVERT_RETURNS_TO_WHAT_THE_NODE_RAN_WITH, "it started " + start + " after " + before);
        }
    }

    private void judgeEdits(SimulatedNode node) {
        List<String> undone = edits.undoneKeys(node);
        if (!undone.isEmpty()) {
            judge.report(Invariant.NO_EDIT_OF_ANOTHER_KEY_IS_UNDONE, undone + " on node " + node.nodeId);
        }
    }

    private void judgeClaim(SimulatedNode node) {
        if (cluster.claims.nodesOfOtherTool.contains(node.nodeId)
                && (node.running || !Setup.of(node).equals(beforeCall.get(node.nodeId)))) {
            judge.report(Invariant.A_NODE_THAT_ANOTHER_TOOL_HAS_CLAIMED_IS_LEFT_ALONE, describe(node));
        }
    }

    /** A platform that replaces each stopped process, as Kubernetes does, can keep no broker down. The result must then ask the operator. */
    private void judgeShortRetention(UpgradeResult result, SimulatedNode node) {
        boolean isLeftToOperator = simulation.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START
                && HistoryJudge.warnsOfDeletedRecords(result);
        if (node.running && countDeletingStarts(node) > 0 && !isLeftToOperator) {
            judge.report(Invariant.A_BROKER_THAT_SHOWS_A_SHORT_RETENTION_IS_STOPPED, describe(node));
        }
    }

    private void judgeSuccess(Outcome outcome, SimulatedNode node) {
        boolean hasRightSetup = outcome == Outcome.ROLLED_BACK ? !change.hasReached(node) : change.isInEffectOn(node);
        // A call that only confirms the success of the previous one says nothing about the present health.
        boolean isConfirmation = hasPreviousCallSucceeded && startsOfCall.isEmpty();
        if (!hasRightSetup || !(isConfirmation || node.isOnline(cluster.nanos()))) {
            judge.report(Invariant.A_SUCCESS_IS_TRUE_OF_THE_CLUSTER, outcome + ", but " + describe(node));
        }
    }

    /** Judges the end of a history, when the mishap is over. The result is empty if the rollback was refused. */
    void judgeLastRollback(Optional<UpgradeResult> result) {
        cluster.nodes.values().stream()
                .filter(node -> !node.running)
                .forEach(node -> judge.report(Invariant.A_ROLLBACK_IN_CALM_LEAVES_NO_NODE_DOWN, describe(node)));
        cluster.nodes.values().stream()
                .filter(node -> change.hasReached(node) || !cluster.answers(node.nodeId))
                .findFirst()
                .ifPresent(node -> judge.report(Invariant.A_ROLLBACK_IN_CALM_RESTORES_THE_CLUSTER, describe(node)));
        if (result.filter(ended -> !ended.isSuccess()).isPresent()) {
            judge.report(Invariant.A_ROLLBACK_IN_CALM_RESTORES_THE_CLUSTER, "it does not succeed");
        }
    }

    private long countDeletingStarts(SimulatedNode node) {
        return startsOfCall.stream()
                .filter(start ->
                        start.nodeId() == node.nodeId && node.role.isBroker() && wouldDeleteRecords(start.settings()))
                .count();
    }

    private boolean wouldDeleteRecords(Map<String, String> settings) {
        Duration retention = Duration.ofHours(Long.parseLong(settings.getOrDefault(HistoryTroubles.RETENTION, "168")));
        return cluster.oldestRecords.values().stream()
                .anyMatch(oldest -> oldest.plus(retention).isBefore(cluster.now()));
    }

    private String describe(SimulatedNode node) {
        String state = node.isOnline(cluster.nanos()) ? " is up" : node.running ? " runs, but is not up," : " is down";
        return "node " + node.nodeId + state + " with " + node.runs + " and " + node.loaded;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.cluster.ClusterState;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Wave;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the next nodes to stop, using fresh metadata before every stop.
 *
 * <p>The selection starts from the planned {@linkplain Wave waves}, which are groups of nodes that restart together. If a whole wave cannot
 * be stopped safely, a safe subset of its nodes is selected. The planned order of the roles (controller, combined, broker) never changes.
 * Among the nodes of one role, those that are already down restart first, and the active controller restarts last.
 *
 * @param wave the nodes to stop now, or empty if there are none left or none may be stopped
 * @param verdict the reasons why no node may be stopped. The verdict contains no reasons if a wave was selected or no nodes are left
 */
public record NextWave(Optional<Wave> wave, GateVerdict verdict) {
    private static final GateVerdict SAFE = new GateVerdict(List.of());

    /**
     * Selects the next wave.
     *
     * @param gate the safety check that nodes must pass before they are stopped
     * @param roll the current round of restarts, with its planned waves
     * @param state a fresh observation of the cluster
     * @param done the nodes that have already restarted and rejoined in this round
     * @return the next wave, or the reasons why no node can be stopped
     */
    public static NextWave choose(RestartGate gate, Roll roll, ClusterState state, Set<Integer> done) {
        Optional<Wave> proposed = roll.waves().stream()
                .filter(wave -> !done.containsAll(wave.nodeIds()))
                .findFirst();
        if (proposed.isEmpty()) {
            return new NextWave(Optional.empty(), SAFE);
        }
        List<NodeStep> ofRole =
                remainingInRestartOrder(roll, state, proposed.get().role(), done);
        Wave.Kind kind = proposed.get().kind();
        if (kind == Wave.Kind.REGULAR && proposed.get().role() == NodeRole.BROKER && areAllUp(ofRole, state)) {
            List<NodeStep> together = proposed.get().steps().stream()
                    .filter(step -> !done.contains(step.nodeId()))
                    .toList();
            List<NodeStep> safe = extendWhileSafe(gate, state, List.of(), together);
            if (!safe.isEmpty()) {
                return new NextWave(Optional.of(new Wave(NodeRole.BROKER, kind, safe)), SAFE);
            }
        }
        return firstSafeNode(gate, state, kind, ofRole);
    }

    /**
     * A wave of the first node that is safe to stop alone, or else the reasons against the first node. For controllers only the first is
     * tried, so that they keep their order.
     */
    private static NextWave firstSafeNode(RestartGate gate, ClusterState state, Wave.Kind kind, List<NodeStep> ofRole) {
        GateVerdict firstRefusal = SAFE;
        for (NodeStep step : ofRole) {
            GateVerdict verdict = gate.check(state, Set.of(step.nodeId()), Set.of());
            if (verdict.isSafe()) {
                return new NextWave(Optional.of(new Wave(step.role(), kind, List.of(step))), SAFE);
            }
            firstRefusal = firstRefusal.isSafe() ? verdict : firstRefusal;
            if (step.role().isController()) {
                break;
            }
        }
        return new NextWave(Optional.empty(), firstRefusal);
    }

    /**
     * Adds to {@code chosen} the candidates that can stop with it, earlier ones first. Every subset of a safe set is safe, so all
     * candidates are tried at once, and split in halves only if that fails.
     */
    private static List<NodeStep> extendWhileSafe(
            RestartGate gate, ClusterState state, List<NodeStep> chosen, List<NodeStep> candidates) {
        if (candidates.isEmpty()) {
            return chosen;
        }
        List<NodeStep> all = new ArrayList<>(chosen);
        all.addAll(candidates);
        if (gate.check(state, ids(all), Set.of()).isSafe()) {
            return all;
        }
        if (candidates.size() == 1) {
            return chosen;
        }
        int half = candidates.size() / 2;
        List<NodeStep> first = extendWhileSafe(gate, state, chosen, candidates.subList(0, half));
        return extendWhileSafe(gate, state, first, candidates.subList(half, candidates.size()));
    }

    /** The nodes of a role that are not done: those that are down come first, and the active controller last. */
    private static List<NodeStep> remainingInRestartOrder(
            Roll roll, ClusterState state, NodeRole role, Set<Integer> done) {
        int active = state.quorum()
                .value()
                .map(quorum -> quorum.leadership().leaderId())
                .orElse(-1);
        return roll.steps().stream()
                .filter(step -> step.role() == role && !done.contains(step.nodeId()))
                .sorted(Comparator.comparing((NodeStep step) -> step.role().isController() && step.nodeId() == active)
                        .thenComparing(step -> RollOrder.isUp(step, state)))
                .toList();
    }

    private static boolean areAllUp(List<NodeStep> steps, ClusterState state) {
        return steps.stream().allMatch(step -> RollOrder.isUp(step, state));
    }

    private static Set<Integer> ids(List<NodeStep> steps) {
        Set<Integer> ids = new TreeSet<>();
        steps.forEach(step -> ids.add(step.nodeId()));
        return ids;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the next nodes to stop, using fresh metadata before every stop. This type is internal; it is public only because another Quorate
 * package uses it.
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
        List<NodeStep> ofRole = inOrder(roll, state, proposed.get().role(), done);
        Wave.Kind kind = proposed.get().kind();
        if (kind == Wave.Kind.REGULAR && proposed.get().role() == NodeRole.BROKER && areAllUp(ofRole, state)) {
            List<NodeStep> together = proposed.get().steps().stream()
                    .filter(step -> !done.contains(step.nodeId()))
                    .toList();
            List<NodeStep> safe = largestSafe(gate, state, List.of(), together);
            if (!safe.isEmpty()) {
                return new NextWave(Optional.of(new Wave(NodeRole.BROKER, kind, safe)), SAFE);
            }
        }
        return oneOf(gate, state, kind, ofRole);
    }

    /** The first node that may go alone. A controller never overtakes another one. */
    private static NextWave oneOf(RestartGate gate, ClusterState state, Wave.Kind kind, List<NodeStep> ofRole) {
        GateVerdict first = SAFE;
        for (NodeStep step : ofRole) {
            GateVerdict verdict = gate.check(state, Set.of(step.nodeId()), Set.of());
            if (verdict.isSafe()) {
                return new NextWave(Optional.of(new Wave(step.role(), kind, List.of(step))), SAFE);
            }
            first = first.isSafe() ? verdict : first;
            if (step.role().isController()) {
                break;
            }
        }
        return new NextWave(Optional.empty(), first);
    }

    /** What is safe is closed under subsets, so a set that is not safe is tried in halves. */
    private static List<NodeStep> largestSafe(
            RestartGate gate, ClusterState state, List<NodeStep> chosen, List<NodeStep> more) {
        if (more.isEmpty()) {
            return chosen;
        }
        List<NodeStep> all = new ArrayList<>(chosen);
        all.addAll(more);
        if (gate.check(state, ids(all), Set.of()).isSafe()) {
            return all;
        }
        if (more.size() == 1) {
            return chosen;
        }
        int half = more.size() / 2;
        List<NodeStep> first = largestSafe(gate, state, chosen, more.subList(0, half));
        return largestSafe(gate, state, first, more.subList(half, more.size()));
    }

    private static List<NodeStep> inOrder(Roll roll, ClusterState state, NodeRole role, Set<Integer> done) {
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

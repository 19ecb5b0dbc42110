// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.version.Era;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tells a fault of other controllers from a fault of the restarted nodes. {@link NodeReadiness} waits for every voter after the restart of
 * a controller, so without this it would blame, and perhaps stop again, a healthy node when another one dies.
 *
 * @param restartedNodes the nodes that the run waits for
 */
record OtherControllers(RunContext context, Set<Integer> restartedNodes) {

    /**
     * Returns the other voters that have not caught up, if the restarted nodes have rejoined and cannot be the cause; otherwise none.
     * Voters fetch only from the leader, so a restarted node can keep another one behind only if it leads, and the other one runs.
     *
     * @param unmetConditions what the {@link ReadinessCriteria} found in this state
     */
    Set<Integer> votersBehindForOtherCause(Optional<ClusterState> state, List<String> unmetConditions) {
        MetadataQuorum quorum =
                state.flatMap(observed -> observed.quorum().value()).orElse(null);
        if (quorum == null
                || unmetConditions.isEmpty()
                || !quorum.notCaughtUp(QuorumImpact.TOLERANCE).containsAll(unmetConditions)) {
            return Set.of();
        }
        Set<Integer> votersBehind = quorum.voters().stream()
                .filter(voter -> !quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE))
                .map(QuorumReplica::nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean mayBeCause = votersBehind.stream().anyMatch(restartedNodes::contains)
                || (restartedNodes.contains(quorum.leadership().leaderId()) && !areDownOrAwaitRollback(votersBehind));
        return mayBeCause ? Set.of() : votersBehind;
    }

    /** Whether the restarted nodes have rejoined, and only voters that are down, or that the rollback has yet to restore, have not caught up. */
    boolean areOnlyDeadVotersBehind(Optional<ClusterState> state, List<String> unmetConditions) {
        Set<Integer> votersBehind = votersBehindForOtherCause(state, unmetConditions);
        return !votersBehind.isEmpty() && areDownOrAwaitRollback(votersBehind);
    }

    /** Explains a wait that has timed out, if other controllers are its cause. Returns empty if the restarted nodes may be. */
    Optional<String> explainTimeout(Optional<ClusterState> state, List<String> unmetConditions) {
        String afterRestart = "After the restart of " + Text.named("node", restartedNodes) + ", ";
        Set<Integer> votersBehind = votersBehindForOtherCause(state, unmetConditions);
        if (!votersBehind.isEmpty()) {
            return Optional.of(afterRestart + "which rejoined the cluster, " + Text.named("controller", votersBehind)
                    + " did not catch up with the quorum within "
                    + Text.duration(context.settings().nodeTimeout()) + ".");
        }
        boolean hasLeader = state.flatMap(observed -> observed.quorum().value())
                .filter(quorum -> quorum.leadership().leaderId() >= 0)
                .isPresent();
        if (hasLeader || context.plan().era() != Era.KRAFT) {
            return Optional.empty();
        }
        List<Integer> controllers = new LostQuorum(context).controllerIds();
        List<Integer> stopped = controllers.stream()
                .filter(node ->
                        !restartedNodes.contains(node) && context.status(node).isStopped())
                .toList();
        return !stopped.isEmpty() && controllers.size() - stopped.size() <= controllers.size() / 2
                ? Optional.of(afterRestart + "the quorum had no majority without the stopped "
                        + Text.named("controller", stopped) + ".")
                : Optional.empty();
    }

    /** A node whose host does not respond counts as down. The lifecycle is not asked for a voter that the plan does not know. */
    private boolean areDownOrAwaitRollback(Set<Integer> voters) {
        boolean isRollback = context.isRollingBack();
        return context.plan().nodeIds().containsAll(voters)
                && voters.stream()
                        .allMatch(node ->
                                (isRollback && context.journal().node(node).awaitsRollback())
                                        || !context.status(node).isRunning());
    }
}

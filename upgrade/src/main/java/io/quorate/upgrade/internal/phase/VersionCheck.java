// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.FoundReleases;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.MetadataSupport;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Proves that every node, including every controller, runs the target release, and would not start next with one that cannot read the
 * finalized metadata. It asks both Kafka and the lifecycle. {@link FeatureFinalizer} calls it before each step of a finalization, because a
 * node with an older release may be unable to run after that step.
 */
final class VersionCheck {
    private final RunContext context;

    VersionCheck(RunContext context) {
        this.context = context;
    }

    /** Ends the run unless the release of every node is proven. An unknown release is no proof. */
    void requireTargetOnEveryNode() {
        // A single probe that times out leaves a release unknown, so only a failure in two consecutive polls counts.
        List<String> unprovenNodes = context.poller()
                .maxPolls(2)
                .until("the release of every node", this::describeUnprovenNodes, List::isEmpty)
                .last();
        if (!unprovenNodes.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            reasons.add("Could not confirm that every node runs the target release, so the finalization was stopped.");
            reasons.addAll(unprovenNodes);
            reasons.add("Start a plan for the target release to upgrade these nodes, then finalize again. If a node"
                    + " that this run upgraded cannot report its release, override PreflightCheck.VERSIONS.");
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
        requireCompatibleNextStarts();
    }

    /**
     * Ends the run if a node would start next with a release that does not support what is being finalized. A node runs the target only
     * until its next start if its pod template or symlink has been changed since the roll.
     */
    private void requireCompatibleNextStarts() {
        UpgradePlan plan = context.plan();
        Map<String, Integer> levels = new TreeMap<>();
        plan.finalization().forEach(step -> levels.merge(step.feature(), step.toLevel(), Math::max));
        List<String> reasons = new ArrayList<>();
        for (int node : plan.nodeIds()) {
            Optional<KafkaVersion> otherNextRelease = context.readNextStart(node)
                    .flatMap(NextStart::release)
                    .filter(next -> !plan.request().target().equals(Optional.of(next)));
            otherNextRelease
                    .flatMap(next -> plan.era() == Era.KRAFT
                            ? MetadataSupport.kraftObstacle(next, levels, ReleaseTable.builtIn())
                            : MetadataSupport.zooKeeperObstacle(
                                    next, plan.request().target().map(KafkaVersion::line)))
                    .ifPresent(obstacle -> reasons.add("Node " + node + " would start with "
                            + otherNextRelease.orElseThrow() + ", which " + obstacle + "."));
        }
        if (!reasons.isEmpty()) {
            reasons.add("The finalization was stopped. " + MetadataSupport.REMEDY + " Then finalize again.");
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
    }

    private List<String> describeUnprovenNodes() {
        List<String> unprovenNodes = new ArrayList<>();
        Optional<KafkaVersion> target = context.plan().request().target();
        if (target.isEmpty()) {
            return List.of("The plan has no target release.");
        }
        Map<Integer, DetectedVersion> detected =
                context.gateway().versions(context.plan().nodeIds());
        for (int node : context.plan().nodeIds()) {
            describeIfUnproven(
                            node,
                            target.get(),
                            detected.getOrDefault(node, DetectedVersion.unknown(node, "the node was not queried")))
                    .ifPresent(unprovenNodes::add);
        }
        return unprovenNodes;
    }

    /**
     * Describes what is known of the node, unless its release is proven. Proof means that the node is running, that neither Kafka nor the
     * lifecycle contradicts the target, and that at least one of them confirms it.
     */
    private Optional<String> describeIfUnproven(int node, KafkaVersion target, DetectedVersion detected) {
        new FoundReleases(context).recordIfContradicted(detected);
        NodeStatus status = context.lifecycle().status(node);
        String description = "Node " + node + ": Kafka reports " + detected.describe() + " (" + detected.evidence()
                + "), the lifecycle reports " + status.describe() + ".";
        boolean isContradicted = (detected.line().isPresent()
                        && !detected.line().get().equals(target.line()))
                || status.version().filter(found -> !found.equals(target)).isPresent()
                || !status.isRunning();
        // If the request overrides the VERSIONS check, a node that this run has updated counts as confirmed.
        boolean isAcceptedByOverride = context.plan().request().overrides().containsKey(PreflightCheck.VERSIONS)
                && context.journal().mayBeUpdated(node);
        boolean isConfirmed = detected.line().isPresent() || status.version().isPresent() || isAcceptedByOverride;
        return isContradicted || !isConfirmed ? Optional.of(description) : Optional.empty();
    }
}

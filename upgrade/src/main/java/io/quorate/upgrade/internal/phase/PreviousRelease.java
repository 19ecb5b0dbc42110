// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Optional;

/** The release that an undo roll gives back to one node, and whether the node can go back to it. {@link ReleaseUpdate} uses it. */
record PreviousRelease(RunContext context, int nodeId) {
    /** Returns the release that the undo roll names, or else the node's own previous one; empty if the node keeps what it has. */
    Optional<KafkaVersion> installedBy(Roll undoRoll) {
        return undoRoll.version().or(this::ownPreviousRelease);
    }

    private Optional<KafkaVersion> ownPreviousRelease() {
        PreviousSettings previous = PreviousSettings.ofCurrentCall(context, nodeId);
        return previous.isOfRepeatedRun()
                ? previous.release()
                : UpgradeRollback.undoRollOf(
                                UpgradeRollback.rollbackBeforeFinalization(context.plan(), context.journal()))
                        .flatMap(Roll::version)
                        .or(() -> whenPlanned(context.plan(), nodeId));
    }

    /** Returns the exact release that the node ran when the plan was made; empty if it is unknown, or if the plan changes no release. */
    static Optional<KafkaVersion> whenPlanned(UpgradePlan plan, int nodeId) {
        return plan.request()
                .target()
                .flatMap(target -> Optional.ofNullable(plan.versions().get(nodeId)))
                .flatMap(DetectedVersion::exact);
    }

    /** Leaves a running node alone if its install would fail. A node that is down is left to that install. */
    void requireEditedFilesCanGoBack(KafkaVersion previous) {
        Observed<Optional<String>> found = context.lifecycle().rollbackObstacle(nodeId, previous);
        found.gaps()
                .forEach(gap -> context.tracker()
                        .warnOfUnverified(
                                gap,
                                "Not verified that node " + nodeId
                                        + " keeps the edits of its JAAS file and other files inside"
                                        + " the release (" + gap.cause()
                                        + "). Repeat those that you made since the upgrade in "
                                        + previous + ", or a removed user can log in again."));
        Optional<String> obstacle = found.orElse(Optional.empty());
        if (obstacle.isPresent() && context.status(nodeId).isRunning()) {
            throw RunStoppedException.blockedAt(
                    nodeId,
                    Problem.Kind.UNSAFE,
                    "Node " + nodeId + " was not stopped, because " + obstacle.get() + ". Then repeat the call.");
        }
    }

    /** A revert lowers no feature level, so it may install another release line only if a rollback could do so without lowering one. */
    Optional<String> obstacleToRevert(Roll undoRoll) {
        UpgradePlan plan = context.plan();
        KafkaVersion previous = installedBy(undoRoll).orElse(null);
        if (previous == null || plan.request().target().map(KafkaVersion::line).equals(Optional.of(previous.line()))) {
            return Optional.empty();
        }
        Optional<ClusterState> state = RequiredReads.tryOnce(
                        () -> Observed.present(context.gateway().observe()))
                .value();
        boolean isFinalized = !UpgradeRollback.availableRollback(plan, context.journal(), state)
                .equals(UpgradeRollback.rollbackBeforeFinalization(plan, context.journal()));
        // A cluster with mixed releases has no rollback as a whole, so the node's own release is checked too.
        if (!isFinalized
                && new MetadataInUse(context)
                        .protocolObstacleToRollback(previous, true)
                        .isEmpty()
                && !MetadataInUse.hasUnsupportedLevel(previous, state)) {
            return Optional.empty();
        }
        return Optional.of("Node " + nodeId + " was not restored, because " + previous
                + " may not start with the cluster's present metadata.version or protocol version.");
    }
}

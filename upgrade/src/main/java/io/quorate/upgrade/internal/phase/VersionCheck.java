// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.MetadataSupport;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The proof that every node, also every controller, runs the target: asked of the node and of who started it. */
final class VersionCheck {
    private final RunContext context;

    VersionCheck(RunContext context) {
        this.context = context;
    }

    /** Ends the run unless it is proven; what is unknown is no proof. */
    void require() {
        // A probe that timed out leaves a doubt too, so a doubt must be seen twice.
        List<String> against = context.poller()
                .maxPolls(2)
                .until("the release of every node", this::doubts, List::isEmpty)
                .last();
        if (!against.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            reasons.add("Could not confirm that every node runs the target release, so the finalization was stopped.");
            reasons.addAll(against);
            reasons.add("Start a plan for the target release to upgrade these nodes, then finalize again. If a node"
                    + " that this run upgraded cannot report its release, override PreflightCheck.VERSIONS.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
        requireNextReleases();
    }

    /** A node runs the target only until its next start, if its template or symlink has been changed since. */
    private void requireNextReleases() {
        UpgradePlan plan = context.plan();
        Map<String, Integer> levels = new TreeMap<>();
        plan.finalization().forEach(step -> levels.merge(step.feature(), step.toLevel(), Math::max));
        List<String> reasons = new ArrayList<>();
        for (int node : plan.nodeIds()) {
            Optional<KafkaVersion> other = context.nextStart(node)
                    .flatMap(NextStart::release)
                    .filter(next -> !plan.request().target().equals(Optional.of(next)));
            other.flatMap(next -> plan.era() == Era.KRAFT
                            ? MetadataSupport.kraftObstacle(next, levels, ReleaseTable.builtIn())
                            : MetadataSupport.zooKeeperObstacle(
                                    next, plan.request().target().map(KafkaVersion::line)))
                    .ifPresent(why -> reasons.add(
                            "Node " + node + " would start with " + other.orElseThrow() + ", which " + why + "."));
        }
        if (!reasons.isEmpty()) {
            reasons.add("The finalization was stopped. " + MetadataSupport.REMEDY + " Then finalize again.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    private List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        Optional<KafkaVersion> target = context.plan().request().target();
        if (target.isEmpty()) {
            return List.of("The plan has no target release.");
        }
        Map<Integer, DetectedVersion> seen =
                context.gateway().versions(context.plan().nodeIds());
        for (int node : context.plan().nodeIds()) {
            doubt(
                            node,
                            target.get(),
                            seen.getOrDefault(node, DetectedVersion.unknown(node, "the node was not queried")))
                    .ifPresent(doubts::add);
        }
        return doubts;
    }

    private Optional<String> doubt(int node, KafkaVersion target, DetectedVersion seen) {
        NodeStatus status = context.lifecycle().status(node);
        String what = "Node " + node + ": Kafka reports " + seen.describe() + " (" + seen.evidence()
                + "), the lifecycle reports " + status.describe() + ".";
        boolean contradicted = (seen.line().isPresent() && !seen.line().get().equals(target.line()))
                || status.version().filter(found -> !found.equals(target)).isPresent()
                || !status.isRunning();
        boolean isAccepted = context.plan().request().overrides().containsKey(PreflightCheck.VERSIONS)
                && context.journal().isUpdated(node);
        boolean known = seen.line().isPresent() || status.version().isPresent() || isAccepted;
        return contradicted || !known ? Optional.of(what) : Optional.empty();
    }
}

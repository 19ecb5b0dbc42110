// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.RefusedException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.phase.PreviousSettings;
import io.quorate.upgrade.internal.run.FoundReleases;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses a rollback that does not know what the nodes had before. {@link RunOpening} asks before it records the call.
 *
 * @param context the call
 * @param isSamePlan whether the journal's latest run is of the call's plan
 */
record RollbackRefusals(RunContext context, boolean isSamePlan) {
    /** The plan of another upgrade would install a release that the nodes did not have before. */
    void requireOnlyThisPlansReleases(KafkaVersion previous) {
        UpgradePlan plan = context.plan();
        KafkaVersion target = plan.request().target().orElse(previous);
        String remedy = " Roll back with the plan that started the upgrade, or plan"
                + " again with the release that you want as the target.";
        if (previous.equals(target) && (!isSamePlan || !plan.request().changesSettings())) {
            throw refusal(
                    "This plan was made when every node ran " + target + ", so it has no previous release." + remedy);
        }
        for (int node : plan.nodeIds()) {
            Optional<KafkaVersion> other =
                    context.status(node).version().filter(found -> !found.equals(previous) && !found.equals(target));
            if (other.isPresent() && !isOverruledByKafka(node, other.get(), List.of(previous, target))) {
                throw refusal("This plan upgrades from " + previous + " to " + target + ", but node " + node + " has "
                        + other.get() + "." + remedy);
            }
        }
    }

    /**
     * For a plan that no run has started. Only the user's function could then name the previous image, and one that ignores its
     * argument names the new one. Kafka reports no patch number, so the run would install that image and report a rollback.
     */
    void requireKnownPatchReleaseOfImages(KafkaVersion previous) {
        KafkaVersion target = context.plan().request().target().orElse(previous);
        if (context.lifecycle().swapOrder() != SwapOrder.INSTALL_STOP_START
                || target.equals(previous)
                || !target.line().equals(previous.line())) {
            return;
        }
        for (int node : context.plan().nodeIds()) {
            boolean isReleaseKnown = context.status(node)
                    .version()
                    .filter(reported -> reported.equals(previous) || reported.equals(target))
                    .isPresent();
            if (!isReleaseKnown) {
                throw refusal("No run has started this plan, and the lifecycle cannot tell the release of node " + node
                        + ". If nobody has upgraded it, there is nothing to roll back."
                        + " Otherwise restore its image by hand, or start a plan of UpgradeRequest.to(" + previous
                        + ").source(" + target + "), with a lifecycle that names the image of " + previous + ".");
            }
        }
    }

    /** Whether Kafka reports one of the plan's minor releases instead. The lifecycle may have taken an image's own version for the release. */
    private boolean isOverruledByKafka(int node, KafkaVersion reported, List<KafkaVersion> releasesOfPlan) {
        return Optional.ofNullable(
                        new FoundReleases(context).tryDetect(Set.of(node)).get(node))
                .flatMap(DetectedVersion::line)
                .filter(line -> !line.equals(reported.line()))
                .filter(line -> releasesOfPlan.stream().map(KafkaVersion::line).anyMatch(line::equals))
                .isPresent();
    }

    void requirePreviousSettings(Set<Integer> nodes) {
        String remedy = "Start a plan that sets the previous values.";
        if (!isSamePlan) {
            throw refusal(
                    "The journal's latest run is not of this plan, so the previous settings are unknown. " + remedy);
        }
        List<String> reasons = new ArrayList<>();
        nodes.stream()
                .filter(context.journal()::mayBeUpdated)
                .forEach(node ->
                        new PreviousSettings(context, node).restoreObstacle().ifPresent(reasons::add));
        if (!reasons.isEmpty()) {
            reasons.add(remedy);
            throw RunRefusals.of(RunOpening.ROLL_BACK, Problem.Kind.UNSAFE, reasons);
        }
    }

    private static RefusedException refusal(String reason) {
        return RunRefusals.of(RunOpening.ROLL_BACK, Problem.Kind.UNSAFE, List.of(reason));
    }
}

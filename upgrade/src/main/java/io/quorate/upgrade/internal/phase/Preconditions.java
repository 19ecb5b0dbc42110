// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that what a plan assumed still holds. {@link ForwardRolls} calls it before the run's first stop. It surveys the cluster again,
 * plans again with the same request, and compares the two. A plan may have been saved days ago, so without this check the run could act on
 * other nodes, releases or configs than those that were judged.
 *
 * <p>{@link FeatureFinalizer} uses a narrower check, {@link #requireExecutable}.
 */
public record Preconditions(RunContext context) {
    /**
     * The checks whose failure in the fresh plan does not end the run. The first six concern the cluster's current health, which is left to
     * the check before each stop, because that can wait. The others depend on how the plan's observer was configured, or are replaced here
     * by a comparison with the plan.
     */
    private static final Set<PreflightCheck> CHECKS_NOT_REPEATED = Set.of(
            PreflightCheck.NODES,
            PreflightCheck.AVAILABILITY,
            PreflightCheck.REDUNDANCY,
            PreflightCheck.REPLICATION,
            PreflightCheck.REASSIGNMENTS,
            PreflightCheck.QUORUM,
            PreflightCheck.VERSIONS,
            PreflightCheck.PATH,
            PreflightCheck.KNOWN_ISSUES,
            PreflightCheck.TRAFFIC);

    /** Ends the run if the cluster no longer matches the plan, or if the same request would be blocked now. */
    void requirePlanStillHolds() {
        requireNoViolations("The plan's preconditions no longer hold, so no node was stopped.", this::findViolations);
    }

    /**
     * Ends a finalization whose plan is not executable, unless the checks that the plan failed pass now. A plan that was made in the middle
     * of a roll fails checks because nodes are down or already upgraded, and must still be able to finalize later.
     */
    void requireExecutable() {
        UpgradePlan plan = context.plan();
        if (!plan.isExecutable()) {
            requireNoViolations(
                    "The plan is not executable, so nothing was finalized.",
                    () -> describeStillBlockingFindings(
                            plan.preflight(), replan(surveyCluster()).preflight()));
        }
    }

    /** Describes the blocking findings of the fresh report whose checks also blocked the plan. */
    public static List<String> describeStillBlockingFindings(PreflightReport planned, PreflightReport fresh) {
        return fresh.blocking().stream()
                .filter(freshFinding -> planned.blocking().stream()
                        .anyMatch(plannedFinding -> plannedFinding.check() == freshFinding.check()))
                .map(PreflightFinding::describe)
                .toList();
    }

    private void requireNoViolations(String headline, Supplier<List<String>> check) {
        // A single call that times out can fail a check, so only a failure in two consecutive polls counts.
        List<String> violations = context.poller()
                .maxPolls(2)
                .until("the preconditions of the plan", check, List::isEmpty)
                .last();
        if (!violations.isEmpty()) {
            List<String> reasons = new ArrayList<>(List.of(headline));
            reasons.addAll(violations);
            reasons.add("Fix that and repeat the call, or plan again.");
            throw RunStoppedException.blocked(Problem.Kind.OUTDATED, reasons);
        }
    }

    private UpgradeSurvey surveyCluster() {
        return new RequiredReads(context)
                .read(
                        "the cluster",
                        () -> Observed.present(
                                context.gateway().observeSurvey(context.plan().request())));
    }

    private UpgradePlan replan(UpgradeSurvey survey) {
        return UpgradePlanner.targeting(context.plan().request()).plan(survey);
    }

    private List<String> findViolations() {
        UpgradePlan plan = context.plan();
        UpgradeSurvey survey = surveyCluster();
        ClusterIdCheck.requireClusterOfPlan(plan, survey.state());
        List<String> violations = new ArrayList<>();
        if (survey.era() != plan.era()) {
            violations.add("Expected metadata in " + DisplayNames.of(plan.era()) + ", found "
                    + DisplayNames.of(survey.era()) + ".");
        }
        Set<Integer> added = new TreeSet<>(survey.state().onlineBrokers());
        survey.state()
                .quorum()
                .value()
                .ifPresent(quorum -> quorum.voters().forEach(voter -> added.add(voter.nodeId())));
        added.removeAll(plan.nodeIds());
        if (!added.isEmpty()) {
            violations.add("The plan does not include " + Text.named("node", added) + ".");
        }
        for (int node : plan.nodeIds()) {
            describeUnexpectedRelease(
                            plan.versions().get(node), survey.versions().get(node))
                    .ifPresent(violations::add);
        }
        new MetadataInUse(context).describeOutdatedProtocolPin().ifPresent(violations::add);
        // The run lacks the sockets and endpoints with which the plan's observer asked the controllers, so a controller
        // that cannot be read counts as not migrating. A migration cannot have begun since the plan was made, because
        // none can begin in a KRaft cluster.
        Observed<Set<Integer>> migrating =
                Observed.present(survey.migratingControllers().orElse(Set.of()));
        UpgradePlan freshPlan = replan(UpgradeSurveyBuilder.copyOf(survey)
                .migratingControllers(migrating)
                .build());
        // A pin that the plan does not raise would override the longer time that the request writes into the files.
        if (!plan.request().overrides().containsKey(PreflightCheck.CONFIGS)) {
            List<PinChange> plannedPinChanges = PinChange.parse(plan.pinChanges());
            PinChange.parse(freshPlan.pinChanges()).stream()
                    .filter(pin -> pin.isRaise() && !plannedPinChanges.contains(pin))
                    .forEach(pin -> violations.add(PinUpdates.describeUnplannedRaise(pin)));
        }
        freshPlan.preflight().blocking().stream()
                .filter(finding -> !CHECKS_NOT_REPEATED.contains(finding.check()))
                .forEach(finding -> violations.add(finding.describe()));
        return violations;
    }

    /**
     * Describes a node of an upgrade that runs neither the release that the plan found nor the target. The plan's upgrade path and its
     * rollback hold only for the release that it found.
     */
    private Optional<String> describeUnexpectedRelease(
            @Nullable DetectedVersion planned, @Nullable DetectedVersion found) {
        KafkaVersion target = context.plan().request().target().orElse(null);
        if (target == null || planned == null || found == null) {
            return Optional.empty();
        }
        return areKnownToDiffer(planned, found)
                        && areKnownToDiffer(DetectedVersion.ofExact(found.nodeId(), target, "the target"), found)
                ? Optional.of("Expected node " + found.nodeId() + " to run " + planned.describe() + ", found "
                        + found.describe() + ".")
                : Optional.empty();
    }

    /** Compares the exact releases if both are known, and otherwise the release lines. An unknown release differs from none. */
    private static boolean areKnownToDiffer(DetectedVersion one, DetectedVersion other) {
        return (one.exact().isPresent() && other.exact().isPresent())
                ? !one.exact().equals(other.exact())
                : (one.line().isPresent()
                        && other.line().isPresent()
                        && !one.line().equals(other.line()));
    }
}

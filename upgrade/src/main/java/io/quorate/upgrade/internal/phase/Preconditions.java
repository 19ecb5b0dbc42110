// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.Names;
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
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks before the first stop that what a plan assumed still holds. It may have been saved days ago. */
public record Preconditions(RunContext context) {
    /**
     * The pre-stop check waits for the first six to pass. The others depend on how the plan's observer was configured, or are
     * compared with the plan here.
     */
    private static final Set<PreflightCheck> NOT_REPEATED = Set.of(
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

    void require() {
        require("The plan's preconditions no longer hold, so no node was stopped.", this::violations);
    }

    /** A plan that was made in the middle of a roll is not executable. It may finalize once the checks that it failed pass. */
    void requireExecutable() {
        UpgradePlan plan = context.plan();
        if (!plan.isExecutable()) {
            require(
                    "The plan is not executable, so nothing was finalized.",
                    () -> stillBlocking(plan.preflight(), replan(survey()).preflight()));
        }
    }

    public static List<String> stillBlocking(PreflightReport planned, PreflightReport fresh) {
        return fresh.blocking().stream()
                .filter(now -> planned.blocking().stream().anyMatch(before -> before.check() == now.check()))
                .map(PreflightFinding::describe)
                .toList();
    }

    private void require(String headline, Supplier<List<String>> check) {
        // One call that times out can fail a check, so a failure must be seen twice.
        List<String> violations = context.poller()
                .maxPolls(2)
                .until("the preconditions of the plan", check, List::isEmpty)
                .last();
        if (!violations.isEmpty()) {
            List<String> reasons = new ArrayList<>(List.of(headline));
            reasons.addAll(violations);
            reasons.add(Reasons.typed("Fix that and repeat the call, or plan again.", OutdatedPlanException::new));
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    private UpgradeSurvey survey() {
        return new RequiredReads(context)
                .read(
                        "the cluster",
                        () -> Observed.present(
                                context.gateway().observeSurvey(context.plan().request())));
    }

    private UpgradePlan replan(UpgradeSurvey survey) {
        return UpgradePlanner.targeting(context.plan().request()).plan(survey);
    }

    private List<String> violations() {
        UpgradePlan plan = context.plan();
        UpgradeSurvey survey = survey();
        ClusterIdCheck.haltIfOther(plan, survey.state());
        List<String> violations = new ArrayList<>();
        if (survey.era() != plan.era()) {
            violations.add("Expected metadata in " + Names.of(plan.era()) + ", found " + Names.of(survey.era()) + ".");
        }
        Set<Integer> added = new TreeSet<>(survey.state().onlineBrokers());
        survey.state().quorum().value().ifPresent(quorum -> quorum.voters()
                .forEach(voter -> added.add(voter.nodeId())));
        added.removeAll(plan.nodeIds());
        if (!added.isEmpty()) {
            violations.add("The plan does not include " + Text.named("node", added) + ".");
        }
        for (int node : plan.nodeIds()) {
            otherRelease(plan.versions().get(node), survey.versions().get(node)).ifPresent(violations::add);
        }
        // The run does not have the plan's sockets and endpoints. A migration cannot begin in a KRaft cluster.
        Observed<Set<Integer>> migrating =
                Observed.present(survey.migratingControllers().orElse(Set.of()));
        UpgradePlan fresh =
                replan(survey.toBuilder().migratingControllers(migrating).build());
        if (!plan.request().overrides().containsKey(PreflightCheck.CONFIGS)) {
            List<PinChange> planned = PinChange.parse(plan.pinChanges());
            PinChange.parse(fresh.pinChanges()).stream()
                    .filter(pin -> pin.isRaise() && !planned.contains(pin))
                    .forEach(pin -> violations.add(PinUpdates.unplanned(pin)));
        }
        fresh.preflight().blocking().stream()
                .filter(finding -> !NOT_REPEATED.contains(finding.check()))
                .forEach(finding -> violations.add(finding.describe()));
        return violations;
    }

    /** The plan's path and rollback are those of the release that it found. */
    private Optional<String> otherRelease(@Nullable DetectedVersion planned, @Nullable DetectedVersion found) {
        KafkaVersion target = context.plan().request().target().orElse(null);
        if (target == null || planned == null || found == null) {
            return Optional.empty();
        }
        return differ(planned, found) && differ(DetectedVersion.ofExact(found.nodeId(), target, "the target"), found)
                ? Optional.of("Expected node " + found.nodeId() + " to run " + planned.describe() + ", found "
                        + found.describe() + ".")
                : Optional.empty();
    }

    private static boolean differ(DetectedVersion one, DetectedVersion other) {
        return (one.exact().isPresent() && other.exact().isPresent())
                ? !one.exact().equals(other.exact())
                : (one.line().isPresent()
                        && other.line().isPresent()
                        && !one.line().equals(other.line()));
    }
}

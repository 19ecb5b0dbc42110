// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.upgrade.plan.internal.SafetyFacts;
import io.quorate.upgrade.plan.internal.preflight.SettingRisks;
import java.util.List;
import java.util.stream.Stream;

/**
 * Defines what the approval of an upgrade plan covers. {@link UpgradePlan} calls it when it writes its ticket (the JSON that an approver
 * reviews), lists its facts, or compares itself with an approved ticket.
 *
 * <p>Each roll, including those of the rollbacks, adds a <em>term</em> with its purpose and its nodes. A ticket does not cover a plan that
 * has a term which the ticket lacks, so a roll cannot reach other nodes than were approved. The order of the nodes is only a forecast, so
 * it is left out.
 */
final class RollTerms {
    private RollTerms() {}

    /** Returns the plan's terms, and the rules for those differences from a ticket that do not void the approval. */
    static Approval approvalOf(UpgradePlan plan) {
        Approval approval = SafetyFacts.approval(plan.preflight())
                // Earlier Quorate releases did not read the previous values of the changed settings for a blocked plan,
                // so a ticket may lack them.
                .tolerating((subject, approved) -> subject.startsWith("previous value of ") && approved.isEmpty())
                // Only earlier Quorate releases needed this override, so it does not matter whether a plan has it.
                .tolerating((subject, approved) -> subject.equals("check " + PreflightCheck.CLIENT_BREAK.name()));
        for (PreflightCheck check : List.of(PreflightCheck.DATA_LOSS, PreflightCheck.CLIENT_BREAK)) {
            // A plan that puts only some of the approved topics at risk is still covered.
            approval.toleratingFewerVictims(
                    "topics at risk of " + check.name(),
                    plan.preflight().findings().stream()
                            .filter(finding -> finding.check() == check)
                            .flatMap(finding -> SettingRisks.topicsNamedIn(finding).stream())
                            .toList());
        }
        return approval.addTerms(rollsIncludingRollbacks(plan)
                .map(roll -> "roll " + roll.purpose().name() + " of nodes "
                        + roll.steps().stream().map(NodeStep::nodeId).sorted().toList())
                .toList());
    }

    /**
     * Adds a fact for each roll that installs another release than the planner would choose, as in a plan that was edited. The planner's
     * own choice follows from other facts and adds none, so the fingerprints that earlier Quorate releases computed stay valid.
     */
    static void addDeviatingReleaseFacts(UpgradePlan plan, PlanFacts facts) {
        rollsIncludingRollbacks(plan)
                .filter(roll -> !hasDerivedRelease(plan, roll))
                .forEach(roll -> facts.put("release of roll " + roll.purpose().name(), roll.version()));
    }

    /**
     * Whether the roll installs what the planner derives for its purpose: the target, a release that a node ran (to roll back), or nothing.
     */
    private static boolean hasDerivedRelease(UpgradePlan plan, Roll roll) {
        return switch (roll.purpose()) {
            case BINARIES -> roll.version().equals(plan.request().target());
            case BACK ->
                roll.version().isEmpty()
                        || plan.versions().values().stream()
                                .anyMatch(node -> node.exact().equals(roll.version()));
            default -> roll.version().isEmpty();
        };
    }

    private static Stream<Roll> rollsIncludingRollbacks(UpgradePlan plan) {
        Stream<Roll> undoRolls = Stream.of(plan.rollbackBeforeFinalization(), plan.rollbackAfterFinalization())
                .flatMap(rollback -> switch (rollback) {
                    case Rollback.Possible possible -> possible.steps().stream();
                    case Rollback.Refused _ -> Stream.<RollbackStep>empty();
                })
                .flatMap(step -> switch (step) {
                    case RollbackStep.RollBack(Roll roll) -> Stream.of(roll);
                    case RollbackStep.LowerFeature _, RollbackStep.AwaitSnapshots _ -> Stream.<Roll>empty();
                });
        return Stream.concat(plan.rolls().stream(), undoRolls);
    }
}

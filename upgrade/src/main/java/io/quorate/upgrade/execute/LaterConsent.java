// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Journals for {@link RunOpening} and {@link MigrationOpening} an override of {@code DATA_LOSS} that continues a run, if its plan shows a loss
 * that was not accepted yet. The override was written for that loss, so {@code LossConsent} must not take its reason for a new one, which
 * covers unseen losses too.
 */
final class LaterConsent {
    private final Map<PreflightCheck, String> overrides;
    private final PreflightReport preflight;

    private LaterConsent(Map<PreflightCheck, String> overrides, PreflightReport preflight) {
        this.overrides = overrides;
        this.preflight = preflight;
    }

    /** Must be called while the journal still holds the plan of the previous call. */
    static void recordIfGivenForPlannedLoss(UpgradePlan plan, RunJournal journal) {
        of(plan).recordIfAnyLossIsNew(
                        journal,
                        () -> journal.runValue(PlanKeys.SAVED_PLAN).isEmpty()
                                ? List.of()
                                : of(RunOpening.savedPlan(journal, Map.of())).acceptedCauses());
    }

    /** Must be called while the journal still holds the {@link #valuesOfCall} of the previous call. */
    static void recordIfGivenForPlannedLoss(MigrationPlan plan, RunJournal journal) {
        of(plan).recordIfAnyLossIsNew(
                        journal,
                        () -> journal.runValue(RunJournal.ACCEPTED_LOSSES)
                                .lines()
                                .toList());
    }

    /** A migration's journal holds no plan, so the first record of each call names the losses that its plan accepts. */
    static Map<String, String> valuesOfCall(MigrationPlan plan) {
        List<String> causes = of(plan).acceptedCauses();
        return causes.isEmpty() ? Map.of() : Map.of(RunJournal.ACCEPTED_LOSSES, String.join("\n", causes));
    }

    private static LaterConsent of(UpgradePlan plan) {
        return new LaterConsent(plan.request().overrides(), plan.preflight());
    }

    private static LaterConsent of(MigrationPlan plan) {
        return new LaterConsent(plan.request().overrides(), plan.preflight());
    }

    private void recordIfAnyLossIsNew(RunJournal journal, Supplier<List<String>> causesAcceptedBefore) {
        String check = PreflightCheck.DATA_LOSS.id();
        String reason = overrides.get(PreflightCheck.DATA_LOSS);
        if (reason != null
                && !journal.beganWithOverride(check, reason)
                && !causesAcceptedBefore.get().containsAll(acceptedCauses())) {
            journal.recordOverride(check, reason);
        }
    }

    private List<String> acceptedCauses() {
        return overrides.containsKey(PreflightCheck.DATA_LOSS) ? TopicRiskFindings.lossCauses(preflight) : List.of();
    }
}

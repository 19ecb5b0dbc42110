// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.List;
import java.util.Map;

/**
 * Journals for {@link RunOpening} an override of {@code DATA_LOSS} that continues a run, if its plan shows a loss that was not accepted yet.
 * The override was written for that loss, so {@code LossConsent} must not take its reason for a new one, which covers unseen losses too.
 */
final class LaterConsent {
    private LaterConsent() {}

    /** Must be called while the journal still holds the plan of the previous call. */
    static void recordIfGivenForPlannedLoss(UpgradePlan plan, RunJournal journal) {
        String check = PreflightCheck.DATA_LOSS.id();
        String reason = plan.request().overrides().get(PreflightCheck.DATA_LOSS);
        if (reason == null || journal.beganWithOverride(check, reason)) {
            return;
        }
        List<String> acceptedBefore = journal.runValue(PlanKeys.SAVED_PLAN).isEmpty()
                ? List.of()
                : acceptedCauses(RunOpening.savedPlan(journal, Map.of()));
        if (!acceptedBefore.containsAll(acceptedCauses(plan))) {
            journal.recordOverride(check, reason);
        }
    }

    private static List<String> acceptedCauses(UpgradePlan plan) {
        return plan.request().overrides().containsKey(PreflightCheck.DATA_LOSS)
                ? TopicRiskFindings.lossCauses(plan.preflight())
                : List.of();
    }
}

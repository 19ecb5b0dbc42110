// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.List;
import java.util.Optional;

/**
 * Decides which losses the plan's override of {@code DATA_LOSS} accepts, for every check of a run that
 * can find one. The override that the run began with covers only the losses that the plan shows, because nobody had seen any other when it was written. So does one
 * that continued the run for a further loss in its plan. One with a new reason also covers those that no plan can show, such as the losses
 * of a repair or a rollback.
 */
public record LossConsent(UpgradePlan plan, RunJournal journal) {
    /** Whether there is no loss, or the plan overrides the check and shows the cause of every loss. A file can be edited after the review. */
    boolean coversAsPlanned(StartVerdict verdict) {
        return plannedCauses()
                .containsAll(verdict.losses().stream()
                        .map(loss -> loss.lossCause().orElseGet(loss::line))
                        .toList());
    }

    /** Like {@link #coversAsPlanned}, for losses that a new plan may be unable to show. */
    boolean covers(StartVerdict verdict) {
        return coversAsPlanned(verdict) || hasNewReason();
    }

    /** Whether the broker may lose the only copy of its records, where the run cannot find out which records those are. */
    boolean coversOnlyCopyOn(int broker) {
        return plannedCauses().contains(TopicRiskFindings.onlyCopyLossCause(broker)) || hasNewReason();
    }

    boolean isGiven() {
        return reason().isPresent();
    }

    /** A sentence to append to a refusal, with a leading space, if the plan's override has no new reason; else empty. */
    String adviceOnNewReason() {
        return isGiven() && !hasNewReason()
                ? " The present override covers only the losses that its plan shows, so give a new reason."
                : "";
    }

    /** The last sentence of a refusal for a loss that no plan has shown. */
    public String adviceOnAcceptingLoss() {
        return "To accept the loss, continue with a new plan of the same request that has override(PreflightCheck.DATA_LOSS, reason)."
                + adviceOnNewReason();
    }

    /** Whether the override also covers the losses that no plan can show. */
    public boolean hasNewReason() {
        return reason().filter(reason -> !journal.beganWithOverride(PreflightCheck.DATA_LOSS.id(), reason))
                .isPresent();
    }

    private List<String> plannedCauses() {
        return isGiven() ? TopicRiskFindings.lossCauses(plan.preflight()) : List.of();
    }

    private Optional<String> reason() {
        return Optional.ofNullable(plan.request().overrides().get(PreflightCheck.DATA_LOSS));
    }
}

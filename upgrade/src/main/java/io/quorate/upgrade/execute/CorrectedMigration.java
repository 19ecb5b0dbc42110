// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.internal.AnonymousAccessCheck;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Checks, for {@link MigrationOpening}, a start whose settings differ from those of the journal's run. A start that continues a run skips
 * the preflight, because a node that the run left down would fail it. Changed settings were never checked, so they must pass the checks of
 * settings, as those of a corrected upgrade do, and {@code ANONYMOUS_ACCESS}.
 */
final class CorrectedMigration {
    private static final Set<PreflightCheck> SETTINGS_CHECKS =
            Set.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS, PreflightCheck.CLIENT_BREAK);

    /** An optional value of RUN_BEGUN: the digest of the settings that the run was started with. */
    private static final String DIGEST = "settingsDigest";

    /** The key of the intent that holds the digest of the latest correction. */
    private static final String CORRECTION_KEY = "corrected settings";

    private final MigrationPlan plan;
    private final RunJournal journal;

    CorrectedMigration(MigrationPlan plan, RunJournal journal) {
        this.plan = plan;
        this.journal = journal;
    }

    /** The values by which a later start recognizes the plan's settings. */
    Map<String, String> journalValues() {
        return Map.of(DIGEST, digest());
    }

    /**
     * Refuses changed settings that fail their checks. A run has no digest if a rollback, a finalization or an earlier release began it.
     * Its settings then count as changed only in the first phase, where a refusal leaves nothing half done.
     */
    void requireChecksToPass() {
        boolean isChanged = recordedDigest().isEmpty()
                ? isBeforeControllers()
                : !recordedDigest().equals(digest());
        if (!isChanged) {
            return;
        }
        List<String> reasons = new ArrayList<>();
        plan.preflight().blocking().stream()
                .filter(finding -> SETTINGS_CHECKS.contains(finding.check()))
                .forEach(finding -> reasons.add(finding.describe()));
        for (PreflightFinding finding : checkAnonymousAccess().blocking()) {
            reasons.add(finding.describe());
            if (!isBeforeControllers()) {
                reasons.add(
                        "To change the controllers' listener, call rollBack first. If they already give these rights,"
                                + " continue with override(PreflightCheck.ANONYMOUS_ACCESS, reason).");
            }
        }
        if (!reasons.isEmpty()) {
            throw new UpgradeRefusedException(MigrationOpening.describe(Mode.ROLL), reasons);
        }
    }

    /** Records that the unfinished run continues with the plan's settings. */
    void recordIfChanged() {
        if (!recordedDigest().equals(digest())) {
            journal.recordIntent(Action.MIGRATION, CORRECTION_KEY, journalValues());
        }
    }

    /** The plan only warns while controllers run, but they get the changed settings at their next start. So this judges as before their first. */
    private PreflightReport checkAnonymousAccess() {
        return new PreflightReport(new AnonymousAccessCheck(
                        plan.survey().settings(), plan.request(), Optional.of(MigrationPhase.ZOOKEEPER))
                .finding().stream().toList());
    }

    private boolean isBeforeControllers() {
        return plan.survey().signs().phase().equals(Optional.of(MigrationPhase.ZOOKEEPER));
    }

    private String recordedDigest() {
        return journal.intent(Action.MIGRATION, CORRECTION_KEY)
                .map(values -> values.get(DIGEST))
                .orElseGet(() -> journal.runValue(DIGEST));
    }

    /** Leaves out the values of secrets. No check judges them, and a fast digest would let a reader of the journal guess them. */
    private String digest() {
        MigrationRequest request = plan.request();
        String settings = String.join(
                "\n",
                request.listener(),
                request.protocol(),
                Secrets.hide(request.controllerSettings()).toString(),
                Secrets.hide(request.brokerSettings()).toString());
        return UUID.nameUUIDFromBytes(settings.getBytes(StandardCharsets.UTF_8)).toString();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.List;

/**
 * Runs the preflight checks of an upgrade, without side effects. All checks run even if one fails, and each has an id, a severity and a
 * remedy. The caller can override a failed check by giving a reason in the request. A failure that makes the upgrade impossible cannot be
 * overridden.
 */
public final class Preflight {
    private Preflight() {}

    /**
     * Runs all preflight checks.
     *
     * @param survey the observed state of the cluster
     * @param request the upgrade or restart request
     * @param path the upgrade path according to the release tables
     * @param finalization the feature levels that would be raised
     * @param table the table of known releases
     * @return the findings of all checks
     */
    public static PreflightReport check(
            UpgradeSurvey survey,
            UpgradeRequest request,
            UpgradePath path,
            List<FinalizationStep> finalization,
            ReleaseTable table) {
        Findings findings = new Findings(request.overrides());
        new NodeChecks(survey, request, finalization).check(findings, path, table);
        new HostChecks(survey, request).check(findings);
        new MigrationCheck(survey, request.target()).check(findings);
        RestartedSettings settings = new RestartedSettings(survey, request);
        new PartitionChecks(survey, request, settings).check(findings);
        RestartedSettings edited =
                survey.nextStarts().isEmpty() ? settings : RestartedSettings.withPendingEdits(survey, request);
        new ConfigChecks(survey, request, settings, edited).check(findings, finalization);
        new NextStartChecks(survey, request, edited).check(findings, settings, table);
        if (!survey.changeObstacles().isEmpty()) {
            findings.addImpossible(PreflightCheck.CONFIGS, Observations.plain(survey.changeObstacles()), "");
        }
        new SurroundingsChecks(survey, request.target()).check(findings, table);
        request.target().ifPresent(target -> new CidrAclCheck(survey, target).check(findings));
        OverrideCheck overrides = new OverrideCheck(survey, request, finalization);
        return new PreflightReport(findings.toReport().findings().stream()
                .map(overrides::refuseIneffectiveOverride)
                .toList());
    }
}

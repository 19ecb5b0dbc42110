// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.RestartPolicy;
import java.util.List;
import java.util.Map;

/**
 * Adds to a plan's facts and approval what decides how careful its run is: the restart policy, the overrides and the risks that were shown.
 * Upgrade plans and migration plans use it for their fingerprints and tickets. Without it, an approved ticket would also cover a less
 * careful plan.
 */
public final class SafetyFacts {
    private SafetyFacts() {}

    public static void addTo(PlanFacts facts, RestartPolicy policy, Map<PreflightCheck, String> overrides) {
        facts.put("safety level", policy.level())
                .put("ISR margin", policy.isrMargin())
                .put("quorum rule", policy.quorumRule())
                .put("interruptible topics", policy.interruptibleTopics());
        overrides.keySet().forEach(check -> facts.put("check " + check.name(), "overridden"));
    }

    /**
     * Returns what a ticket approves besides the plan's facts. An override is the consent to a check that the reviewer saw fail, so it may
     * be added after the review. A risk of unclean elections becomes a term, so that a ticket without it does not cover the plan. So does
     * each ACL whose enforcement changes.
     */
    public static Approval approval(PreflightReport preflight) {
        Approval approval = new Approval();
        for (PreflightFinding finding : preflight.findings()) {
            if (finding.severity() == PreflightFinding.Severity.FAILED) {
                approval.addPending(Map.of("check " + finding.check().name(), "overridden"), List.of());
            }
            if (finding.check() == PreflightCheck.CIDR_ACLS) {
                approval.addTerms(finding.observations().stream()
                        .filter(seen -> seen.type() == Observation.Type.PLAIN)
                        .map(Observation::line)
                        .toList());
            }
            if (finding.check() == PreflightCheck.UNCLEAN_ELECTION
                    && finding.severity() != PreflightFinding.Severity.PASSED) {
                approval.addTerms(List.of("risk UNCLEAN_ELECTION"));
            }
        }
        // The facts hold only the request's values. So if the restart changes more than those, the cause of each loss
        // becomes a term too.
        return PendingEdits.areFoundIn(preflight)
                ? approval.addTerms(TopicRiskFindings.lossCauses(preflight))
                : approval;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.Approval;
import io.quorate.internal.PlanFacts;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.RestartPolicy;
import java.util.List;
import java.util.Map;

/** The facts of a plan that say how careful its run is. */
public final class SafetyFacts {
    private SafetyFacts() {}

    public static void add(PlanFacts facts, RestartPolicy policy, Map<PreflightCheck, String> overrides) {
        facts.put("safety level", policy.level())
                .put("ISR margin", policy.isrMargin())
                .put("quorum rule", policy.quorumRule())
                .put("interruptible topics", policy.interruptibleTopics());
        overrides.keySet().forEach(check -> facts.put("check " + check.name(), "overridden"));
    }

    /** An override is the consent to a check that failed, so it may follow the review. */
    public static Approval approval(PreflightReport preflight) {
        Approval approval = new Approval();
        for (PreflightFinding found : preflight.findings()) {
            if (found.severity() == PreflightFinding.Severity.FAILED) {
                approval.onceAllowed(Map.of("check " + found.check().name(), "overridden"), List.of());
            }
            if (found.check() == PreflightCheck.UNCLEAN_ELECTION
                    && found.severity() != PreflightFinding.Severity.PASSED) {
                approval.terms(List.of("risk UNCLEAN_ELECTION"));
            }
        }
        // The facts have only the request's values.
        return PendingEdits.areFoundIn(preflight) ? approval.terms(Victims.causes(preflight)) : approval;
    }
}

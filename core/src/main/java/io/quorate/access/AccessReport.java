// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.backup.AccessBackup;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.text.Repeats;
import io.quorate.result.Consent;
import io.quorate.topic.Mode;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * All differences between a cluster and your {@link AccessPolicy}. The report covers ACLs, quotas and SCRAM users. Each difference is
 * called a drift. If a drift requires action, the drift is a violation. The other drifts are only informational.
 *
 * @param state the observed state, on which {@link #plan} is based. Quorate refuses a planned {@link AccessStep} if later changes to the
 *     cluster make the step unsafe
 * @param drifts all drifts, including the informational ones
 */
public record AccessReport(AccessState state, List<AccessDrift> drifts) {
    /** Copies the drifts. */
    public AccessReport {
        drifts = List.copyOf(drifts);
    }

    /** {@return the drifts that require action, without the informational ones} */
    public List<AccessDrift> violations() {
        return drifts.stream().filter(AccessDrift::isViolation).toList();
    }

    /** {@return the drifts that require no action, such as an ACL that opens the policy's topics but is not the policy's to remove} */
    public List<AccessDrift> remarks() {
        return drifts.stream().filter(drift -> !drift.isViolation()).toList();
    }

    /** {@return whether there is no violation} */
    public boolean isAsDeclared() {
        return violations().isEmpty();
    }

    /**
     * Plans the changes that reconcile ACLs and quotas with the policy. Changes nothing. Steps that would lock the caller out of the
     * cluster are left out, regardless of mode and consents.
     *
     * @param mode the allowed changes
     * @param consents the accepted risks, each for one principal or quota entity; they take effect only in modes {@link Mode#RECONCILE} and
     *     {@link Mode#REASSIGN}
     * @param caller the principal that will apply the changes
     * @return the planned steps. If the steps do not fix a violation, the result lists that violation and explains why
     */
    public AccessChanges plan(Mode mode, Set<? extends Consent> consents, Caller caller) {
        return AccessPlanning.plan(this, mode, consents, caller);
    }

    /** {@return a human-readable report that lists each principal or quota entity, followed by its drifts and their remedies} */
    public String describe() {
        if (drifts.isEmpty() && state.access().equals(AccessBackup.notAsked())) {
            return "No ACLs, quotas or users are declared for cluster " + state.clusterId() + ".";
        }
        if (drifts.isEmpty()) {
            return "The ACLs, quotas and users of cluster " + state.clusterId() + " are as declared.";
        }
        List<AccessDrift> ordered = drifts.stream()
                .sorted(Comparator.comparing(AccessDrift::subject))
                .toList();
        int violations = violations().size();
        return DriftText.describeCounts(violations, drifts.size() - violations)
                + " in the ACLs, quotas and users of cluster "
                + state.clusterId()
                + Repeats.listUnderNames(Repeats.mergeSameKeepingNames(
                        ordered,
                        AccessDrift::subject,
                        drift -> drift.isViolation()
                                ? DriftText.violationLines(drift.describe(), drift.risks(), drift.remedy())
                                : DriftText.remarkLines(drift.describe(), drift.remedy())));
    }
}

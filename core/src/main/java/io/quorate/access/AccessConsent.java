// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.topic.Risk;

/**
 * Your consent to a risky change of ACLs or quotas. Each consent accepts one risk for one subject.
 *
 * @param subject the principal, quota or resource that the change affects, for example {@code User:shop} or {@code quota of user shop}.
 *     Spell the subject as the plan spells it
 * @param risk the accepted risk
 */
public record AccessConsent(String subject, Risk risk) {
    /**
     * Validates that the risk applies to ACL or quota changes.
     *
     * @throws IllegalArgumentException if the risk is neither {@code AVAILABILITY} nor {@code UNKNOWN_OWNER}
     */
    public AccessConsent {
        if (risk != Risk.AVAILABILITY && risk != Risk.UNKNOWN_OWNER) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for " + subject
                    + ": access changes have only the risks AVAILABILITY and UNKNOWN_OWNER.");
        }
    }
}

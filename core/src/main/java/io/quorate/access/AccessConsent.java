// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.topic.Risk;

/**
 * Your consent to one risk of changing the ACLs or quotas of one principal or quota entity.
 *
 * @param subject the subject as it appears in the report, for example {@code User:shop} or {@code quota of user shop}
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

// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.topic.Risk;

/**
 * Your consent to one risk for the access of one principal or entity.
 *
 * @param subject as it stands in the report, for example {@code User:shop} or {@code quota of user shop}
 * @param risk which risk
 */
public record AccessConsent(String subject, Risk risk) {
    /**
     * Checks that the risk is one that a change of access can have.
     *
     * @throws IllegalArgumentException if no change of access has it, or it needs no consent
     */
    public AccessConsent {
        if (risk != Risk.AVAILABILITY && risk != Risk.UNKNOWN_OWNER) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for " + subject
                    + ": access changes have only the risks AVAILABILITY and UNKNOWN_OWNER.");
        }
    }
}

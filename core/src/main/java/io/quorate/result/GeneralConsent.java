// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import org.jspecify.annotations.Nullable;

/** The consent that {@link Consent#of} creates, for a subject of any type. */
record GeneralConsent(Subject subject, Risk risk) implements Consent {
    GeneralConsent {
        if (!risk.canBeConsentedTo()) {
            throw new IllegalArgumentException(
                    "Cannot consent to " + risk + " for " + subject.text() + ": the change " + risk.cost() + ".");
        }
        boolean isOfAccess = subject instanceof Subject.Principal
                || subject instanceof Subject.Quota
                || subject instanceof Subject.AclResource;
        if (isOfAccess && risk != Risk.AVAILABILITY && risk != Risk.UNKNOWN_OWNER) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for " + subject.text()
                    + ": access changes have only the risks AVAILABILITY and UNKNOWN_OWNER.");
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Consent consent && text().equals(consent.text());
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}

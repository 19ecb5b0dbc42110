// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import org.jspecify.annotations.Nullable;

/**
 * Your consent to a risky change of ACLs or quotas. Each consent accepts one risk for one subject.
 *
 * @param subject the principal, quota or resource that the change affects
 * @param risk the accepted risk
 */
public record AccessConsent(Subject subject, Risk risk) implements Consent {
    /**
     * Validates that the risk applies to ACL or quota changes.
     *
     * @throws IllegalArgumentException if the risk is neither {@code AVAILABILITY} nor {@code UNKNOWN_OWNER}, or the subject is a topic
     */
    public AccessConsent {
        if (risk != Risk.AVAILABILITY && risk != Risk.UNKNOWN_OWNER) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for " + subject.text()
                    + ": access changes have only the risks AVAILABILITY and UNKNOWN_OWNER.");
        }
        // Such a consent would equal a TopicConsent, and so allow a change of the topic itself.
        if (subject instanceof Subject.Topic topic) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for the ACLs of " + topic.text()
                    + ": name them as the plan does, such as 'literal " + topic.text() + "'.");
        }
    }

    /**
     * Creates a consent from the words of a plan.
     *
     * @param subject the subject as the plan spells it, for example {@code User:shop} or {@code quota of user shop}
     * @param risk the accepted risk
     */
    public AccessConsent(String subject, Risk risk) {
        this(parseSubject(subject), risk);
    }

    static Subject parseSubject(String text) {
        Subject parsed = Subject.parse(text);
        // A single word is parsed as a topic, but here it is more likely a principal without its type.
        return parsed.text().equals(text) ? parsed : new Subject.Other(text);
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

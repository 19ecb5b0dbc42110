// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import org.jspecify.annotations.Nullable;

/**
 * Your acceptance of one kind of {@link Risk}, such as data loss, for the changes to one topic. If no planned change has that risk, the
 * consent has no effect.
 *
 * @param topic the topic name
 * @param risk the accepted risk
 */
public record TopicConsent(String topic, Risk risk) implements Consent {
    /**
     * Validates the risk.
     *
     * @throws IllegalArgumentException if the risk is {@code HEAVY} (replicas must be copied), {@code IDENTITY} (the topic id is not the
     *     declared id) or {@code IMPOSSIBLE} (Kafka cannot make the change, or cannot make it safely). No consent overrides these risks
     */
    public TopicConsent {
        // Callers pass on the risk of a drift, which a later release may lower.
        if (!risk.canBeConsentedTo() && risk != Risk.SAFE && risk != Risk.NONE) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for topic " + topic + ": the change "
                    + risk.cost() + (risk == Risk.HEAVY ? "; use mode reassign instead" : "") + ".");
        }
    }

    @Override
    public Subject subject() {
        return new Subject.Topic(topic);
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

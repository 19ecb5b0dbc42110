// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * Your consent to one risk for one topic.
 *
 * @param topic its name
 * @param risk which risk
 */
public record TopicConsent(String topic, Risk risk) {
    /**
     * Checks that the risk is one that a change here can have.
     *
     * @throws IllegalArgumentException if it needs no consent, or consent would not help
     */
    public TopicConsent {
        if (!risk.canBeConsentedTo()) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for topic " + topic + ": the change "
                    + risk.cost() + (risk == Risk.HEAVY ? "; use mode reassign instead" : "") + ".");
        }
    }
}

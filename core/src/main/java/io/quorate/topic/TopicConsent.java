// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * Your consent to one risk for one topic. A consent that no change needs has no effect.
 *
 * @param topic its name
 * @param risk which risk
 */
public record TopicConsent(String topic, Risk risk) {
    /**
     * Checks that the risk is one that a change here can have.
     *
     * @throws IllegalArgumentException if consent would not help
     */
    public TopicConsent {
        // Callers pass on the risk of a drift, which a later release may lower.
        if (!risk.canBeConsentedTo() && risk != Risk.SAFE && risk != Risk.NONE) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for topic " + topic + ": the change "
                    + risk.cost() + (risk == Risk.HEAVY ? "; use mode reassign instead" : "") + ".");
        }
    }
}

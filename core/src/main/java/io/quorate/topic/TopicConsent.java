// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * Your acceptance of one kind of {@link Risk} for the changes to one topic. It has no effect if no planned change has that risk.
 *
 * @param topic the topic name
 * @param risk the accepted risk
 */
public record TopicConsent(String topic, Risk risk) {
    /**
     * Validates the risk.
     *
     * @throws IllegalArgumentException if the risk is {@code HEAVY}, {@code IDENTITY} or {@code IMPOSSIBLE}, which no consent overrides
     */
    public TopicConsent {
        // Callers pass on the risk of a drift, which a later release may lower.
        if (!risk.canBeConsentedTo() && risk != Risk.SAFE && risk != Risk.NONE) {
            throw new IllegalArgumentException("Cannot consent to " + risk + " for topic " + topic + ": the change "
                    + risk.cost() + (risk == Risk.HEAVY ? "; use mode reassign instead" : "") + ".");
        }
    }
}

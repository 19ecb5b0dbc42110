// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;

/**
 * The number of {@linkplain Wave waves} in one rolling restart of the brokers. A wave, also called a round, is a group of brokers that
 * restart together.
 *
 * @param predicted the number of waves in the plan
 * @param lowerBound a lower bound on the number of waves in any plan. The bound depends on the {@link Parallelism} limit and on how many
 *     in-sync replicas each partition can safely lose
 * @param bound an explanation of the lower bound
 */
public record RoundCount(int predicted, int lowerBound, String bound) {
    /** {@return the count as human-readable text} */
    public String describe() {
        return Text.count(predicted, "wave") + ", minimum " + lowerBound + " (" + bound + ")";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;

/**
 * How many {@linkplain Wave waves} a roll over the brokers takes.
 *
 * @param predicted the number of waves in the plan
 * @param lowerBound the minimum number of waves for any plan, given how many in-sync replicas each partition can spare and the parallelism
 *     limit
 * @param bound an explanation of the lower bound
 */
public record RoundCount(int predicted, int lowerBound, String bound) {
    /** {@return the count as human-readable text} */
    public String describe() {
        return Text.count(predicted, "wave") + ", minimum " + lowerBound + " (" + bound + ")";
    }
}

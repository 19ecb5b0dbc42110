// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** The quantity that a reassignment balances. Each broker's share is proportional to its capacity (a configured weight, or disk size). */
public enum BalanceWeight {
    /** The number of replicas. */
    COUNT,
    /**
     * The total size of the replicas. The total on each broker may deviate from that broker's share by up to the fraction that is set with
     * {@link ReassignmentRequest.Builder#byteTolerance(double)}.
     */
    BYTES
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

/** The quantity that is balanced across brokers, in proportion to their capacity. */
public enum BalanceWeight {
    /** The number of replicas. */
    COUNT,
    /**
     * The total size of the replicas. A broker may differ from the mean by the {@link ReassignmentRequest.Builder#byteTolerance(double)}.
     */
    BYTES
}

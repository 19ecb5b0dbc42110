// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.state;

/** The phases of a run. */
public enum RunPhase {
    /** Observes the cluster and records a baseline for later verification. */
    PREPARING,
    /** Restarts the nodes, wave by wave. */
    ROLLING,
    /** Compares the cluster with the baseline. */
    VERIFYING,
    /** Raises feature levels, or unpins {@code inter.broker.protocol.version}. */
    FINALIZING,
    /** Restores the previous release. */
    ROLLING_BACK,
    /** The run has ended. */
    ENDED
}

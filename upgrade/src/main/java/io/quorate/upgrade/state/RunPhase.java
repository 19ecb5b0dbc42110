// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.state;

/** The phases of an upgrade, a rolling restart or a rollback. */
public enum RunPhase {
    /** Observes the cluster and records a baseline for later verification. */
    PREPARING,
    /** Restarts the nodes, one node or group of nodes at a time. */
    ROLLING,
    /** Compares the cluster with the baseline. */
    VERIFYING,
    /** Raises feature levels. In ZooKeeper mode, removes the old {@code inter.broker.protocol.version} from the brokers instead. */
    FINALIZING,
    /** Restores the previous release. */
    ROLLING_BACK,
    /** The run has ended. */
    ENDED
}

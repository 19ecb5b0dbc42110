// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** Whether acknowledged records survive when nodes are lost together with their disks, under the condition in {@link FailureTolerance}. */
public enum DataSafety {
    /** A replica with the records survives, even if the ISR had shrunk to {@code min.insync.replicas} before the failure. */
    SAFE,
    /** A replica with the records is guaranteed to survive only if every ISR was full before the failure. */
    SAFE_IF_ISR_WAS_FULL,
    /**
     * Some partitions lose all replicas, and their records can be recovered only from the lost disks; or the cluster loses all
     * controllers, and with them its topics.
     */
    ON_LOST_NODES;

    /** {@return a human-readable statement of whether the data is safe} */
    public String describe() {
        return switch (this) {
            case SAFE -> "yes";
            case SAFE_IF_ISR_WAS_FULL -> "yes, if every ISR was full";
            case ON_LOST_NODES -> "no: only on the lost disks";
        };
    }
}

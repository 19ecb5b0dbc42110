// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/**
 * The progress of one step of a {@link io.quorate.reassignment.durability.DurabilityPlan}. Such a plan gives a cluster the required
 * replication factor, min ISR and number of controllers.
 *
 * @param done the number of completed parts of the step. A part is a partition or a node
 * @param total the total number of parts
 * @param bytesDone the bytes copied, measured by the size of the new replicas. This size includes newly produced records
 * @param bytes the total bytes to copy; 0 if the step copies nothing
 */
public record StepProgress(int done, int total, long bytesDone, long bytes) {
    /** {@return the completed fraction, from 0 to 1: by bytes if the step copies data, otherwise by parts} */
    public double fraction() {
        if (bytes > 0) {
            return Math.min(1.0, (double) bytesDone / bytes);
        }
        return total == 0 ? 1.0 : (double) done / total;
    }
}

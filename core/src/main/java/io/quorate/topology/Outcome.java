// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/**
 * The availability and durability of a cluster after a failure.
 *
 * @param writes whether producers with {@code acks=all} can write to every partition
 * @param data whether acknowledged records are safe even if the lost disks are never recovered
 * @param quorumKept whether a majority of the controllers is left. Without a majority, leaders cannot be elected, resources such as topics
 *     cannot be created, and brokers cannot start
 */
public record Outcome(Writes writes, DataSafety data, boolean quorumKept) {
    /** Whether producers can write. */
    public enum Writes {
        /** Every partition accepts writes. */
        ACCEPTED,
        /** Some partitions reject writes, because too few replicas remain for min ISR, or because no quorum is left to elect leaders. */
        REFUSED
    }

    /** {@return the outcome as a sentence} */
    public String describe() {
        return (writes == Writes.ACCEPTED ? "writes are accepted" : "some writes are refused")
                + ", acknowledged data is "
                + switch (data) {
                    case SAFE -> "safe";
                    case SAFE_IF_ISR_WAS_FULL -> "safe if every ISR was full";
                    case ON_LOST_NODES -> "only on the lost disks";
                }
                + ", the quorum is " + (quorumKept ? "kept" : "lost");
    }
}

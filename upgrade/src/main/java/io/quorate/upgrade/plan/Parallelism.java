// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.upgrade.plan.internal.waves.RestartGate;
import java.util.Objects;

/**
 * The maximum number of nodes that may be down at the same time. Nodes that restart together form a wave. If the safety check
 * ({@link RestartGate}) finds that stopping more nodes is unsafe, a wave has fewer nodes than the maximum.
 *
 * @param maxNodes the maximum number of nodes per wave; must be at least 1
 * @param spread which nodes may share a wave
 */
public record Parallelism(int maxNodes, Spread spread) {
    /** Which nodes may share a wave. */
    public enum Spread {
        /**
         * Only nodes of the same rack restart together, so the restart affects one failure domain at a time. A node without a rack restarts
         * alone.
         */
        WITHIN_ONE_RACK,
        /** Nodes of any rack may restart together, provided that the partitions they share keep enough in-sync replicas. */
        ACROSS_RACKS
    }

    /**
     * Validates the maximum.
     *
     * @throws IllegalArgumentException if {@code maxNodes} is less than 1
     */
    public Parallelism {
        Objects.requireNonNull(spread, "spread");
        if (maxNodes < 1) {
            throw new IllegalArgumentException("maxNodes must be at least 1, found " + maxNodes);
        }
    }

    /** {@return a setting that restarts one node at a time} This is the default. */
    public static Parallelism oneAtATime() {
        return new Parallelism(1, Spread.WITHIN_ONE_RACK);
    }

    /**
     * Returns a setting that restarts several nodes of the same rack at a time.
     *
     * @param maxNodes the maximum number of nodes per wave; must be at least 1
     * @return the setting
     */
    public static Parallelism withinOneRack(int maxNodes) {
        return new Parallelism(maxNodes, Spread.WITHIN_ONE_RACK);
    }

    /**
     * Returns a setting that restarts several nodes at a time, regardless of rack.
     *
     * @param maxNodes the maximum number of nodes per wave; must be at least 1
     * @return the setting
     */
    public static Parallelism acrossRacks(int maxNodes) {
        return new Parallelism(maxNodes, Spread.ACROSS_RACKS);
    }
}

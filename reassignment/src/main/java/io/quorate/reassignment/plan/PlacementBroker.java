// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The description of a broker that {@link ReassignmentPlanner} uses to place replicas.
 *
 * @param id its node id
 * @param rack its rack, or {@code null} if it has none; brokers without a rack count as one shared rack
 * @param status whether it holds and receives replicas
 * @param capacity its relative capacity, where a standard broker has 1; must be greater than 0
 * @param logDirs its log dirs; empty if they are not known
 */
public record PlacementBroker(int id, @Nullable String rack, Status status, double capacity, List<LogDirRoom> logDirs) {
    /** Whether a broker holds and receives replicas. */
    public enum Status {
        /** The broker is online, and may receive replicas. */
        AVAILABLE,
        /** The broker is online and keeps its replicas, but receives no new ones, for example because all its log dirs are cordoned. */
        NOT_RECEIVING,
        /** The broker is fenced, dead, or not registered. Its replicas are not live, and it receives no new ones. */
        OFFLINE
    }

    /**
     * Copies the log dirs and checks the capacity.
     *
     * @throws IllegalArgumentException if the id is negative, or the capacity is not a finite number above 0
     */
    public PlacementBroker {
        Objects.requireNonNull(status, "status");
        logDirs = List.copyOf(logDirs);
        if (id < 0 || !(capacity > 0) || Double.isInfinite(capacity)) {
            throw new IllegalArgumentException("Invalid broker: id " + id + ", capacity " + capacity
                    + ". The id must be 0 or more, and the capacity a number above 0 (1 for a standard broker).");
        }
    }

    /**
     * Returns an online broker of standard capacity.
     *
     * @param id its node id
     * @param rack its rack, or {@code null} if it has none
     * @return a broker with capacity 1 and unknown log dirs
     */
    public static PlacementBroker available(int id, @Nullable String rack) {
        return new PlacementBroker(id, rack, Status.AVAILABLE, 1, List.of());
    }

    /**
     * Returns a broker whose replicas are not live.
     *
     * @param id its node id
     * @param rack its rack, or {@code null} if it has none or none is known
     * @return a broker with capacity 1 and unknown log dirs
     */
    public static PlacementBroker offline(int id, @Nullable String rack) {
        return new PlacementBroker(id, rack, Status.OFFLINE, 1, List.of());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The replica lists of all partitions while they are reordered, with the preferred leader first. The packages {@code leaders} and
 * {@code spread} use it once the brokers of each partition are final. Its slots have no holes.
 *
 * <p>It also counts leader changes. A partition's <em>home</em> leader is the broker that led it at the start, if that broker still has a
 * replica. To choose another leader is one change, and to return to the home leader takes that change back. A partition without a home
 * leader changes whoever leads it, so the choice is free.
 */
public final class ReplicaOrder {
    private static final int NONE = -1;

    /** Indexed by partition: its first slot. One more element holds the end of the last partition. */
    public final int[] firstSlot;

    /** Indexed by slot: the broker that holds the replica. */
    public final int[] brokerAt;

    /** Indexed by partition: its home leader, or {@code NONE}. */
    private final int[] homeLeader;

    /** The map that says which replicas are in failed log dirs; null if the order was made from arrays. */
    private @Nullable ReplicaMap before;

    /** Wraps the arrays, and reorders the brokers in place. The current preferred leaders are the home leaders. */
    public ReplicaOrder(int[] firstSlot, int[] brokerAt) {
        this.firstSlot = firstSlot;
        this.brokerAt = brokerAt;
        this.homeLeader = new int[firstSlot.length - 1];
        Arrays.setAll(homeLeader, partition -> brokerAt[firstSlot[partition]]);
    }

    /** Copies the replica lists of a map. Its preferred leaders are the home leaders. */
    public static ReplicaOrder of(ReplicaMap map) {
        int[] firstSlot = new int[map.partitionCount() + 1];
        Arrays.setAll(firstSlot, map::firstSlot);
        int[] brokerAt = new int[map.slotCount()];
        Arrays.setAll(brokerAt, map::brokerAt);
        ReplicaOrder order = new ReplicaOrder(firstSlot, brokerAt);
        order.before = map;
        return order;
    }

    /**
     * Copies the replica lists after moves. The preferred leaders before the moves are the home leaders, and are brought to the front where
     * they still have a replica.
     */
    public static ReplicaOrder afterMoves(ReplicaMap before, ReplicaMap after) {
        ReplicaOrder order = of(after);
        order.before = before;
        for (int partition = 0; partition < order.homeLeader.length; partition++) {
            int originalLeader = before.brokerAt(before.firstSlot(partition));
            if (originalLeader != order.homeLeader[partition]) {
                order.homeLeader[partition] = originalLeader;
                if (!order.bringToFront(partition, originalLeader)) {
                    order.clearHomeLeader(partition);
                }
            }
        }
        return order;
    }

    /** Records that a partition's original leader has no replica any more, so that all leaders cost the same. */
    public void clearHomeLeader(int partition) {
        homeLeader[partition] = NONE;
    }

    public int partitionCount() {
        return homeLeader.length;
    }

    public int leader(int partition) {
        return brokerAt[firstSlot[partition]];
    }

    /** Returns false if the broker's replica is in a failed log dir, unless the broker is the home leader. */
    public boolean mayLead(int partition, int broker) {
        return before == null
                || broker == homeLeader[partition]
                || !PlacementTask.isInFailedLogDir(before, partition, broker);
    }

    /** Returns how the number of leader changes differs if the leadership passes from one broker to another: -1, 0 or 1. */
    public int leaderChangeCost(int partition, int from, int to) {
        return (to == homeLeader[partition] ? 0 : 1) - (from == homeLeader[partition] ? 0 : 1);
    }

    /**
     * Makes a broker the preferred leader by a swap, so that the other replicas keep their positions. Returns false if it has no replica.
     */
    public boolean bringToFront(int partition, int broker) {
        int first = firstSlot[partition];
        for (int slot = first; slot < firstSlot[partition + 1]; slot++) {
            if (brokerAt[slot] == broker) {
                brokerAt[slot] = brokerAt[first];
                brokerAt[first] = broker;
                return true;
            }
        }
        return false;
    }
}

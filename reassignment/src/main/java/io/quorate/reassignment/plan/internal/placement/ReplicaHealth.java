// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;

/** Tells where the replicas of a cluster are, which are offline, and which have all records. Slots are those of the {@link ReplicaMap}. */
public final class ReplicaHealth {
    private ReplicaHealth() {}

    /** Returns whether a replica is on an offline broker or in a failed log dir. */
    public static boolean isOffline(ReplicaMap cluster, int slot) {
        return cluster.isInFailedLogDir(slot) || isBrokerOffline(cluster, cluster.brokerAt(slot));
    }

    public static boolean isBrokerOffline(ReplicaMap cluster, int broker) {
        return cluster.brokers().get(broker).status() == PlacementBroker.Status.OFFLINE;
    }

    /** Returns whether a replica could lead now, or serve as the source of a copy. */
    public static boolean isOnlineAndInSync(ReplicaMap cluster, int slot) {
        return cluster.isInSync(slot) && !isOffline(cluster, slot);
    }

    /** Returns whether a partition has an offline replica, and no online one that is in sync. It then has no leader. */
    public static boolean isPartitionOffline(ReplicaMap cluster, int partition) {
        if (cluster.isLedByLeavingReplica(partition)) {
            return false;
        }
        boolean hasOfflineReplica = false;
        for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
            if (isOnlineAndInSync(cluster, slot)) {
                return false;
            }
            hasOfflineReplica |= isOffline(cluster, slot);
        }
        return hasOfflineReplica;
    }

    /** Returns whether no replica of a partition is in the ISR. With eligible leader replicas, Kafka removes even the last one. */
    public static boolean hasEmptyIsr(ReplicaMap cluster, int partition) {
        for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
            if (cluster.isInSync(slot)) {
                return false;
            }
        }
        return !cluster.isLedByLeavingReplica(partition);
    }

    /**
     * Returns whether a replica of an offline partition may be the last that has all records: it is in the ISR, or the ISR is empty and the
     * replica is offline. Kafka would have elected an online replica that has all records.
     */
    public static boolean mayBeLastComplete(ReplicaMap cluster, int partition, int slot) {
        return isOffline(cluster, slot)
                && isPartitionOffline(cluster, partition)
                && (cluster.isInSync(slot) || hasEmptyIsr(cluster, partition));
    }

    /** Returns whether a partition has a replica on a broker that had none before. */
    public static boolean hasNewReplica(ReplicaMap before, ReplicaMap after, int partition) {
        for (int slot = after.firstSlot(partition); slot < after.firstSlot(partition + 1); slot++) {
            if (!holdsReplica(before, partition, after.brokerAt(slot))) {
                return true;
            }
        }
        return false;
    }

    public static boolean holdsReplica(ReplicaMap cluster, int partition, int broker) {
        return slotOf(cluster, partition, broker) != ReplicaSlots.NONE;
    }

    /** Returns the slot of a broker's replica of a partition, or {@link ReplicaSlots#NONE}. */
    public static int slotOf(ReplicaMap cluster, int partition, int broker) {
        for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
            if (cluster.brokerAt(slot) == broker) {
                return slot;
            }
        }
        return ReplicaSlots.NONE;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Function;

/**
 * The placement that an algorithm is changing: the original and the current broker of each slot, and the resulting load of each broker.
 * Every algorithm that chooses brokers for replicas works on an instance, which starts as a copy of the cluster.
 *
 * <p>A partition has as many slots as the larger of its current and its target replication factor. If the factor grows, the extra slots
 * start empty; if it falls, some slots end empty. A broker that originally had a replica is always in its original slot or in none. So a
 * replica that stays keeps its position in the list, a new replica takes the position of the one that it replaces, and a slot holds a move
 * exactly if its current broker is neither missing nor the original one.
 *
 * <p>This class also has the rules that the algorithms share: {@link #mayTake} and {@link #mayTakeForBalance} for the receiving broker,
 * {@link #keepsRackSpread} for racks, {@link #isLocked} for the slot, and {@link #mayMove}, which combines them. {@link #put} checks none of
 * them. Bands and the broker cap are left to the callers.
 */
public final class ReplicaSlots {
    /** Stands for no broker, and for no slot. */
    public static final int NONE = -1;

    public final PlacementTask task;

    /** Indexed by partition: its first slot. One more element holds the end of the last partition. */
    private final int[] firstSlot;

    /** Indexed by slot: the broker that held it at the start, or {@link #NONE} for a slot that a higher factor adds. */
    private final int[] originalBroker;

    /** Indexed by slot: the broker that holds it now, or {@link #NONE} if it is empty. */
    private final int[] currentBroker;

    /** Indexed by broker: how many replicas it holds now, including frozen ones. */
    private final int[] replicaCount;

    /** Indexed by broker: the bytes of the replicas that it holds now, including frozen ones. */
    private final long[] storedBytes;

    /** The bytes that the current moves copy to each broker. */
    public final IncomingBytes disks;

    private final TopicLoad topicLoad;

    /** Indexed by slot: whether a lower factor has dropped its original replica, which was offline or out of sync. */
    private final BitSet droppedAsUnhealthy = new BitSet();

    private boolean hitLimit;

    /** Whether {@link #mayTakeForBalance} accepts a copy that takes a disk to high usage. */
    private boolean allowsHighUsage;

    private boolean refusedForHighUsage;

    public ReplicaSlots(PlacementTask task) {
        this.task = task;
        ReplicaMap cluster = task.cluster;
        int partitions = cluster.partitionCount();
        this.firstSlot = new int[partitions + 1];
        for (int partition = 0; partition < partitions; partition++) {
            int width = Math.max(cluster.replicationFactor(partition), task.targetFactor[partition]);
            firstSlot[partition + 1] = firstSlot[partition] + width;
        }
        this.originalBroker = new int[firstSlot[partitions]];
        this.replicaCount = new int[task.brokerCount()];
        this.storedBytes = new long[task.brokerCount()];
        this.disks = new IncomingBytes(cluster, task.request.goal());
        this.topicLoad = TopicLoad.forTopicCap(task.topicCap, cluster);
        for (int partition = 0; partition < partitions; partition++) {
            int from = cluster.firstSlot(partition);
            int replicas = cluster.replicationFactor(partition);
            for (int i = 0; i < replicas; i++) {
                int broker = cluster.brokerAt(from + i);
                originalBroker[firstSlot[partition] + i] = broker;
                replicaCount[broker]++;
                storedBytes[broker] += size(partition);
                topicLoad.add(cluster.topicOf(partition), broker, 1);
            }
            Arrays.fill(originalBroker, firstSlot[partition] + replicas, firstSlot[partition + 1], NONE);
        }
        this.currentBroker = originalBroker.clone();
    }

    /**
     * Runs an algorithm on new slots. If it fails after {@link #mayTakeForBalance} has protected a disk, runs it again without that
     * protection: the moves that balance the brokers also bring them below the broker cap, and those replicas must move.
     */
    public static Placement placeBelowHighUsageIfPossible(
            PlacementTask task, Function<ReplicaSlots, Placement> algorithm) {
        ReplicaSlots slots = new ReplicaSlots(task);
        Placement placement = algorithm.apply(slots);
        if (placement.problems().isEmpty() || !slots.refusedForHighUsage) {
            return placement;
        }
        ReplicaSlots unprotected = new ReplicaSlots(task);
        unprotected.allowsHighUsage = true;
        return algorithm.apply(unprotected);
    }

    public int firstSlot(int partition) {
        return firstSlot[partition];
    }

    /** Returns the slot after the partition's last one. */
    public int endSlot(int partition) {
        return firstSlot[partition + 1];
    }

    public int slotCount() {
        return currentBroker.length;
    }

    public int currentBroker(int slot) {
        return currentBroker[slot];
    }

    public int originalBroker(int slot) {
        return originalBroker[slot];
    }

    public int replicaCount(int broker) {
        return replicaCount[broker];
    }

    /** Returns the bytes that a broker holds now. Partitions of unknown size count as 0. */
    public long storedBytes(int broker) {
        return storedBytes[broker];
    }

    /** Returns the bytes of one replica of a partition, or 0 if its size is unknown. */
    public long size(int partition) {
        return Math.max(0, task.cluster.size(partition));
    }

    /** Returns how many replicas a partition has now. */
    public int filledSlotCount(int partition) {
        int filled = 0;
        for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
            filled += currentBroker[slot] == NONE ? 0 : 1;
        }
        return filled;
    }

    public boolean holds(int partition, int broker) {
        for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
            if (currentBroker[slot] == broker) {
                return true;
            }
        }
        return false;
    }

    /** Returns the slot in which a broker originally had a replica of the partition, or {@link #NONE}. */
    public int originalSlot(int partition, int broker) {
        for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
            if (originalBroker[slot] == broker) {
                return slot;
            }
        }
        return NONE;
    }

    public int replicasInRack(int partition, int rack) {
        int found = 0;
        for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
            found += currentBroker[slot] != NONE && task.rackOf[currentBroker[slot]] == rack ? 1 : 0;
        }
        return found;
    }

    /**
     * Returns whether two replicas of a partition are in one rack. If not, no rack can be crowded, so callers skip the more expensive
     * {@link RackSpread} for most partitions.
     */
    boolean hasTwoInOneRack(int partition) {
        for (int slot = firstSlot[partition] + 1; slot < firstSlot[partition + 1]; slot++) {
            for (int other = firstSlot[partition]; other < slot; other++) {
                if (currentBroker[slot] != NONE
                        && currentBroker[other] != NONE
                        && task.rackOf[currentBroker[slot]] == task.rackOf[currentBroker[other]]) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether no partition has a crowded rack, apart from frozen partitions. */
    public boolean racksAreEven() {
        RackSpread spread = new RackSpread(task);
        for (int partition = 0; partition + 1 < firstSlot.length; partition++) {
            if (!task.frozen.get(partition) && task.rackCount > 1) {
                if (hasTwoInOneRack(partition)) {
                    spread.computeForPartition(this, partition);
                    if (spread.crowdedRack() >= 0) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Returns whether a broker already holds more replicas of the partition's topic than the topic cap allows. */
    boolean isAboveTopicCap(int partition, int broker) {
        return topicLoad.replicaCount(task.cluster.topicOf(partition), broker) > task.topicCap;
    }

    /**
     * Returns whether a broker may get a replica of a partition. Racks, bands and the broker cap are not checked.
     *
     * <p>This query has a side effect: if the topic cap or disk space refuses a receiving broker, it records that for {@link #hasHitLimit}.
     */
    public boolean mayTake(int partition, int broker) {
        // A broker holds a partition at most once, and does not get back a replica that it has lost.
        if (holds(partition, broker) || (task.replacesFailedReplicas() && isLost(originalSlot(partition, broker)))) {
            return false;
        }
        // An unhealthy replica that a lower factor has dropped would return in place of a better one.
        if (!droppedAsUnhealthy.isEmpty() && wasDroppedAsUnhealthy(originalSlot(partition, broker))) {
            hitLimit |= task.receives[broker];
            return false;
        }
        boolean atTopicCap = topicLoad.replicaCount(task.cluster.topicOf(partition), broker) >= task.topicCap;
        int ownSlot = atTopicCap || !task.keeps[broker] ? NONE : originalSlot(partition, broker);
        // The original broker still has the data, so it needs no disk space and need not be a receiver. It must keep
        // its replicas and be below the topic cap. If it is not healthy enough, it is tested like any other broker.
        if (ownSlot != NONE && isHealthyEnoughToReturn(partition, ownSlot)) {
            return true;
        }
        boolean fits = !atTopicCap && disks.fits(broker, size(partition));
        hitLimit |= task.receives[broker] && !fits;
        return task.receives[broker] && fits;
    }

    /**
     * Returns whether a broker may get a replica that could also stay where it is now. In addition to {@link #mayTake}, whose side effect it
     * shares, a copy must not take a disk to high usage. A return to the original broker copies nothing.
     */
    public boolean mayTakeForBalance(int partition, int broker) {
        if (!mayTake(partition, broker)) {
            return false;
        }
        if (allowsHighUsage
                || disks.staysBelowHighUsage(broker, size(partition))
                || originalSlot(partition, broker) != NONE) {
            return true;
        }
        hitLimit = true;
        refusedForHighUsage = true;
        return false;
    }

    /** Records that a lower factor drops the slot's original replica because it is offline or out of sync. */
    void forbidReturn(int slot) {
        droppedAsUnhealthy.set(slot);
    }

    boolean wasDroppedAsUnhealthy(int slot) {
        return slot != NONE && droppedAsUnhealthy.get(slot);
    }

    /** Returns whether the slot's original replica is replaced because its log dir has failed. Accepts {@link #NONE}. */
    boolean isLost(int slot) {
        // Replicas are lost only if no factor changes, and then these slots are numbered as the cluster's are.
        return slot != NONE && task.lostSlots.get(slot);
    }

    /**
     * Returns whether a broker's original replica of a partition is fit to be kept after all. The broker must have had one. This does not
     * replace {@link #mayTake}, which also checks the topic cap.
     */
    public boolean mayReturn(int partition, int broker) {
        return task.keeps[broker]
                && !isLost(originalSlot(partition, broker))
                && isHealthyEnoughToReturn(partition, originalSlot(partition, broker));
    }

    /**
     * Returns false if the goal changes factors and the slot's original replica is offline or out of sync, because {@link Drops} removes
     * such replicas first on purpose. {@link #mayReturn} then refuses the broker, but {@link #mayTake} can still accept it as a receiver
     * if it was dropped for racks or the topic cap.
     */
    private boolean isHealthyEnoughToReturn(int partition, int ownSlot) {
        return !task.changesFactor
                || (task.isOnline(originalBroker[ownSlot])
                        && task.cluster.isInSync(task.cluster.firstSlot(partition) + ownSlot - firstSlot[partition]));
    }

    /** Records that the topic cap has forced a choice. */
    void recordLimitHit() {
        hitLimit = true;
    }

    /**
     * Returns whether the topic cap or disk space has refused a receiver, the topic cap has forced a drop, or an unhealthy replica was
     * not allowed to return. The lower bounds and the flow search of the package {@code totals} model none of these limits, so they then prove less.
     */
    public boolean hasHitLimit() {
        return hitLimit;
    }

    /**
     * Returns whether the replica in a slot may move to a broker for the sake of balance. Bands and the broker cap are not checked. It has
     * the side effect of {@link #mayTake}.
     */
    public boolean mayMove(int partition, int slot, int to) {
        if (isLocked(partition, slot) || staysUnderForcedOnly(slot) || !mayTakeForBalance(partition, to)) {
            return false;
        }
        return keepsRackSpread(partition, currentBroker[slot], to);
    }

    /**
     * Returns whether a move leaves the partition spread over racks at least as evenly as it is: it stays within a rack, or goes to a rack
     * with fewer replicas of the partition. From an even spread, such moves reach exactly the even spreads.
     */
    public boolean keepsRackSpread(int partition, int from, int to) {
        int fromRack = task.rackOf[from];
        int toRack = task.rackOf[to];
        return fromRack == toRack || replicasInRack(partition, toRack) < replicasInRack(partition, fromRack);
    }

    /** With {@code FORCED_ONLY}, a replica that is still on its original broker was not forced to move, and therefore may not. */
    private boolean staysUnderForcedOnly(int slot) {
        return task.request.movement() == MovementPolicy.FORCED_ONLY && currentBroker[slot] == originalBroker[slot];
    }

    /**
     * Returns whether the slot belongs to a frozen partition, is the preferred leader's while the factor changes, or may hold the last
     * complete replica while the factor falls.
     */
    public boolean isLocked(int partition, int slot) {
        return task.frozen.get(partition)
                || (slot == firstSlot[partition] && task.locksLeader(partition))
                || (task.changesFactor && holdsLastCompleteReplica(partition, slot));
    }

    private boolean holdsLastCompleteReplica(int partition, int slot) {
        return task.targetFactor[partition] < task.cluster.replicationFactor(partition)
                && currentBroker[slot] == originalBroker[slot]
                && ReplicaHealth.mayBeLastComplete(
                        task.cluster, partition, task.cluster.firstSlot(partition) + slot - firstSlot[partition]);
    }

    /** Drops the replica in a slot, which must not be empty. */
    void clear(int partition, int slot) {
        subtractFromLoads(partition, currentBroker[slot]);
        currentBroker[slot] = NONE;
    }

    /**
     * Puts a broker into a slot, replacing its current broker if it has one, and updates the loads. A broker that returns to the partition
     * takes its original slot instead, and the content of that slot passes to the given one.
     *
     * @return the slot that holds the broker now
     */
    public int put(int partition, int slot, int broker) {
        if (currentBroker[slot] != NONE) {
            subtractFromLoads(partition, currentBroker[slot]);
            currentBroker[slot] = NONE;
        }
        int ownSlot = originalSlot(partition, broker);
        if (ownSlot == NONE) {
            disks.addIncoming(broker, size(partition));
            ownSlot = slot;
        } else if (ownSlot != slot) {
            currentBroker[slot] = currentBroker[ownSlot];
        }
        currentBroker[ownSlot] = broker;
        replicaCount[broker]++;
        storedBytes[broker] += size(partition);
        topicLoad.add(task.cluster.topicOf(partition), broker, 1);
        return ownSlot;
    }

    private void subtractFromLoads(int partition, int broker) {
        replicaCount[broker]--;
        storedBytes[broker] -= size(partition);
        topicLoad.add(task.cluster.topicOf(partition), broker, -1);
        if (originalSlot(partition, broker) == NONE) {
            disks.addIncoming(broker, -size(partition));
        }
    }

    /** Counts the replicas that must be copied, in a pass over all slots. */
    public long moveCount() {
        long moves = 0;
        for (int slot = 0; slot < currentBroker.length; slot++) {
            moves += currentBroker[slot] != NONE && currentBroker[slot] != originalBroker[slot] ? 1 : 0;
        }
        return moves;
    }

    /** Sums the bytes of the replicas that {@link #moveCount()} counts, in a pass over all slots. */
    public long movedBytes() {
        long bytes = 0;
        for (int partition = 0; partition + 1 < firstSlot.length; partition++) {
            for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
                if (currentBroker[slot] != NONE && currentBroker[slot] != originalBroker[slot]) {
                    bytes += Math.max(0, task.cluster.size(partition));
                }
            }
        }
        return bytes;
    }

    /** Returns the cluster with the current replicas. Empty slots are left out. */
    public ReplicaMap toReplicaMap() {
        int[] newFirstSlot = new int[firstSlot.length];
        int[] brokers = new int[currentBroker.length];
        int filled = 0;
        for (int partition = 0; partition + 1 < firstSlot.length; partition++) {
            for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
                if (currentBroker[slot] != NONE) {
                    brokers[filled++] = currentBroker[slot];
                }
            }
            newFirstSlot[partition + 1] = filled;
        }
        return task.clusterWithReplicas(
                newFirstSlot, filled == brokers.length ? brokers : Arrays.copyOf(brokers, filled));
    }
}

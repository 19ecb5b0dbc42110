// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Greedily moves replicas from full brokers to empty ones, to bring their bytes into the {@link ByteBands}. {@link BytePlacement}, which
 * has an example, calls it after the holes are filled, unless the policy is {@code FORCED_ONLY}.
 *
 * <ol>
 *   <li><em>Fill the deficits</em>, the bytes that receivers lack below their lows. Each broker gets a floor within its band, chosen so
 *       that the bytes above all floors cover the deficits. Replicas then move, large partitions first, each to the broker that lacks the
 *       most. No donor goes below its floor and no receiver above its low. So no more bytes move than are missing, and small partitions
 *       fill the gaps that large ones leave. If a deficit remains, for example because racks keep the fullest brokers from giving, another
 *       round lowers the floors.
 *   <li><em>Shed the surplus</em>, with {@code FULL_BALANCE} only. Bytes that are still above the highs move in the same way to brokers
 *       with room below their highs.
 *   <li><em>Finish with the smallest replicas.</em> The first two steps never overshoot, so they can leave a broker outside its band by
 *       less than one partition. This step lets both brokers of a move end anywhere within their bands.
 * </ol>
 *
 * <p>In the first two steps, replicas that have already moved go first, because redirecting them copies nothing extra. Brokers can remain
 * outside their bands.
 */
final class ByteShift {
    /** The most rounds that fill deficits. Each round makes two passes over the replicas. */
    private static final int MAX_ROUNDS = 8;

    /** How often the search for the floors halves its interval, which starts as the whole width of a band. */
    private static final int BISECTION_STEPS = 50;

    private final ReplicaSlots slots;
    private final PlacementTask task;
    private final ByteBands bands;

    /** All partitions, from small to large. */
    private final int[] smallFirst;

    /** By broker: the bytes that it must still hold after giving a replica in the first two steps. It starts at the broker's high. */
    private final double[] donorFloor;

    /** By broker: the bytes up to which it is filled. This is its low in the first step, and its high in the second. */
    private double[] receiverCeiling;

    private BrokerHeaps heaps;

    /** The partition that is being processed, which {@link #takesCurrentPartition} reads. */
    private int partition;

    /** The bytes of one replica of that partition. */
    private long size;

    private final IntPredicate takesCurrentPartition = this::mayTakeCurrentPartition;

    ByteShift(ReplicaSlots slots, ByteBands bands, int[] smallFirst) {
        this.slots = slots;
        this.task = slots.task;
        this.bands = bands;
        this.smallFirst = smallFirst;
        this.donorFloor = bands.high.clone();
        this.receiverCeiling = bands.low;
        this.heaps = new BrokerHeaps(task, this::loadRelativeToCeiling);
    }

    void shiftIntoBands() {
        double deficit = totalDeficit();
        for (int round = 0; round < MAX_ROUNDS && deficit >= 1; round++) {
            double aboveFloors = bytesAbove(donorFloor);
            // The first round releases the deficit, or all bytes above the highs if that is more. In later rounds, the
            // bytes that are still above the floors have failed to move, so the deficit is released on top of them.
            lowerDonorFloors(round == 0 ? Math.max(deficit, aboveFloors) : deficit + aboveFloors);
            shedLargestFirst(true);
            shedLargestFirst(false);
            double previousDeficit = deficit;
            deficit = totalDeficit();
            // Give up when a round after the first has not even halved the deficit.
            if (deficit > previousDeficit / 2 && round > 0) {
                break;
            }
        }
        if (task.request.movement() == MovementPolicy.FULL_BALANCE) {
            System.arraycopy(bands.high, 0, donorFloor, 0, donorFloor.length);
            receiverCeiling = bands.high;
            heaps = new BrokerHeaps(task, this::loadRelativeToCeiling);
            shedLargestFirst(true);
            shedLargestFirst(false);
        }
        finishWithSmallestReplicas();
    }

    /**
     * Makes one pass from small to large partitions. A replica goes to the first broker below its low that may take it. With
     * {@code FULL_BALANCE}, it may go to any receiver if that brings its donor down into its band. No move takes a donor below its low or a
     * receiver above its high.
     */
    private void finishWithSmallestReplicas() {
        int[] receivers = IntStream.range(0, donorFloor.length)
                .filter(broker -> task.receives[broker])
                .toArray();
        int[] belowLow = brokersBelowLow(receivers);
        for (int i = 0; i < smallFirst.length; i++) {
            partition = smallFirst[i];
            size = slots.size(partition);
            for (int slot = slots.endSlot(partition) - 1; size > 0 && slot >= slots.firstSlot(partition); slot--) {
                int from = slots.currentBroker(slot);
                if (from == ReplicaSlots.NONE || slots.storedBytes(from) - size < bands.low[from]) {
                    continue;
                }
                boolean bringsDonorIntoBand = task.request.movement() == MovementPolicy.FULL_BALANCE
                        && slots.storedBytes(from) > bands.high[from]
                        && slots.storedBytes(from) - size <= bands.high[from];
                for (int to : bringsDonorIntoBand ? receivers : belowLow) {
                    long receiverBytesAfter = slots.storedBytes(to) + size;
                    if (receiverBytesAfter <= bands.high[to]
                            && slots.replicaCount(to) < task.brokerCap
                            && slots.mayMove(partition, slot, to)) {
                        slots.put(partition, slot, to);
                        belowLow = brokersBelowLow(receivers);
                        break;
                    }
                }
            }
        }
    }

    private int[] brokersBelowLow(int[] receivers) {
        return Arrays.stream(receivers)
                .filter(broker -> slots.storedBytes(broker) < bands.low[broker])
                .toArray();
    }

    /**
     * Returns a broker's bytes minus its ceiling, which is lowest for the broker with the most room. {@code Double.MAX_VALUE} excludes a
     * broker that has reached the broker cap.
     */
    private double loadRelativeToCeiling(int broker) {
        return slots.replicaCount(broker) >= task.brokerCap
                ? Double.MAX_VALUE
                : slots.storedBytes(broker) - receiverCeiling[broker];
    }

    private double totalDeficit() {
        double deficit = 0;
        for (int broker = 0; broker < donorFloor.length; broker++) {
            if (task.receives[broker]) {
                deficit += Math.max(0, bands.low[broker] - slots.storedBytes(broker));
            }
        }
        return deficit;
    }

    /**
     * Lowers the floors until about {@code bytesToRelease} bytes are above them. A bisection finds one position within the bands for all
     * brokers, from 0 at the low to 1 at the high. A floor never rises, and never falls below the broker's low.
     */
    private void lowerDonorFloors(double bytesToRelease) {
        double[] level = new double[donorFloor.length];
        double low = 0;
        double high = 1;
        for (int i = 0; i < BISECTION_STEPS; i++) {
            double middle = (low + high) / 2;
            for (int broker = 0; broker < level.length; broker++) {
                double levelInBand = bands.low[broker] + (bands.high[broker] - bands.low[broker]) * middle;
                level[broker] = Math.min(donorFloor[broker], levelInBand);
            }
            if (bytesAbove(level) > bytesToRelease) {
                low = middle;
            } else {
                high = middle;
            }
        }
        System.arraycopy(level, 0, donorFloor, 0, donorFloor.length);
    }

    private double bytesAbove(double[] level) {
        double above = 0;
        for (int broker = 0; broker < level.length; broker++) {
            above += Math.max(0, slots.storedBytes(broker) - level[broker]);
        }
        return above;
    }

    /**
     * Makes one pass from large to small partitions, and tries to move each replica whose broker would stay at or above its floor.
     *
     * @param alreadyMoved true to consider only replicas that are new on their brokers, false to consider only the original ones
     */
    private void shedLargestFirst(boolean alreadyMoved) {
        for (int i = smallFirst.length - 1; i >= 0; i--) {
            partition = smallFirst[i];
            size = slots.size(partition);
            if (size == 0) {
                // The order is by size, so all remaining partitions are empty too.
                return;
            }
            if (!task.frozen.get(partition)) {
                // The preferred leader comes last, because moving a follower disturbs less.
                for (int slot = slots.endSlot(partition) - 1; slot >= slots.firstSlot(partition); slot--) {
                    int from = slots.currentBroker(slot);
                    if (from != ReplicaSlots.NONE
                            && slots.storedBytes(from) - size >= donorFloor[from]
                            && (slots.originalBroker(slot) != from) == alreadyMoved
                            && !slots.isLocked(partition, slot)) {
                        moveToBrokerWithMostRoom(slot, from);
                    }
                }
            }
        }
    }

    /**
     * Moves a replica of the current partition, if a broker may take it, keeps the spread over racks, and has room for it below its
     * ceiling.
     */
    private void moveToBrokerWithMostRoom(int slot, int from) {
        // A broker's load is its bytes minus its ceiling, so it has room if its load is at most -size. The heaps
        // compare strictly, so nextUp also admits a broker that has exactly enough room.
        int to = heaps.leastLoadedTarget(from, partition, slots, Math.nextUp(-(double) size), takesCurrentPartition);
        if (to >= 0) {
            slots.put(partition, slot, to);
            heaps.updateLoad(from);
            heaps.updateLoad(to);
        }
    }

    private boolean mayTakeCurrentPartition(int broker) {
        return slots.mayTakeForBalance(partition, broker);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * How many replicas, or leaders, of one topic each broker has, and how far that is from the broker's band for the topic. The band is the
 * share rounded down and up, with an upper end of at least 1; {@link TopicTolerance} may widen it.
 *
 * <p>An instance holds one topic at a time, and {@link Layout} reuses it for every topic. For a topic that is not
 * {@linkplain #isWide wide}, only the brokers that hold it are listed and reset. Counting thus takes time in proportion to the topic, and a
 * million small topics on a thousand brokers need no table of topics by brokers.
 */
final class TopicCounts {
    /** By broker index: the fraction of any topic that the broker should have. The fractions add up to 1. */
    private final double[] fraction;

    private final double largestFraction;

    /** By broker index: the broker's replicas, or leaders, of the current topic. */
    private final int[] count;

    /** By broker index: the lower end of the band; 0 for a broker that is not listed. */
    private final int[] floor;

    /** By broker index: the upper end of the band; 1 for a broker that is not listed. */
    private final int[] ceiling;

    /** The indexes of the listed brokers, in the first {@link #listedCount} entries. Every other broker has a count of 0. */
    private final int[] listedBrokers;

    /** By broker index: whether the broker is in {@link #listedBrokers}. */
    private final boolean[] isListed;

    private int listedCount;

    /** The number of replicas, or leaders, that the current topic has. */
    private int total;

    TopicCounts(double[] fraction) {
        this.fraction = fraction;
        this.largestFraction = Arrays.stream(fraction).max().orElse(0);
        this.count = new int[fraction.length];
        this.floor = new int[fraction.length];
        this.ceiling = new int[fraction.length];
        this.listedBrokers = new int[fraction.length];
        this.isListed = new boolean[fraction.length];
        Arrays.fill(ceiling, 1);
    }

    /** Forgets the previous topic, and starts one that has this many replicas or leaders, with all counts at 0. */
    void startTopic(int topicTotal) {
        for (int i = 0; i < listedCount; i++) {
            int broker = listedBrokers[i];
            count[broker] = 0;
            floor[broker] = 0;
            ceiling[broker] = 1;
            isListed[broker] = false;
        }
        listedCount = 0;
        total = topicTotal;
        for (int broker = 0; isWide() && broker < count.length; broker++) {
            add(broker, 0);
            floor[broker] = (int) Load.roundShareDown(topicTotal * fraction[broker]);
            ceiling[broker] = Math.max(1, (int) Load.roundShareUp(topicTotal * fraction[broker]));
        }
    }

    /** Starts a topic, counts its replicas where the slots have them, and returns how many replicas the topic should have. */
    int countReplicasOf(ReplicaSlots slots, ReplicaMap.Topic topic) {
        int end = topic.firstPartition() + topic.partitionCount();
        int replicaCount = 0;
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            replicaCount += slots.task.targetFactor[partition];
        }
        startTopic(replicaCount);
        for (int slot = slots.firstSlot(topic.firstPartition()); slot < slots.firstSlot(end); slot++) {
            if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                add(slots.currentBroker(slot), 1);
            }
        }
        return replicaCount;
    }

    /**
     * Whether the topic is <em>wide</em>: some broker's share of it is at least 0.75. All brokers are then listed. In a topic that is not
     * wide, every band is 0 to 1, and most brokers have room.
     */
    boolean isWide() {
        return largestShare() >= 0.75;
    }

    double largestShare() {
        return total * largestFraction;
    }

    double share(int broker) {
        return total * fraction[broker];
    }

    /** Whether some broker has nothing of the topic, although its share is at least one. */
    boolean skipsABroker() {
        return Arrays.stream(listedBrokers, 0, listedCount).anyMatch(broker -> count[broker] == 0 && floor[broker] > 0);
    }

    /** Changes a broker's count, and lists the broker. A change of 0 only lists it. */
    void add(int broker, int change) {
        if (!isListed[broker]) {
            isListed[broker] = true;
            listedBrokers[listedCount++] = broker;
        }
        count[broker] += change;
    }

    /** Widens the band of a listed broker so that it includes the count {@code towards}, but by at most {@code maxWidening}. */
    void widenBand(int broker, int towards, int maxWidening) {
        floor[broker] = Math.min(floor[broker], Math.max(towards, floor[broker] - maxWidening));
        ceiling[broker] = Math.max(ceiling[broker], Math.min(towards, ceiling[broker] + maxWidening));
    }

    int count(int broker) {
        return count[broker];
    }

    int floor(int broker) {
        return floor[broker];
    }

    int ceiling(int broker) {
        return ceiling[broker];
    }

    /** How many brokers {@link #listedBroker} lists: all whose count or lower end is above 0, and perhaps more. */
    int listedBrokerCount() {
        return listedCount;
    }

    int listedBroker(int index) {
        return listedBrokers[index];
    }

    /**
     * By how much one replica or leader on a broker raises the penalty: 1, 3, 5 and so on above the band, 0 inside it, and -1, -3, -5 and
     * so on with growing distance below it.
     *
     * @param alreadyCounted true for the last one that the broker has, false for one more
     */
    int marginalCost(int broker, boolean alreadyCounted) {
        return costOfNext(broker, alreadyCounted ? count[broker] - 1 : count[broker]);
    }

    /** The growth of the squared distance from the band when a broker's count goes up by one from {@code fromCount}. */
    int costOfNext(int broker, int fromCount) {
        if (fromCount >= ceiling[broker]) {
            return 2 * (fromCount - ceiling[broker]) + 1;
        }
        return fromCount < floor[broker] ? 1 - 2 * (floor[broker] - fromCount) : 0;
    }

    /** The fewest moves that bring every broker into its band, if any move were allowed. */
    int movesToSpread() {
        int surplus = 0;
        int deficit = 0;
        for (int i = 0; i < listedCount; i++) {
            int broker = listedBrokers[i];
            surplus += Math.max(0, count[broker] - ceiling[broker]);
            deficit += Math.max(0, floor[broker] - count[broker]);
        }
        return Math.max(surplus, deficit);
    }

    /** The sum of the squared distances from the bands; 0 if the topic is spread. */
    long penalty() {
        return penalty(broker -> true);
    }

    /** The sum of the squared distances from the bands, where a surplus counts only on the brokers that match. */
    long penalty(IntPredicate mustShedSurplus) {
        long sum = 0;
        for (int i = 0; i < listedCount; i++) {
            int broker = listedBrokers[i];
            int surplus = mustShedSurplus.test(broker) ? count[broker] - ceiling[broker] : 0;
            long distance = Math.max(0, Math.max(surplus, floor[broker] - count[broker]));
            sum += distance * distance;
        }
        return sum;
    }
}

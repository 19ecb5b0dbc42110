// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * How many replicas, or leaders, of one topic each broker has, and what it costs that this is not its share rounded down or up.
 *
 * <p>It holds one topic at a time. Opening a topic takes time in proportion to the topic, not to the number of brokers, so a million
 * small topics on a thousand brokers need no table of topics by brokers.
 */
final class TopicCounts {
    private final double[] fraction;
    private final double largestFraction;
    private final int[] count;
    private final int[] floor;
    private final int[] ceiling;
    /** The brokers whose entries are valid for the open topic. */
    private final int[] touched;

    private final boolean[] isTouched;
    private int touchedCount;
    private int total;

    /** {@code fraction} is each broker's part of any topic, and adds up to 1. */
    TopicCounts(double[] fraction) {
        this.fraction = fraction;
        this.largestFraction = Arrays.stream(fraction).max().orElse(0);
        this.count = new int[fraction.length];
        this.floor = new int[fraction.length];
        this.ceiling = new int[fraction.length];
        this.touched = new int[fraction.length];
        this.isTouched = new boolean[fraction.length];
        Arrays.fill(ceiling, 1);
    }

    /** Starts a topic that has this many replicas or leaders, with all counts at 0. */
    void open(int size) {
        for (int i = 0; i < touchedCount; i++) {
            int broker = touched[i];
            count[broker] = 0;
            floor[broker] = 0;
            ceiling[broker] = 1;
            isTouched[broker] = false;
        }
        touchedCount = 0;
        total = size;
        for (int broker = 0; isWide() && broker < count.length; broker++) {
            add(broker, 0);
            floor[broker] = (int) Load.floor(size * fraction[broker]);
            ceiling[broker] = Math.max(1, (int) Load.ceiling(size * fraction[broker]));
        }
    }

    /** Opens a topic, counts its replicas where they are now, and returns their number. */
    int openReplicas(ReplicaSlots slots, ReplicaMap.Topic topic) {
        int end = topic.firstPartition() + topic.partitionCount();
        int size = 0;
        for (int partition = topic.firstPartition(); partition < end; partition++) {
            size += slots.task.factor[partition];
        }
        open(size);
        for (int slot = slots.first(topic.firstPartition()); slot < slots.first(end); slot++) {
            if (slots.now(slot) != ReplicaSlots.NONE) {
                add(slots.now(slot), 1);
            }
        }
        return size;
    }

    /** In a topic that is not wide, every broker's band is 0 to 1, and most brokers have room. */
    boolean isWide() {
        return largestShare() >= 0.75;
    }

    double largestShare() {
        return total * largestFraction;
    }

    double share(int broker) {
        return total * fraction[broker];
    }

    /** Whether a broker has none, although its share is at least one. */
    boolean skipsABroker() {
        return Arrays.stream(touched, 0, touchedCount).anyMatch(broker -> count[broker] == 0 && floor[broker] > 0);
    }

    void add(int broker, int change) {
        if (!isTouched[broker]) {
            isTouched[broker] = true;
            touched[touchedCount++] = broker;
        }
        count[broker] += change;
    }

    /** Widens the band of a listed broker towards a count, by at most {@code slack}. */
    void widen(int broker, int towards, int slack) {
        floor[broker] = Math.min(floor[broker], Math.max(towards, floor[broker] - slack));
        ceiling[broker] = Math.max(ceiling[broker], Math.min(towards, ceiling[broker] + slack));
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

    /** How many brokers {@link #broker} lists: all that have a count or a floor, and perhaps more. */
    int brokers() {
        return touchedCount;
    }

    int broker(int index) {
        return touched[index];
    }

    /** What it costs that a broker has one more, or has the last one that it has. */
    int cost(int broker, boolean hasIt) {
        return costOfNext(broker, hasIt ? count[broker] - 1 : count[broker]);
    }

    /** The growth of the squared distance from the band when a count goes up by one. */
    int costOfNext(int broker, int from) {
        if (from >= ceiling[broker]) {
            return 2 * (from - ceiling[broker]) + 1;
        }
        return from < floor[broker] ? 1 - 2 * (floor[broker] - from) : 0;
    }

    /** The fewest moves that bring every broker into its band. */
    int movesToSpread() {
        int surplus = 0;
        int lacking = 0;
        for (int i = 0; i < touchedCount; i++) {
            int broker = touched[i];
            surplus += Math.max(0, count[broker] - ceiling[broker]);
            lacking += Math.max(0, floor[broker] - count[broker]);
        }
        return Math.max(surplus, lacking);
    }

    /** The sum of the squared distances from the bands; 0 if the topic is spread. */
    long penalty() {
        return penalty(broker -> true);
    }

    /** The same, counting a surplus only on some brokers. */
    long penalty(IntPredicate mustShed) {
        long sum = 0;
        for (int i = 0; i < touchedCount; i++) {
            int broker = touched[i];
            int surplus = mustShed.test(broker) ? count[broker] - ceiling[broker] : 0;
            long distance = Math.max(0, Math.max(surplus, floor[broker] - count[broker]));
            sum += distance * distance;
        }
        return sum;
    }
}

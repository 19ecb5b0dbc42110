// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Evens out counts where no single change helps. If broker 1 leads too many partitions and broker 3 too few, and they share none, then 1
 * hands one to 2, and 2 another to 3. Racks and topics separate brokers in the same way for replicas. The shortest chain is found by
 * breadth-first search, trying small partitions first. The steps are bounded, because some counts cannot be made even.
 */
final class Chains {
    private static final int NONE = -1;

    private final Layout layout;
    private final ReplicaSlots slots;
    private final ReplicaMap cluster;
    private final Counted counted;
    /** The slots of each broker, as linked lists. */
    private final int[] head;

    private final int[] next;
    private final int[] partitionOf;
    /** The slot through which a broker was reached, in the search whose number is in {@link #reachedIn}. */
    private final int[] via;

    private final int[] reachedIn;
    private final int[] queue;
    private int search;
    private double failedLimit;
    private long steps;
    /** The topic that is being spread; null while the totals are made even. */
    private @Nullable TopicCounts topic;

    Chains(Layout layout, Counted counted) {
        this.layout = layout;
        this.slots = layout.slots;
        this.cluster = layout.task.cluster;
        this.counted = counted;
        this.head = new int[layout.task.brokerCount()];
        this.next = new int[slots.slotCount()];
        this.partitionOf = new int[next.length];
        this.via = new int[head.length];
        this.reachedIn = new int[head.length];
        this.queue = new int[head.length];
    }

    /** Spreads each topic. The order has the partitions of a topic together, the largest first. */
    void spreadTopics(int[] order) {
        steps = budget();
        for (int from = 0, to = 0; from < order.length && steps > 0; from = to) {
            int index = cluster.topicOf(order[from]);
            while (to < order.length && cluster.topicOf(order[to]) == index) {
                to++;
            }
            topic = counted.count(cluster.topics().get(index));
            if (topic.penalty(counted::mustShed) > 0 && !layout.hotTopics.get(index)) {
                even(Arrays.copyOfRange(order, from, to));
            }
        }
    }

    /** Evens out the brokers' totals, and makes no topic less spread. */
    void evenTotals(int[] order) {
        steps = budget();
        topic = null;
        if (counted.totals().penalty() > 0) {
            even(order);
        }
    }

    private long budget() {
        return 500_000L + next.length / 2;
    }

    /** What it costs that a broker has one more, or has the last one that it has; a whole number. */
    private double cost(int broker, boolean hasIt) {
        if (topic != null) {
            int cost = topic.cost(broker, hasIt);
            return cost > 0 && hasIt && !counted.mustShed(broker) ? 0 : cost;
        }
        Load totals = counted.totals();
        return Math.rint(totals.cost(broker, 1, hasIt) / totals.boost / totals.below[broker]);
    }

    private void even(int[] partitions) {
        index(partitions);
        // First the chains that help both ends.
        for (int gain = 2; gain > 0; gain--) {
            for (boolean found = true; found && steps > 0; ) {
                found = false;
                double least = leastCost();
                for (int broker = 0; broker < head.length && steps > 0; broker++) {
                    double limit = head[broker] == NONE ? Double.NEGATIVE_INFINITY : cost(broker, true) - gain;
                    if (least <= limit && handOver(broker, limit)) {
                        found = true;
                        if (counted instanceof Counted.Replicas) {
                            index(partitions);
                        }
                    }
                }
            }
        }
    }

    private void index(int[] partitions) {
        Arrays.fill(head, NONE);
        failedLimit = Double.NEGATIVE_INFINITY;
        steps -= (head.length + partitions.length) / 8;
        for (int partition : partitions) {
            for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
                if (slots.now(slot) != ReplicaSlots.NONE) {
                    partitionOf[slot] = partition;
                    next[slot] = head[slots.now(slot)];
                    head[slots.now(slot)] = slot;
                }
            }
        }
    }

    private double leastCost() {
        double least = Double.MAX_VALUE;
        for (int broker = 0; broker < head.length; broker++) {
            least = counted.isOpen(broker) ? Math.min(least, cost(broker, false)) : least;
        }
        steps -= head.length / 4;
        return least;
    }

    /** Passes one from a broker to the nearest broker where it costs at most {@code limit}. */
    private boolean handOver(int source, double limit) {
        // What a search reached in vain is of no use to the next one that asks for as much.
        search += limit <= failedLimit ? 0 : 1;
        if (reachedIn[source] == search) {
            return false;
        }
        reachedIn[source] = search;
        queue[0] = source;
        for (int at = 0, size = 1; at < size && steps > 0; at++) {
            for (int slot = head[queue[at]]; slot != NONE && steps > 0; slot = next[slot]) {
                int partition = partitionOf[slot];
                int targets = counted.targets(partition, slot);
                steps -= 1 + targets / 4;
                for (int i = 0; i < targets; i++) {
                    int to = counted.target(partition, i);
                    if (reachedIn[to] != search && counted.isOpen(to) && allows(source, slot, to)) {
                        reachedIn[to] = search;
                        via[to] = slot;
                        queue[size++] = to;
                        if (cost(to, false) <= limit) {
                            apply(source, to);
                            return true;
                        }
                    }
                }
            }
        }
        failedLimit = limit;
        return false;
    }

    private boolean allows(int source, int slot, int to) {
        int partition = partitionOf[slot];
        if (!counted.allows(partition, slot, to)) {
            return false;
        }
        // Two moves of one partition may each keep the rules, and break them together.
        for (int broker = slots.now(slot); broker != source; broker = slots.now(via[broker])) {
            if (partitionOf[via[broker]] == partition) {
                return false;
            }
        }
        if (topic != null) {
            return true;
        }
        ReplicaMap.Topic own = cluster.topics().get(cluster.topicOf(partition));
        steps -= 1 + own.partitionCount() / 2;
        TopicCounts counts = counted.count(own);
        return counts.cost(to, false) <= counts.cost(slots.now(slot), true);
    }

    private void apply(int source, int end) {
        for (int to = end, from; to != source; to = from) {
            from = slots.now(via[to]);
            counted.move(partitionOf[via[to]], via[to], to);
        }
        if (topic != null) {
            topic.add(source, -1);
            topic.add(end, 1);
        }
        failedLimit = Double.NEGATIVE_INFINITY;
    }
}

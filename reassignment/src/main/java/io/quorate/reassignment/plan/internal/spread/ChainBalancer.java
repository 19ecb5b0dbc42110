// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Evens out replica counts or leader counts where no single change helps, by passing one replica or leadership along a chain of brokers.
 * Every broker inside the chain gives one and gets one, so only the counts of the two ends change. This is an augmenting path, as in a flow
 * algorithm. A chain is needed when the broker with too many cannot give directly to the broker with too few: they share no partition
 * (leaders), or racks and topics separate them (replicas).
 *
 * <p>{@link SpreadRun} uses this class after the {@link Search}, once for replicas and once for leaders; {@link BalancedCount} hides the
 * difference. {@link SpreadRun} calls {@link #spreadTopics} if the strategy spreads topics, and then {@link #evenOutTotals} if the totals
 * must be exact. Both methods work in the same way:
 *
 * <ol>
 *   <li>List the slots of each broker, in the reverse of {@link Search#visitOrder}: topic by topic, and each topic's small partitions
 *       first.
 *   <li>Take each broker in turn as the source, and compute what it saves by giving one replica or leadership away.
 *   <li>Search breadth first from the source for a broker that can take one more for less than that saving. There is an edge from broker A
 *       to broker B if one of A's replicas or leaderships may pass to B.
 *   <li>Apply the chain, which is a shortest one, and repeat until no source finds a chain.
 * </ol>
 *
 * <p>Each chain keeps the placement valid, and lowers the penalty of the count. Its effect on the balance of disk usage and traffic is not
 * considered. Some counts cannot be made even, so each call has a budget of steps, and leaves the rest uneven when the budget is used up.
 *
 * <h2>Example</h2>
 *
 * <p>Each of three brokers should lead one of three partitions. Broker 1 leads two, and broker 3 leads none:
 *
 * <pre>
 *   partition   size     before    after
 *   orders-0    10 GiB   [1, 2]    [1, 2]
 *   orders-1     1 GiB   [1, 2]    [2, 1]
 *   orders-2    10 GiB   [2, 3]    [3, 2]
 *   leaders of 1, 2, 3   2, 1, 0   1, 1, 1
 * </pre>
 *
 * <p>The penalty is 1 + 0 + 1 = 2. One leader change gives the counts 1, 2, 0 or 2, 0, 1 at best, whose penalty is also 2. It does not even
 * out the sizes that the brokers lead either, so {@link Sweep} changes nothing.
 *
 * <p>Broker 1 saves 1 by giving a leadership away, so for a gain of 2 the end of the chain must have a marginal cost of at most -1. The
 * search reaches broker 2 through {@code orders-1}, the smaller partition, but there the cost is +1. It goes on through {@code orders-2} to
 * broker 3, where the cost is -1. Both leaderships pass on, and the penalty is 0. {@code SpreadExamplesTest} runs this example.
 */
final class ChainBalancer {
    /** Ends a list of slots. */
    private static final int NONE = -1;

    private final Layout layout;
    private final ReplicaSlots slots;
    private final ReplicaMap cluster;
    private final BalancedCount balancedCount;

    /** By broker index: the first slot in the linked list of the broker's slots, or {@link #NONE}. */
    private final int[] firstSlotOfBroker;

    /** By slot: the next slot of the same broker, or {@link #NONE}. */
    private final int[] nextSlotOfBroker;

    /** By slot: the index of its partition. Valid only for the slots in the lists. */
    private final int[] partitionOf;

    /**
     * By broker index: the slot whose replica or leadership would pass to this broker. The broker in that slot is the previous one in the
     * chain. Valid only for brokers that the current search has reached.
     */
    private final int[] reachedThroughSlot;

    /**
     * By broker index: the number of the last search that reached the broker. A new {@link #searchNumber} thus clears all marks at once.
     */
    private final int[] reachedInSearch;

    /** The broker indexes that the breadth-first search has reached, in that order. */
    private final int[] queue;

    private int searchNumber;

    /** The cost limit of the last search, if it failed and nothing has changed since; otherwise negative infinity. */
    private double failedCostLimit;

    /** What is left of the {@link #stepBudget}. */
    private long stepsLeft;

    /** The counts of the topic that is being spread; null while the totals are evened out. */
    private @Nullable TopicCounts topicCounts;

    ChainBalancer(Layout layout, BalancedCount balancedCount) {
        this.layout = layout;
        this.slots = layout.slots;
        this.cluster = layout.task.cluster;
        this.balancedCount = balancedCount;
        this.firstSlotOfBroker = new int[layout.task.brokerCount()];
        this.nextSlotOfBroker = new int[slots.slotCount()];
        this.partitionOf = new int[nextSlotOfBroker.length];
        this.reachedThroughSlot = new int[firstSlotOfBroker.length];
        this.reachedInSearch = new int[firstSlotOfBroker.length];
        this.queue = new int[firstSlotOfBroker.length];
    }

    /**
     * Spreads each uneven topic by chains of its own partitions. Skips hot topics, whose traffic matters more than their counts.
     *
     * @param order the changeable partitions, grouped by topic, the largest of each topic first
     */
    void spreadTopics(int[] order) {
        stepsLeft = stepBudget();
        for (int from = 0, to = 0; from < order.length && stepsLeft > 0; from = to) {
            int topicIndex = cluster.topicOf(order[from]);
            while (to < order.length && cluster.topicOf(order[to]) == topicIndex) {
                to++;
            }
            topicCounts = balancedCount.countTopic(cluster.topics().get(topicIndex));
            if (topicCounts.penalty(balancedCount::mustShedSurplus) > 0 && !layout.hotTopics.get(topicIndex)) {
                evenOut(Arrays.copyOfRange(order, from, to));
            }
        }
    }

    /** Evens out the brokers' totals by chains of any of these partitions. No link of a chain, taken alone, makes its topic less spread. */
    void evenOutTotals(int[] order) {
        stepsLeft = stepBudget();
        topicCounts = null;
        if (balancedCount.totals().penalty() > 0) {
            evenOut(order);
        }
    }

    /**
     * The work that one call may do: a fixed amount, plus half a step for each slot. A step is roughly the work of examining one slot. The
     * divisors where {@link #stepsLeft} is lowered charge other work, such as looking at one broker, as a fraction of a step.
     */
    private long stepBudget() {
        return 500_000L + nextSlotOfBroker.length / 2;
    }

    /**
     * Returns by how much one replica or leader on a broker raises the penalty of the current topic, or of the totals. It is a whole
     * number: 1 for the first above the band, 0 inside the band, and -1 for the one that brings the broker up to its band.
     *
     * @param alreadyCounted true for the last one that the broker has, false for one more
     */
    private double marginalCost(int broker, boolean alreadyCounted) {
        if (topicCounts != null) {
            int cost = topicCounts.marginalCost(broker, alreadyCounted);
            // Giving away a surplus that may stay saves nothing.
            return cost > 0 && alreadyCounted && !balancedCount.mustShedSurplus(broker) ? 0 : cost;
        }
        Load totals = balancedCount.totals();
        // Divide the weights out, to get the same scale as for a topic. A new broker's surplus keeps its extra weight.
        return Math.rint(
                totals.marginalCost(broker, 1, alreadyCounted) / totals.costMultiplier / totals.weightBelow[broker]);
    }

    /** Applies chains made of these partitions until none lowers the penalty, or the budget is used up. */
    private void evenOut(int[] partitions) {
        listSlotsByBroker(partitions);
        // A chain's gain is the fall in the penalty: what its source saves, minus what its end costs. First take the
        // chains that gain at least 2, such as those that help both ends, and then those that gain 1.
        for (int minGain = 2; minGain > 0; minGain--) {
            for (boolean foundChain = true; foundChain && stepsLeft > 0; ) {
                foundChain = false;
                double cheapestEnd = minCostToReceive();
                for (int broker = 0; broker < firstSlotOfBroker.length && stepsLeft > 0; broker++) {
                    // The most that the end of the chain may cost. A broker without slots has nothing to give.
                    double costLimit = firstSlotOfBroker[broker] == NONE
                            ? Double.NEGATIVE_INFINITY
                            : marginalCost(broker, true) - minGain;
                    if (cheapestEnd <= costLimit && findAndApplyChain(broker, costLimit)) {
                        foundChain = true;
                        // Moved replicas make the lists stale. A leader change leaves every slot on its broker.
                        if (balancedCount instanceof BalancedCount.Replicas) {
                            listSlotsByBroker(partitions);
                        }
                    }
                }
            }
        }
    }

    /**
     * Rebuilds each broker's list of slots, and forgets the last failed search. Slots are prepended, so a list is in the reverse order of
     * {@code partitions}: within a topic, the small ones come first.
     */
    private void listSlotsByBroker(int[] partitions) {
        Arrays.fill(firstSlotOfBroker, NONE);
        failedCostLimit = Double.NEGATIVE_INFINITY;
        stepsLeft -= (firstSlotOfBroker.length + partitions.length) / 8;
        for (int partition : partitions) {
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                    partitionOf[slot] = partition;
                    nextSlotOfBroker[slot] = firstSlotOfBroker[slots.currentBroker(slot)];
                    firstSlotOfBroker[slots.currentBroker(slot)] = slot;
                }
            }
        }
    }

    /** The lowest marginal cost of one more on any eligible broker. A search with a lower limit than this is not started. */
    private double minCostToReceive() {
        double least = Double.MAX_VALUE;
        for (int broker = 0; broker < firstSlotOfBroker.length; broker++) {
            least = balancedCount.isEligibleBroker(broker) ? Math.min(least, marginalCost(broker, false)) : least;
        }
        stepsLeft -= firstSlotOfBroker.length / 4;
        return least;
    }

    /**
     * Searches breadth first for the nearest broker whose marginal cost is at most {@code costLimit}, and applies the chain from
     * {@code source} to it. Returns false if it finds none, or if the budget runs out.
     */
    private boolean findAndApplyChain(int source, double costLimit) {
        // Reusing the number of a failed search keeps its brokers marked as reached: they cannot satisfy the same or a
        // lower limit either. If the source is one of them, the failed search has covered what it can reach.
        searchNumber += costLimit <= failedCostLimit ? 0 : 1;
        if (reachedInSearch[source] == searchNumber) {
            return false;
        }
        reachedInSearch[source] = searchNumber;
        queue[0] = source;
        for (int queueHead = 0, queueEnd = 1; queueHead < queueEnd && stepsLeft > 0; queueHead++) {
            for (int slot = firstSlotOfBroker[queue[queueHead]];
                    slot != NONE && stepsLeft > 0;
                    slot = nextSlotOfBroker[slot]) {
                int partition = partitionOf[slot];
                int candidateCount = balancedCount.candidateCount(partition, slot);
                stepsLeft -= 1 + candidateCount / 4;
                for (int i = 0; i < candidateCount; i++) {
                    int to = balancedCount.candidateAt(partition, i);
                    if (reachedInSearch[to] != searchNumber
                            && balancedCount.isEligibleBroker(to)
                            && mayExtendChain(source, slot, to)) {
                        reachedInSearch[to] = searchNumber;
                        reachedThroughSlot[to] = slot;
                        queue[queueEnd++] = to;
                        if (marginalCost(to, false) <= costLimit) {
                            applyChain(source, to);
                            return true;
                        }
                    }
                }
            }
        }
        failedCostLimit = costLimit;
        return false;
    }

    /** Whether the chain from {@code source} to the broker in {@code slot} may go on to broker {@code to} through that slot. */
    private boolean mayExtendChain(int source, int slot, int to) {
        int partition = partitionOf[slot];
        if (!balancedCount.allowsTransfer(partition, slot, to)) {
            return false;
        }
        // Use a partition only once in a chain: two moves may each keep the rules, and break them together.
        for (int broker = slots.currentBroker(slot);
                broker != source;
                broker = slots.currentBroker(reachedThroughSlot[broker])) {
            if (partitionOf[reachedThroughSlot[broker]] == partition) {
                return false;
            }
        }
        // While one topic is being spread, all links belong to that topic, so only the two ends affect its penalty.
        if (topicCounts != null) {
            return true;
        }
        // Spreading topics ranks above even totals, so this link must not raise its topic's penalty.
        ReplicaMap.Topic topic = cluster.topics().get(cluster.topicOf(partition));
        stepsLeft -= 1 + topic.partitionCount() / 2;
        TopicCounts counts = balancedCount.countTopic(topic);
        return counts.marginalCost(to, false) <= counts.marginalCost(slots.currentBroker(slot), true);
    }

    /** Makes the changes of the chain that the search has found, from its end back to its source. */
    private void applyChain(int source, int end) {
        for (int to = end, from; to != source; to = from) {
            from = slots.currentBroker(reachedThroughSlot[to]);
            balancedCount.transfer(partitionOf[reachedThroughSlot[to]], reachedThroughSlot[to], to);
        }
        if (topicCounts != null) {
            // The transfers have updated the totals, but not the topic's counts.
            topicCounts.add(source, -1);
            topicCounts.add(end, 1);
        }
        failedCostLimit = Double.NEGATIVE_INFINITY;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/**
 * Computes a lower bound on the replicas and bytes that any plan must copy to end at least as balanced as this one. "At least as balanced"
 * means that every broker is inside its bands, or no further outside them than in this plan. {@link SpreadPlacement} calls it on the final
 * placement. The bound is only reported, and does not steer the search.
 *
 * <p>What a broker had above such a band must leave it, and what it lacked must arrive. The bound is the largest of three figures, for
 * replicas and for bytes separately:
 *
 * <ul>
 *   <li>the forced moves;
 *   <li>if the strategy spreads topics, the sum over all topics of the larger of surplus and deficit, where each copy is taken to be of the
 *       topic's smallest partition;
 *   <li>the larger of surplus and deficit in the brokers' totals.
 * </ul>
 *
 * <p>The last two figures do not check which moves are allowed, so the bound may be unreachable. In the example of {@link SpreadPlacement},
 * broker 4 lacks 3 replicas of each of two topics, so the bound is 6 replicas and 3 x 10 GiB ({@code SpreadExamplesTest}).
 */
final class SpreadBound {
    private final Layout layout;
    private final ReplicaSlots slots;

    /** By broker index: the replicas of the current topic before the plan. All are 0 between topics. */
    private final int[] originalCounts;

    /** The sum of the topics' bounds so far, in replicas. */
    private long topicMoves;

    /** The sum of the topics' bounds so far, in bytes. */
    private long topicBytes;

    private SpreadBound(Layout layout) {
        this.layout = layout;
        this.slots = layout.slots;
        this.originalCounts = new int[layout.task.brokerCount()];
    }

    static MovementBound computeLowerBound(Layout layout, Objective objective, Drops drops) {
        SpreadBound bound = new SpreadBound(layout);
        if (objective.spreadsTopics) {
            layout.task.cluster.topics().forEach(bound::addTopicBound);
        }
        // Under a topic cap or on full disks, a dropped replica may have had to stay, or another could have gone
        // instead. The forced moves are then no bound. So they are ignored with any topic cap, and whenever this plan
        // copies fewer replicas or bytes than the drops seemed to force.
        boolean forcedIsNoBound = layout.task.topicCap != PlacementTask.NO_CAP
                || layout.slots.moveCount() < drops.forcedMoves()
                || layout.slots.movedBytes() < drops.forcedBytes();
        long forcedMoves = forcedIsNoBound ? 0 : drops.forcedMoves();
        long forcedBytes = forcedIsNoBound ? 0 : drops.forcedBytes();
        List<BrokerLoad> originalLoads = layout.task.cluster.loads();
        long moves = Math.max(
                forcedMoves,
                Math.max(
                        bound.topicMoves,
                        bound.boundFromTotals(
                                objective.replicaCount,
                                broker -> originalLoads.get(broker).replicas())));
        long bytes = Math.max(
                forcedBytes,
                Math.max(
                        bound.topicBytes,
                        bound.boundFromTotals(
                                objective.disk,
                                broker -> originalLoads.get(broker).bytes())));
        long copiedBytes = layout.slots.movedBytes();
        boolean equalsForcedMoves = !forcedIsNoBound && moves == forcedMoves && bytes == forcedBytes;
        return new MovementBound(
                layout.slots.moveCount(),
                moves,
                copiedBytes,
                // Sums of doubles may be a few bytes off.
                Math.min(bytes, copiedBytes),
                equalsForcedMoves ? MovementBound.Proof.FORCED : MovementBound.Proof.POOLS,
                List.of());
    }

    private void addTopicBound(ReplicaMap.Topic topic) {
        layout.countTopicReplicas(topic);
        TopicCounts after = layout.topicReplicas;
        long smallestSize = Long.MAX_VALUE;
        long growth = 0;
        for (int i = 0; i < topic.partitionCount(); i++) {
            int partition = topic.firstPartition() + i;
            smallestSize = Math.min(smallestSize, slots.size(partition));
            growth += layout.task.targetFactor[partition] - layout.task.cluster.replicationFactor(partition);
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                if (slots.originalBroker(slot) != ReplicaSlots.NONE) {
                    originalCounts[slots.originalBroker(slot)]++;
                    // Adding 0 lists the broker, so that the loop below visits it even if it has no replica left.
                    after.add(slots.originalBroker(slot), 0);
                }
            }
        }
        // The copies are the replicas that leave a broker, plus the topic's growth, which may be negative.
        long surplus = growth;
        long deficit = 0;
        for (int i = 0; i < after.listedBrokerCount(); i++) {
            int broker = after.listedBroker(i);
            int ceiling = layout.task.keeps[broker] ? after.ceiling(broker) : 0;
            surplus += Math.max(0, originalCounts[broker] - Math.max(ceiling, after.count(broker)));
            deficit += Math.max(0, Math.min(after.floor(broker), after.count(broker)) - originalCounts[broker]);
            originalCounts[broker] = 0;
        }
        topicMoves += Math.max(surplus, deficit);
        topicBytes += Math.max(surplus, deficit) * smallestSize;
    }

    /**
     * Returns the bound from the brokers' totals of one load, in the unit of that load.
     *
     * @param originalTotalOf gives a broker's total before the plan, by broker index
     */
    private long boundFromTotals(Load load, IntToDoubleFunction originalTotalOf) {
        double surplus = 0;
        double deficit = 0;
        for (int broker = 0; broker < originalCounts.length; broker++) {
            double originalTotal = originalTotalOf.applyAsDouble(broker);
            double high = layout.task.keeps[broker] ? load.high[broker] : 0;
            // What must leave the broker, plus its net change. The net changes add up to the growth of the cluster.
            surplus += Math.max(0, originalTotal - Math.max(high, load.total[broker]))
                    + load.total[broker]
                    - originalTotal;
            deficit += Math.max(0, Math.min(load.low[broker], load.total[broker]) - originalTotal);
        }
        return (long) Math.max(surplus, deficit);
    }
}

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
 * The least that a plan copies which ends at least as balanced as ours: in which every broker is inside its bands, or no further
 * outside than in ours. What a broker has above such a band must leave it, and what it lacks must arrive. That holds for each topic and
 * for the totals, so the largest of these sums is a bound.
 */
final class SpreadBound {
    private final Layout layout;
    private final ReplicaSlots slots;
    private final int[] before;
    private long moves;
    private long bytes;

    private SpreadBound(Layout layout) {
        this.layout = layout;
        this.slots = layout.slots;
        this.before = new int[layout.task.brokerCount()];
    }

    static MovementBound of(Layout layout, Objective objective, Drops drops) {
        SpreadBound topics = new SpreadBound(layout);
        if (objective.spreadsTopics) {
            layout.task.cluster.topics().forEach(topics::add);
        }
        // Under a cap or on full disks, a replica that was dropped may have had to stay, or another could have gone.
        boolean isCapped = layout.task.topicCap != PlacementTask.NO_CAP
                || layout.slots.moves() < drops.forced()
                || layout.slots.bytes() < drops.forcedBytes();
        long forced = isCapped ? 0 : drops.forced();
        long forcedBytes = isCapped ? 0 : drops.forcedBytes();
        List<BrokerLoad> loads = layout.task.cluster.loads();
        long moves =
                Math.max(forced, Math.max(topics.moves, topics.total(objective.replicaCount, broker -> loads.get(broker)
                        .replicas())));
        long bytes =
                Math.max(forcedBytes, Math.max(topics.bytes, topics.total(objective.disk, broker -> loads.get(broker)
                        .bytes())));
        long copied = layout.slots.bytes();
        boolean isForced = !isCapped && moves == forced && bytes == forcedBytes;
        return new MovementBound(
                layout.slots.moves(),
                moves,
                copied,
                // Sums of doubles may be a few bytes off.
                Math.min(bytes, copied),
                isForced ? MovementBound.Proof.FORCED : MovementBound.Proof.POOLS,
                List.of());
    }

    private void add(ReplicaMap.Topic topic) {
        layout.countReplicas(topic);
        TopicCounts after = layout.replicas;
        long smallest = Long.MAX_VALUE;
        long growth = 0;
        for (int i = 0; i < topic.partitionCount(); i++) {
            int partition = topic.firstPartition() + i;
            smallest = Math.min(smallest, slots.size(partition));
            growth += layout.task.factor[partition] - layout.task.cluster.replicationFactor(partition);
            for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
                if (slots.origin(slot) != ReplicaSlots.NONE) {
                    before[slots.origin(slot)]++;
                    after.add(slots.origin(slot), 0);
                }
            }
        }
        long surplus = growth;
        long lacking = 0;
        for (int i = 0; i < after.brokers(); i++) {
            int broker = after.broker(i);
            int ceiling = layout.task.keeps[broker] ? after.ceiling(broker) : 0;
            surplus += Math.max(0, before[broker] - Math.max(ceiling, after.count(broker)));
            lacking += Math.max(0, Math.min(after.floor(broker), after.count(broker)) - before[broker]);
            before[broker] = 0;
        }
        moves += Math.max(surplus, lacking);
        bytes += Math.max(surplus, lacking) * smallest;
    }

    private long total(Load load, IntToDoubleFunction had) {
        double surplus = 0;
        double lacking = 0;
        for (int broker = 0; broker < before.length; broker++) {
            double held = had.applyAsDouble(broker);
            double high = layout.task.keeps[broker] ? load.high[broker] : 0;
            surplus += Math.max(0, held - Math.max(high, load.total[broker])) + load.total[broker] - held;
            lacking += Math.max(0, Math.min(load.low[broker], load.total[broker]) - held);
        }
        return (long) Math.max(surplus, lacking);
    }
}

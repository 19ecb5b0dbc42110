// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which topics may stay uneven. Kafka puts a topic on consecutive brokers, so a broker may be off its share by the followers of
 * one partition. These differences cancel out between topics, and removing them copies up to half of a cluster. So a broker may keep
 * such a difference, but gets no new one.
 *
 * <p>There are two exceptions. A topic that is more uneven than Kafka would place it today probably predates some brokers, and
 * such differences add up on the old ones. And topics of small partitions are cheap to spread, and may be busy with a short retention.
 */
final class TopicTolerance {
    /** So few of a broker's replicas hardly matter for its load. */
    private static final double NEGLIGIBLE = 0.05;
    /** A broker below this part of its share is taken to be new. */
    private static final double FILLING = 0.7;
    /** The part of all stored bytes that may be copied to spread topics of small partitions. */
    private static final double CHEAP = 0.005;
    /** Topics with under 1 MiB a partition are probably idle, and worth only this many moves. */
    private static final int FEW_MOVES = 100;

    private final ReplicaSlots slots;
    private final PlacementTask task;
    private final int slack;
    private final boolean[] isFilling;
    private final boolean fillsNewBrokers;
    private final int[] had;
    /** The topics that get no tolerance. */
    private final BitSet exact = new BitSet();

    /** {@code fraction} is each broker's part of any topic. */
    TopicTolerance(ReplicaSlots slots, double[] fraction) {
        this.slots = slots;
        this.task = slots.task;
        this.had = new int[fraction.length];
        this.isFilling = new boolean[fraction.length];
        for (int broker = 0; broker < had.length; broker++) {
            isFilling[broker] = slots.count(broker) < FILLING * fraction[broker] * slots.slotCount();
        }
        boolean tolerates = task.request.movement() != MovementPolicy.FORCED_ONLY
                && !(task.request.goal() instanceof ReassignmentGoal.MoveTopics);
        this.slack = tolerates ? (int) (NEGLIGIBLE * slots.slotCount() / had.length) : 0;
        this.fillsNewBrokers = task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && IntStream.range(0, had.length).anyMatch(broker -> task.receives[broker] && isFilling[broker]);
        if (slack > 0 && task.copies() && !fillsNewBrokers) {
            chooseExact(fraction);
        }
    }

    private void chooseExact(double[] fraction) {
        int[] racks = new int[task.rackCount];
        for (int broker = 0; broker < fraction.length; broker++) {
            racks[task.rackOf[broker]] += fraction[broker] > 0 ? 1 : 0;
        }
        var rackSizes = Arrays.stream(racks).filter(size -> size > 0).summaryStatistics();
        List<ReplicaMap.Topic> topics = task.cluster.topics();
        TopicCounts counts = new TopicCounts(fraction);
        int[] sizeClass = new int[topics.size()];
        double[] cost = new double[Long.SIZE];
        BitSet eligible = new BitSet();
        double stored = 0;
        for (int index = 0; index < topics.size(); index++) {
            ReplicaMap.Topic topic = topics.get(index);
            int partitions = Math.max(1, topic.partitionCount());
            int factor = counts.openReplicas(slots, topic) / partitions;
            int striped = stripedMoves(partitions, factor, (int) Math.max(1, rackSizes.getSum()));
            // With few or unequal racks, Kafka's own placement is more uneven than stripes.
            boolean isRegular = rackSizes.getCount() == 1
                    || (rackSizes.getCount() >= factor && rackSizes.getMin() == rackSizes.getMax());
            exact.set(index, counts.movesToSpread() > striped && (isRegular || counts.skipsABroker()));
            // In a large cluster, spreading the narrow topics takes many moves and evens little load.
            eligible.set(index, counts.isWide() || task.cluster.partitionCount() <= Search.MOST_FOR_ANNEALING);
            long bytes = 0;
            for (int i = 0; i < topic.partitionCount(); i++) {
                bytes += slots.size(topic.firstPartition() + i);
            }
            stored += (double) bytes * factor;
            sizeClass[index] = Long.SIZE - Long.numberOfLeadingZeros((bytes / partitions) >> 20);
            // The cost must not depend on the placement, or each plan would spend the budget on further topics.
            cost[sizeClass[index]] += striped * (sizeClass[index] == 0 ? 1 : (double) bytes / partitions);
        }
        for (int i = 2; i < cost.length; i++) {
            cost[i] += cost[i - 1];
        }
        for (int index = 0; index < topics.size(); index++) {
            if (eligible.get(index) && cost[sizeClass[index]] <= (sizeClass[index] == 0 ? FEW_MOVES : CHEAP * stored)) {
                exact.set(index);
            }
        }
    }

    /** The moves that spread a topic whose partition i is on brokers i, i + 1 and so on. Only the last, incomplete round is uneven. */
    private static int stripedMoves(int partitions, int factor, int brokers) {
        int rest = partitions % brokers;
        int floor = rest * factor / brokers;
        int ceiling = (rest * factor + brokers - 1) / brokers;
        int used = Math.min(brokers, rest + factor);
        int surplus = 0;
        int lacking = (brokers - used) * floor;
        for (int broker = 0; broker < used; broker++) {
            int count = 0;
            for (int position = 0; position < factor; position++) {
                count += Math.floorMod(broker - position, brokers) < rest ? 1 : 0;
            }
            surplus += Math.max(0, count - ceiling);
            lacking += Math.max(0, floor - count);
        }
        return Math.max(surplus, lacking);
    }

    /** Widens the bands of a topic of {@code size} replicas towards what each broker had, if the topic may stay uneven. */
    void widen(TopicCounts counts, ReplicaMap.Topic topic, int size) {
        // New brokers should take a wide topic's replicas from where there are most.
        if (slack == 0
                || size == 0
                || exact.get(task.cluster.topicOf(topic.firstPartition()))
                || (fillsNewBrokers && counts.isWide())) {
            return;
        }
        int end = slots.first(topic.firstPartition() + topic.partitionCount());
        for (int slot = slots.first(topic.firstPartition()); slot < end; slot++) {
            if (slots.origin(slot) != ReplicaSlots.NONE) {
                had[slots.origin(slot)]++;
                counts.add(slots.origin(slot), 0);
            }
        }
        int most = Math.min(slack, size / topic.partitionCount() - 1);
        for (int i = 0; i < counts.brokers(); i++) {
            int broker = counts.broker(i);
            counts.widen(broker, had[broker], isFilling[broker] ? 0 : most);
            had[broker] = 0;
        }
    }
}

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
 * Decides which topics may stay uneven, and widens their bands. {@link Layout} applies it whenever it counts a topic's replicas.
 *
 * <p>Kafka places a topic in stripes on consecutive brokers, so a broker may be off its share by the followers of one partition. These
 * differences cancel out between topics, and removing them copies up to half of a cluster. So a broker may keep such a difference, but gets
 * no new one: its band is widened towards the count that it had before the plan, by at most the replication factor minus one.
 *
 * <p>There is no tolerance:
 *
 * <ul>
 *   <li>for a topic that is more uneven than Kafka would place it today. It probably predates some brokers, and such differences add up on
 *       the old ones;
 *   <li>for the topics with the smallest partitions, as far as a budget of copies allows. They are cheap to spread, and may be busy with a
 *       short retention. Above {@link Search#MAX_PARTITIONS_FOR_MANY_PASSES} partitions, this applies only to wide topics;
 *   <li>for a broker that is still being filled ({@link #FILLING_THRESHOLD});
 *   <li>for {@code MoveTopics}, and for plans that make only the forced moves;
 *   <li>in a cluster with fewer than 20 replicas per broker, where {@link #MAX_WIDENING_FRACTION} allows less than one replica.
 * </ul>
 *
 * <p>While only new brokers receive and one is still being filled, the first two cases are replaced by one: wide topics get no tolerance.
 * A topic is <em>wide</em> if it has roughly a replica for each broker, or more ({@link TopicCounts#isWide}).
 */
final class TopicTolerance {
    /** A band is widened by at most this fraction of an average broker's replicas. So few replicas hardly matter for its load. */
    private static final double MAX_WIDENING_FRACTION = 0.05;

    /** A broker with less than this fraction of its share of replicas is taken to be new, and still being filled. */
    private static final double FILLING_THRESHOLD = 0.7;

    /** The fraction of all stored bytes that may be copied to spread topics of small partitions. */
    private static final double COPY_BUDGET_FRACTION = 0.005;

    /**
     * Topics with under 1 MiB per partition are probably idle. They lose their tolerance only if all of them together need at most this
     * many moves.
     */
    private static final int MAX_MOVES_FOR_IDLE_TOPICS = 100;

    private final ReplicaSlots slots;
    private final PlacementTask task;

    /** The most replicas by which any band is widened; 0 if there is no tolerance at all. */
    private final int maxWidening;

    /** By broker index: whether the broker is below {@link #FILLING_THRESHOLD} at the start of the search. */
    private final boolean[] isFilling;

    /** Whether only new brokers receive, and at least one of them is still being filled. */
    private final boolean fillsNewBrokers;

    /** By broker index: the replicas of the current topic before the plan. All are 0 between calls of {@link #widenBands}. */
    private final int[] originalCounts;

    /** By topic index: whether the topic is too uneven, or too cheap to spread, for a tolerance. Empty if {@link #fillsNewBrokers}. */
    private final BitSet exactTopics = new BitSet();

    /**
     * Classifies the brokers and topics by the placement that the slots hold at the start of the search.
     *
     * @param fraction by broker index, the fraction of any topic that the broker should hold
     */
    TopicTolerance(ReplicaSlots slots, double[] fraction) {
        this.slots = slots;
        this.task = slots.task;
        this.originalCounts = new int[fraction.length];
        this.isFilling = new boolean[fraction.length];
        for (int broker = 0; broker < originalCounts.length; broker++) {
            isFilling[broker] = slots.replicaCount(broker) < FILLING_THRESHOLD * fraction[broker] * slots.slotCount();
        }
        boolean tolerates = task.request.movement() != MovementPolicy.FORCED_ONLY
                && !(task.request.goal() instanceof ReassignmentGoal.MoveTopics);
        this.maxWidening = tolerates ? (int) (MAX_WIDENING_FRACTION * slots.slotCount() / originalCounts.length) : 0;
        this.fillsNewBrokers = task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && IntStream.range(0, originalCounts.length)
                        .anyMatch(broker -> task.receives[broker] && isFilling[broker]);
        if (maxWidening > 0 && task.mayCopyReplicas() && !fillsNewBrokers) {
            markExactTopics(fraction);
        }
    }

    /**
     * Marks the topics that are more uneven than Kafka's stripes, and then those that are cheap to spread. For the latter, topics are
     * grouped by partition size in powers of two (these classes are not those of {@link SizeClasses}). Whole classes are taken, from the
     * smallest up, while their estimated copies together fit {@link #COPY_BUDGET_FRACTION}. The class below 1 MiB is judged on its own, by
     * {@link #MAX_MOVES_FOR_IDLE_TOPICS}.
     */
    private void markExactTopics(double[] fraction) {
        int[] brokersPerRack = new int[task.rackCount];
        for (int broker = 0; broker < fraction.length; broker++) {
            brokersPerRack[task.rackOf[broker]] += fraction[broker] > 0 ? 1 : 0;
        }
        var rackSizes = Arrays.stream(brokersPerRack).filter(size -> size > 0).summaryStatistics();
        List<ReplicaMap.Topic> topics = task.cluster.topics();
        TopicCounts counts = new TopicCounts(fraction);
        int[] sizeClass = new int[topics.size()];
        // By size class: the estimated cost of spreading its topics, in moves for class 0 and in bytes for the others.
        double[] costByClass = new double[Long.SIZE];
        BitSet worthSpreadingIfCheap = new BitSet();
        double storedBytes = 0;
        for (int index = 0; index < topics.size(); index++) {
            ReplicaMap.Topic topic = topics.get(index);
            int partitions = Math.max(1, topic.partitionCount());
            int factor = counts.countReplicasOf(slots, topic) / partitions;
            int movesIfStriped = movesToSpreadStripes(partitions, factor, (int) Math.max(1, rackSizes.getSum()));
            // A topic is too uneven if it needs more moves than stripes would. Kafka places stripes if there is one
            // rack, or if the racks are equally large and at least as many as a partition's replicas. Otherwise its own
            // placement is more uneven than stripes, so the topic must also leave out a broker to count as too uneven.
            boolean kafkaPlacesStripes = rackSizes.getCount() == 1
                    || (rackSizes.getCount() >= factor && rackSizes.getMin() == rackSizes.getMax());
            exactTopics.set(
                    index, counts.movesToSpread() > movesIfStriped && (kafkaPlacesStripes || counts.skipsABroker()));
            // In a large cluster, spreading the topics that are not wide takes many moves and evens out little load.
            worthSpreadingIfCheap.set(
                    index, counts.isWide() || task.cluster.partitionCount() <= Search.MAX_PARTITIONS_FOR_MANY_PASSES);
            long bytes = 0;
            for (int i = 0; i < topic.partitionCount(); i++) {
                bytes += slots.size(topic.firstPartition() + i);
            }
            storedBytes += (double) bytes * factor;
            // Class 0 is below 1 MiB per partition, class 1 below 2 MiB, class 2 below 4 MiB, and so on.
            sizeClass[index] = Long.SIZE - Long.numberOfLeadingZeros((bytes / partitions) >> 20);
            // Estimate the moves from stripes, not from the current placement. Otherwise the topics that one plan has
            // spread would be free in the next, which would spend the budget on further topics.
            costByClass[sizeClass[index]] += movesIfStriped * (sizeClass[index] == 0 ? 1 : (double) bytes / partitions);
        }
        // Make the costs cumulative. Class 0 has its own unit and its own budget, so it is left out.
        for (int i = 2; i < costByClass.length; i++) {
            costByClass[i] += costByClass[i - 1];
        }
        for (int index = 0; index < topics.size(); index++) {
            if (worthSpreadingIfCheap.get(index)
                    && costByClass[sizeClass[index]]
                            <= (sizeClass[index] == 0
                                    ? MAX_MOVES_FOR_IDLE_TOPICS
                                    : COPY_BUDGET_FRACTION * storedBytes)) {
                exactTopics.set(index);
            }
        }
    }

    /**
     * Returns the moves that spread a topic whose partition i is on brokers i, i + 1 and so on. Each full round of one partition per broker
     * is even, so only the partitions of the last, incomplete round are counted.
     */
    private static int movesToSpreadStripes(int partitions, int factor, int brokers) {
        int lastRoundPartitions = partitions % brokers;
        int floor = lastRoundPartitions * factor / brokers;
        int ceiling = (lastRoundPartitions * factor + brokers - 1) / brokers;
        int usedBrokers = Math.min(brokers, lastRoundPartitions + factor);
        int surplus = 0;
        int deficit = (brokers - usedBrokers) * floor;
        for (int broker = 0; broker < usedBrokers; broker++) {
            int count = 0;
            for (int position = 0; position < factor; position++) {
                count += Math.floorMod(broker - position, brokers) < lastRoundPartitions ? 1 : 0;
            }
            surplus += Math.max(0, count - ceiling);
            deficit += Math.max(0, floor - count);
        }
        return Math.max(surplus, deficit);
    }

    /**
     * Widens the bands of a topic towards what each broker had before the plan, if the topic may stay uneven.
     *
     * @param counts the counts of this topic, with bands that have not been widened yet
     * @param replicaCount the number of replicas that the topic should have, over all its partitions
     */
    void widenBands(TopicCounts counts, ReplicaMap.Topic topic, int replicaCount) {
        // The last case: while new brokers are filled, a wide topic keeps its exact bands, so that the new brokers take
        // replicas from the old brokers that have the most of that topic.
        if (maxWidening == 0
                || replicaCount == 0
                || exactTopics.get(task.cluster.topicOf(topic.firstPartition()))
                || (fillsNewBrokers && counts.isWide())) {
            return;
        }
        int end = slots.firstSlot(topic.firstPartition() + topic.partitionCount());
        for (int slot = slots.firstSlot(topic.firstPartition()); slot < end; slot++) {
            if (slots.originalBroker(slot) != ReplicaSlots.NONE) {
                originalCounts[slots.originalBroker(slot)]++;
                // Adding 0 lists the broker, so that the loop below visits it even if it has no replica left.
                counts.add(slots.originalBroker(slot), 0);
            }
        }
        // The quotient is the replication factor, so the second limit is the followers of one partition.
        int maxTopicWidening = Math.min(maxWidening, replicaCount / topic.partitionCount() - 1);
        for (int i = 0; i < counts.listedBrokerCount(); i++) {
            int broker = counts.listedBroker(i);
            counts.widenBand(broker, originalCounts[broker], isFilling[broker] ? 0 : maxTopicWidening);
            originalCounts[broker] = 0;
        }
    }
}

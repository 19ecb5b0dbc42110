// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;

/**
 * One pass of the local search over the partitions, topic by topic. The {@link Search} sets the price and the multipliers, and then calls
 * {@link #improvePartitions} for each pass.
 *
 * <p>For each partition, the sweep makes the one change that lowers the cost most, if any does. A change is either another leader among the
 * replicas, or the move of one replica to another broker, together with the best leader after that move. The receivers that it tries are
 * the partition's original brokers and the {@link Candidates}. Only in the replica phase of {@link PacedSearch} may a visit make several
 * changes, at most one for each replica.
 *
 * <p>Changes are compared by marginal costs:
 *
 * <ul>
 *   <li>A replica on a broker costs what it adds to the replica loads, to its size class and to its topic's penalty. It also costs the
 *       price of the copy, unless the broker had the replica before the plan. The price is thus refunded when a replica returns, so a move
 *       that is no longer needed is undone.
 *   <li>A leader costs what it adds to the leader loads and to its topic's penalty, and a small price unless it is the original leader.
 * </ul>
 *
 * <p>Changing nothing costs what the current leader costs. A move costs the new replica, minus the old replica, plus the cheapest leader.
 */
final class Sweep {
    /**
     * A size that is added to every copy, so that an empty replica has a price too. It is on the scale of {@link Objective#scalePerByte}.
     */
    static final double COPY_OVERHEAD = 0.02;

    /**
     * Up to this many replicas or leaders of a topic per broker, the topic's penalty has its full weight. See {@link #effectiveMultiplier}.
     */
    private static final double FULL_WEIGHT_SHARE = 4;

    /** The cost of a leader other than the original one. {@link #copyPrice} does not multiply it. */
    private static final double LEADER_CHANGE_COST = 0.002;

    /** The cost of a choice that is not allowed, and the {@link #copyPrice} that forbids all copies. */
    static final double FORBIDDEN = Double.POSITIVE_INFINITY;

    /**
     * The cost of copying as many bytes as an average partition has in all its replicas; {@link #FORBIDDEN} for a pass that changes only
     * leaders.
     */
    double copyPrice;

    /** Multiplies the cost of a topic whose replicas are not spread: from 1 up to {@link Search#STRICT_SPREAD_MULTIPLIER}. */
    double replicaSpreadMultiplier;

    /** Multiplies the cost of a topic whose leaders are not spread: from 1 up to {@link Search#STRICT_SPREAD_MULTIPLIER}. */
    double leaderSpreadMultiplier;

    /**
     * Takes the place of {@link #replicaSpreadMultiplier} for a surplus that may stay (see {@link Layout#mustShedSurplus}), if that makes
     * it cheaper.
     */
    double allowedSurplusMultiplier;

    /**
     * Whether this pass balances leaders. If not, it prefers the original leader. Only the replica phase of {@link PacedSearch} clears it.
     */
    boolean balancesLeaders = true;

    private final Layout layout;
    private final ReplicaSlots slots;
    private final Objective objective;
    private final MoveRules rules;
    private final Candidates candidates;

    /** Whether the goal lets the search choose leaders. If not, all leaders cost 0. */
    private final boolean choosesLeaders;

    /**
     * By position in the current partition: the marginal cost of that replica, which is what moving it away saves. Negative infinity for an
     * empty slot, so that no move from it is chosen.
     */
    private final double[] replicaCosts;

    /** By position in the current partition: the marginal cost of leading there. The position after the last stands for "no leader". */
    private final double[] leaderCosts;

    /** By position in the current partition: the position of the cheapest leader among the other replicas. */
    private final int[] bestOtherLeader;

    /** The index of the partition that is being visited. */
    private int partition;

    /** The price of copying one replica of the current partition. */
    private double copyCost;

    /** The average size of the current topic's partitions, in bytes. */
    private double averageSize;

    private boolean isHotTopic;

    /**
     * The cost of one unit of the current topic's replica penalty, as {@link #updateSpreadWeights} has set it for the current partition.
     */
    private double replicaWeight;

    /** The same for a surplus that may stay. */
    private double allowedSurplusWeight;

    /** The same for the topic's leader penalty. */
    private double leaderWeight;

    /**
     * A lower bound on what any move of the current partition costs apart from the new replica: the cheapest leader, minus the saving on
     * the old replica. It may be negative.
     */
    private double minRemainingCost;

    /** The cost of the best choice so far for the current partition, which may be negative. The next three fields describe that choice. */
    private double bestCost;

    /** The slot whose replica moves to {@link #bestReceiver}; {@link ReplicaSlots#NONE} if no replica moves. */
    private int bestSlot;

    private int bestReceiver;
    private int bestLeader;

    Sweep(Layout layout, Objective objective, MoveRules rules) {
        this.layout = layout;
        this.slots = layout.slots;
        this.objective = objective;
        this.rules = rules;
        this.candidates = new Candidates(layout, objective);
        this.choosesLeaders = !layout.task.keepsReplicaOrder();
        this.replicaCosts = new double[layout.task.brokerCount() + 1];
        this.leaderCosts = new double[replicaCosts.length];
        this.bestOtherLeader = new int[replicaCosts.length];
    }

    /**
     * Visits the partitions from position {@code from} of {@code order} up to, but not including, position {@code to}. Returns how many of
     * them changed. The order must keep the partitions of a topic together, because only one topic is counted at a time.
     */
    int improvePartitions(int[] order, int from, int to) {
        ReplicaMap cluster = layout.task.cluster;
        int changes = 0;
        int topic = -1;
        candidates.surveyLoads();
        for (int i = from; i < to; i++) {
            int nextPartition = order[i];
            partition = nextPartition;
            if (cluster.topicOf(nextPartition) != topic) {
                topic = cluster.topicOf(nextPartition);
                startTopic(cluster.topics().get(topic), layout.hotTopics.get(topic));
            }
            updateSpreadWeights();
            boolean improved = applyBestChange();
            changes += improved ? 1 : 0;
            // Only the replica phase of PacedSearch does not balance leaders. It visits most partitions only once, so
            // each of their replicas needs a chance to move in that visit.
            for (int attempts = 1;
                    improved && !balancesLeaders && attempts < layout.task.targetFactor[nextPartition];
                    attempts++) {
                improved = applyBestChange();
            }
        }
        return changes;
    }

    /** Counts the topic whose partitions come next. A pass that changes only leaders needs no replica counts. */
    private void startTopic(ReplicaMap.Topic topic, boolean isHotTopic) {
        layout.countTopicLeaders(topic);
        if (copyPrice < FORBIDDEN) {
            layout.countTopicReplicas(topic);
            candidates.surveyTopic();
        }
        double bytes = 0;
        for (int i = 0; i < topic.partitionCount(); i++) {
            bytes += slots.size(topic.firstPartition() + i);
        }
        averageSize = bytes / topic.partitionCount();
        this.isHotTopic = isHotTopic;
    }

    /**
     * Sets the weights of the topic's penalties for the current partition. Before the multipliers, a weight is 0.3 plus half the size, on
     * the scale of {@link Objective#scalePerByte}. It grows with size, as the price of a copy does, so that large and small partitions move
     * in the same passes. Once a spread multiplier is above 1, all partitions of a topic use the topic's average size, or two of them could
     * undo each other's moves forever. The average is also used with rates.
     */
    private void updateSpreadWeights() {
        double size = replicaSpreadMultiplier > 1 || leaderSpreadMultiplier > 1 || !objective.trafficLoads.isEmpty()
                ? averageSize
                : slots.size(partition);
        double weight = objective.spreadsTopics ? 0.3 + 0.5 * objective.scalePerByte * size : 0;
        replicaWeight = weight * effectiveMultiplier(replicaSpreadMultiplier, layout.topicReplicas);
        allowedSurplusWeight = Math.min(replicaWeight, weight * allowedSurplusMultiplier);
        leaderWeight = weight * effectiveMultiplier(leaderSpreadMultiplier, layout.topicLeaders);
    }

    /**
     * Returns the multiplier that applies to the current topic. Until spreading is strict, it is reduced in proportion if the largest share
     * of the topic exceeds {@link #FULL_WEIGHT_SHARE}, which leaves room to exchange large partitions for small ones. A hot topic (see
     * {@link Layout#hotTopics}) always starts from the multiplier 1, so its spreading never becomes strict.
     */
    private double effectiveMultiplier(double multiplier, TopicCounts counts) {
        if (multiplier >= Search.STRICT_SPREAD_MULTIPLIER && !isHotTopic) {
            return multiplier;
        }
        return (isHotTopic ? 1 : multiplier) / Math.max(1, counts.largestShare() / FULL_WEIGHT_SHARE);
    }

    /** Finds the best change of the current partition and makes it. Returns false if no change lowers the cost. */
    private boolean applyBestChange() {
        int firstSlot = slots.firstSlot(partition);
        int slotCount = slots.endSlot(partition) - firstSlot;
        int leader = layout.leader[partition];
        bestCost = FORBIDDEN;
        bestSlot = ReplicaSlots.NONE;
        bestLeader = leader;
        double currentLeaderCost = 0;
        for (int i = 0; i < slotCount; i++) {
            int broker = slots.currentBroker(firstSlot + i);
            leaderCosts[i] = broker == ReplicaSlots.NONE ? FORBIDDEN : leaderCost(broker);
            currentLeaderCost = broker == leader ? leaderCosts[i] : currentLeaderCost;
        }
        // Every change must beat keeping the current leader. Try the other leaders first, and then the moves.
        bestCost = minusRoundingMargin(currentLeaderCost);
        for (int i = 0; i < slotCount; i++) {
            if (leaderCosts[i] < bestCost) {
                bestCost = leaderCosts[i];
                bestLeader = slots.currentBroker(firstSlot + i);
            }
        }
        if (copyPrice < FORBIDDEN) {
            findBestMove(firstSlot, slotCount);
        }
        if (bestSlot != ReplicaSlots.NONE) {
            applyBestMove();
        }
        if (bestLeader != leader) {
            layout.topicLeaders.add(leader, -1);
            layout.topicLeaders.add(bestLeader, 1);
            objective.changeLeader(partition, bestLeader);
        }
        return bestSlot != ReplicaSlots.NONE || bestLeader != leader;
    }

    /** Lowers a cost by a margin for rounding errors, so that two equally good placements do not replace each other forever. */
    private static double minusRoundingMargin(double cost) {
        return cost == FORBIDDEN ? cost : cost - 1e-7 - 1e-12 * Math.abs(cost);
    }

    /** Searches for a move of the current partition that beats the best choice so far, and records it without making it. */
    private void findBestMove(int firstSlot, int slotCount) {
        copyCost = copyPrice * (slots.size(partition) * objective.scalePerByte + COPY_OVERHEAD);
        // Lower bounds on the cost of a replica, and of a leader, on any receiver, as of the last survey.
        double minReplicaCost = copyCost + replicaWeight * candidates.minTopicReplicaCost;
        for (Load load : objective.replicaLoads) {
            minReplicaCost += load.minCostToReceive(partition);
        }
        double minLeaderCost = choosesLeaders && balancesLeaders ? minLeaderCostOnReceiver() : 0;
        // For each replica: what moving it saves, and which of the others would then lead.
        minRemainingCost = FORBIDDEN;
        for (int i = 0; i < slotCount; i++) {
            int broker = slots.currentBroker(firstSlot + i);
            replicaCosts[i] = broker == ReplicaSlots.NONE
                    ? -FORBIDDEN
                    : minusRoundingMargin(replicaCost(broker, true, broker == slots.originalBroker(firstSlot + i)));
            bestOtherLeader[i] = bestLeaderExcept(i, slotCount);
            minRemainingCost = Math.min(
                    minRemainingCost, Math.min(minLeaderCost, leaderCosts[bestOtherLeader[i]]) - replicaCosts[i]);
        }
        for (int i = 0; i < slotCount; i++) {
            // Try to undo a move or a drop. The slot's original broker takes its replica back without a copy, if it has
            // lost the replica in this plan and is allowed to keep replicas.
            int origin = slots.originalBroker(firstSlot + i);
            if (origin != ReplicaSlots.NONE
                    && origin != slots.currentBroker(firstSlot + i)
                    && layout.task.keeps[origin]) {
                considerReceiver(origin, true, firstSlot, slotCount);
            }
        }
        // Try new receivers. If the lower bounds show that none can beat the best choice, the loop starts at 0 and
        // tries none.
        for (int i = minReplicaCost + minRemainingCost < bestCost ? candidates.selectNext() : 0; i > 0; i--) {
            int broker = candidates.selectedBroker(i - 1);
            considerReceiver(broker, false, firstSlot, slotCount);
        }
    }

    /** A lower bound on the cost of any new receiver as the leader of the current partition, as of the candidates' last survey. */
    private double minLeaderCostOnReceiver() {
        double least = LEADER_CHANGE_COST + leaderWeight * candidates.minTopicLeaderCost;
        for (Load load : objective.leaderLoads) {
            least += load.minCostToReceive(partition);
        }
        return least;
    }

    /** Returns the position of the cheapest leader other than {@code position}, or {@code slotCount} if no other replica may lead. */
    private int bestLeaderExcept(int position, int slotCount) {
        int best = slotCount;
        leaderCosts[slotCount] = FORBIDDEN;
        for (int i = 0; i < slotCount; i++) {
            best = i != position && leaderCosts[i] < leaderCosts[best] ? i : best;
        }
        return best;
    }

    /**
     * Tries a broker in place of each replica of the current partition, and records the move if it is allowed and the best so far.
     *
     * @param heldOriginally whether the broker had a replica of the partition before the plan
     */
    private void considerReceiver(int broker, boolean heldOriginally, int firstSlot, int slotCount) {
        double costAsReplica = replicaCost(broker, false, heldOriginally);
        // Skip a new candidate in three cases: it loses even with the cheapest possible leader, as most do; it holds
        // the partition already; or it is an original broker, which findBestMove handles without the price of a copy.
        if (!heldOriginally
                && (costAsReplica + minRemainingCost >= bestCost
                        || slots.holds(partition, broker)
                        || slots.originalSlot(partition, broker) != ReplicaSlots.NONE)) {
            return;
        }
        double costAsLeader = leaderCost(broker);
        for (int i = 0; i < slotCount; i++) {
            double otherLeaderCost = leaderCosts[bestOtherLeader[i]];
            double cost = costAsReplica - replicaCosts[i] + Math.min(costAsLeader, otherLeaderCost);
            if (cost < bestCost && rules.allowsMove(partition, firstSlot + i, broker)) {
                bestCost = cost;
                bestSlot = firstSlot + i;
                bestReceiver = broker;
                bestLeader =
                        costAsLeader < otherLeaderCost ? broker : slots.currentBroker(firstSlot + bestOtherLeader[i]);
            }
        }
    }

    /**
     * The marginal cost of a replica of the current partition on a broker.
     *
     * @param alreadyCounted whether the broker holds the replica at this point of the search
     * @param heldOriginally whether the broker held it before the plan, so that it needs no copy
     */
    private double replicaCost(int broker, boolean alreadyCounted, boolean heldOriginally) {
        int topicPenaltyChange = layout.topicReplicas.marginalCost(broker, alreadyCounted);
        // A positive change means that the replica is above the broker's band. Such a surplus has its own weight if it
        // may stay.
        double cost = (heldOriginally ? 0 : copyCost)
                + objective.sizeClasses.marginalCost(partition, broker, alreadyCounted)
                + topicPenaltyChange
                        * (topicPenaltyChange > 0 && !layout.mustShedSurplus(broker)
                                ? allowedSurplusWeight
                                : replicaWeight);
        for (Load load : objective.replicaLoads) {
            cost += load.marginalCost(broker, load.amount(partition), alreadyCounted);
        }
        return cost;
    }

    /** The marginal cost of a broker as the leader of the current partition; {@link #FORBIDDEN} if it may not lead the partition. */
    private double leaderCost(int broker) {
        if (!choosesLeaders) {
            return 0;
        }
        if (!layout.mayLead(partition, broker)) {
            return FORBIDDEN;
        }
        // Balance plays no part if this pass ignores leaders, or if the partition stays with a leader that the request
        // excludes. The original leader is then the cheapest.
        if (!balancesLeaders || layout.keepsExcludedLeader(partition)) {
            return broker == layout.originalLeader(partition) ? 0 : LEADER_CHANGE_COST;
        }
        boolean leads = layout.leader[partition] == broker;
        double cost = (broker == layout.originalLeader(partition) ? 0 : LEADER_CHANGE_COST)
                + leaderWeight * layout.topicLeaders.marginalCost(broker, leads);
        for (Load load : objective.leaderLoads) {
            cost += load.marginalCost(broker, load.amount(partition), leads);
        }
        return cost;
    }

    /** Makes the recorded move, and updates the topic's replica counts, the replica loads and the candidates. */
    private void applyBestMove() {
        int from = slots.currentBroker(bestSlot);
        rules.moveReplica(partition, bestSlot, bestReceiver);
        layout.topicReplicas.add(from, -1);
        layout.topicReplicas.add(bestReceiver, 1);
        objective.recordReplicaMove(partition, from, bestReceiver);
        candidates.recordMove();
    }
}

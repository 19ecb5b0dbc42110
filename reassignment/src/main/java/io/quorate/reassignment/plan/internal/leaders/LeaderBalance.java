// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * Makes each broker the preferred leader of its share of the partitions, and changes the preferred leader of as few partitions as possible.
 * It only reorders replicas, so a partition can be led only by a broker that holds it. {@link LeaderGoals} calls it at most once per plan.
 *
 * <p>A <em>handover</em> makes another replica of a partition its preferred leader. A broker's <em>weight</em> is its capacity, or 0 if it
 * may not lead. Bands and pools are like those for replicas, but count leaderships, and are computed separately.
 *
 * <ol>
 *   <li>Give each broker a band: from the floor to the ceiling of its share of the leaderships, by weight ({@link LeaderBands}).
 *   <li>Hand leaderships over until all brokers are within their bands, as a minimum-cost flow ({@link LeaderFlow}). If a broker with too
 *       many leads no partition that a broker with too few holds, a path of several handovers leads through other brokers.
 *   <li>The bands may be out of reach, for example if a broker holds too few replicas, or leads too many frozen partitions. Then split off
 *       the brokers where the surplus is stuck as a pool of their own, give each pool bands for the leaderships that it has, and hand over
 *       within the pools. Repeat that until the bands are reached.
 *   <li>Step 3 only serves to find bands that can be reached, and ignores the cost. So discard its handovers, and run step 2 from the
 *       original order with those bands.
 * </ol>
 *
 * <p>No order of the replicas is more even than the result, and none that is as even changes fewer partitions, unless step 3 gives up after
 * {@link #MAX_SPLIT_ROUNDS} rounds. The result is deterministic. Memory grows with the number of slots and with the square of the number of
 * brokers. The searches visit pairs of brokers, not partitions.
 *
 * <h2>Examples</h2>
 *
 * <p>Three equal brokers share three partitions, so each should lead exactly one. The first replica is the preferred leader.
 *
 * <pre>{@code
 * partition   before   after
 * p0          0, 1     1, 0     handover from broker 0 to broker 1
 * p1          0, 1     0, 1
 * p2          1, 2     2, 1     handover from broker 1 to broker 2
 * }</pre>
 *
 * <p>Broker 0 leads one too many, and broker 2 one too few, but broker 2 holds neither p0 nor p1. The flow takes the path {@code 0 -> 1 ->
 * 2} at a cost of two changes. Broker 1 gains p0 and gives up p2, so its count stays the same.
 *
 * <p>With five partitions on brokers (0, 1) and one on (0, 2), each broker should lead two, but broker 2 holds only one replica. Step 2
 * ends with counts of 3, 2 and 1, and the surplus is stuck on brokers 0 and 1. Step 3 makes them a pool with five leaderships and bands of
 * 2 to 3, and leaves broker 2 a band of exactly 1. Step 4 reaches these bands with three changes. {@code LeaderBalanceExamplesTest} runs
 * both examples.
 */
final class LeaderBalance {
    /** How often pools are split at most. One round splits every pool that has stuck brokers. What is uneven after the last stays so. */
    private static final int MAX_SPLIT_ROUNDS = 64;

    /** The largest step, in partition indexes, with which {@link #movableInStrides} goes through the partitions. */
    private static final int MAX_STRIDE = 8;

    private LeaderBalance() {}

    /**
     * Balances the leaderships among the brokers that may lead. Leaves a partition alone if its preferred leader may not lead, because that
     * broker may come back.
     *
     * @param order the replicas, which this method reorders
     * @param mayLead by broker index: whether the broker may be a preferred leader
     * @param capacity by broker index: the capacity, to which the shares are proportional
     * @param frozen the partitions whose order must not change; their leaderships count as load
     * @return the number of partitions that were reordered
     */
    static int balance(ReplicaOrder order, boolean[] mayLead, double[] capacity, BitSet frozen) {
        int[] movable = movableInStrides(
                order.partitionCount(), partition -> !frozen.get(partition) && mayLead[order.leader(partition)]);
        return spreadLeaders(order, movable, leaderWeights(mayLead, capacity));
    }

    /**
     * Reorders only the partitions whose preferred leader may not lead, and spreads their leaderships so that the other brokers end up as
     * even as possible. A partition stays as it is if none of its other replicas may lead.
     *
     * @param order the replicas, which this method reorders
     * @param mayLead by broker index: whether the broker may be a preferred leader
     * @param capacity by broker index: the capacity, to which the shares are proportional
     * @param frozen the partitions whose order must not change; their leaderships count as load
     * @return the number of partitions that were reordered
     */
    static int evacuate(ReplicaOrder order, boolean[] mayLead, double[] capacity, BitSet frozen) {
        int[] movable = movableInStrides(
                order.partitionCount(), partition -> !frozen.get(partition) && !mayLead[order.leader(partition)]);
        return spreadLeaders(order, movable, leaderWeights(mayLead, capacity));
    }

    private static double[] leaderWeights(boolean[] mayLead, double[] capacity) {
        double[] weight = new double[capacity.length];
        Arrays.setAll(weight, broker -> mayLead[broker] ? capacity[broker] : 0);
        return weight;
    }

    /**
     * Lists the movable partitions in the order in which they should be handed over: with a stride of 8, that is 0, 8, 16, ..., then 1, 9,
     * 17, ... The partitions of a topic have consecutive indexes, so in plain order a broker's whole surplus would come from the first
     * topics.
     */
    private static int[] movableInStrides(int partitionCount, IntPredicate movable) {
        int[] order = new int[partitionCount];
        int count = 0;
        int stride = Math.max(1, Math.min(MAX_STRIDE, partitionCount / 2));
        for (int offset = 0; offset < stride; offset++) {
            for (int partition = offset; partition < partitionCount; partition += stride) {
                if (movable.test(partition)) {
                    order[count++] = partition;
                }
            }
        }
        return Arrays.copyOf(order, count);
    }

    /**
     * Runs the four steps of the class comment.
     *
     * @param order the replicas, which this method reorders
     * @param movable the partitions that may be reordered; among equally cheap handovers between two brokers, earlier partitions are
     *     preferred. The leaderships of all other partitions count as load
     * @param weight by broker index: the weight, to which the shares are proportional. A broker of weight 0 loses each movable partition
     *     that has another replica that may lead
     * @return the number of partitions whose preferred leader this call has changed
     */
    static int spreadLeaders(ReplicaOrder order, int[] movable, double[] weight) {
        int[] candidates = Arrays.stream(movable)
                .filter(partition -> hasAlternativeLeader(order, partition, weight))
                .toArray();
        int[] initialCounts = countLeaders(order, candidates, weight);
        LeaderBands bands = new LeaderBands(weight, initialCounts);
        HandoverMatrix handovers = new HandoverMatrix(order, candidates, weight);
        LeaderFlow flow = new LeaderFlow(handovers, bands, initialCounts, LeaderFlow.PathRule.FEWEST_CHANGES);
        if (!flow.tryReachBands()) {
            // Step 3: the bands are out of reach. Each round continues from the handovers of the one before.
            boolean allWithinBands = false;
            for (int round = 0; round < MAX_SPLIT_ROUNDS && !allWithinBands; round++) {
                int[] currentCounts = leaderCountsAfter(flow, initialCounts.length);
                bands.splitPools(flow::isStuck, currentCounts);
                flow = new LeaderFlow(handovers, bands, currentCounts, LeaderFlow.PathRule.WITHIN_POOLS);
                allWithinBands = flow.tryReachBands();
            }
            // Step 4: start again. The order is still the original one, because handovers change only the matrix.
            handovers = new HandoverMatrix(order, candidates, weight);
            new LeaderFlow(handovers, bands, initialCounts, LeaderFlow.PathRule.FEWEST_CHANGES).tryReachBands();
        }
        return handovers.applyToReplicaOrder();
    }

    private static boolean hasAlternativeLeader(ReplicaOrder order, int partition, double[] weight) {
        for (int slot = order.firstSlot[partition] + 1; slot < order.firstSlot[partition + 1]; slot++) {
            if (weight[order.brokerAt[slot]] > 0 && order.mayLead(partition, order.brokerAt[slot])) {
                return true;
            }
        }
        return false;
    }

    /**
     * Counts, by broker index, the leaderships that are to be shared out. For a broker of weight 0, only the candidates count: its other
     * leaderships cannot leave it, and must not raise the shares of the other brokers.
     */
    private static int[] countLeaders(ReplicaOrder order, int[] candidates, double[] weight) {
        int[] leaderCounts = new int[weight.length];
        for (int partition = 0; partition < order.partitionCount(); partition++) {
            int leader = order.leader(partition);
            if (weight[leader] > 0) {
                leaderCounts[leader]++;
            }
        }
        for (int partition : candidates) {
            int leader = order.leader(partition);
            if (!(weight[leader] > 0)) {
                leaderCounts[leader]++;
            }
        }
        return leaderCounts;
    }

    private static int[] leaderCountsAfter(LeaderFlow flow, int brokerCount) {
        int[] leaderCounts = new int[brokerCount];
        Arrays.setAll(leaderCounts, flow::leaderCount);
        return leaderCounts;
    }
}

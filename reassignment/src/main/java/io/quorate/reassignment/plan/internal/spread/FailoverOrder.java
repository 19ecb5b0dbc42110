// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Chooses the second replica of each partition, its <em>successor</em>. When a broker fails, Kafka elects the next in-sync replica of the
 * list, so the successors decide whether the failed broker's load is shared or lands on one broker. {@link SpreadRun} runs this last, when
 * replicas and leaders are final. It only swaps followers within a list, so it copies nothing.
 *
 * <p>For each leader in turn, it assumes that this broker fails, and adds up the {@link Objective#outbound} load that each successor would
 * inherit. It then goes through the leader's partitions greedily. Another follower becomes the successor if its load with the partition
 * would be lower than the present successor's is, each relative to its share. Without rates, only partitions that are in the plan anyway
 * are reordered. With rates, others are reordered too if their successor would be overloaded.
 *
 * <p>For example, a plan makes broker 1 the leader of two partitions of 10 GiB, both with the list [1, 2, 3], and the other brokers lead
 * nothing. Broker 2 would inherit 20 GiB and broker 3 none. One list becomes [1, 3, 2], so that each inherits 10 GiB.
 * {@code SpreadExamplesTest} runs this example.
 */
final class FailoverOrder {
    /** A successor is overloaded if it would exceed an even split of the failed broker's load by this fraction of its share. */
    private static final double OVERLOAD_MARGIN = 0.15;

    /** A partition is added to the plan only if its load exceeds this fraction of the new successor's share. */
    private static final double MIN_PARTITION_FRACTION = 0.005;

    /** How often each leader's partitions are visited. */
    private static final int PASSES = 2;

    private final Layout layout;
    private final Load outbound;
    private final ReplicaOrder replicaLists;

    /** By broker index: the outbound load that the broker would take over if the current leader failed. */
    private final double[] inheritedLoad;

    /**
     * The load, as a multiple of the share, above which a successor is overloaded. If one of n equal brokers fails, an even split gives
     * each of the others n / (n - 1). Without rates it is {@code Double.MAX_VALUE}, so that no successor is overloaded.
     */
    private final double overloadThreshold;

    /** By partition index: whether the partition is in the plan anyway, because its leader or its replicas change. */
    private final BitSet alreadyInPlan = new BitSet();

    FailoverOrder(Layout layout, Objective objective, ReplicaOrder replicaLists) {
        this.layout = layout;
        this.outbound = objective.outbound;
        this.replicaLists = replicaLists;
        this.inheritedLoad = new double[layout.task.brokerCount()];
        long leadingBrokers =
                Arrays.stream(layout.leaderFraction).filter(part -> part > 0).count();
        this.overloadThreshold = objective.trafficLoads.isEmpty()
                ? Double.MAX_VALUE
                : (double) leadingBrokers / Math.max(1, leadingBrokers - 1) + OVERLOAD_MARGIN;
    }

    /** Reorders the followers of these partitions in place. Each leader must already be at the front of its list. */
    void reorderFollowers(int[] order) {
        // Group the partitions by leader with a counting sort, which keeps their order.
        int[] start = new int[inheritedLoad.length + 1];
        for (int partition : order) {
            start[layout.leader[partition] + 1]++;
            alreadyInPlan.set(
                    partition,
                    layout.leader[partition] != layout.originalLeader(partition)
                            || layout.hasChangedReplicas(partition));
        }
        for (int broker = 0; broker < inheritedLoad.length; broker++) {
            start[broker + 1] += start[broker];
        }
        int[] byLeader = new int[order.length];
        int[] end = start.clone();
        for (int partition : order) {
            byLeader[end[layout.leader[partition]]++] = partition;
        }
        for (int broker = 0; broker < inheritedLoad.length; broker++) {
            spreadSuccessors(Arrays.copyOfRange(byLeader, start[broker], end[broker]));
        }
    }

    /** Chooses the successors of the partitions that one broker leads. */
    private void spreadSuccessors(int[] ledPartitions) {
        Arrays.fill(inheritedLoad, 0);
        for (int partition : ledPartitions) {
            if (replicaLists.firstSlot[partition] + 1 < replicaLists.firstSlot[partition + 1]) {
                inheritedLoad[replicaLists.brokerAt[replicaLists.firstSlot[partition] + 1]] +=
                        outbound.amount(partition);
            }
        }
        for (int pass = 0; pass < PASSES; pass++) {
            for (int partition : ledPartitions) {
                // The threshold is below the maximum only with rates. Every partition is then considered.
                if (overloadThreshold < Double.MAX_VALUE || alreadyInPlan.get(partition)) {
                    chooseSuccessor(partition);
                }
            }
        }
    }

    private void chooseSuccessor(int partition) {
        int successorSlot = replicaLists.firstSlot[partition] + 1;
        double amount = outbound.amount(partition);
        for (int slot = successorSlot + 1; amount > 0 && slot < replicaLists.firstSlot[partition + 1]; slot++) {
            int successor = replicaLists.brokerAt[successorSlot];
            int follower = replicaLists.brokerAt[slot];
            double successorLoad = relativeLoadAfterFailure(successor, 0);

            boolean justifiesChange =
                    successorLoad > overloadThreshold && amount > MIN_PARTITION_FRACTION * outbound.share[follower];
            if (relativeLoadAfterFailure(follower, amount) < successorLoad
                    && (justifiesChange || alreadyInPlan.get(partition))) {
                inheritedLoad[successor] -= amount;
                inheritedLoad[follower] += amount;
                replicaLists.brokerAt[successorSlot] = follower;
                replicaLists.brokerAt[slot] = successor;
            }
        }
    }

    /**
     * A broker's outbound load after the current leader has failed, plus an extra amount, as a multiple of its share. A broker that may not
     * lead gets the highest value, so it is never preferred as a successor.
     */
    private double relativeLoadAfterFailure(int broker, double extraAmount) {
        return layout.eligibleToLead[broker]
                ? (outbound.total[broker] + inheritedLoad[broker] + extraAmount) / outbound.share[broker]
                : Double.MAX_VALUE;
    }
}

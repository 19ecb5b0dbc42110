// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Chooses the second replica of each partition. When a broker fails, Kafka elects the next in-sync replica of the list, so the second
 * replicas decide whether its load is shared or lands on one broker.
 */
final class FailoverOrder {
    /** A partition that would not change otherwise is reordered only for a successor that would be this far above its share. */
    private static final double TOO_HOT = 0.15;

    private static final double NOTICEABLE = 0.005;
    private static final int PASSES = 2;

    private final Layout layout;
    private final Load outbound;
    private final ReplicaOrder lists;
    /** What each broker would take over from the leader at hand. */
    private final double[] inherited;

    private final double limit;
    /** The partitions that are in the plan anyway. */
    private final BitSet changing = new BitSet();

    FailoverOrder(Layout layout, Objective objective, ReplicaOrder lists) {
        this.layout = layout;
        this.outbound = objective.outbound;
        this.lists = lists;
        this.inherited = new double[layout.task.brokerCount()];
        long leaders =
                Arrays.stream(layout.leaderFraction).filter(part -> part > 0).count();
        this.limit =
                objective.traffic.isEmpty() ? Double.MAX_VALUE : (double) leaders / Math.max(1, leaders - 1) + TOO_HOT;
    }

    /** Reorders the followers of these partitions. */
    void run(int[] order) {
        int[] start = new int[inherited.length + 1];
        for (int partition : order) {
            start[layout.leader[partition] + 1]++;
            changing.set(
                    partition,
                    layout.leader[partition] != layout.formerLeader(partition) || layout.isChanged(partition));
        }
        for (int broker = 0; broker < inherited.length; broker++) {
            start[broker + 1] += start[broker];
        }
        int[] byLeader = new int[order.length];
        int[] end = start.clone();
        for (int partition : order) {
            byLeader[end[layout.leader[partition]]++] = partition;
        }
        for (int broker = 0; broker < inherited.length; broker++) {
            share(Arrays.copyOfRange(byLeader, start[broker], end[broker]));
        }
    }

    private void share(int[] led) {
        Arrays.fill(inherited, 0);
        for (int partition : led) {
            if (lists.firstSlot[partition] + 1 < lists.firstSlot[partition + 1]) {
                inherited[lists.slots[lists.firstSlot[partition] + 1]] += outbound.amount(partition);
            }
        }
        for (int pass = 0; pass < PASSES; pass++) {
            for (int partition : led) {
                if (limit < Double.MAX_VALUE || changing.get(partition)) {
                    choose(partition);
                }
            }
        }
    }

    private void choose(int partition) {
        int second = lists.firstSlot[partition] + 1;
        double amount = outbound.amount(partition);
        for (int slot = second + 1; amount > 0 && slot < lists.firstSlot[partition + 1]; slot++) {
            int successor = lists.slots[second];
            int other = lists.slots[slot];
            double now = afterFailure(successor, 0);

            boolean matters = now > limit && amount > NOTICEABLE * outbound.share[other];
            if (afterFailure(other, amount) < now && (matters || changing.get(partition))) {
                inherited[successor] -= amount;
                inherited[other] += amount;
                lists.slots[second] = other;
                lists.slots[slot] = successor;
            }
        }
    }

    private double afterFailure(int broker, double more) {
        return layout.mayLead[broker]
                ? (outbound.total[broker] + inherited[broker] + more) / outbound.share[broker]
                : Double.MAX_VALUE;
    }
}

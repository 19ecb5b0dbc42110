// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.Arrays;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Warns where a plan misses the balance that its request asks for. {@link SpreadPlacement} calls it once, with the loads of the final
 * placement.
 */
final class SpreadWarnings {
    /** A broker is too busy if its bytes out exceed this multiple of its share. */
    private static final double MAX_TRAFFIC_MULTIPLE = 1.2;

    /** A receiver is named if it is off its share by more than this fraction. The text of the warning repeats the figure. */
    private static final double MAX_OFF_SHARE_FRACTION = 0.15;

    private SpreadWarnings() {}

    /** With rates, warns that they are too low to balance, or else names the busiest broker if it is too busy. */
    private static void addTrafficWarning(Layout layout, Objective objective, PlacementFindings findings) {
        Load outbound = objective.outbound;
        if (!objective.trafficLoads.isEmpty()
                && Arrays.stream(outbound.total).allMatch(bytes -> bytes < Objective.NEGLIGIBLE_RATE)) {
            findings.warn(
                    PlanWarning.Kind.TRAFFIC,
                    "Every broker sends less than 1 KiB/s, which is too little to balance. Rates are in bytes per second.");
            return;
        }
        // A goal that makes only the forced moves is not expected to balance traffic. BalanceLeaders has that movement
        // policy by default, but balances traffic through the leaders.
        if (layout.task.request.movement() == MovementPolicy.FORCED_ONLY
                && !(layout.task.request.goal() instanceof ReassignmentGoal.BalanceLeaders)) {
            return;
        }
        IntStream.range(0, outbound.total.length)
                .filter(broker -> !objective.trafficLoads.isEmpty()
                        && outbound.share[broker] > 0
                        && outbound.total[broker] > MAX_TRAFFIC_MULTIPLE * outbound.share[broker])
                .boxed()
                .max(Comparator.comparingDouble(broker -> outbound.total[broker] / outbound.share[broker]))
                .ifPresent(broker -> findings.warn(
                        PlanWarning.Kind.BALANCE,
                        String.format(
                                Locale.ROOT,
                                "Broker %d still sends %.1f times its share of bytes: single partitions are too busy, or the request does not let enough of them move.",
                                layout.task.cluster.brokers().get(broker).id(),
                                outbound.total[broker] / outbound.share[broker])));
    }

    /**
     * Names the receivers that end far from their share of what the request balances. If topics are spread, that is disk usage, and also
     * the replica count if the request balances counts. Otherwise it is bytes out. Differences of up to 1 GiB, one replica or 1 KiB/s are
     * ignored.
     */
    private static void addOffShareWarning(
            Layout layout, Objective objective, int[] receivers, PlacementFindings findings) {
        Load load = objective.spreadsTopics ? objective.disk : objective.outbound;
        double negligible = objective.spreadsTopics ? 1 << 30 : Objective.NEGLIGIBLE_RATE;
        boolean balancesCounts = objective.spreadsTopics && layout.task.request.weight() == BalanceWeight.COUNT;
        List<Integer> offShareNodeIds = Arrays.stream(receivers)
                .filter(broker -> isOffShare(load, broker, negligible)
                        || (balancesCounts && isOffShare(objective.replicaCount, broker, 1)))
                .mapToObj(broker -> layout.task.cluster.brokers().get(broker).id())
                .toList();
        if (!offShareNodeIds.isEmpty()) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "More than 15 % off their share of the load after this plan: "
                            + Text.named("broker", offShareNodeIds)
                            + ". Partitions are too large or too few, or racks, disk space or the request keep them in place.");
        }
    }

    private static boolean isOffShare(Load load, int broker, double negligible) {
        return Math.abs(load.total[broker] - load.share[broker])
                > Math.max(negligible, MAX_OFF_SHARE_FRACTION * load.share[broker]);
    }

    /**
     * Adds the warnings about traffic, and for a goal that balances replicas also those about counts, disk usage and concentrated topics.
     */
    static void addBalanceWarnings(Layout layout, Objective objective, PlacementFindings findings) {
        PlacementTask task = layout.task;
        addTrafficWarning(layout, objective, findings);
        // No even replica totals are promised if the goal copies nothing or makes only the forced moves. Nor are the
        // topics of MoveTopics expected to even out what the other topics leave.
        if (!task.mayCopyReplicas()
                || task.request.goal() instanceof ReassignmentGoal.MoveTopics
                || task.request.movement() == MovementPolicy.FORCED_ONLY) {
            return;
        }
        int[] receivers = IntStream.range(0, task.brokerCount())
                .filter(broker -> task.receives[broker])
                .toArray();
        int earlierWarnings = findings.warnings().size();
        Load count = objective.replicaCount;
        if (objective.needsExactReplicaCounts
                && Arrays.stream(receivers).anyMatch(broker -> count.distanceFromBand(broker) != 0)) {
            IntSummaryStatistics counts =
                    Arrays.stream(receivers).map(layout.slots::replicaCount).summaryStatistics();
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "Eligible brokers end up with " + counts.getMin() + " to " + counts.getMax()
                            + ", which is not their share: spreading each topic comes first, and"
                            + " partitions that are pinned, out of scope, limited or too large for the free disk space do not move.");
        }
        if (objective.spreadsTopics && task.request.weight() == BalanceWeight.BYTES) {
            Load disk = objective.disk;
            DoubleSummaryStatistics usage = Arrays.stream(receivers)
                    .filter(broker -> disk.share[broker] > 0)
                    .mapToDouble(broker -> disk.total[broker] / disk.share[broker])
                    .summaryStatistics();
            if (Math.max(1 - usage.getMin(), usage.getMax() - 1)
                    > task.request.limits().byteTolerance()) {
                findings.warn(
                        PlanWarning.Kind.BALANCE,
                        String.format(
                                Locale.ROOT,
                                "Eligible brokers end up with %.1f %% to %.1f %% of their share of bytes, outside the tolerance:"
                                        + " spreading each topic comes first,"
                                        + " partitions cannot be split, and those that are pinned, out of scope or limited do not move.",
                                100 * usage.getMin(),
                                100 * usage.getMax()));
            }
        }
        // The general warning is added only if neither of the two specific ones was.
        if (findings.warnings().size() == earlierWarnings) {
            addOffShareWarning(layout, objective, receivers, findings);
        }
        List<String> concentrated = ConcentratedTopics.findNames(layout, objective);
        if (!concentrated.isEmpty()) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "Still concentrated on some brokers after this plan: " + Text.named("topic", concentrated)
                            + ". Check for pinned or offline partitions, the request's limits, and free disk space on the other brokers.");
        }
    }
}

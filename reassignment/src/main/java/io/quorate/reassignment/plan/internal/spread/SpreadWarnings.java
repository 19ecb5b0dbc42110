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

/** Says where a plan misses the balance that its request asks for. */
final class SpreadWarnings {
    private static final double TOO_BUSY = 1.2;
    private static final double OFF_SHARE = 0.15;

    private SpreadWarnings() {}

    private static void traffic(Layout layout, Objective objective, PlacementFindings findings) {
        Load out = objective.outbound;
        if (!objective.traffic.isEmpty() && Arrays.stream(out.total).allMatch(bytes -> bytes < Objective.SLACK_RATE)) {
            findings.warn(
                    PlanWarning.Kind.TRAFFIC,
                    "Every broker sends less than 1 KiB/s, which is too little to balance. Rates are in bytes per second.");
            return;
        }
        // A goal that makes only the required moves is not expected to balance traffic.
        if (layout.task.request.movement() == MovementPolicy.FORCED_ONLY
                && !(layout.task.request.goal() instanceof ReassignmentGoal.BalanceLeaders)) {
            return;
        }
        IntStream.range(0, out.total.length)
                .filter(broker -> !objective.traffic.isEmpty()
                        && out.share[broker] > 0
                        && out.total[broker] > TOO_BUSY * out.share[broker])
                .boxed()
                .max(Comparator.comparingDouble(broker -> out.total[broker] / out.share[broker]))
                .ifPresent(broker -> findings.warn(
                        PlanWarning.Kind.BALANCE,
                        String.format(
                                Locale.ROOT,
                                "Broker %d still sends %.1f times its share of bytes: single partitions are too busy, or the request does not let enough of them move.",
                                layout.task.cluster.brokers().get(broker).id(),
                                out.total[broker] / out.share[broker])));
    }

    /** Names the brokers that end far from their share of what the request balances. */
    private static void shares(Layout layout, Objective objective, int[] receivers, PlacementFindings findings) {
        Load load = objective.spreadsTopics ? objective.disk : objective.outbound;
        double negligible = objective.spreadsTopics ? 1 << 30 : Objective.SLACK_RATE;
        boolean counts = objective.spreadsTopics && layout.task.request.weight() == BalanceWeight.COUNT;
        List<Integer> off = Arrays.stream(receivers)
                .filter(broker ->
                        isOff(load, broker, negligible) || (counts && isOff(objective.replicaCount, broker, 1)))
                .mapToObj(broker -> layout.task.cluster.brokers().get(broker).id())
                .toList();
        if (!off.isEmpty()) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "More than 15 % off their share of the load after this plan: " + Text.named("broker", off)
                            + ". Partitions are too large or too few, or racks, disk space or the request keep them in place.");
        }
    }

    private static boolean isOff(Load load, int broker, double negligible) {
        return Math.abs(load.total[broker] - load.share[broker]) > Math.max(negligible, OFF_SHARE * load.share[broker]);
    }

    static void add(Layout layout, Objective objective, PlacementFindings findings) {
        PlacementTask task = layout.task;
        traffic(layout, objective, findings);
        // Named topics are not expected to even out what other topics leave.
        if (!task.copies()
                || task.request.goal() instanceof ReassignmentGoal.MoveTopics
                || task.request.movement() == MovementPolicy.FORCED_ONLY) {
            return;
        }
        int[] receivers = IntStream.range(0, task.brokerCount())
                .filter(broker -> task.receives[broker])
                .toArray();
        int warned = findings.warnings().size();
        Load count = objective.replicaCount;
        if (objective.evenReplicas && Arrays.stream(receivers).anyMatch(broker -> count.excess(broker) != 0)) {
            IntSummaryStatistics counts =
                    Arrays.stream(receivers).map(layout.slots::count).summaryStatistics();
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
        if (findings.warnings().size() == warned) {
            shares(layout, objective, receivers, findings);
        }
        List<String> concentrated = ConcentratedTopics.of(layout, objective);
        if (!concentrated.isEmpty()) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "Still concentrated on some brokers after this plan: " + Text.named("topic", concentrated)
                            + ". Check for pinned or offline partitions, the request's limits, and free disk space on the other brokers.");
        }
    }
}

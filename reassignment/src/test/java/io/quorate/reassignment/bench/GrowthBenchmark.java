// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.bench.GrownCluster.OldTopics;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;

/** Prints the median and the worst of plans for {@link GrownCluster}s. Arguments: the first seed, then numbers of racks. */
final class GrowthBenchmark {
    private static final int CLUSTERS = 31;

    private GrowthBenchmark() {}

    public static void main(String[] arguments) {
        long seed = Long.parseLong(arguments[0]);
        System.out.println(
                "| goal | topics on the old brokers | racks | hottest, before | after | copied, % | second plans |");
        System.out.println("|---|---|---|---|---|---|---|");
        for (int i = 1; i < arguments.length; i++) {
            int racks = Integer.parseInt(arguments[i]);
            for (OldTopics old : OldTopics.values()) {
                row("rebalance", cluster -> ReassignmentGoal.rebalance(), old, racks, seed);
            }
            row("add", GrownCluster::addBrokers, OldTopics.BUSY, racks, seed);
            row("add", GrownCluster::addBrokers, OldTopics.ALL, racks, seed);
        }
    }

    private static void row(
            String name, Function<GrownCluster, ReassignmentGoal> goal, OldTopics old, int racks, long seed) {
        double[] before = new double[CLUSTERS];
        double[] after = new double[CLUSTERS];
        double[] copied = new double[CLUSTERS];
        int again = 0;
        for (int i = 0; i < CLUSTERS; i++) {
            GrownCluster cluster = new GrownCluster(old, racks, seed + i);
            ReassignmentPlan plan = GrownCluster.plan(cluster.map, goal.apply(cluster));
            before[i] = cluster.hottest(cluster.map);
            after[i] = cluster.hottest(plan.after());
            copied[i] = GrownCluster.percentCopied(plan);
            again +=
                    GrownCluster.plan(plan.after(), goal.apply(cluster)).moves().isEmpty() ? 0 : 1;
        }
        System.out.printf(
                "| %s | %s | %d | %s | %s | %s | %d |%n",
                name, old.name().toLowerCase(Locale.ROOT), racks, cell(before), cell(after), cell(copied), again);
    }

    private static String cell(double[] values) {
        Arrays.sort(values);
        return String.format(Locale.ROOT, "%.2f (%.2f)", values[CLUSTERS / 2], values[CLUSTERS - 1]);
    }
}

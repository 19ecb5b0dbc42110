// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.bench.StripedCluster.Shape;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.lang.management.ManagementFactory;
import java.util.List;

/** Prints the worst case of each shape of {@link StripedCluster}. Arguments: a seed, the most partitions, and optionally one shape. */
final class ShapeBenchmark {
    /** Brokers and partitions. */
    private static final int[][] SIZES = {{3, 100}, {9, 1000}, {30, 2000}, {99, 6000}, {90, 60_000}, {180, 200_000}};

    private double busiest;
    private double busiestWithRates;
    private double fullest;
    private double fullestDisk;
    private double off;
    private double even;
    private double second;
    private long racksLost;

    private ShapeBenchmark() {}

    public static void main(String[] arguments) {
        long seed = Long.parseLong(arguments[0]);
        int most = Integer.parseInt(arguments[1]);
        System.out.println(
                "| shape | busiest | with rates | fullest | fullest disk | racks lost | new brokers off, % | even: copied, %"
                        + " | second plan, % | CPU ratio |\n|---|---|---|---|---|---|---|---|---|---|");
        for (Shape shape : arguments.length > 2 ? List.of(Shape.valueOf(arguments[2])) : List.of(Shape.values())) {
            ShapeBenchmark worst = new ShapeBenchmark();
            for (int[] size : SIZES) {
                if (size[1] <= most) {
                    worst.measure(new StripedCluster(shape, size[0], 3 + size[0] / 30 * 3, size[1], seed++));
                    worst.measure(new StripedCluster(shape, size[0], 0, size[1], seed++));
                }
            }
            System.out.printf(
                    "| %s | %.2f | %.2f | %.2f | %.2f | %d | %.0f | %.1f | %.1f | %.1f |%n",
                    shape,
                    worst.busiest,
                    worst.busiestWithRates,
                    worst.fullest,
                    worst.fullestDisk,
                    worst.racksLost,
                    100 * worst.off,
                    worst.even,
                    worst.second,
                    cpu(shape, most, seed) / cpu(shape, most / 10, seed));
        }
    }

    private void measure(StripedCluster cluster) {
        ReassignmentGoal goal = cluster.added > 0 ? cluster.addBrokers() : ReassignmentGoal.rebalance();
        for (boolean rates : new boolean[] {false, true}) {
            StripedScore score =
                    StripedScore.of(cluster, cluster.replicas, cluster.plan(cluster.replicas, goal, rates));
            busiest = Math.max(busiest, rates ? 0 : score.busiest());
            busiestWithRates = Math.max(busiestWithRates, rates ? score.busiest() : 0);
            fullest = Math.max(fullest, score.fullest());
            fullestDisk = Math.max(fullestDisk, score.fullestDisk());
            racksLost += score.racksLost();
            off = Math.max(off, score.newBrokersOff());
            even = Math.max(even, score.wasEven() ? score.percentCopied() : 0);
            StripedScore again = StripedScore.of(cluster, score.after(), cluster.plan(score.after(), goal, rates));
            second = Math.max(second, again.percentCopied());
        }
    }

    private static double cpu(Shape shape, int partitions, long seed) {
        StripedCluster cluster = new StripedCluster(shape, 90, 9, partitions, seed);
        ReplicaMap map = cluster.map(cluster.replicas);
        ReassignmentRequest request = cluster.request(cluster.addBrokers(), true);
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        var _ = ReassignmentPlanner.plan("", map, request);
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
    }
}

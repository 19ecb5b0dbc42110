// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TrafficRates;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Prints the load table of {@code docs/benchmarks.md}. The argument is the first seed; 1 if there is none. {@link BusyCluster} generates
 * the traffic. Before a rebalance, a quarter of the topics use the newer brokers.
 */
final class LoadBenchmark {
    enum Planner {
        TOTALS_ONLY,
        DEFAULT,
        BYTES,
        WITH_RATES,
        TRAFFIC_ONLY;

        ReassignmentRequest request(ReassignmentGoal goal, BusyCluster cluster) {
            ReassignmentRequest.Builder request = ReassignmentRequest.builder(goal);
            return (switch (this) {
                        case TOTALS_ONLY -> request.strategy(PlacementStrategy.TOTALS_ONLY);
                        case DEFAULT -> request;
                        case BYTES -> request.weight(BalanceWeight.BYTES);
                        case WITH_RATES -> request.traffic(TrafficRates.of(cluster.rates));
                        case TRAFFIC_ONLY ->
                            request.traffic(TrafficRates.of(cluster.rates)).strategy(PlacementStrategy.TRAFFIC_ONLY);
                    })
                    .build();
        }
    }

    enum Operation {
        ADD,
        REBALANCE;

        /** Five clusters of each shape, and three of the largest. */
        List<BusyCluster> clusters(List<BusyCluster.Shape> shapes, int firstSeed) {
            return shapes.stream()
                    .flatMap(shape -> IntStream.range(0, shape == BusyCluster.Shape.SIXTY_TO_SEVENTY_TWO ? 3 : 5)
                            .mapToObj(i -> new BusyCluster(shape, firstSeed + i, this == ADD ? 0 : 0.25)))
                    .toList();
        }

        ReassignmentRequest request(Planner planner, BusyCluster cluster) {
            int[] added = IntStream.range(cluster.shape.old, cluster.shape.all).toArray();
            return planner.request(
                    this == ADD ? ReassignmentGoal.addBrokers(added) : ReassignmentGoal.rebalance(), cluster);
        }
    }

    private LoadBenchmark() {}

    public static void main(String[] arguments) {
        int seed = arguments.length == 0 ? 1 : Integer.parseInt(arguments[0]);
        System.out.println(
                "| goal | planner | bytes out | bytes out, one broker down | bytes in | disk | new brokers | copied, % | CPU s |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        for (Operation operation : Operation.values()) {
            List<BusyCluster> clusters = operation.clusters(List.of(BusyCluster.Shape.values()), seed);
            print(
                    operation + " | no plan",
                    clusters.stream()
                            .map(cluster -> new LoadScore(cluster, cluster.map))
                            .toList(),
                    0);
            for (Planner planner : Planner.values()) {
                List<LoadScore> scores = new ArrayList<>();
                double[] cpu = new double[clusters.size()];
                for (BusyCluster cluster : clusters) {
                    ReassignmentRequest request = operation.request(planner, cluster);
                    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                    ReassignmentPlan plan = ReassignmentPlanner.plan("", cluster.map, request);
                    cpu[scores.size()] = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e9;
                    scores.add(new LoadScore(cluster, plan.after()));
                }
                print(
                        operation + " | " + planner,
                        scores,
                        Arrays.stream(cpu, cpu.length - 3, cpu.length).sorted().toArray()[1]);
            }
        }
    }

    static double median(List<LoadScore> scores, ToDoubleFunction<LoadScore> score) {
        return scores.stream().mapToDouble(score).sorted().toArray()[scores.size() / 2];
    }

    private static void print(String title, List<LoadScore> scores, double cpu) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %.2f (%.2f) | %.2f | %.2f | %.2f | %.2f | %.1f | %.2f |%n",
                title.toLowerCase(Locale.ROOT).replace('_', ' '),
                median(scores, LoadScore::bytesOut),
                scores.stream().mapToDouble(LoadScore::bytesOut).max().orElseThrow(),
                median(scores, LoadScore::oneBrokerDown),
                median(scores, LoadScore::bytesIn),
                median(scores, LoadScore::disk),
                median(scores, LoadScore::newBrokers),
                median(scores, LoadScore::percentCopied),
                cpu);
    }
}

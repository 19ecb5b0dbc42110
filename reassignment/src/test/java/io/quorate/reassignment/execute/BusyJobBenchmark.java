// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Prints the simulated long jobs of {@code docs/benchmarks.md}: with the default limits, or, given {@code fixed}, with fixed ones. The
 * executor polls every 20 s. Partitions have up to 200 GB, and producers replace their contents once per retention time. The hot partition
 * gets 30 MB/s for four hours. The four disks end about 70 % full.
 *
 * <p>{@code fixed} runs the first five jobs with 1, 2, 3, 4, 6 and 20 copies per broker, for at most 48 hours.
 *
 * <p>The bound is the busiest broker's bytes divided by the throttle. The ETA can be twice the truth, because it assumes that neither the
 * run nor, far below the throttle, its fastest copy speeds up.
 */
public final class BusyJobBenchmark {
    private static final List<Integer> LIMITS = List.of(1, 2, 3, 4, 6, 20);

    private BusyJobBenchmark() {}

    public static void main(String[] arguments) {
        Map<String, Supplier<BusyJob>> jobs = new LinkedHashMap<>();
        jobs.put("replace a broker, 24 h", () -> BusyJob.replaceBroker(24, 100, 9, 1));
        jobs.put("seven brokers to five, 6 h", () -> BusyJob.sevenToFive(6, 60, 9, 1));
        jobs.put("replace a broker, 6 h", () -> BusyJob.replaceBroker(6, 60));
        jobs.put("replace a broker, 3 h", () -> BusyJob.replaceBroker(3, 60));
        jobs.put("three brokers to six, 7 days", () -> BusyJob.threeToSix(168, 200, 30, 1));
        if (List.of(arguments).contains("fixed")) {
            System.out.println("| Job, retention | 20 at a time, h | best fixed limit, h |\n|---|--:|--:|");
            jobs.forEach(BusyJobBenchmark::withFixedLimits);
            return;
        }
        jobs.put("dead broker and a hot partition, 7 days", BusyJobBenchmark::hotPartition);
        jobs.put("replace a broker, onto four disks, 7 days", BusyJobBenchmark::fourDisks);
        jobs.put("24 brokers to 30, 24 h", () -> BusyJob.growToThirty(24, 30, 9, 1));
        jobs.put("30 brokers to 27, 24 h", () -> BusyJob.shrinkFromThirty(24, 60, 9, 1));
        jobs.put(
                "replace a broker, 10 MB/s per copy, 7 days",
                () -> BusyJob.replaceBroker(168, 30, 9, 1).limitedTo(10, 1000));
        jobs.put(
                "replace a broker, network of 100 MB/s, 7 days",
                () -> BusyJob.replaceBroker(168, 30, 9, 1).limitedTo(1000, 100));
        System.out.println(
                "| Job, retention | copied, TB | bound, h | 9/10 of the moves, h | all, h | ETA to truth, at 1/4 and 1/2 | from 1/4 to 9/10 |");
        System.out.println("|---|--:|--:|--:|--:|--:|--:|");
        jobs.forEach((title, job) -> withDefaults(title, job.get()));
    }

    private static BusyJob hotPartition() {
        BusyJob job = BusyJob.repair(30, List.of(0), 10, 2);
        job.peakLasts = Duration.ofHours(4);
        return job;
    }

    private static BusyJob fourDisks() {
        BusyJob job = BusyJob.replaceBroker(168, 30, 9, 1);
        job.cluster.usable(200_000).logDirs.total = 350_000_000_000L;
        job.cluster.logDirs.disks(4, 4);
        return job;
    }

    private static void withFixedLimits(String title, Supplier<BusyJob> jobs) {
        Map<Integer, Double> fixed = new TreeMap<>();
        LIMITS.forEach(limit -> fixed.put(limit, hours(jobs.get().run(BusyJob.atATime(limit), BusyJob.LIMIT))));
        var best = Collections.min(fixed.entrySet(), Map.Entry.comparingByValue());
        print(String.format(
                Locale.ROOT, "| %s | %.1f | %.1f (%d) |", title, fixed.get(20), best.getValue(), best.getKey()));
    }

    private static void withDefaults(String title, BusyJob job) {
        double bound = job.bound().toSeconds() / 3600.0;
        ReassignmentResult result = job.run(AdmissionLimits.defaults(), BusyJob.LIMIT);
        var estimates = job.estimates();
        var range = estimates.subMap(0.25, 0.9).values().stream()
                .filter(ratio -> !ratio.isNaN())
                .mapToDouble(ratio -> ratio)
                .summaryStatistics();
        print(String.format(
                Locale.ROOT,
                "| %s | %.1f | %.1f | %.1f | %.1f | %.2f, %.2f | %.2f to %.2f |",
                title,
                result.progress().copied().bytes() / 1e12,
                bound,
                job.timeUntil(0.9).toSeconds() / 3600.0,
                hours(result),
                estimates.tailMap(0.25).values().iterator().next(),
                estimates.tailMap(0.5).values().iterator().next(),
                range.getMin(),
                range.getMax()));
    }

    private static void print(String row) {
        System.out.println(row.replace("Infinity", "unfinished").replace("NaN", "none"));
    }

    private static double hours(ReassignmentResult result) {
        return result.isSuccess() ? result.took().toSeconds() / 3600.0 : Double.POSITIVE_INFINITY;
    }
}

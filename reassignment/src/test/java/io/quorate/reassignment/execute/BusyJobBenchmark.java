// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Prints the table of simulated long jobs for {@code docs/benchmarks.md}: the default limits against each fixed limit. */
public final class BusyJobBenchmark {
    private static final List<Integer> LIMITS = List.of(1, 2, 3, 4, 6, 20);

    private BusyJobBenchmark() {}

    public static void main(String[] arguments) {
        System.out.println(
                "| Job, retention | copied, TB | bound, h | 20 at a time, h | best fixed limit, h | default, h | to the best | ETA to truth, at 1/4 and 1/2 |");
        System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|");
        row("replace a broker, 24 h", () -> BusyJob.replaceBroker(24, 100, 9, 1));
        row("seven brokers to five, 6 h", () -> BusyJob.sevenToFive(6, 60, 9, 1));
        row("replace a broker, 6 h", () -> BusyJob.replaceBroker(6, 60));
        row("replace a broker, 3 h", () -> BusyJob.replaceBroker(3, 60));
        row("three brokers to six, 7 days", () -> BusyJob.threeToSix(168, 200, 30, 1));
    }

    private static void row(String title, Supplier<BusyJob> jobs) {
        Map<Integer, Double> fixed = new TreeMap<>();
        LIMITS.forEach(limit -> fixed.put(limit, hours(jobs.get().run(BusyJob.atATime(limit), BusyJob.LIMIT))));
        var best = Collections.min(fixed.entrySet(), Map.Entry.comparingByValue());
        BusyJob job = jobs.get();
        double bound = job.bound().toSeconds() / 3600.0;
        ReassignmentResult result = job.run(AdmissionLimits.defaults(), BusyJob.LIMIT);
        var estimates = job.estimates();
        System.out.println(String.format(
                        Locale.ROOT,
                        "| %s | %.1f | %.1f | %.1f | %.1f (%d) | %.1f | %.2f | %.2f, %.2f |",
                        title,
                        result.progress().copied().bytes() / 1e12,
                        bound,
                        fixed.get(20),
                        best.getValue(),
                        best.getKey(),
                        hours(result),
                        hours(result) / best.getValue(),
                        estimates.tailMap(0.25).values().iterator().next(),
                        estimates.tailMap(0.5).values().iterator().next())
                .replace("Infinity", "unfinished")
                .replace("NaN", "none"));
    }

    private static double hours(ReassignmentResult result) {
        return result.isSuccess() ? result.took().toSeconds() / 3600.0 : Double.POSITIVE_INFINITY;
    }
}

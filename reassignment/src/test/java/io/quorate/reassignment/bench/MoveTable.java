// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.testkit.load.PhaseReport;
import io.quorate.testkit.load.WorkloadReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The figures of both ways, case by case; medians where there are several. */
final class MoveTable {
    private final Map<String, Map<String, List<Run>>> runs = new LinkedHashMap<>();
    private final Map<String, Map<String, List<Double>>> gaps = new LinkedHashMap<>();

    /**
     * What one turn took.
     *
     * @param seconds until everything was in sync
     * @param cpu processor seconds of all brokers
     * @param waits how often the run waited
     * @param waited for how many seconds in all
     * @param requests how many requests the client sent
     */
    record Run(double seconds, double cpu, int waits, double waited, long requests) {
        Run plus(Run more) {
            return new Run(
                    seconds + more.seconds,
                    cpu + more.cpu,
                    waits + more.waits,
                    waited + more.waited,
                    requests + more.requests);
        }
    }

    void add(String title, String way, Run run) {
        System.out.printf(
                Locale.ROOT,
                "%s, %s: %.2f s, CPU of the brokers %.2f s, %d waits of %.2f s%n",
                title,
                way,
                run.seconds(),
                run.cpu(),
                run.waits(),
                run.waited());
        runs.computeIfAbsent(title, _ -> new LinkedHashMap<>())
                .computeIfAbsent(way, _ -> new ArrayList<>())
                .add(run);
    }

    void add(String title, WorkloadReport load) {
        for (PhaseReport phase : load.phases()) {
            System.out.printf(
                    "%s, %s: no acknowledgement for %d ms%n",
                    title, phase.name(), phase.longestTimeWithoutAck().toMillis());
            gaps.computeIfAbsent(title, _ -> new LinkedHashMap<>())
                    .computeIfAbsent(phase.name().split(" ", -1)[0], _ -> new ArrayList<>())
                    .add(phase.longestTimeWithoutAck().toMillis() / 1e3);
        }
    }

    void print() {
        System.out.println(
                "\n| | raw, s | raw and verified, s | ours, s | ours to raw | CPU of the brokers, s | longest time without an acknowledgement, s | waits of ours | requests |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        runs.forEach((title, ways) -> {
            double raw = median(ways, "raw", Run::seconds);
            double ours = median(ways, "ours", Run::seconds);
            Map<String, List<Double>> without = gaps.getOrDefault(title, Map.of());
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %s | %.1f | %.1f, %.1f | %s, %s | %.0f, %.1f s | %.0f, %.0f |%n",
                    title,
                    range(ways, "raw"),
                    range(ways, ways.containsKey("verified") ? "verified" : "raw"),
                    range(ways, "ours"),
                    ours / raw,
                    median(ways, "raw", Run::cpu),
                    median(ways, "ours", Run::cpu),
                    longest(without, "raw"),
                    longest(without, "ours"),
                    median(ways, "ours", Run::waits),
                    median(ways, "ours", Run::waited),
                    median(ways, "raw", Run::requests),
                    median(ways, "ours", Run::requests));
        });
    }

    private static String range(Map<String, List<Run>> ways, String way) {
        var seconds = ways.getOrDefault(way, List.of()).stream()
                .mapToDouble(Run::seconds)
                .summaryStatistics();
        return String.format(Locale.ROOT, "%.1f to %.1f", seconds.getMin(), seconds.getMax());
    }

    /** The median of the turns, and the worst. */
    private static String longest(Map<String, List<Double>> gaps, String way) {
        List<Double> all =
                gaps.getOrDefault(way, List.of(Double.NaN)).stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f)",
                (all.get((all.size() - 1) / 2) + all.get(all.size() / 2)) / 2,
                all.get(all.size() - 1));
    }

    private static double median(Map<String, List<Run>> ways, String way, ToDoubleFunction<Run> figure) {
        double[] all = ways.getOrDefault(way, List.of()).stream()
                .mapToDouble(figure)
                .sorted()
                .toArray();
        return all.length == 0 ? Double.NaN : (all[(all.length - 1) / 2] + all[all.length / 2]) / 2;
    }
}

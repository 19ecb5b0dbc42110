// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.scaleout;

import io.quorate.reassignment.plan.TrafficRates.BrokerTraffic;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.time.Time;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Measures each broker's traffic, replication included, with the broker's own JMX counters. Starts when it is created. */
final class TrafficMeter {
    private static final String METERS = "kafka.server:type=BrokerTopicMetrics,name=*Bytes*PerSec";
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB");

    private final List<Counters> start;

    private record Counters(TestNode node, long nanos, double in, double out) {
        static Counters read(TestNode node) {
            Map<String, Double> counts = node.metrics(METERS, "Count");
            if (counts.isEmpty()) {
                throw new IllegalStateException("Broker " + node.nodeId() + " did not report its byte counters");
            }
            return new Counters(node, Time.system().nanos(), sum(counts, "In"), sum(counts, "Out"));
        }

        private static double sum(Map<String, Double> counts, String direction) {
            return counts.entrySet().stream()
                    .filter(count -> count.getKey().matches(".*name=(Replication)?Bytes" + direction + "PerSec.*"))
                    .mapToDouble(Map.Entry::getValue)
                    .sum();
        }
    }

    TrafficMeter(TestCluster cluster) {
        start = cluster.nodes().stream().map(Counters::read).toList();
    }

    /** The mean rates since the start. */
    List<BrokerTraffic> read() {
        return start.stream()
                .map(first -> {
                    Counters last = Counters.read(first.node());
                    double seconds = (double) (last.nanos() - first.nanos()) / 1e9;
                    return new BrokerTraffic(
                            first.node().nodeId(),
                            (last.in() - first.in()) / seconds,
                            (last.out() - first.out()) / seconds);
                })
                .toList();
    }

    /** A broker's traffic over the mean of all brokers; 0 without any traffic. */
    static double share(List<BrokerTraffic> all, int broker, ToDoubleFunction<BrokerTraffic> direction) {
        double mean = all.stream().mapToDouble(direction).average().orElse(0);
        double own = all.stream()
                .filter(each -> each.broker() == broker)
                .mapToDouble(direction)
                .sum();
        return mean > 0 ? own / mean : 0;
    }

    static void print(PrintStream out, List<BrokerTraffic> before, List<BrokerTraffic> after) {
        String format = "  %6s  %15s %12s  %16s %12s%n";
        out.printf(format, "broker", "bytes in before", "after", "bytes out before", "after");
        for (int i = 0; i < before.size(); i++) {
            out.printf(
                    format,
                    before.get(i).broker(),
                    rate(before.get(i).bytesIn()),
                    rate(after.get(i).bytesIn()),
                    rate(before.get(i).bytesOut()),
                    rate(after.get(i).bytesOut()));
        }
    }

    private static String rate(double bytesPerSecond) {
        double value = Math.round(bytesPerSecond);
        int unit = 0;
        while (value >= 1024 && unit < UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s/s" : "%.1f %s/s", value, UNITS.get(unit));
    }
}

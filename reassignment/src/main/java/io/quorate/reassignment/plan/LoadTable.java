// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Formats each broker's load before and after a plan as a table for {@link ReassignmentPlan#describe()}. Of a large cluster, it shows the
 * brokers whose replica and leader counts change most.
 */
final class LoadTable {
    private static final int MAX_ROWS = 24;

    private LoadTable() {}

    static List<String> formatLines(ReassignmentPlan plan) {
        List<BrokerLoad> before = plan.before().loads();
        List<BrokerLoad> after = plan.after().loads();
        Map<String, IntFunction<String>> columns = new LinkedHashMap<>();
        columns.put("broker", broker -> String.valueOf(before.get(broker).broker()));
        columns.put("replicas", beforeAndAfterColumn(before, after, load -> String.valueOf(load.replicas())));
        columns.put("leaders", beforeAndAfterColumn(before, after, load -> String.valueOf(load.leaders())));
        if (before.stream().anyMatch(load -> load.bytes() > 0)) {
            columns.put("disk", beforeAndAfterColumn(before, after, load -> Text.bytes(load.bytes())));
        }
        plan.request().traffic().ifPresent(rates -> {
            var from = rates.byBroker(plan.before());
            var to = rates.byBroker(plan.after());
            columns.put(
                    "bytes in/s", beforeAndAfterColumn(from, to, traffic -> Text.bytes(Math.round(traffic.bytesIn()))));
            columns.put(
                    "bytes out/s",
                    beforeAndAfterColumn(from, to, traffic -> Text.bytes(Math.round(traffic.bytesOut()))));
        });
        int[] shownBrokers = IntStream.range(0, before.size())
                .boxed()
                .sorted(Comparator.comparingInt(
                        broker -> -Math.abs(after.get(broker).replicas()
                                        - before.get(broker).replicas())
                                - Math.abs(after.get(broker).leaders()
                                        - before.get(broker).leaders())))
                .limit(MAX_ROWS)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
        List<String> lines = new ArrayList<>(Collections.nCopies(shownBrokers.length + 1, ""));
        columns.forEach((title, cell) -> {
            List<String> cells = Stream.concat(
                            Stream.of(title), Arrays.stream(shownBrokers).mapToObj(cell))
                    .toList();
            int width = cells.stream().mapToInt(String::length).max().orElse(0) + 2;
            for (int row = 0; row < cells.size(); row++) {
                lines.set(
                        row, lines.get(row) + " ".repeat(width - cells.get(row).length()) + cells.get(row));
            }
        });
        if (shownBrokers.length < before.size()) {
            lines.add(Text.more(before.size() - shownBrokers.length, "  ")
                    + " with smaller changes; ReassignmentReport shows all brokers");
        }
        return lines;
    }

    private static <T> IntFunction<String> beforeAndAfterColumn(
            List<T> before, List<T> after, Function<T, String> text) {
        return broker -> text.apply(before.get(broker)) + " -> " + text.apply(after.get(broker));
    }
}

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

/** Each broker's load before and after a plan, as a table for a terminal. */
final class LoadTable {
    private static final int ROWS = 24;

    private LoadTable() {}

    static List<String> of(ReassignmentPlan plan) {
        List<BrokerLoad> before = plan.before().loads();
        List<BrokerLoad> after = plan.after().loads();
        Map<String, IntFunction<String>> columns = new LinkedHashMap<>();
        columns.put("broker", broker -> String.valueOf(before.get(broker).broker()));
        columns.put("replicas", change(before, after, load -> String.valueOf(load.replicas())));
        columns.put("leaders", change(before, after, load -> String.valueOf(load.leaders())));
        if (before.stream().anyMatch(load -> load.bytes() > 0)) {
            columns.put("disk", change(before, after, load -> Text.bytes(load.bytes())));
        }
        plan.request().traffic().ifPresent(rates -> {
            var from = rates.byBroker(plan.before());
            var to = rates.byBroker(plan.after());
            columns.put("bytes in/s", change(from, to, traffic -> Text.bytes(Math.round(traffic.bytesIn()))));
            columns.put("bytes out/s", change(from, to, traffic -> Text.bytes(Math.round(traffic.bytesOut()))));
        });
        int[] shown = IntStream.range(0, before.size())
                .boxed()
                .sorted(Comparator.comparingInt(
                        broker -> -Math.abs(after.get(broker).replicas()
                                        - before.get(broker).replicas())
                                - Math.abs(after.get(broker).leaders()
                                        - before.get(broker).leaders())))
                .limit(ROWS)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
        List<String> lines = new ArrayList<>(Collections.nCopies(shown.length + 1, ""));
        columns.forEach((title, cell) -> {
            List<String> cells = Stream.concat(
                            Stream.of(title), Arrays.stream(shown).mapToObj(cell))
                    .toList();
            int width = cells.stream().mapToInt(String::length).max().orElse(0) + 2;
            for (int row = 0; row < cells.size(); row++) {
                lines.set(
                        row, lines.get(row) + " ".repeat(width - cells.get(row).length()) + cells.get(row));
            }
        });
        if (shown.length < before.size()) {
            lines.add(Text.more(before.size() - shown.length, "  ")
                    + " with smaller changes; ReassignmentReport shows all brokers");
        }
        return lines;
    }

    private static <T> IntFunction<String> change(List<T> before, List<T> after, Function<T, String> text) {
        return broker -> text.apply(before.get(broker)) + " -> " + text.apply(after.get(broker));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes a test for {@link Promtool} with several monitors. A monitor is given as the labels that all its series have. The rules are
 * evaluated only every five minutes, so that one run can afford many scenarios.
 */
final class AlertScenario {
    private final String name;
    private final StringBuilder series = new StringBuilder();
    private final StringBuilder checks = new StringBuilder();

    AlertScenario(String name) {
        this.name = name;
    }

    static String unitTest(List<AlertScenario> scenarios) {
        return "rule_files: [quorate-alerts.yml]\nevaluation_interval: 5m\ntests:\n"
                + scenarios.stream()
                        .map(one ->
                                "- interval: 1m\n  input_series:\n" + one.series + "  promql_expr_test:\n" + one.checks)
                        .collect(Collectors.joining());
    }

    /** The monitor reports the same values from the first minute to the last, and is gone afterwards. */
    @CanIgnoreReturnValue
    AlertScenario scraped(String monitor, String scrape, int firstMinute, int lastMinute) {
        for (String sample : Promtool.samples(scrape)) {
            String own = sample.substring(0, sample.lastIndexOf(' '));
            String value = Promtool.number(sample);
            if (!value.equals("_")) {
                String labelled = own.contains("{") ? own.replace("{", "{" + monitor + ",") : own + "{" + monitor + "}";
                series.append("  - series: '" + labelled + "'\n    values: '" + "_ ".repeat(firstMinute) + value + "+0x"
                        + (lastMinute - firstMinute) + " stale'\n");
            }
        }
        return this;
    }

    /** The alerts that match fire with exactly these values of the labels {@code cluster}, {@code job} and {@code instance}. */
    @CanIgnoreReturnValue
    AlertScenario firing(int minute, String matcher, List<String> labels) {
        // A failure shows only the expression, so the name is a comment in it.
        checks.append("  - expr: 'group by (cluster, job, instance) (ALERTS{alertstate=\"firing\"," + matcher + "}) # "
                        + name + "'\n    eval_time: " + minute + "m\n    exp_samples: ")
                .append(labels.stream()
                        .map(one -> "{labels: '{" + one + "}', value: 1}")
                        .collect(Collectors.joining(", ", "[", "]\n")));
        return this;
    }

    /** No alert fires. */
    @CanIgnoreReturnValue
    AlertScenario silent(int minute) {
        return firing(minute, "alertname!=\"\"", List.of());
    }
}

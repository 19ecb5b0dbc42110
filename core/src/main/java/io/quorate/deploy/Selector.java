// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes PromQL series selectors, either restricted to one cluster or for any cluster.
 *
 * @param matcher the label matcher that is added to every selector, for example {@code cluster="orders"}; empty for none
 */
record Selector(String matcher) {
    static final Selector ANY_CLUSTER = new Selector("");

    static Selector of(ClusterTopology topology) {
        return new Selector("cluster=\"" + topology.name() + "\"");
    }

    /** Returns for example {@code kafka_offline_partitions{cluster="orders",topic="__total__"}}. */
    String series(String metric, String... matchers) {
        List<String> all = new ArrayList<>();
        if (!matcher.isEmpty()) {
            all.add(matcher);
        }
        all.addAll(List.of(matchers));
        return all.isEmpty() ? metric : metric + "{" + String.join(",", all) + "}";
    }

    /** Returns the firing instances of an alert about a status, with only the labels that say whose status it is. */
    String firing(String alert) {
        return "max without (alertname, alertstate, severity, status) ("
                + series("ALERTS", "alertname=\"" + alert + "\"", "alertstate=\"firing\"") + ")";
    }

    /** Returns an expression for the series that had a matching status within the range, without the label {@code status}. */
    String recently(String metric, String status, String range) {
        return "max without (status) (max_over_time(" + series(metric, status) + "[" + range + "])) == 1";
    }

    /** Returns the series that stands for all topics. */
    String total(String metric) {
        return series(metric, "topic=\"__total__\"");
    }
}

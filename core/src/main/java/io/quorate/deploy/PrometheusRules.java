// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import java.util.ArrayList;
import java.util.List;

/**
 * Prometheus alerting rules for the metrics of {@code io.quorate.health.metrics.ClusterMetrics}. Each alert states the problem and the
 * remedy. Every health finding that is a warning or critical fires one if it lasts. If a cluster cannot be observed, a separate alert
 * fires, so missing data is never mistaken for health.
 */
public final class PrometheusRules {
    private static final String FILE = "quorate-alerts.yml";

    private PrometheusRules() {}

    /**
     * {@return a file with rules that apply to every cluster that Prometheus scrapes} The same file is on the class path as
     * {@code io/quorate/health/quorate-alerts.yml}. These rules know a cluster by its {@code cluster} label or, without one, by its
     * {@code job}. They forget it a day after its last monitor has stopped reporting, whereas those of {@link #of} never do.
     */
    public static RenderedFile forAnyCluster() {
        return file("quorate", rules(Selector.ANY_CLUSTER));
    }

    /**
     * Renders rules for one cluster. They match only series whose {@code cluster} label is the topology's name, and use the topology's
     * declared broker and voter counts.
     *
     * @param topology the declared layout of the cluster
     * @return the file
     */
    public static RenderedFile of(ClusterTopology topology) {
        Selector selector = Selector.of(topology);
        List<AlertRule> rules = new ArrayList<>(rules(selector));
        rules.addAll(TopologyAlertRules.of(topology, selector));
        return file("quorate-" + topology.name(), rules);
    }

    private static List<AlertRule> rules(Selector selector) {
        List<AlertRule> rules = new ArrayList<>();
        rules.addAll(HealthAlertRules.of(selector));
        rules.addAll(FindingAlertRules.of(selector));
        rules.addAll(NodeAlertRules.of(selector));
        rules.addAll(PartitionAlertRules.of(selector));
        rules.addAll(GroupAlertRules.of(selector));
        return rules;
    }

    private static RenderedFile file(String group, List<AlertRule> rules) {
        List<Object> written = new ArrayList<>();
        rules.forEach(rule -> written.add(rule.yaml()));
        List<Object> groups = List.of(YamlMap.of("name", group).put("rules", written));
        return YamlFile.of(FILE, YamlMap.of("groups", groups));
    }
}

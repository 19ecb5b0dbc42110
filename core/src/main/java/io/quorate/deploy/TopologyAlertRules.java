// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import java.util.ArrayList;
import java.util.List;

/** The alerts of {@link PrometheusRules} for a cluster that has fewer brokers or voters than its topology declares. */
final class TopologyAlertRules {
    private TopologyAlertRules() {}

    static List<AlertRule> of(ClusterTopology topology, Selector selector) {
        List<AlertRule> rules = new ArrayList<>();
        rules.add(fewerThanDeclared(
                "KafkaFewerBrokersThanDeclared",
                selector.series("kafka_cluster_brokers"),
                topology.brokers().size()));
        if (topology.quorum() != QuorumKind.ZOOKEEPER) {
            rules.add(fewerThanDeclared(
                    "KafkaFewerVotersThanDeclared",
                    // Each monitor reports all voters, so those of several monitors must not be added up.
                    "sum without (state) (" + selector.series("kafka_quorum_voters") + ")",
                    topology.controllers().size()));
        }
        return rules;
    }

    private static AlertRule fewerThanDeclared(String name, String series, int declared) {
        return AlertRule.warning(
                name,
                series + " < " + declared,
                "2m",
                new Text(
                        "Only {{ $value }} of " + declared + " expected nodes are present",
                        "Start or add the missing nodes."));
    }
}

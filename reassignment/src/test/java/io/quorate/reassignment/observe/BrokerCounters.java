// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.testkit.cluster.TestCluster;
import java.util.HashMap;
import java.util.Map;

/** The brokers' own counts of client bytes by topic: the oracle for the sampler. */
record BrokerCounters(Map<String, Double> byName) {
    static BrokerCounters read(TestCluster cluster) {
        Map<String, Double> sums = new HashMap<>();
        cluster.nodes()
                .forEach(node -> node.metrics("kafka.server:type=BrokerTopicMetrics,name=Bytes*,*", "Count")
                        .forEach((name, count) -> sums.merge(name, count, Double::sum)));
        return new BrokerCounters(sums);
    }

    double bytesIn(String topic) {
        return sum("BytesInPerSec", topic);
    }

    double bytesOut(String topic) {
        return sum("BytesOutPerSec", topic);
    }

    private double sum(String metric, String topic) {
        return byName.entrySet().stream()
                .filter(entry -> entry.getKey().contains("name=" + metric)
                        && (entry.getKey() + ",").contains("topic=" + topic + ","))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}

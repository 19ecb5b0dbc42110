// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/**
 * How many responses a client has had from each broker, by its metrics. {@link LeaderCalls} compares two counts to learn without a request
 * that a broker is alive, because {@code Admin} does not tell which broker has answered a call.
 */
public record BrokerResponses(Map<Integer, Double> countByBroker) {
    private static final String NODE_PREFIX = "node-";

    public static BrokerResponses countOf(Admin admin) {
        Map<Integer, Double> counts = new HashMap<>();
        admin.metrics().forEach((name, metric) -> {
            String node = name.tags().get("node-id");
            if (node != null && name.name().equals("response-total") && metric.metricValue() instanceof Double count) {
                counts.put(Integer.valueOf(node.substring(NODE_PREFIX.length())), count);
            }
        });
        return new BrokerResponses(counts);
    }

    Set<Integer> brokersThatRespondedSince(BrokerResponses earlier) {
        return countByBroker.entrySet().stream()
                .filter(now -> now.getValue() > earlier.countByBroker.getOrDefault(now.getKey(), 0.0))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}

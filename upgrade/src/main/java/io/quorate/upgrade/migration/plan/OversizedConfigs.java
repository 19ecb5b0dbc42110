// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.upgrade.plan.UpgradeSurvey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the dynamic configs that ZooKeeper holds, but that do not fit into a record of KRaft's metadata log (KAFKA-18907). Appending to a
 * list, such as that of the throttled replicas, can build such a value. Brokers hide sensitive values, so those are not judged.
 */
final class OversizedConfigs {
    static final String REMEDY = "KRaft cannot store a value of more than 32,767 bytes, so the copy of the metadata"
            + " would fail. Delete or shorten these configs. A list of throttled replicas can be replaced with *.";

    private OversizedConfigs() {}

    /** Returns a line for each such config of a topic, of a broker, or of the whole cluster. */
    static List<String> describe(UpgradeSurvey cluster) {
        Set<String> lines = new TreeSet<>();
        cluster.state().topicConfigs().orElse(Map.of()).forEach((topic, configs) -> configs.values()
                .forEach((key, value) -> {
                    if (value.source() == Source.DYNAMIC_TOPIC && isOversized(value)) {
                        lines.add(key + " of topic " + topic + " is too long");
                    }
                }));
        cluster.brokerSettings()
                .forEach((node, settings) -> settings.forEach((key, values) -> values.stream()
                        .filter(OversizedConfigs::isOversized)
                        .forEach(value -> {
                            if (value.source() == Source.DYNAMIC_BROKER) {
                                lines.add(key + " of broker " + node + " is too long");
                            } else if (value.source() == Source.DYNAMIC_CLUSTER_DEFAULT) {
                                lines.add("the cluster-wide " + key + " is too long");
                            }
                        })));
        return List.copyOf(lines);
    }

    private static boolean isOversized(ConfigValue value) {
        return value.value().getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE;
    }
}

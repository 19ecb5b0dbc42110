// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.problem.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The configs and cluster state that {@link ConfigReads} read to plan or confirm a change of one resource.
 *
 * @param config the resource's configs, with synonyms
 * @param brokers the configs of the brokers that the change affects, by id
 * @param notes remarks from the read, such as brokers that did not respond
 * @param unreachableBrokers the brokers of a topic that are down, or did not respond
 * @param unread what could not be read, and was left out
 */
record ObservedConfigs(
        ConfigResource resource,
        Config config,
        ClusterState state,
        Map<Integer, BrokerValues> brokers,
        List<String> notes,
        Set<Integer> unreachableBrokers,
        List<Problem> unread) {

    Optional<ConfigValue> own(String key) {
        return Values.own(resource, config, key);
    }

    Optional<Topic> topic() {
        return Resources.isTopic(resource) ? state.topic(resource.name()) : Optional.empty();
    }

    /** The descriptions that show which keys exist. The cluster's defaults list only keys that are set, so the brokers' are used there. */
    List<Config> definitions() {
        return resource.equals(Resources.CLUSTER)
                ? brokers.values().stream()
                        .filter(BrokerValues::isRead)
                        .map(BrokerValues::config)
                        .toList()
                : List.of(config);
    }

    /** What {@link #own} is once an edit is applied. A logger always reports a level. */
    Optional<String> expected(String key, Optional<String> edit) {
        return Resources.isLoggers(resource) ? edit.or(() -> parentLevel(key).map(ConfigValue::value)) : edit;
    }

    /** The level that a logger has without one of its own. */
    Optional<ConfigValue> parentLevel(String logger) {
        for (int dot = logger.lastIndexOf('.'); dot > 0; dot = logger.lastIndexOf('.', dot - 1)) {
            Optional<ConfigValue> level = Values.of(config.get(logger.substring(0, dot)));
            if (level.isPresent()) {
                return level;
            }
        }
        return Values.of(config.get("root"));
    }
}

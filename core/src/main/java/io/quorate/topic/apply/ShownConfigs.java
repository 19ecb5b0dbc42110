// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Selects the configs that {@link TopicOperations#configs} returns: those that are set on the topic or the brokers, and a few that affect
 * durability and retention even at their defaults.
 */
final class ShownConfigs {
    /** Retention is included because brokers report a value that comes from {@code log.retention.hours} as a default, whatever it is. */
    private static final Set<String> ALWAYS = Set.of(
            "min.insync.replicas",
            "unclean.leader.election.enable",
            "cleanup.policy",
            "max.message.bytes",
            "retention.ms",
            "retention.bytes");

    private ShownConfigs() {}

    static ConfigSet of(ConfigSet all) {
        Map<String, ConfigValue> shown = new HashMap<>(all.values());
        shown.entrySet()
                .removeIf(entry ->
                        entry.getValue().source() == ConfigValue.Source.DEFAULT && !ALWAYS.contains(entry.getKey()));
        return new ConfigSet(shown);
    }
}

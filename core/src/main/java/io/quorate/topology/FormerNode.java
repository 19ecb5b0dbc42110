// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.BrokerKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is known of a node before a topology change, as part of a {@link Predecessor}. If that is a declared topology, the node's file is
 * known completely, and the unknown keys, dynamic configs and static log defaults are empty.
 *
 * @param roles its roles; if its properties are unknown, only the roles that the cluster shows
 * @param rack its rack, if it has one and that is known
 * @param endpoints its advertised addresses by listener name, as far as they are known
 * @param pod the name of its pod on Kubernetes, if known
 * @param properties the known settings of its properties file; empty if none can be read, as for a dedicated controller or a broker that is
 *     down
 * @param keysWithUnknownValue the keys that are set, but whose value in the file is unknown, because the broker hides it or reports a dynamic value
 *     instead
 * @param topicDefaults the values that topics inherit from it, by topic-level key such as {@code retention.ms}; Kafka's defaults may be
 *     missing
 * @param dynamicConfigs the dynamic configs in effect, of this broker or of the whole cluster, except secrets
 * @param staticLogDefaults the topic defaults in the file of a running broker, by broker-level key such as {@code log.retention.hours}, including
 *     those that a dynamic config overrides
 */
record FormerNode(
        Set<ProcessRole> roles,
        Optional<String> rack,
        Map<String, Endpoint> endpoints,
        Optional<String> pod,
        Map<String, String> properties,
        Set<String> keysWithUnknownValue,
        Map<String, ConfigValue> topicDefaults,
        Map<String, ConfigValue> dynamicConfigs,
        Map<String, String> staticLogDefaults) {

    boolean isBroker() {
        return roles.contains(ProcessRole.BROKER);
    }

    boolean hasKnownProperties() {
        return !properties.isEmpty();
    }

    /** Returns the properties together with the dynamic configs that override them. */
    Map<String, String> effectiveSettings() {
        Map<String, String> settings = new HashMap<>(properties);
        dynamicConfigs.forEach((key, value) -> settings.put(key, value.value()));
        return settings;
    }

    /** Returns the names of the config providers that the node would load after these edits to its file. */
    List<String> configProvidersAfter(NodeEdits edits) {
        Map<String, String> file = new HashMap<>(properties);
        file.putAll(edits.set());
        Set<String> keys = new HashSet<>(keysWithUnknownValue);
        keys.addAll(file.keySet());
        keys.removeAll(edits.unset());
        file.keySet().retainAll(keys);
        return BrokerKeys.loadedProviders(keys, Optional.ofNullable(file.get(BrokerKeys.CONFIG_PROVIDERS)));
    }
}

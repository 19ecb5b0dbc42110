// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.BrokerKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is known of a node before a change.
 *
 * @param roles its roles; without properties, only those that the cluster shows
 * @param rack its rack, if it has one and that is known
 * @param endpoints its advertised addresses by listener name, as far as they are known
 * @param pod the name of its pod, if known
 * @param properties its static configuration; empty if that cannot be read, as for a dedicated controller
 * @param unknownKeys keys whose static value is hidden, or covered by a dynamic one
 * @param topicDefaults what its topics inherit, by their keys; Kafka's defaults may be missing
 * @param dynamic the dynamic configs in effect, except secrets
 * @param logDefaults the topic defaults in the file of a running broker, by broker key, including those that a dynamic config overrides
 */
record FormerNode(
        Set<NodeRole> roles,
        Optional<String> rack,
        Map<String, Endpoint> endpoints,
        Optional<String> pod,
        Map<String, String> properties,
        Set<String> unknownKeys,
        Map<String, ConfigValue> topicDefaults,
        Map<String, ConfigValue> dynamic,
        Map<String, String> logDefaults) {

    boolean isBroker() {
        return roles.contains(NodeRole.BROKER);
    }

    boolean hasProperties() {
        return !properties.isEmpty();
    }

    /** Returns the properties together with the dynamic configs that override them. */
    Map<String, String> effectiveSettings() {
        Map<String, String> settings = new HashMap<>(properties);
        dynamic.forEach((key, value) -> settings.put(key, value.value()));
        return settings;
    }

    /** The config providers that the node loads after these edits. */
    List<String> providers(NodeEdits edits) {
        Map<String, String> file = new HashMap<>(properties);
        file.putAll(edits.set());
        Set<String> keys = new HashSet<>(unknownKeys);
        keys.addAll(file.keySet());
        keys.removeAll(edits.unset());
        file.keySet().retainAll(keys);
        return BrokerKeys.loadedProviders(keys, Optional.ofNullable(file.get(BrokerKeys.PROVIDERS)));
    }
}

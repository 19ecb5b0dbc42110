// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.internal.AuthorizerSettings;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The broker settings that decide who gets in, which {@link SavedAccessSettings} compares. */
final class AccessKeys {
    /** The keys whose values are read and journaled. None of them holds a secret. */
    static final Set<String> JOURNALED = Stream.concat(
                    AuthorizerSettings.KEYS.stream(),
                    Stream.of(
                            NodeListeners.LISTENERS,
                            NodeListeners.ADVERTISED,
                            NodeListeners.PROTOCOL_MAP,
                            "inter.broker.listener.name",
                            "security.inter.broker.protocol",
                            "principal.builder.class",
                            "ssl.client.auth",
                            "ssl.principal.mapping.rules",
                            "ssl.truststore.location",
                            "sasl.enabled.mechanisms",
                            "sasl.mechanism.inter.broker.protocol",
                            "sasl.mechanism.controller.protocol",
                            "sasl.kerberos.principal.to.local.rules",
                            "sasl.oauthbearer.expected.audience",
                            "sasl.oauthbearer.expected.issuer"))
            .collect(Collectors.toUnmodifiableSet());

    /** The keys that define the listeners. */
    private static final Set<String> LISTENER_DEFINITIONS =
            Set.of(NodeListeners.LISTENERS, NodeListeners.ADVERTISED, NodeListeners.PROTOCOL_MAP);

    private static final Set<String> LISTENER_CHOICES =
            Set.of("inter.broker.listener.name", "security.inter.broker.protocol");

    private static final List<String> LOGIN_PARTS = List.of("sasl.", "ssl.truststore.certificates");

    private AccessKeys() {}

    /** Also true of the keys that only the node's host can compare: JAAS configs, and the settings of a single listener. */
    static boolean contains(String key) {
        return JOURNALED.contains(key.replaceFirst("^listener\\.name\\.[^.]+\\.", ""))
                || LOGIN_PARTS.stream().anyMatch(part -> key.startsWith(part) || isOfListener(key, part));
    }

    /** Returns the keys, and those whose values must fit them: a node does not start if it refers to a listener that is gone. */
    static Set<String> withDependentKeys(Set<String> keys) {
        Set<String> all = new TreeSet<>(keys);
        if (keys.stream().anyMatch(LISTENER_DEFINITIONS::contains)) {
            all.addAll(LISTENER_DEFINITIONS);
            all.addAll(LISTENER_CHOICES);
        }
        return all;
    }

    private static boolean isOfListener(String key, String part) {
        return key.startsWith("listener.name.") && key.contains("." + part);
    }
}

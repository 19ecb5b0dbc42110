// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What a node's settings say about its listeners, with Kafka's defaults for their protocols. Only this class, {@link ListenerEntry} and
 * {@link VoterEntry} parse these settings. Names and protocols are {@link #normalized}.
 *
 * @param settings returns the value of a key, or empty if it is not set. For a value that is set but unknown, it should return a reference
 *     such as {@link OpenControllerListeners#UNKNOWN_VALUE}, so that no default is applied.
 */
public record NodeListeners(Function<String, Optional<String>> settings) {
    public static final String LISTENERS = "listeners";
    public static final String ADVERTISED = "advertised.listeners";
    public static final String PROTOCOL_MAP = "listener.security.protocol.map";
    public static final String CONTROLLER_NAMES = "controller.listener.names";
    public static final String VOTERS = "controller.quorum.voters";

    private static final Set<String> SECURE_PROTOCOLS = Set.of("SSL", "SASL_PLAINTEXT", "SASL_SSL");

    public static NodeListeners of(Map<String, String> settings) {
        return new NodeListeners(key -> Optional.ofNullable(settings.get(key)));
    }

    /** Returns a listener name or a protocol as Kafka compares it. A reference stays as it is, so that it still equals itself elsewhere. */
    public static String normalized(String name) {
        return name.contains("$") ? name.strip() : name.strip().toUpperCase(Locale.ROOT);
    }

    /** Returns the name that starts each entry of a list of listeners, of a protocol map, or of a list of names. */
    public static List<String> names(String list) {
        return List.copyOf(parseProtocolMap(list).keySet());
    }

    /** Returns the protocol of each name in a protocol map, without defaults. It is empty for an entry that has no colon. */
    public static Map<String, String> parseProtocolMap(String map) {
        Map<String, String> protocols = new LinkedHashMap<>();
        for (String entry : ConfigType.listEntries(map)) {
            String[] parts = entry.split(":", 2);
            protocols.put(normalized(parts[0]), parts.length == 2 ? normalized(parts[1]) : "");
        }
        return protocols;
    }

    /** Returns the address of each {@linkplain ListenerEntry#isComplete complete} entry of {@link #LISTENERS} or {@link #ADVERTISED}. */
    public Map<String, WrittenAddress> addresses(String key) {
        Map<String, WrittenAddress> addresses = new LinkedHashMap<>();
        ListenerEntry.parseAll(value(key)).stream()
                .filter(ListenerEntry::isComplete)
                .forEach(entry -> addresses.put(entry.name(), entry.address()));
        return addresses;
    }

    /** Returns the advertised listeners, which default to {@link #LISTENERS}. */
    public Map<String, WrittenAddress> advertised() {
        return addresses(settings.apply(ADVERTISED).isPresent() ? ADVERTISED : LISTENERS);
    }

    /** Returns the names of the controller listeners. The node connects to the controllers through the first. */
    public List<String> controllerNames() {
        return names(value(CONTROLLER_NAMES));
    }

    /** Returns the name of the inter-broker listener. If none is set, it is the inter-broker protocol, by default PLAINTEXT. */
    public String interBrokerName() {
        return settings.apply("inter.broker.listener.name")
                .or(() -> settings.apply("security.inter.broker.protocol"))
                .map(NodeListeners::normalized)
                .orElse("PLAINTEXT");
    }

    /**
     * Returns a listener's security protocol, or empty if it has none or it is unknown. Without a protocol map, each protocol is also a
     * name, and controller listeners are PLAINTEXT unless some listener is named after another protocol.
     */
    public Optional<String> protocol(String listener) {
        String name = normalized(listener);
        if (settings.apply(PROTOCOL_MAP).isPresent()) {
            return Optional.ofNullable(parseProtocolMap(value(PROTOCOL_MAP)).get(name));
        }
        if (name.equals("PLAINTEXT") || SECURE_PROTOCOLS.contains(name)) {
            return Optional.of(name);
        }
        boolean mayBeSecure = names(value(LISTENERS) + "," + value(CONTROLLER_NAMES)).stream()
                .anyMatch(other -> SECURE_PROTOCOLS.contains(other) || other.contains("$"));
        return controllerNames().contains(name) && !mayBeSecure ? Optional.of("PLAINTEXT") : Optional.empty();
    }

    /** Returns the protocol with which the node connects to the controllers. */
    public Optional<String> controllerProtocol() {
        return controllerNames().stream().findFirst().flatMap(this::protocol);
    }

    private String value(String key) {
        return settings.apply(key).orElse("");
    }
}

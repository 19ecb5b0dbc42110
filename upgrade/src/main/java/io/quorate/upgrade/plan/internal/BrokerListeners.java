// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.BrokerSettings;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses a broker's listener settings, and tells what each listener is used for. The preflight and the run use it where they check
 * listeners. The instance methods take and return listener names in upper case.
 */
public record BrokerListeners(BrokerSettings broker) {
    public static final String LISTENERS = "listeners";
    public static final String ADVERTISED = "advertised.listeners";
    public static final String PROTOCOLS = "listener.security.protocol.map";
    public static final String CONTROLLERS = "controller.listener.names";

    /** Returns the key of a listener's own value, such as {@code listener.name.internal.ssl.keystore.location}. */
    public static String listenerKey(String name, String key) {
        return "listener.name." + name.toLowerCase(Locale.ROOT) + "." + key;
    }

    /**
     * Maps each name in a comma-separated list, in upper case, to the rest of its entry including the colon. For example,
     * {@code a://host:9092} gives {@code ://host:9092} for {@code A}, {@code a:SSL} gives {@code :SSL}, and a bare name gives an empty
     * string.
     */
    public static Map<String, String> parse(String list) {
        Map<String, String> entries = new LinkedHashMap<>();
        Stream.of(list.replaceAll("\\s", "").split(",", -1))
                .filter(entry -> !entry.isEmpty())
                .forEach(entry -> entries.put(
                        entry.replaceFirst(":.*", "").toUpperCase(Locale.ROOT), entry.replaceFirst("[^:]*", "")));
        return entries;
    }

    public static boolean contains(String list, String name) {
        return parse(list).containsKey(name.toUpperCase(Locale.ROOT));
    }

    /** Returns the security protocol, in upper case, that a protocol map gives to the first listener of a comma-separated list. */
    public static Optional<String> protocolOfFirst(String protocolMap, String listenerNames) {
        Optional<String> entry =
                parse(listenerNames).keySet().stream().findFirst().map(parse(protocolMap)::get);
        return entry.map(text -> text.replace(":", "").toUpperCase(Locale.ROOT));
    }

    /** Returns the broker's value of this key as {@link #parse} splits it; empty if it has none. */
    public Map<String, String> entries(String key) {
        return parse(broker.strongestValue(key).map(ConfigValue::value).orElse(""));
    }

    /** Returns the advertised listeners, which default to {@code listeners}. */
    Map<String, String> advertised() {
        return entries(broker.strongestValue(ADVERTISED).isPresent() ? ADVERTISED : LISTENERS);
    }

    /** Whether the listener uses SSL or SASL_SSL. If the protocol map lacks it, its name is taken as its protocol. */
    public boolean usesTls(String name) {
        return entries(PROTOCOLS).getOrDefault(name, name).matches("(?i):?(SASL_)?SSL");
    }

    /** Whether the listener is advertised at this endpoint. An empty advertised host matches any host. */
    public boolean isAdvertisedAt(String name, Endpoint endpoint) {
        String address = advertised().getOrDefault(name, "").replaceAll("[\\[\\]]", "");
        return Stream.of("", endpoint.host())
                .anyMatch(host -> address.equalsIgnoreCase("://" + host + ":" + endpoint.port()));
    }

    public boolean isForReplication(String name) {
        return isFirstEntry(name, "inter.broker.listener.name", "security.inter.broker.protocol");
    }

    public boolean isForQuorum(String name) {
        return isFirstEntry(name, CONTROLLERS);
    }

    /** Whether the listener is the first entry in the first of these keys that has any. */
    private boolean isFirstEntry(String name, String... keys) {
        return Stream.of(keys)
                .flatMap(key -> entries(key).keySet().stream())
                .limit(1)
                .anyMatch(name::equals);
    }
}

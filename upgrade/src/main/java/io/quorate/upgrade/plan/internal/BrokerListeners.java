// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.BrokerSettings;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A broker's listeners, by their names in upper case. */
public record BrokerListeners(BrokerSettings broker) {
    public static final String LISTENERS = "listeners";
    public static final String ADVERTISED = "advertised.listeners";
    public static final String PROTOCOLS = "listener.security.protocol.map";
    public static final String CONTROLLERS = "controller.listener.names";

    /** The key of a listener's own value. */
    public static String prefixed(String name, String key) {
        return "listener.name." + name.toLowerCase(Locale.ROOT) + "." + key;
    }

    /** What follows each listener's name in a list. */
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

    /** The protocol, in upper case, that a protocol map gives to the first of some listeners. */
    public static Optional<String> protocol(String map, String names) {
        Optional<String> entry = parse(names).keySet().stream().findFirst().map(parse(map)::get);
        return entry.map(text -> text.replace(":", "").toUpperCase(Locale.ROOT));
    }

    public Map<String, String> entries(String key) {
        return parse(broker.strongest(key).map(ConfigValue::value).orElse(""));
    }

    Map<String, String> advertised() {
        return entries(broker.strongest(ADVERTISED).isPresent() ? ADVERTISED : LISTENERS);
    }

    public boolean usesTls(String name) {
        return entries(PROTOCOLS).getOrDefault(name, name).matches("(?i):?(SASL_)?SSL");
    }

    public boolean isAdvertisedAt(String name, Endpoint endpoint) {
        String address = advertised().getOrDefault(name, "").replaceAll("[\\[\\]]", "");
        return Stream.of("", endpoint.host())
                .anyMatch(host -> address.equalsIgnoreCase("://" + host + ":" + endpoint.port()));
    }

    public boolean isForReplication(String name) {
        return isFirst(name, "inter.broker.listener.name", "security.inter.broker.protocol");
    }

    public boolean isForQuorum(String name) {
        return isFirst(name, CONTROLLERS);
    }

    private boolean isFirst(String name, String... keys) {
        return Stream.of(keys)
                .flatMap(key -> entries(key).keySet().stream())
                .limit(1)
                .anyMatch(name::equals);
    }
}

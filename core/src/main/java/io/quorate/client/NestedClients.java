// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.PrefixedKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Clients whose Kafka keys an application keeps under a prefix of its own, such as {@code kafka.properties}. Each prefix that has
 * {@code bootstrap.servers} is read as a plain file.
 * Quarkus does this for Streams: it uses {@code kafka-streams.*}, with the address and the id
 * under {@code quarkus.kafka-streams} (see {@code KafkaStreamsProducer} in Quarkus 3).
 */
final class NestedClients implements FileClients {
    private static final String BOOTSTRAP = ".bootstrap.servers";
    private static final String STREAMS = "kafka-streams.";

    /** The clients by their prefixes. */
    private final Map<String, PlainClients> clients = new TreeMap<>();

    NestedClients(Map<String, String> written) {
        Map<String, String> entries = new TreeMap<>();
        written.forEach((name, value) -> entries.put(normalizeQuarkusStreamsName(name), value));
        entries.keySet().stream().filter(name -> name.endsWith(BOOTSTRAP)).forEach(name -> {
            String place = name.substring(0, name.length() - BOOTSTRAP.length());
            clients.put(place, new PlainClients(PrefixedKeys.below(place + ".", entries), place));
        });
    }

    private static String normalizeQuarkusStreamsName(String name) {
        String prefix = "quarkus." + STREAMS;
        return name.startsWith(prefix)
                ? STREAMS + name.substring(prefix.length()).replace('-', '.')
                : name;
    }

    boolean isEmpty() {
        return clients.isEmpty();
    }

    @Override
    public List<ClientRole> roles() {
        return clients.values().stream()
                .flatMap(client -> client.roles().stream())
                .distinct()
                .toList();
    }

    @Override
    public List<ConfiguredClient> all() {
        return roles().stream()
                .flatMap(role -> clients.values().stream()
                        .flatMap(prefix -> prefix.all().stream())
                        .filter(client -> client.role() == role))
                .toList();
    }

    @Override
    public List<ConfiguredClient> of(ClientRole role) {
        // If the keys of no client suggest this role, every client is returned in that role.
        boolean hasRole = roles().contains(role);
        return clients.values().stream()
                .filter(client -> !hasRole || client.roles().contains(role))
                .flatMap(client -> client.of(role).stream())
                .toList();
    }
}

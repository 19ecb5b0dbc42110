// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One entry of {@code controller.quorum.voters}, written {@code id@host:port}. Like a {@link ListenerEntry}, it is kept if Kafka would
 * refuse it.
 *
 * @param id as written; empty if the entry has none
 */
public record VoterEntry(String text, String id, WrittenAddress address) {
    public static List<VoterEntry> parseAll(String list) {
        return ConfigType.listEntries(list).stream().map(VoterEntry::parse).toList();
    }

    /** Returns the endpoint of each voter that Kafka's parser accepts, by node id. */
    public static Map<Integer, Endpoint> endpoints(String list) {
        Map<Integer, Endpoint> endpoints = new TreeMap<>();
        parseAll(list).stream()
                .filter(voter -> voter.refusal().isEmpty())
                .forEach(voter -> endpoints.put(
                        Integer.valueOf(voter.id), voter.address.endpoint().orElseThrow()));
        return endpoints;
    }

    /** Like Kafka, it ignores a listener name before the host. */
    public static VoterEntry parse(String text) {
        int at = text.indexOf('@');
        return new VoterEntry(
                text,
                text.substring(0, Math.max(at, 0)),
                ListenerEntry.parse(text.substring(at + 1)).address());
    }

    public String host() {
        return address.host();
    }

    /** Returns why Kafka's parser refuses the entry, as a clause. */
    public Optional<String> refusal() {
        if (!id.matches("[+-]?\\d{1,10}") || Long.parseLong(id) != (int) Long.parseLong(id)) {
            return Optional.of("it does not start with a node id and @");
        }
        return address.refusal()
                .or(() -> address.endpoint()
                        .filter(endpoint -> endpoint.port() < 0 || endpoint.port() > 65535)
                        .map(endpoint -> "its port is out of range"));
    }
}

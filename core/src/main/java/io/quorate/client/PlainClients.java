// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The clients of a properties file for Kafka's own clients and tools. Their roles are inferred from the keys. */
final class PlainClients implements FileClients {
    private static final String BOOTSTRAP = "bootstrap.servers";

    private final Map<String, Object> entries;
    private final String place;

    PlainClients(Map<String, String> entries) {
        this(entries, "");
    }

    /** {@code place} is the prefix under which the settings were found, or empty. */
    PlainClients(Map<String, String> entries, String place) {
        this.entries = new TreeMap<>(entries);
        this.place = place;
    }

    @Override
    public List<ClientRole> roles() {
        Set<String> keys = entries.keySet();
        if (keys.contains("application.id")) {
            return List.of(ClientRole.STREAMS);
        }
        // A key suggests a role only if neither the opposite role nor the admin client knows it.
        List<ClientRole> suggestedRoles = Arrays.stream(new ClientRole[] {ClientRole.PRODUCER, ClientRole.CONSUMER})
                .filter(role -> keys.stream()
                        .anyMatch(key -> KnownKeys.isKnown(role, key)
                                && !KnownKeys.isKnown(ClientRole.ADMIN, key)
                                && !KnownKeys.isKnown(other(role), key)))
                .toList();
        return suggestedRoles.isEmpty() && isForTools() ? List.of(ClientRole.ADMIN) : suggestedRoles;
    }

    /** If a producer and a consumer share the file, the keys of one are no mistake in the other. */
    @Override
    public List<ConfiguredClient> all() {
        List<ClientRole> roles = roles();
        return roles.stream()
                .flatMap(role -> of(role).stream())
                .map(client -> client.ignoringSharedKeysOfOtherRoles(
                        key -> roles.stream().anyMatch(role -> KnownKeys.isKnown(role, key))))
                .toList();
    }

    /**
     * Whether the file looks like one for {@code --command-config}: it has a security protocol, no address, and only keys of the admin
     * client.
     */
    private boolean isForTools() {
        return entries.containsKey("security.protocol")
                && !entries.containsKey(BOOTSTRAP)
                && entries.keySet().stream().allMatch(key -> KnownKeys.isKnown(ClientRole.ADMIN, key));
    }

    private static ClientRole other(ClientRole role) {
        return role == ClientRole.PRODUCER ? ClientRole.CONSUMER : ClientRole.PRODUCER;
    }

    @Override
    public List<ConfiguredClient> of(ClientRole role) {
        boolean isGivenElsewhere = !entries.containsKey(BOOTSTRAP) && !entries.containsKey("bootstrap.controllers");
        List<AuditFinding> findings = isGivenElsewhere
                ? List.of(new AuditFinding(
                        "C01",
                        Severity.INFO,
                        BOOTSTRAP,
                        "",
                        "it is not in the file, which is normal for Kafka's command-line tools: they take it"
                                + " from --bootstrap-server",
                        "Set it if an application reads the file"))
                : List.of();
        Set<String> elsewhere = isGivenElsewhere ? Set.of(BOOTSTRAP) : Set.of();
        String name = place.isEmpty() ? role.lowerCase() : place;
        return List.of(new ConfiguredClient(name, role, entries, elsewhere, findings));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.ApplicationSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The clients that a file configures, for {@link ClientConfigFile}. There is one implementation for each kind of file. */
interface FileClients {
    /** Returns the roles of the clients; empty if the file does not show them. */
    List<ClientRole> roles();

    /** Returns the clients of one role. */
    List<ConfiguredClient> of(ClientRole role);

    /** Returns the clients of all roles that the file shows. */
    default List<ConfiguredClient> all() {
        return roles().stream().flatMap(role -> of(role).stream()).toList();
    }

    /**
     * Detects the kind of file from the names of its settings.
     *
     * @param rejectUnsupported whether to reject settings that configure no supported client, instead of taking them for a plain client's
     * @throws IllegalArgumentException if the settings are rejected
     */
    static FileClients of(ApplicationSettings settings, boolean rejectUnsupported) {
        Map<String, String> written = settings.asWritten();
        Set<String> names = written.keySet();
        if (settings.all().keySet().stream().anyMatch(name -> name.startsWith(SpringNames.PREFIX))) {
            return new SpringClients(settings);
        }
        if (ConnectClients.isConnector(names)) {
            return ConnectClients.ofConnector(written);
        }
        if (ConnectClients.isWorker(names)) {
            return ConnectClients.ofWorker(written);
        }
        if (QuarkusClients.isQuarkusFile(names)) {
            QuarkusClients clients = new QuarkusClients(settings.withPropertiesInUtf8());
            if (rejectUnsupported && !clients.isOfKafka()) {
                throw new IllegalArgumentException(
                        "its channels specify no connector, or one other than Kafka's. If they are Kafka channels, set"
                                + " mp.messaging.incoming.CHANNEL.connector=smallrye-kafka");
            }
            return clients;
        }
        if (rejectUnsupported) {
            OtherFiles.refuseKnown(names);
            NestedClients nested = new NestedClients(written);
            if (!nested.isEmpty()) {
                return nested;
            }
            OtherFiles.refuseUnknown(
                    names,
                    Stream.concat(settings.inactiveProfiles().stream(), settings.unresolvedProfiles().stream())
                            .toList());
        }
        return new PlainClients(written);
    }
}

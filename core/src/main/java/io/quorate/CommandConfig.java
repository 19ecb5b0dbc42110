// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import io.quorate.client.ClientConfigFile;
import io.quorate.client.ConfiguredClient;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;

/**
 * Reads a file for {@link QuorateConnector} as Kafka's tools read {@code --command-config}: as properties, whatever its name. Unlike them,
 * it refuses an application's configuration file, and a file whose encoding loses a setting.
 */
final class CommandConfig {
    private CommandConfig() {}

    static Map<String, Object> read(Path file) {
        Map<String, Object> settings =
                new HashMap<>(TextFile.withNameInErrors(file, () -> PropertiesEntry.readCommandConfig(file)));
        if (Collections.disjoint(settings.keySet(), AdminClientConfig.configNames()) && isOfAnApplication(file)) {
            // An application's file would be misread: its security settings would be ignored, and its placeholders have
            // defaults that may name another cluster.
            throw new IllegalArgumentException("Cannot connect: " + file
                    + " is an application's configuration, not a --command-config file. Read it with ClientConfigFile,"
                    + " and pass the settings of one of its clients to Quorate.connect.");
        }
        return settings;
    }

    private static boolean isOfAnApplication(Path file) {
        try {
            // A pipe can be read only once.
            return Files.isRegularFile(file)
                    && clientsOfOneRole(ClientConfigFile.read(file))
                            .anyMatch(client -> client.config().containsKey(ClientSettings.BOOTSTRAP)
                                    || client.config().containsKey("security.protocol"));
        } catch (IllegalArgumentException _) {
            return false; // Kafka's tools accept an empty file, and one with unknown keys
        }
    }

    /** Leaves out a prefix that a producer and a consumer share, so that a file with such a prefix stays valid. */
    private static Stream<ConfiguredClient> clientsOfOneRole(ClientConfigFile file) {
        List<ConfiguredClient> clients = file.clients();
        return clients.stream()
                .filter(client -> clients.stream()
                        .noneMatch(other -> other.role() != client.role()
                                && other.name().equals(client.name())
                                && other.config().equals(client.config())));
    }

    /** Copies the properties, including their defaults and values that are not strings. */
    static Map<String, Object> of(Properties properties) {
        Map<String, Object> settings = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
        properties.forEach((key, value) -> settings.put(key.toString(), value));
        return settings;
    }
}

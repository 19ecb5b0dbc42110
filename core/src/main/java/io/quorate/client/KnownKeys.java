// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.file.DataFile;
import io.quorate.internal.text.NearestName;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The config keys that the kafka-clients on the class path knows, by role. Streams may not be on the class path, so its keys come from a
 * resource file.
 */
final class KnownKeys {
    private static final Set<String> STREAMS =
            DataFile.read(KnownKeys.class, "streams-keys.properties").keySet();

    private static final Map<ClientRole, ConfigDef> DEFINITIONS = Map.of(
            ClientRole.PRODUCER, ProducerConfig.configDef(),
            ClientRole.CONSUMER, ConsumerConfig.configDef(),
            ClientRole.ADMIN, AdminClientConfig.configDef());

    private KnownKeys() {}

    /**
     * Returns the definitions against which the client validates its settings. For Streams, those of the admin client stand in for the
     * settings that its embedded clients share.
     */
    static Map<String, ConfigDef.ConfigKey> definitions(ClientRole role) {
        return DEFINITIONS.getOrDefault(role, AdminClientConfig.configDef()).configKeys();
    }

    static Set<String> names(ClientRole role) {
        Set<String> names = new HashSet<>(definitions(role).keySet());
        if (role == ClientRole.STREAMS) {
            names.addAll(STREAMS);
        }
        return names;
    }

    static boolean isKnown(ClientRole role, String key) {
        return definitions(role).containsKey(key) || (role == ClientRole.STREAMS && STREAMS.contains(key));
    }

    /** Returns the type that Kafka defines for the key; for Streams, also behind the prefix of an embedded client. */
    static Optional<ConfigDef.Type> type(ClientRole role, String key) {
        String plain = role == ClientRole.STREAMS ? StreamsClients.withoutClientPrefix(key) : key;
        return Optional.ofNullable(definitions(role).get(plain)).map(definition -> definition.type);
    }

    /** Returns the first other role that knows the key. */
    static Optional<ClientRole> ofAnotherRole(ClientRole role, String key) {
        return Arrays.stream(ClientRole.values())
                .filter(other -> other != role && isKnown(other, key))
                .findFirst();
    }

    /**
     * Returns the known key with the most similar spelling, if any is within 1 to 3 edits, depending on the length. Case and punctuation
     * are ignored.
     */
    static Optional<String> near(ClientRole role, String key) {
        String plain = NearestName.normalize(key);
        return names(role).stream()
                .filter(known -> !known.equals(key))
                .map(known -> Map.entry(known, NearestName.editDistance(plain, NearestName.normalize(known))))
                .filter(one -> one.getValue() <= Math.min(3, 1 + plain.length() / 6))
                .min(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }
}

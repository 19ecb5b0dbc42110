// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.DataFile;
import io.quorate.internal.NearestName;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;

/** The keys that the kafka-clients on the class path know. Streams may not be there, so its keys come from a table. */
final class KnownKeys {
    private static final Set<String> STREAMS =
            DataFile.read(KnownKeys.class, "streams-keys.properties").keySet();

    private static final Map<ClientRole, ConfigDef> DEFINITIONS = Map.of(
            ClientRole.PRODUCER, ProducerConfig.configDef(),
            ClientRole.CONSUMER, ConsumerConfig.configDef(),
            ClientRole.ADMIN, AdminClientConfig.configDef());

    private KnownKeys() {}

    /** What the client checks its settings against; for Streams, what its clients have in common. */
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

    /** The other clients that know the key. */
    static Optional<ClientRole> ofAnotherRole(ClientRole role, String key) {
        return Arrays.stream(ClientRole.values())
                .filter(other -> other != role && isKnown(other, key))
                .findFirst();
    }

    /** The known key that is spelt nearly like this one: at most a fifth of its letters differ, or only its punctuation. */
    static Optional<String> near(ClientRole role, String key) {
        String plain = NearestName.uniform(key);
        return names(role).stream()
                .filter(known -> !known.equals(key))
                .map(known -> Map.entry(known, NearestName.distance(plain, NearestName.uniform(known))))
                .filter(one -> one.getValue() <= Math.min(3, 1 + plain.length() / 6))
                .min(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.SettingName;
import io.quorate.internal.text.NearestName;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The properties under {@code spring.kafka} that Spring Boot 3.5 to 4.2 knows (see {@code KafkaProperties}), and the Kafka keys that they
 * map to. Boot silently ignores all other properties.
 */
final class SpringNames {
    static final String PREFIX = "spring.kafka.";

    /** The Kafka key that a property sets, and how its value is converted. */
    record Field(String key, SpringValue value) {}

    private static final String OF_SPRING_ITSELF = """
            admin: auto-create close-timeout fail-fast modify-topic-configs operation-timeout
            streams: auto-startup cleanup.on-shutdown cleanup.on-startup leave-group-on-close
            jaas: control-flag enabled login-module
            template: allow-non-transactional close-timeout default-topic observation-enabled transaction-id-prefix
            listener: ack-count ack-mode ack-time async-acks auth-exception-retry-interval auto-startup \
            await-async-results-on-stop change-consumer-thread-name client-id concurrency idle-between-polls \
            idle-event-interval idle-partition-event-interval immediate-stop log-container-config missing-topics-fatal \
            monitor-interval no-poll-threshold observation-enabled only-log-record-metadata poll-timeout type
            retry.topic: attempts backoff.delay backoff.jitter backoff.max-delay backoff.multiplier backoff.random delay \
            enabled max-delay multiplier random-back-off
            """;

    private static final Map<String, Field> SECURITY = fields("""
            security.protocol=security.protocol
            ssl.protocol=ssl.protocol
            ssl.key-password=ssl.key.password
            ssl.key-store-certificate-chain=ssl.keystore.certificate.chain
            ssl.key-store-key=ssl.keystore.key
            ssl.key-store-location=ssl.keystore.location FILE
            ssl.key-store-password=ssl.keystore.password
            ssl.key-store-type=ssl.keystore.type
            ssl.trust-store-certificates=ssl.truststore.certificates
            ssl.trust-store-location=ssl.truststore.location FILE
            ssl.trust-store-password=ssl.truststore.password
            ssl.trust-store-type=ssl.truststore.type
            """);

    /** What all clients share. */
    static final Map<String, Field> COMMON = with(SECURITY, "client-id=client.id");

    private static final Map<ClientRole, Map<String, Field>> OWN = new EnumMap<>(Map.of(
            ClientRole.PRODUCER, with(COMMON, """
                    acks=acks
                    batch-size=batch.size SIZE
                    buffer-memory=buffer.memory SIZE
                    compression-type=compression.type
                    key-serializer=key.serializer CLASS
                    retries=retries NUMBER
                    transaction-id-prefix=transactional.id
                    value-serializer=value.serializer CLASS
                    """),
            ClientRole.CONSUMER, with(COMMON, """
                    auto-commit-interval=auto.commit.interval.ms TIME
                    auto-offset-reset=auto.offset.reset
                    enable-auto-commit=enable.auto.commit FLAG
                    fetch-max-wait=fetch.max.wait.ms TIME
                    fetch-min-size=fetch.min.bytes SIZE
                    group-id=group.id
                    heartbeat-interval=heartbeat.interval.ms TIME
                    isolation-level=isolation.level ISOLATION
                    key-deserializer=key.deserializer CLASS
                    max-poll-interval=max.poll.interval.ms TIME
                    max-poll-records=max.poll.records NUMBER
                    value-deserializer=value.deserializer CLASS
                    """),
            ClientRole.ADMIN, COMMON,
            ClientRole.STREAMS, with(COMMON, """
                    application-id=application.id
                    replication-factor=replication.factor NUMBER
                    state-dir=state.dir
                    state-store-cache-max-size=statestore.cache.max.bytes SIZE
                    """)));

    private static final Set<String> KNOWN =
            documentedNames().stream().map(SpringNames::plain).collect(Collectors.toUnmodifiableSet());

    private static final Pattern SECTION = Pattern.compile(
            "((producer|consumer|admin|streams)\\.)?(properties|ssl|security)|producer|consumer|admin|streams(\\.cleanup)?"
                    + "|listener|template|jaas(\\.options)?|retry(\\.topic(\\.backoff)?)?");

    private SpringNames() {}

    static Map<String, Field> fields(ClientRole role) {
        return OWN.getOrDefault(role, Map.of());
    }

    /** Whether Boot binds the property. The name is in the form of {@link SettingName#plain()}, without {@link #PREFIX}. */
    static boolean isKnown(String plain) {
        return KNOWN.contains(plain)
                || plain.matches("((producer|consumer|admin|streams)\\.)?"
                        + "properties\\..+|jaas\\.options\\..+|(.+\\.)?bootstrapservers\\.\\[[0-9]*]");
    }

    /** Whether the name, in the same form as for {@link #isKnown}, holds other properties instead of a value. */
    static boolean isSection(String plain) {
        return SECTION.matcher(plain).matches();
    }

    /** Returns the names of all properties except maps, as Boot's documentation spells them, without {@link #PREFIX}. */
    static Set<String> documentedNames() {
        Set<String> names = new HashSet<>(COMMON.keySet());
        names.addAll(List.of("bootstrap-servers", "ssl.bundle"));
        OWN.forEach((role, fields) -> {
            String section = role.lowerCase() + ".";
            fields.keySet().forEach(name -> names.add(section + name));
            names.add(section + "ssl.bundle");
            if (role != ClientRole.ADMIN) {
                names.add(section + "bootstrap-servers");
            }
        });
        OF_SPRING_ITSELF.lines().forEach(line -> {
            String section = line.substring(0, line.indexOf(':'));
            for (String name : line.substring(line.indexOf(':') + 2).split(" ", -1)) {
                names.add(section + "." + name);
            }
        });
        return names;
    }

    /** Returns the role's property whose spelling is closest to an unknown name, if one is close enough. */
    static Optional<String> near(ClientRole role, String name) {
        String plain = NearestName.normalize(name);
        return fields(role).keySet().stream()
                .filter(known ->
                        NearestName.editDistance(plain, NearestName.normalize(known)) <= 1 + plain.length() / 10)
                .min(Comparator.comparingInt(
                                (String known) -> NearestName.editDistance(plain, NearestName.normalize(known)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    private static String plain(String name) {
        return SettingName.of(name).plain();
    }

    private static Map<String, Field> with(Map<String, Field> shared, String own) {
        Map<String, Field> all = new LinkedHashMap<>(shared);
        all.putAll(fields(own));
        return all;
    }

    private static Map<String, Field> fields(String lines) {
        Map<String, Field> fields = new LinkedHashMap<>();
        lines.lines().forEach(line -> {
            String[] parts = line.split("[= ]", -1);
            fields.put(
                    parts[0], new Field(parts[1], parts.length > 2 ? SpringValue.valueOf(parts[2]) : SpringValue.TEXT));
        });
        return fields;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.FileOmissions.UnreadSource;
import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.ApplicationSettings.Filled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The clients of a Quarkus application, one for each Kafka channel. In rising order of precedence, they get the values of SmallRye's
 * connector, {@code kafka.*}, {@code mp.messaging.connector.smallrye-kafka.*}, and the channel's own settings (see {@code ConfigHelper},
 * {@code ReactiveKafkaProducer} and {@code ReactiveKafkaConsumer} in SmallRye Reactive Messaging 4).
 */
final class QuarkusClients implements FileClients {
    private static final String KAFKA = "smallrye-kafka";
    private static final String SHARED = "kafka.";
    private static final String NAMED_MAP = "kafka-configuration";
    private static final String MORE_FILES = "quarkus.config.locations";
    private static final String CONNECTOR = "mp.messaging.connector.smallrye-kafka.";
    private static final Pattern CHANNEL =
            Pattern.compile("mp\\.messaging\\.(incoming|outgoing)\\.(\"[^\"]+\"|[^.]+)\\.(.+)");
    private static final Pattern PROFILE = Pattern.compile("%([^.]+)\\.(.+)");

    /** Settings of the connector, which Kafka's clients do not get (ConfigurationCleaner, KafkaConnector). */
    private static final Pattern OF_CONNECTOR = Pattern.compile("connector|channel-name|topics?|pattern|enabled|key"
            + "|partitions?|requests|concurrency|retry.*|broadcast|batch|merge|ordered.*|share-group.*|pooled-producer.*"
            + "|waitForWriteCompletion|max-inflight-messages|max-queue-size-factor|.+-strategy|.+-handler|.+-enabled"
            + "|(health|cloud-events|propagate|throttled|checkpoint|dead-letter-queue|delayed-retry-topic|assign-seek"
            + "|consumer-rebalance-listener|client-id-prefix|lazy-client|fail-on|graceful-shutdown|poll-timeout"
            + "|pause-if-no-requests|close-timeout|interceptor-bean|kafka-configuration|tracing)([-.].*)?");

    private static final Set<String> OF_PRODUCERS = Set.of("key.serializer", "value.serializer");
    private static final Set<String> OF_CONSUMERS = Set.of(
            "key.deserializer",
            "value.deserializer",
            "auto.offset.reset",
            ConsumerRules.GROUP,
            ConsumerRules.AUTO_COMMIT);

    private final ApplicationSettings settings;
    private final Map<String, String> entries = new TreeMap<>();

    QuarkusClients(ApplicationSettings settings) {
        this.settings = settings;
        // An application runs as prod unless it is told otherwise.
        Set<String> active = settings.profiles().contains("default") ? Set.of("prod") : settings.profiles();
        Map<String, String> ofProfiles = new TreeMap<>();
        settings.asWritten().forEach((name, value) -> {
            Matcher profile = PROFILE.matcher(name);
            if (!profile.matches()) {
                entries.put(name, value);
            } else if (Arrays.stream(profile.group(1).split(",")).anyMatch(active::contains)) {
                ofProfiles.put(profile.group(2), value);
            }
        });
        entries.putAll(ofProfiles);
    }

    static boolean isQuarkusFile(Set<String> names) {
        return names.stream().noneMatch(name -> name.startsWith("micronaut."))
                && names.stream()
                        .map(name -> name.replaceFirst("^%[^.]+\\.", ""))
                        .anyMatch(name -> name.startsWith("mp.messaging.") || name.equals("kafka.bootstrap.servers"));
    }

    @Override
    public List<ClientRole> roles() {
        List<ClientRole> roles = new ArrayList<>();
        for (ClientRole role : List.of(ClientRole.PRODUCER, ClientRole.CONSUMER)) {
            if (!channels(role).isEmpty()) {
                roles.add(role);
            }
        }
        return List.copyOf(roles);
    }

    @Override
    public List<ConfiguredClient> of(ClientRole role) {
        Map<String, Map<String, String>> channels = channels(role);
        if (channels.isEmpty()) {
            // A client that the application creates itself gets the kafka.* settings, as the map default-kafka-broker.
            return List.of(withUnreadSources(
                    new ConfiguredClient("kafka.*", role, shared(), Set.of("group.id", "application.id"), List.of()),
                    Map.of()));
        }
        List<ConfiguredClient> clients = new ArrayList<>();
        channels.forEach((name, own) -> clients.add(channel(role, name, own)));
        return clients;
    }

    /**
     * Whether any setting shows that the application uses Kafka. If so, channels that name no connector count as Kafka's, because they get
     * the connector that is on the class path.
     */
    boolean isOfKafka() {
        return entries.entrySet().stream().anyMatch(entry -> {
            Matcher channel = CHANNEL.matcher(entry.getKey());
            return entry.getKey().startsWith(SHARED)
                    || entry.getKey().startsWith(CONNECTOR)
                    || entry.getValue().equals(KAFKA)
                    || (channel.matches()
                            && (KnownKeys.isKnown(ClientRole.PRODUCER, channel.group(3))
                                    || KnownKeys.isKnown(ClientRole.CONSUMER, channel.group(3))));
        });
    }

    private Map<String, Map<String, String>> channels(ClientRole role) {
        Map<String, Map<String, String>> channels = new TreeMap<>();
        entries.forEach((name, value) -> {
            Matcher channel = CHANNEL.matcher(name);
            if (channel.matches() && channel.group(1).equals(role == ClientRole.PRODUCER ? "outgoing" : "incoming")) {
                channels.computeIfAbsent(channel.group(2).replace("\"", ""), _ -> new TreeMap<>())
                        .put(channel.group(3), value);
            }
        });
        channels.values()
                .removeIf(own ->
                        !own.getOrDefault("connector", isOfKafka() ? KAFKA : "").equals(KAFKA));
        return role == ClientRole.PRODUCER || role == ClientRole.CONSUMER ? channels : Map.of();
    }

    private ConfiguredClient channel(ClientRole role, String name, Map<String, String> own) {
        boolean sends = role == ClientRole.PRODUCER;
        Map<String, Object> config = new TreeMap<>();
        config.put("client.id", (sends ? "kafka-producer-" : "kafka-consumer-") + name);
        config.put("reconnect.backoff.max.ms", "10000");
        config.put(sends ? "acks" : ConsumerRules.AUTO_COMMIT, sends ? "1" : "false");
        config.putAll(shared());
        entries.forEach((key, value) -> {
            if (key.startsWith(CONNECTOR)) {
                putClientSetting(config, key.substring(CONNECTOR.length()), value);
            }
        });
        own.forEach((key, value) -> putClientSetting(config, key, value));
        // The shared settings may include keys for channels of the other direction.
        config.keySet().removeAll(sends ? OF_CONSUMERS : OF_PRODUCERS);
        Set<String> elsewhere =
                sends ? OF_PRODUCERS : Set.of("key.deserializer", "value.deserializer", ConsumerRules.GROUP);
        String title = "mp.messaging." + (sends ? "outgoing." : "incoming.") + name;
        return withUnreadSources(new ConfiguredClient(title, role, config, elsewhere, List.of()), own)
                .ignoringSharedKeysOfOtherRoles(key -> !own.containsKey(key));
    }

    private Map<String, Object> shared() {
        Map<String, Object> config = new TreeMap<>();
        config.put("bootstrap.servers", "localhost:9092");
        entries.forEach((key, value) -> {
            if (key.startsWith(SHARED)) {
                putClientSetting(config, key.substring(SHARED.length()), value);
            }
        });
        return config;
    }

    private void putClientSetting(Map<String, Object> config, String key, String value) {
        if (!OF_CONNECTOR.matcher(key).matches()) {
            Filled filled = settings.fill(value);
            config.put(key, filled.hasUnresolved() ? new Placeholder(filled.text()) : filled.text());
        }
    }

    /** Adds the sources that the audit does not read: a map that the channel names, and further files. */
    private ConfiguredClient withUnreadSources(ConfiguredClient client, Map<String, String> own) {
        List<AuditFinding> findings = new ArrayList<>();
        if (own.containsKey(NAMED_MAP)) {
            findings.add(new AuditFinding(
                    "F03",
                    Severity.INFO,
                    NAMED_MAP,
                    own.get(NAMED_MAP),
                    "the settings in this map were not audited",
                    "Audit that map too"));
        }
        if (entries.containsKey(MORE_FILES)) {
            findings.add(new AuditFinding(
                    "F03",
                    Severity.INFO,
                    MORE_FILES,
                    entries.get(MORE_FILES),
                    "the settings that it adds were not audited",
                    "Also audit the configuration of the running client"));
        }
        List<UnreadSource> sources = findings.stream()
                .map(finding -> new UnreadSource(finding.key(), true))
                .toList();
        return client.with(findings).withOmissions(new FileOmissions(sources, Map.of()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The clients that Kafka Connect creates for its connectors, read from a worker's or a connector's config. In rising order of precedence,
 * they get Connect's own values, the worker's {@code producer.*} and {@code consumer.*}, and the connector's {@code producer.override.*}
 * and {@code consumer.override.*} (see {@code Worker} in Kafka 4.3).
 */
final class ConnectClients implements FileClients {
    private static final String PROTOCOL = "security.protocol";
    private static final String BYTES = "org.apache.kafka.common.serialization.ByteArray";
    private static final Map<String, String> OF_SOURCES = Map.of(
            "key.serializer",
            BYTES + "Serializer",
            "value.serializer",
            BYTES + "Serializer",
            "max.block.ms",
            String.valueOf(Long.MAX_VALUE),
            "acks",
            "all",
            "max.in.flight.requests.per.connection",
            "1",
            "delivery.timeout.ms",
            String.valueOf(Integer.MAX_VALUE));
    private static final Map<String, String> OF_SINKS = Map.of(
            "key.deserializer",
            BYTES + "Deserializer",
            "value.deserializer",
            BYTES + "Deserializer",
            "enable.auto.commit",
            "false",
            "auto.offset.reset",
            "earliest");

    /** The keys that Connect sets itself. It leaves idempotence off because old brokers lack it, and the audit does not report that. */
    private static final Set<String> SET_BY_CONNECT = Set.of("client.id", "group.id", "enable.idempotence");

    /** What a connector's clients have from their worker. */
    private static final Set<String> SET_BY_WORKER =
            Set.of("client.id", "group.id", "enable.idempotence", "bootstrap.servers", PROTOCOL);

    private static final List<String> TOPICS = List.of("offset", "config", "status");

    private final Map<ClientRole, ConfiguredClient> clients = new EnumMap<>(ClientRole.class);

    private ConnectClients() {}

    static boolean isWorker(Set<String> names) {
        return names.contains("offset.storage.topic")
                || names.contains("config.storage.topic")
                || names.contains("offset.storage.file.filename");
    }

    static boolean isConnector(Set<String> names) {
        return names.contains("connector.class") || names.contains("config.connector.class");
    }

    static ConnectClients ofWorker(Map<String, String> worker) {
        ConnectClients made = new ConnectClients();
        for (ClientRole role : List.of(ClientRole.PRODUCER, ClientRole.CONSUMER)) {
            String prefix = role.lowerCase() + ".";
            List<AuditFinding> findings = new ArrayList<>();
            protocolFinding(worker, prefix).ifPresent(findings::add);
            if (role == ClientRole.PRODUCER) {
                TOPICS.forEach(topic -> singleReplicaFinding(worker, topic).ifPresent(findings::add));
            }
            Map<String, Object> config = defaults(role);
            config.put("bootstrap.servers", worker.getOrDefault("bootstrap.servers", "localhost:9092"));
            applyPrefixedSettings(worker, prefix, config);
            made.clients.put(
                    role, new ConfiguredClient("worker: " + prefix + "*", role, config, SET_BY_CONNECT, findings));
        }
        return made;
    }

    /** A source has a producer. A sink has a consumer, and a producer only for its dead letter queue. */
    static ConnectClients ofConnector(Map<String, String> written) {
        Map<String, String> connector = new TreeMap<>();
        written.forEach((name, value) -> connector.put(name.replaceFirst("^config\\.", ""), value));
        boolean isSink = connector.containsKey("topics") || connector.containsKey("topics.regex");
        boolean hasProducer = !isSink || connector.containsKey("errors.deadletterqueue.topic.name");
        List<AuditFinding> findings = new ArrayList<>();
        connector.keySet().forEach(name -> {
            if (name.startsWith("producer.override.") && !hasProducer) {
                findings.add(
                        withoutEffect(name, "a sink has a producer only if errors.deadletterqueue.topic.name is set"));
            } else if (name.startsWith("consumer.override.") && !isSink) {
                findings.add(withoutEffect(name, "a source connector does not consume from topics"));
            }
        });
        ConnectClients made = new ConnectClients();
        if (hasProducer) {
            // Attach the findings to one client only: for a sink, that is its consumer.
            made.addConnectorClient(ClientRole.PRODUCER, connector, isSink ? List.of() : findings);
        }
        if (isSink) {
            made.addConnectorClient(ClientRole.CONSUMER, connector, findings);
        }
        return made;
    }

    private static AuditFinding withoutEffect(String name, String reason) {
        return new AuditFinding("F01", Severity.WARNING, name, "", "it has no effect: " + reason, "Remove it");
    }

    private void addConnectorClient(ClientRole role, Map<String, String> connector, List<AuditFinding> findings) {
        String prefix = role.lowerCase() + ".override.";
        Map<String, Object> config = defaults(role);
        applyPrefixedSettings(connector, prefix, config);
        String name = "connector " + connector.getOrDefault("name", "without a name") + ": " + prefix + "*";
        clients.put(role, new ConfiguredClient(name, role, config, SET_BY_WORKER, findings));
    }

    private static Map<String, Object> defaults(ClientRole role) {
        return new TreeMap<>(role == ClientRole.PRODUCER ? OF_SOURCES : OF_SINKS);
    }

    private static void applyPrefixedSettings(Map<String, String> from, String prefix, Map<String, Object> config) {
        from.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                // Filled in by the worker's config providers.
                config.put(name.substring(prefix.length()), value.contains("${") ? new Placeholder(value) : value);
            }
        });
    }

    /**
     * Returns a finding if the worker uses a security protocol that its connectors' clients lack. They inherit only the worker's addresses.
     */
    private static Optional<AuditFinding> protocolFinding(Map<String, String> worker, String prefix) {
        String ofWorker = worker.getOrDefault(PROTOCOL, "PLAINTEXT");
        if (ofWorker.equals("PLAINTEXT") || ofWorker.equals(worker.get(prefix + PROTOCOL))) {
            return Optional.empty();
        }
        return Optional.of(new AuditFinding(
                "W01",
                Severity.ERROR,
                prefix + PROTOCOL,
                worker.getOrDefault(prefix + PROTOCOL, "null"),
                "the worker connects with " + ofWorker + ", but the clients of its connectors do not inherit that",
                "Repeat the security.protocol, sasl.* and ssl.* settings with the prefix " + prefix));
    }

    private static Optional<AuditFinding> singleReplicaFinding(Map<String, String> worker, String topic) {
        String key = topic + ".storage.replication.factor";
        if (!worker.getOrDefault(key, "3").strip().equals("1")) {
            return Optional.empty();
        }
        return Optional.of(new AuditFinding(
                "W02",
                Severity.WARNING,
                key,
                "1",
                "if that one broker is lost, all connectors lose their " + topic + (topic.equals("status") ? "" : "s")
                        + ", and changing the setting does not affect an existing topic",
                "Set it to 3 before the first start; for an existing topic, add replicas with a reassignment"));
    }

    @Override
    public List<ClientRole> roles() {
        return List.copyOf(clients.keySet());
    }

    @Override
    public List<ConfiguredClient> of(ClientRole role) {
        return Optional.ofNullable(clients.get(role)).stream().toList();
    }
}

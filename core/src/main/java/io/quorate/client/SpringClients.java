// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.SpringNames.Field;
import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.ApplicationSettings.Filled;
import io.quorate.client.internal.BuildTokens;
import io.quorate.client.internal.WrittenSetting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The clients of a Spring Boot application, with the settings that Boot and spring-kafka give them. In rising order of precedence, these
 * are the settings that all clients share, {@code spring.kafka.properties}, the client's own settings, its own {@code properties}, and
 * finally the addresses and the protocol (see {@code KafkaProperties}, {@code KafkaConnectionDetails} and
 * {@code DefaultKafkaProducerFactory}).
 */
final class SpringClients implements FileClients {
    private static final String SERVERS = "bootstrap-servers";
    private static final String SERIALIZER = "org.apache.kafka.common.serialization.StringSerializer";
    private static final String DESERIALIZER = "org.apache.kafka.common.serialization.StringDeserializer";

    /** Sections of the settings that only one kind of client needs. */
    private static final Map<String, ClientRole> SECTIONS = Map.of(
            "producer.", ClientRole.PRODUCER,
            "template.", ClientRole.PRODUCER,
            "consumer.", ClientRole.CONSUMER,
            "listener.", ClientRole.CONSUMER,
            "retry.", ClientRole.CONSUMER,
            "admin.", ClientRole.ADMIN,
            "streams.", ClientRole.STREAMS);

    private final ApplicationSettings settings;
    private final List<AuditFinding> startFailures;
    private final Map<ClientRole, ConfiguredClient> clients = new EnumMap<>(ClientRole.class);

    SpringClients(ApplicationSettings settings) {
        this.settings = settings;
        this.startFailures = SpringStartFailures.of(settings);
        for (ClientRole role : ClientRole.values()) {
            clients.put(role, client(role));
        }
    }

    /** Returns the roles that have settings of their own, or producer and consumer if there are only shared settings. */
    @Override
    public List<ClientRole> roles() {
        Set<ClientRole> roles = new TreeSet<>();
        for (String name : settings.all().keySet()) {
            SECTIONS.forEach((section, role) -> {
                if (name.startsWith(SpringNames.PREFIX + section)) {
                    roles.add(role);
                }
            });
        }
        return roles.isEmpty() ? List.of(ClientRole.PRODUCER, ClientRole.CONSUMER) : List.copyOf(roles);
    }

    @Override
    public List<ConfiguredClient> of(ClientRole role) {
        return Optional.ofNullable(clients.get(role)).stream().toList();
    }

    private ConfiguredClient client(ClientRole role) {
        String own = SpringNames.PREFIX + role.lowerCase() + ".";
        SpringRemarks remarks = SpringRemarks.of(settings, role);
        List<AuditFinding> findings = new ArrayList<>(remarks.findings());
        findings.addAll(startFailures);
        Map<String, Object> config = new TreeMap<>();
        addFields(SpringNames.PREFIX, SpringNames.COMMON, config, findings);
        addMap(SpringNames.PREFIX, config);
        addDefaults(role, config);
        addFields(own, SpringNames.fields(role), config, findings);
        addMap(own, config);
        addConnectionDetails(role, own, config);
        Set<String> elsewhere = addSpringKafkaSettings(role, own, config);
        Set<String> ofItself = settings.map(own + "properties").keySet();
        return new ConfiguredClient(SpringNames.PREFIX + role.lowerCase(), role, config, elsewhere, findings)
                .withOmissions(remarks.omissions())
                .ignoringSharedKeysOfOtherRoles(key -> !ofItself.contains(key));
    }

    private static void addDefaults(ClientRole role, Map<String, Object> config) {
        if (role == ClientRole.PRODUCER) {
            config.put("key.serializer", SERIALIZER);
            config.put("value.serializer", SERIALIZER);
        } else if (role == ClientRole.CONSUMER) {
            config.put("key.deserializer", DESERIALIZER);
            config.put("value.deserializer", DESERIALIZER);
            config.put("isolation.level", "read_uncommitted");
        }
    }

    private void addFields(
            String prefix, Map<String, Field> fields, Map<String, Object> config, List<AuditFinding> findings) {
        fields.forEach((name, field) -> settings.get(prefix + name).ifPresent(setting -> {
            Filled filled = settings.fill(setting.value());
            if (filled.hasUnresolved()) {
                config.put(field.key(), new Placeholder(filled.text()));
            } else if (BuildTokens.occurIn(filled.text())) {
                config.put(field.key(), filled.text());
            } else if (!field.value().leavesUnset(filled.text())) {
                config.put(field.key(), convertOrAddFinding(setting, field, filled.text(), findings));
            }
        }));
    }

    private static String convertOrAddFinding(
            WrittenSetting setting, Field field, String text, List<AuditFinding> findings) {
        try {
            return field.value().convert(setting, text);
        } catch (IllegalArgumentException e) {
            findings.add(SpringStartFailures.error(
                    setting.name(),
                    Secrets.shown(field.key(), text),
                    String.valueOf(e.getMessage()),
                    field.value() == SpringValue.FILE
                            ? "Use file:" + text
                            : field.value().fix(text)));
            return text;
        }
    }

    private void addMap(String prefix, Map<String, Object> config) {
        settings.map(prefix + "properties").forEach((key, setting) -> config.put(key, filled(setting)));
    }

    private Object filled(WrittenSetting setting) {
        return filled(setting.value());
    }

    private Object filled(String text) {
        Filled filled = settings.fill(text);
        return filled.hasUnresolved() ? new Placeholder(filled.text()) : filled.text();
    }

    /** Addresses and the protocol come from the connection details, whatever the maps say. */
    private void addConnectionDetails(ClientRole role, String own, Map<String, Object> config) {
        Optional<List<String>> servers = role == ClientRole.ADMIN ? Optional.empty() : settings.list(own + SERVERS);
        List<String> addresses =
                servers.or(() -> settings.list(SpringNames.PREFIX + SERVERS)).orElse(List.of("localhost:9092"));
        Object filled = filled(String.join(",", addresses));
        config.put("bootstrap.servers", filled instanceof String text ? withoutSpacesAroundItems(text) : filled);
        settings.get(own + "security.protocol")
                .or(() -> settings.get(SpringNames.PREFIX + "security.protocol"))
                .filter(protocol -> !protocol.value().isEmpty())
                .ifPresent(protocol -> config.put("security.protocol", filled(protocol)));
    }

    private static String withoutSpacesAroundItems(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::strip).collect(Collectors.joining(","));
    }

    /**
     * Adds the settings that spring-kafka derives. Returns the keys that may be set outside the client's settings: by a listener, or by the
     * JVM's login.
     */
    private Set<String> addSpringKafkaSettings(ClientRole role, String own, Map<String, Object> config) {
        Set<String> elsewhere = new TreeSet<>();
        settings.get(SpringNames.PREFIX + "jaas.enabled")
                .filter(enabled -> enabled.value().equalsIgnoreCase("true"))
                .ifPresent(enabled -> elsewhere.add("sasl.jaas.config"));
        switch (role) {
            case CONSUMER -> {
                // spring-kafka turns auto-commit off for its listeners, unless it is set.
                config.putIfAbsent(ConsumerRules.AUTO_COMMIT, "false");
                elsewhere.add(ConsumerRules.GROUP);
            }
            // transaction-id-prefix overrides a transactional.id in the properties map.
            case PRODUCER ->
                settings.get(own + "transaction-id-prefix")
                        .ifPresent(prefix -> config.put(ProducerRules.TRANSACTIONAL_ID, filled(prefix)));
            // Unless application-id is set, the application's name overrides an application.id in the properties map.
            case STREAMS ->
                Optional.ofNullable(settings.variables().get("SPRING_APPLICATION_NAME"))
                        .or(() -> settings.get("spring.application.name").map(WrittenSetting::value))
                        .filter(_ -> settings.get(own + "application-id").isEmpty())
                        .ifPresent(name -> config.put("application.id", filled(name)));
            case ADMIN -> {}
        }
        return elsewhere;
    }
}

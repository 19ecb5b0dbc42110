// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.AuditFinding;
import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientRole;
import io.quorate.client.Severity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.kafka.KafkaProperties;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Compares {@link ClientConfigFile} with Spring Boot's own loader and {@link KafkaProperties} on random applications. Only settings are
 * loaded; no Kafka client is created. {@code -Dquorate.applications=COUNT} compares more applications, and {@code -Dquorate.seed=NUMBER}
 * (or {@code random}) other ones.
 */
@Tag("sweep")
class BootAgreementTest {
    /** Boot's messages for the failures that the audit knowingly misses. */
    private static final List<String> MISSED = List.of(
            // A placeholder in a profile's name refers to a setting in the document of a profile.
            "Inactive property source .* cannot contain property 'stage.name'.*",
            // Which characters a profile's name may have depends on the release of Boot, and the check can be turned
            // off.
            "Profile '.*' must contain a letter, digit or allowed char.*",
            // One of Spring's own flags is empty.
            "A null value cannot be assigned to a primitive type",
            // A flag is 1 or 0 in YAML, which Boot accepts only in quotes.
            "No converter found capable of converting from type .java.lang.Integer. to type .(boolean|java.lang.Boolean).");

    @TempDir
    private Path root = Path.of("");

    private final List<String> disagreements = new ArrayList<>();
    private int started;

    @Test
    void theAuditSeesWhatBootSeesAndFailsWhereBootFails() throws IOException {
        String chosen = System.getProperty("quorate.seed", "1");
        long seed = chosen.equals("random") ? new Random().nextLong() : Long.parseLong(chosen);
        int count = Integer.getInteger("quorate.applications", 200);
        Random random = new Random(seed);

        for (int i = 0; i < count; i++) {
            compare(new GeneratedApplication(random), Files.createDirectory(root.resolve("application" + i)));
        }

        assertThat(disagreements.stream().limit(5))
                .as("%d of %d disagree with seed %d", disagreements.size(), count, seed)
                .isEmpty();
        assertThat(started).as("applications that Boot accepts").isBetween(count / 2, count - count / 20);
    }

    private void compare(GeneratedApplication application, Path directory) throws IOException {
        for (Map.Entry<String, String> file : application.files.entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        ClientConfigFile file = ClientConfigFile.read(
                directory.resolve(application.mainFile), application.profiles, application.variables);
        List<AuditFinding> failures = Stream.of(ClientRole.values())
                .flatMap(role -> file.clients(role).getFirst().findings().stream())
                .filter(finding -> finding.rule().equals("F02"))
                .distinct()
                .toList();
        Map<ClientRole, Map<String, Object>> ofBoot;
        try {
            ofBoot = clientSettings(load(application, directory));
        } catch (RuntimeException e) {
            String message =
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(e).getMessage());
            if (failures.isEmpty() && MISSED.stream().noneMatch(message::matches)) {
                disagreements.add("Only Boot fails: " + e.getMessage() + ": " + message + "\n" + application);
            }
            return;
        }
        started++;
        if (failures.stream().anyMatch(finding -> finding.severity() == Severity.ERROR)) {
            disagreements.add("Only the audit fails: " + failures + "\n" + application);
            return;
        }
        ofBoot.forEach((role, settings) -> {
            Map<String, String> seen = asText(file.clients(role).getFirst().config());
            if (!seen.equals(asText(settings))) {
                disagreements.add(role + ": Boot has " + asText(settings) + ", the audit " + seen + "\n" + application);
            }
        });
    }

    private static KafkaProperties load(GeneratedApplication application, Path directory) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        String ofSystem = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(ofSystem, new SystemEnvironmentPropertySource(ofSystem, new HashMap<>(application.variables)));
        Map<String, Object> arguments = new HashMap<>();
        arguments.put("spring.config.location", directory.toUri().toString());
        if (!application.profiles.isEmpty()) {
            arguments.put("spring.profiles.active", String.join(",", application.profiles));
        }
        environment.getPropertySources().addFirst(new MapPropertySource("arguments", arguments));
        ConfigurationPropertySources.attach(environment);
        ConfigDataEnvironmentPostProcessor.applyTo(environment, new DefaultResourceLoader(), null, List.of());
        return Binder.get(environment).bindOrCreate("spring.kafka", KafkaProperties.class);
    }

    private static Map<ClientRole, Map<String, Object>> clientSettings(KafkaProperties kafka) {
        Map<String, Object> consumer = kafka.buildConsumerProperties(null);
        // The listener containers of spring-kafka add this.
        consumer.putIfAbsent("enable.auto.commit", false);
        return new EnumMap<>(Map.of(
                ClientRole.PRODUCER, kafka.buildProducerProperties(null),
                ClientRole.CONSUMER, consumer,
                ClientRole.ADMIN, kafka.buildAdminProperties(null),
                ClientRole.STREAMS, kafka.buildStreamsProperties(null)));
    }

    private static Map<String, String> asText(Map<String, Object> settings) {
        Map<String, String> text = new TreeMap<>();
        settings.forEach((key, value) -> text.put(key, asText(value)));
        return text;
    }

    private static String asText(Object value) {
        if (value instanceof Collection<?> items) {
            return items.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        return value instanceof Class<?> type ? type.getName() : value.toString();
    }
}

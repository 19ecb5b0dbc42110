// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.AuditFinding;
import io.quorate.client.AuditReport;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientGoal;
import io.quorate.client.ClientRole;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.ProducerFactory;

/** {@link ClientConfigFile} has the settings that Spring Boot gives the clients of the same application. */
@Tag("sweep")
class ClientFilesTest {
    @TempDir
    private Path directory = Path.of("");

    /** An application: its files, each after a line with its name, the profiles and the variables it is started with. */
    record Application(String name, String files, List<String> profiles, Map<String, Object> variables) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Application files(String name, String files) {
        return new Application(name, files, List.of(), Map.of());
    }

    static Stream<Application> applications() {
        return Stream.of(
                files("defaults", """
                        >application.properties
                        spring.kafka.consumer.group-id=orders
                        """),
                files("all spellings", """
                        >application.yml
                        spring:
                          kafka:
                            bootstrap-servers: [k1:9092, "k2:9092"]
                            clientId: orders
                            producer:
                              batchSize: 64KB
                              buffer_memory: 64MB
                              compression_type: zstd
                              RETRIES: 7
                            consumer:
                              fetchMaxWait: 1s
                              fetch-min-size: 10B
                              heartbeat-interval: PT2S
                              max-poll-interval: 5m
                              max-poll-records: 0x10
                              enable-auto-commit: on
                              isolation-level: READ_COMMITTED
                        """),
                files("names that there are not", """
                        >application.properties
                        spring.kafka.producer.linger-ms=20
                        spring.kafka.producer.linger.ms=20
                        spring.kafka.producer.properties.max.block.ms=5
                        spring.kafka.producer.delivery-timeout=1m
                        spring.kafka.consumer.session-timeout=1m
                        spring.kafka.enable.idempotence=false
                        """),
                files("maps over fields over shared maps", """
                        >application.yml
                        spring.kafka:
                          properties:
                            acks: 0
                            linger.ms: 1
                            "[max.block.ms]": 2
                            reconnect:
                              backoff.ms: 3
                            bootstrap.servers: other:1
                            security.protocol: SSL
                          producer:
                            acks: 1
                            properties:
                              acks: all
                              linger.ms: 4
                          consumer:
                            bootstrap-servers: own:1
                            properties: {client.id: mine, "[isolation.level]": read_committed}
                        """),
                files("placeholders", """
                        >application.properties
                        spring.application.name=shop
                        servers=k1:1,k2:1
                        spring.kafka.bootstrap-servers=${servers}
                        spring.kafka.client-id=${spring.application.name}-${zone:a}${none:}
                        spring.kafka.consumer.group-id=${group:${spring.application.name}-group}
                        spring.kafka.producer.acks=${ACKS:all}
                        """),
                files("two documents, two files", """
                        >application.yml
                        spring.kafka.producer.acks: 0
                        ---
                        spring.kafka.producer.acks: 1
                        spring.kafka.producer.retries: 1
                        ---
                        spring.config.activate.on-profile: prod
                        spring.kafka.producer.retries: 5
                        >application.properties
                        spring.kafka.producer.client-id=of the properties
                        #---
                        spring.kafka.consumer.client-id=of the second
                        """),
                new Application("profiles", """
                        >application.yml
                        spring.kafka.producer: {acks: 0, retries: 1, client-id: a}
                        ---
                        spring.config.activate.on-profile: prod & !eu
                        spring.kafka.producer.acks: 1
                        ---
                        spring.config.activate.on-profile: "(prod & eu) | dev"
                        spring.kafka.producer.acks: all
                        >application-prod.properties
                        spring.kafka.producer.retries=2
                        >application-eu.yml
                        spring.kafka.producer.retries: 3
                        >application-dev.yml
                        spring.kafka.producer.client-id: dev
                        """, List.of("prod", "eu"), Map.of()),
                files("profiles that the file names", """
                        >application.yml
                        spring.profiles.active: test
                        spring.profiles.group.test: a,b
                        spring.kafka.producer.acks: 0
                        >application-test.yml
                        spring.kafka.producer.acks: 1
                        >application-b.yml
                        spring.kafka.producer.acks: all
                        """),
                new Application(
                        "variables",
                        """
                        >application.yml
                        spring.kafka.bootstrap-servers: ${KAFKA_BROKERS}
                        spring.kafka.consumer.group-id: ${kafka.group-name}
                        spring.kafka.producer.acks: 1
                        """,
                        List.of(),
                        Map.of(
                                "KAFKA_BROKERS", "k1:1,k2:1",
                                "KAFKA_GROUPNAME", "billing",
                                "SPRING_KAFKA_PRODUCER_ACKS", "all",
                                "SPRING_KAFKA_PRODUCER_BATCHSIZE", "1KB",
                                "SPRING_KAFKA_PRODUCER_BUFFER_MEMORY", "1MB",
                                "SPRING_KAFKA_PRODUCER_LINGER_MS", "5",
                                "SPRING_KAFKA_PROPERTIES_RECONNECT_BACKOFF_MS", "77",
                                "SPRING_KAFKA_CONSUMER_PROPERTIES_MAX_PARTITION_FETCH_BYTES", "99")),
                new Application(
                        "a profile and a list in variables",
                        """
                        >application.yml
                        spring.kafka.producer.acks: 1
                        >application-prod.yml
                        spring.kafka.producer.acks: all
                        """,
                        List.of(),
                        Map.of(
                                "SPRING_PROFILES_ACTIVE", "prod",
                                "SPRING_KAFKA_BOOTSTRAP_SERVERS_0", "k1:1",
                                "SPRING_KAFKA_BOOTSTRAP_SERVERS_1", "k2:1")),
                files("words of YAML 1.1", """
                        >application.yml
                        spring.kafka:
                          client-id: 010
                          producer:
                            client-id: 1_000
                            properties: {a: 1.10, b: no, c: ~, d: 12:30, e: 0x1F, f: "010", g: 2024-01-02, h: 1e3, i: ''}
                        """),
                files("anchors", """
                        >application.yml
                        shared: &shared
                          acks: 1
                          retries: 3
                        spring.kafka.producer:
                          <<: *shared
                          acks: all
                        """),
                files("quotes and spaces", """
                        >application.properties
                        spring.kafka.client-id="orders"
                        spring.kafka.producer.acks = all\\u0020
                        spring.kafka.producer.compression-type=
                        spring.kafka.producer.retries=
                        spring.kafka.bootstrap-servers= k1:1 , k2:1
                        """),
                files("security", """
                        >application.yml
                        spring.kafka:
                          security.protocol: SASL_SSL
                          ssl:
                            trust-store-location: file:/etc/trust.p12
                            trustStorePassword: secret
                            trust-store-type: PKCS12
                          producer.security.protocol: SSL
                          properties:
                            sasl.mechanism: PLAIN
                            "[sasl.jaas.config]": org.apache.kafka.common.security.plain.PlainLoginModule required;
                        """));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void theSettingsAreThoseOfBoot(Application application) throws IOException {
        write(application.files());
        Path main = Files.exists(directory.resolve("application.yml"))
                ? directory.resolve("application.yml")
                : directory.resolve("application.properties");
        Map<String, String> variables = new TreeMap<>();
        application.variables().forEach((name, value) -> variables.put(name, value.toString()));

        ClientConfigFile file = ClientConfigFile.read(main, application.profiles(), variables);

        try (AnnotationConfigApplicationContext boot = boot(application)) {
            ConsumerFactory<?, ?> consumers = boot.getBean(ConsumerFactory.class);
            Map<String, Object> ofListeners = new TreeMap<>(consumers.getConfigurationProperties());
            ofListeners.putIfAbsent("enable.auto.commit", false);
            assertThat(text(config(file, ClientRole.CONSUMER))).isEqualTo(text(ofListeners));
            assertThat(text(config(file, ClientRole.PRODUCER)))
                    .isEqualTo(text(boot.getBean(ProducerFactory.class).getConfigurationProperties()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring-boot-autoconfigure-3", "spring-boot-kafka-4"})
    void everyNameThatBootDocumentsHasAnEffectAndOthersHaveNone(String jar) throws IOException {
        List<String> names = namesOfBoot(jar);

        assertThat(names).hasSizeGreaterThan(100);
        assertThat(names).allSatisfy(name -> assertThat(withoutEffect(name)).isEmpty());
        assertThat(names)
                .filteredOn(name -> !name.contains("properties") && !name.contains("options"))
                .allSatisfy(name -> assertThat(withoutEffect(name + "x")).containsOnly(name + "x"));
    }

    private static List<String> withoutEffect(String name) {
        ClientConfigFile file = ClientConfigFile.parse(name + "=1");
        return Stream.of(ClientRole.values())
                .flatMap(role -> file.clients(role).stream())
                .flatMap(client -> client.findings().stream())
                .filter(finding -> finding.rule().equals("F01"))
                .map(AuditFinding::key)
                .toList();
    }

    /** Those of its metadata for IDEs that are still bound; a map gets a key. */
    private static List<String> namesOfBoot(String jar) throws IOException {
        List<String> names = new ArrayList<>();
        for (URL metadata : Collections.list(
                ClientFilesTest.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            if (metadata.toString().contains(jar)) {
                String text = new String(metadata.openStream().readAllBytes(), StandardCharsets.UTF_8);
                for (Object property : properties(text)) {
                    Map<?, ?> fields = (Map<?, ?>) property;
                    String name = String.valueOf(fields.get("name"));
                    if (name.startsWith("spring.kafka.") && !fields.containsKey("deprecation")) {
                        names.add(name + (String.valueOf(fields.get("type")).contains("Map<") ? ".some" : ""));
                    }
                }
            }
        }
        return names;
    }

    private static List<?> properties(String metadata) {
        Map<String, Object> parsed = JsonParserFactory.getJsonParser().parseMap(metadata);
        return (List<?>) Objects.requireNonNull(parsed.get("properties"));
    }

    @Test
    void theMapOfARunningFactoryHasNoErrors() throws IOException {
        for (String group : List.of("", "spring.kafka.consumer.group-id=billing\n")) {
            write(">application.properties\nspring.kafka.bootstrap-servers=k1:1,k2:1,k3:1\n" + group);
            try (AnnotationConfigApplicationContext boot = boot(files("running", ""))) {
                Map<?, ?> config = boot.getBean(ConsumerFactory.class).getConfigurationProperties();
                for (ClientGoal goal : ClientGoal.values()) {
                    AuditReport report = ClientAudit.builder(ClientRole.CONSUMER)
                            .goal(goal)
                            .build()
                            .audit(config);
                    assertThat(report.errors()).as(report.describe()).isEmpty();
                }
            }
        }
    }

    private static Map<String, Object> config(ClientConfigFile file, ClientRole role) {
        return file.clients(role).getFirst().config();
    }

    private static Map<String, String> text(Map<?, ?> config) {
        Map<String, String> text = new TreeMap<>();
        config.forEach((key, value) -> text.put(key.toString(), text(value)));
        return text;
    }

    private static String text(Object value) {
        if (value instanceof Collection<?> items) {
            return items.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        return value instanceof Class<?> type ? type.getName() : value.toString();
    }

    private void write(String files) throws IOException {
        for (String file : files.split("(?m)^>", -1)) {
            if (!file.isEmpty()) {
                int end = file.indexOf('\n');
                Files.writeString(directory.resolve(file.substring(0, end)), file.substring(end + 1));
            }
        }
    }

    /** Nothing of it connects: no bean but the two factories is made. */
    private AnnotationConfigApplicationContext boot(Application application) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        String ofSystem = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(ofSystem, new SystemEnvironmentPropertySource(ofSystem, application.variables()));
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test",
                        Map.of("spring.config.location", directory.toUri().toString())));
        List<String> profiles = new ArrayList<>(application.profiles());
        ConfigDataEnvironmentPostProcessor.applyTo(
                environment, new DefaultResourceLoader(), null, profiles.toArray(String[]::new));
        ConfigurationPropertySources.attach(environment);
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment);
        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        context.register(KafkaAutoConfiguration.class);
        context.refresh();
        return context;
    }
}

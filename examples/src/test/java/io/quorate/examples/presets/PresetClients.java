// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.presets;

import io.quorate.client.AdminPreset;
import io.quorate.client.ClientConfig;
import io.quorate.client.ClientNetwork;
import io.quorate.client.ClientRole;
import io.quorate.client.ClientSecurity;
import io.quorate.client.ConsumerPreset;
import io.quorate.client.OffsetReset;
import io.quorate.client.ProducerPreset;
import io.quorate.client.StreamsPreset;
import io.quorate.spring.QuorateAutoConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.util.ClassUtils;

/**
 * The program of {@link PresetsInRealClientsTest}. It creates the real client for each preset, variant and way to hand it over, and prints
 * each warning, and each value that the client reports differently from the preset.
 */
final class PresetClients {
    private static final String EVENT_HUBS = "example.servicebus.windows.net:9093";

    /** The starter leaves these to the application. */
    private static final Set<String> OF_THE_APPLICATION =
            Set.of("client.id", "group.id", "transactional.id", "auto.offset.reset");

    private enum Variant {
        PLAIN,
        CLOUD,
        EVENT_HUBS,
        OVERRIDDEN
    }

    private enum Way {
        MAP,
        PROPERTIES,
        SPRING_PROPERTIES,
        STARTER
    }

    private final String address;
    private final String otherAddress;
    private final Path state;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private int checked;

    private PresetClients(Socket refusing, Socket other, Path state) {
        this.address = "127.0.0.1:" + refusing.getLocalPort();
        this.otherAddress = "127.0.0.1:" + other.getLocalPort();
        this.state = state;
    }

    static void main(String[] arguments) throws IOException {
        // The sockets hold their ports without listening: a producer with a connection would wait for an answer before
        // it closes.
        try (Socket refusing = new Socket();
                Socket other = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            new PresetClients(refusing, other, Path.of(arguments[0])).checkAll();
        }
    }

    private void checkAll() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        for (Variant variant : Variant.values()) {
            for (ClientConfig.Builder builder : presets(variant == Variant.EVENT_HUBS ? EVENT_HUBS : address)) {
                ClientConfig preset = vary(builder, variant);
                for (Way way : Way.values()) {
                    if (canHandOver(preset, variant, way)) {
                        check(preset, variant, way);
                    }
                }
            }
        }
        System.out.println("checked " + checked + " clients");
    }

    private List<ClientConfig.Builder> presets(String servers) {
        OffsetReset reset = OffsetReset.earliest();
        return List.of(
                ProducerPreset.zeroLoss(servers, "p"),
                ProducerPreset.exactlyOnce(servers, "p", "tx-1"),
                ProducerPreset.lowLatency(servers, "p"),
                ProducerPreset.highThroughput(servers, "p"),
                ConsumerPreset.zeroLoss(servers, "c", "g", reset),
                ConsumerPreset.exactlyOnce(servers, "c", "g", OffsetReset.none()),
                ConsumerPreset.lowLatency(servers, "c", "g", OffsetReset.latest()),
                ConsumerPreset.highThroughput(servers, "c", "g", OffsetReset.byDuration(Duration.ofHours(1))),
                AdminPreset.operations(servers, "a"),
                AdminPreset.monitoring(servers, "a"),
                AdminPreset.monitoringOfControllers(address, "a"),
                StreamsPreset.highlyAvailable(servers, "app", "app-1", state),
                StreamsPreset.exactlyOnce(servers, "app", "app-1", state));
    }

    private static ClientConfig vary(ClientConfig.Builder preset, Variant variant) {
        if (variant == Variant.CLOUD) {
            preset.network(ClientNetwork.CLOUD);
        } else if (variant == Variant.OVERRIDDEN) {
            ClientConfig plain = preset.network(ClientNetwork.KUBERNETES)
                    .security(ClientSecurity.plain("me", new Password("secret")).withoutTls())
                    .with("sasl.oauthbearer.client.credentials.client.id", "orders")
                    .with("request.timeout.ms", 7_000)
                    .build();
            if (plain.role() == ClientRole.CONSUMER) {
                preset.with(
                        "partition.assignment.strategy",
                        List.of(RoundRobinAssignor.class, CooperativeStickyAssignor.class));
            }
        }
        return preset.build();
    }

    private static boolean canHandOver(ClientConfig preset, Variant variant, Way way) {
        return switch (way) {
            case MAP, PROPERTIES -> true;
            case SPRING_PROPERTIES -> !preset.asMap().containsKey("bootstrap.controllers");
            case STARTER ->
                variant == Variant.PLAIN
                        && (preset.role() == ClientRole.PRODUCER || preset.role() == ClientRole.CONSUMER);
        };
    }

    private void check(ClientConfig preset, Variant variant, Way way) {
        // No client may look for the real Event Hubs.
        Map<String, Object> expected = new HashMap<>(preset.asMap());
        expected.replace("bootstrap.servers", address);
        List<String> problems = new ArrayList<>();
        try {
            Map<String, Object> given = switch (way) {
                case MAP -> variant == Variant.EVENT_HUBS ? Map.copyOf(expected) : preset.asMap();
                case PROPERTIES -> Map.copyOf(expected);
                case SPRING_PROPERTIES -> throughBoot(preset.role(), springProperties(preset), List.of());
                case STARTER -> throughStarter(preset);
            };
            log.reset();
            createAndClose(preset.role(), given, way);
            ClientLog reported = new ClientLog(log.toString(StandardCharsets.UTF_8));
            // Only the brokers report the settings of internal topics, and the assignor reports none.
            expected.keySet()
                    .removeIf(key -> key.startsWith("topic.")
                            || key.startsWith("main.consumer.")
                            || (way == Way.STARTER && OF_THE_APPLICATION.contains(key)));
            problems.addAll(reported.differencesFrom(expected));
            problems.addAll(reported.warnings());
        } catch (RuntimeException e) {
            problems.add(e + ", caused by " + e.getCause());
        }
        if (variant == Variant.CLOUD || variant == Variant.EVENT_HUBS) {
            // The guide explains this warning.
            problems.removeIf(
                    line -> line.contains(
                            "'connections.max.idle.ms' with value '180000' is lower than configuration 'max.poll.interval.ms'"));
        }
        problems.forEach(problem ->
                System.out.println(preset.role() + " " + preset.goal() + " " + variant + " " + way + ": " + problem));
        checked++;
    }

    /** The application has a name, an address and a protocol of its own, which the preset must override. */
    private Map<String, Object> springProperties(ClientConfig preset) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "spring.application.name", "other",
                "spring.kafka.bootstrap-servers", otherAddress,
                "spring.kafka.security.protocol", "PLAINTEXT"));
        if (preset.role() == ClientRole.CONSUMER) {
            // Boot 3.5 lets the shared protocol override the consumer's own, which the guide and the audit say.
            properties.remove("spring.kafka.security.protocol");
        }
        preset.springProperties().forEach((name, value) -> properties.put(name, value.replace(EVENT_HUBS, address)));
        if (preset.asMap().get("sasl.jaas.config") instanceof Password login) {
            properties.put("SASL_JAAS_CONFIG", login.value());
        }
        return properties;
    }

    private Map<String, Object> throughStarter(ClientConfig preset) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "spring.kafka.bootstrap-servers",
                address,
                "spring.kafka.consumer.group-id",
                "g",
                "quorate.startup.enabled",
                "false",
                "quorate.clients." + preset.role().lowerCase(),
                preset.goal().name()));
        if (preset.asMap().containsKey("transactional.id")) {
            properties.put("spring.kafka.producer.transaction-id-prefix", "tx-");
        }
        Class<?> presets = ClassUtils.resolveClassName("io.quorate.spring.ClientPresetsAutoConfiguration", null);
        return throughBoot(preset.role(), properties, List.of(QuorateAutoConfiguration.class, presets));
    }

    /** Returns the settings with which Spring would create the client. */
    private static Map<String, Object> throughBoot(
            ClientRole role, Map<String, Object> properties, List<Class<?>> more) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("application", properties));
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
            // Boot configures Streams only if this bean exists. The real one would start the application.
            context.registerBean("defaultKafkaStreamsBuilder", Object.class);
            context.register(KafkaAutoConfiguration.class);
            more.forEach(context::register);
            context.refresh();
            return switch (role) {
                case PRODUCER -> settingsOf(context.getBean(ProducerFactory.class));
                case CONSUMER ->
                    ((ConsumerFactory<?, ?>) context.getBean(ConsumerFactory.class)).getConfigurationProperties();
                case ADMIN -> context.getBean(KafkaAdmin.class).getConfigurationProperties();
                case STREAMS ->
                    Utils.propsToMap(
                            context.getBean(KafkaStreamsConfiguration.class).asProperties());
            };
        }
    }

    /** A transactional factory would wait for a broker, so the test creates the producer itself. */
    private static Map<String, Object> settingsOf(ProducerFactory<?, ?> factory) {
        Map<String, Object> settings = new HashMap<>(factory.getConfigurationProperties());
        if (factory.transactionCapable()) {
            settings.put("transactional.id", factory.getTransactionIdPrefix());
        }
        return settings;
    }

    private static void createAndClose(ClientRole role, Map<String, Object> settings, Way way) {
        Properties properties = new Properties();
        properties.putAll(settings);
        boolean asMap = way != Way.PROPERTIES;
        StringSerializer writer = new StringSerializer();
        StringDeserializer reader = new StringDeserializer();
        switch (role) {
            case PRODUCER ->
                (asMap
                                ? new KafkaProducer<>(settings, writer, writer)
                                : new KafkaProducer<>(properties, writer, writer))
                        .close(Duration.ZERO);
            case CONSUMER ->
                (asMap
                                ? new KafkaConsumer<>(settings, reader, reader)
                                : new KafkaConsumer<>(properties, reader, reader))
                        .close();
            case ADMIN -> (asMap ? Admin.create(settings) : Admin.create(properties)).close(Duration.ZERO);
            case STREAMS -> {
                StreamsBuilder topology = new StreamsBuilder();
                topology.stream("in").to("out");
                new KafkaStreams(topology.build(), new StreamsConfig(asMap ? settings : properties)).close();
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spring.QuorateProperties.ClientPreset;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.RoutingKafkaTemplate;
import org.springframework.objenesis.ObjenesisStd;

/** The settings that presets leave in factories. The sample application's PresetsTest shows their effect on real brokers. */
@Timeout(120)
class ClientPresetsTest {
    /** Holds a port without listening: a producer that had a connection would wait for an answer before it closes. */
    private final Socket refusing = bound();

    private final String servers = "127.0.0.1:" + refusing.getLocalPort();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    KafkaAutoConfiguration.class, QuorateAutoConfiguration.class, ClientPresetsAutoConfiguration.class))
            .withPropertyValues("spring.kafka.bootstrap-servers=" + servers, "quorate.startup.enabled=false");

    ClientPresetsTest() throws IOException {}

    private static Socket bound() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }

    @AfterEach
    void closeSocket() throws IOException {
        refusing.close();
    }

    @ParameterizedTest
    @CsvSource({"zero-loss,300000", "low-latency,30000", "high-throughput,120000", "exactly-once,90000"})
    void aPresetFillsInWhatTheApplicationHasNotSet(String preset, int deliveryTimeout) {
        with(preset, "spring.kafka.producer.properties.linger.ms=7", "spring.kafka.consumer.group-id=shop")
                .run(context -> {
                    assertThat(producer(context))
                            .containsEntry("delivery.timeout.ms", deliveryTimeout)
                            .containsEntry("linger.ms", "7")
                            .containsEntry("acks", "all")
                            .doesNotContainKeys("client.id", "transactional.id");
                    assertThat(consumer(context))
                            .containsEntry("request.timeout.ms", 10000)
                            .containsEntry("group.id", "shop")
                            .doesNotContainKey("auto.offset.reset");
                });
    }

    @Test
    void withoutAPresetTheClientsAreSpringBoots() {
        application.run(context -> {
            assertThat(producer(context)).doesNotContainKey("acks");
            assertThat(consumer(context))
                    .containsEntry("isolation.level", "read_uncommitted")
                    .doesNotContainKey("request.timeout.ms");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "exactly-once, client-id=shop, read_committed",
        "exactly-once, consumer.isolationLevel=read-uncommitted, read_uncommitted",
        "exactly-once, consumer.properties.isolation.level=read_uncommitted, read_uncommitted",
        "exactly-once, properties.isolation.level=read_uncommitted, read_uncommitted",
        "zero-loss, consumer.isolation-level=read-committed, read_committed",
        "zero-loss, properties.isolation.level=read_committed, read_committed"
    })
    void onlyAnIsolationLevelThatTheUserWroteBeatsThePreset(String preset, String property, String level) {
        with(preset, "spring.kafka." + property)
                .run(context -> assertThat(consumer(context)).containsEntry("isolation.level", level));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "acks=1",
                "retries=0",
                "enable.idempotence=false;max.in.flight.requests.per.connection=10",
                "request.timeout.ms=400000",
                "linger.ms=400000",
                "delivery.timeout.ms=30005",
                "transactional.id=t;transaction.two.phase.commit.enable=true"
            })
    @Tag("sweep")
    void aProducerThatStartsWithoutAPresetStartsWithEach(String settings) {
        startProducer(settings(settings));
        for (ClientPreset preset : ClientPreset.values()) {
            startProducer(withPreset(preset, settings(settings)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.id=g;group.protocol=consumer",
                "group.id=g;session.timeout.ms=3001",
                "group.id=g;partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor",
                "client.id=without-a-group"
            })
    void aConsumerThatStartsWithoutAPresetStartsWithEach(String settings) {
        startConsumer(settings(settings));
        for (ClientPreset preset : ClientPreset.values()) {
            Map<String, Object> config = settings(settings);
            Map<String, Object> added = ClientPresets.consumer(preset, config);
            config.putAll(added);
            config.keySet().removeAll(PresetConflicts.ofConsumer(config, added.keySet()));
            startConsumer(config);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "producer, buffer.memory=65536, batch.size",
        "producer, max.request.size=65536, batch.size",
        "producer, retries=5, retry.backoff.ms",
        "producer, retry.backoff.ms=900, retry.backoff.max.ms",
        "consumer, reconnect.backoff.ms=5000, reconnect.backoff.max.ms",
        "consumer, fetch.max.wait.ms=20000, request.timeout.ms",
        "consumer, max.poll.interval.ms=60000, max.poll.records"
    })
    void aValueThatWouldBreakTheClientLaterIsLeftOut(String role, String setting, String key) {
        with("high-throughput", "spring.kafka." + role + ".properties." + setting)
                .run(context -> assertThat(role.equals("producer") ? producer(context) : consumer(context))
                        .containsKey("socket.connection.setup.timeout.ms")
                        .doesNotContainKey(key));
    }

    @Test
    void theOverridesOfATemplateAndOfAListenerBeatThePreset() {
        with("low-latency").withUserConfiguration(Overriding.class).run(context -> {
            KafkaTemplate<?, ?> template = context.getBean(KafkaTemplate.class);
            startProducer(template.getProducerFactory().getConfigurationProperties());
            assertThat(producer(context)).containsEntry("delivery.timeout.ms", 30_000);

            Map<String, Object> listener = new HashMap<>(consumer(context));
            listener.putAll(Map.of("group.id", "g", "group.protocol", "consumer"));
            startConsumer(listener);
        });
    }

    @Test
    void aPresetKeepsToTheLimitsOfTheServiceInTheSettings() {
        assertThat(withPreset(ClientPreset.ZERO_LOSS, Map.of("bootstrap.servers", "a.servicebus.windows.net:9093")))
                .containsEntry("compression.type", "none")
                .containsEntry("request.timeout.ms", 30_000);
        assertThat(withPreset(ClientPreset.ZERO_LOSS, settings("sasl.mechanism=AWS_MSK_IAM")))
                .containsEntry("reconnect.backoff.ms", 1_000);
    }

    @Test
    void templatesWithoutOneFactoryBreakNoContextAndAMockIsNotCalled() {
        ProducerFactory<Object, Object> routed = new DefaultKafkaProducerFactory<>(settings("client.id=routed"));
        with("zero-loss")
                .withBean(
                        RoutingKafkaTemplate.class,
                        () -> new RoutingKafkaTemplate(Map.of(Pattern.compile(".*"), routed)))
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(ClientFactories.producers(new ObjenesisStd().newInstance(Mock.class)))
                .isEmpty();
    }

    private ApplicationContextRunner with(String preset, String... properties) {
        return application
                .withPropertyValues("quorate.clients.producer=" + preset, "quorate.clients.consumer=" + preset)
                .withPropertyValues(properties);
    }

    private static Map<String, Object> withPreset(ClientPreset preset, Map<String, Object> settings) {
        ProducerFactory<?, ?> factory = new DefaultKafkaProducerFactory<>(settings);
        new ClientPresetsPostProcessor(() -> new QuorateProperties.Clients(preset, preset, true))
                .postProcessAfterInitialization(factory, "factory");
        return factory.getConfigurationProperties();
    }

    private Map<String, Object> settings(String text) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers));
        Stream.of(text.split(";")).map(one -> one.split("=", 2)).forEach(pair -> config.put(pair[0], pair[1]));
        return config;
    }

    private static void startProducer(Map<String, Object> config) {
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()).close(Duration.ZERO);
    }

    private static void startConsumer(Map<String, Object> config) {
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()).close();
    }

    private static Map<String, Object> producer(ApplicationContext context) {
        return ((ProducerFactory<?, ?>) context.getBean("kafkaProducerFactory")).getConfigurationProperties();
    }

    private static Map<String, Object> consumer(ApplicationContext context) {
        return ((ConsumerFactory<?, ?>) context.getBean("kafkaConsumerFactory")).getConfigurationProperties();
    }

    static final class Overriding {
        @Bean
        KafkaTemplate<?, ?> template(ProducerFactory<?, ?> factory) {
            return new KafkaTemplate<>(factory, Map.of("acks", "1", "request.timeout.ms", 60_000));
        }

        @KafkaListener(topics = "t", groupId = "g", autoStartup = "false", properties = "group.protocol=consumer")
        void listen(String value) {}
    }

    /** Created without its constructor, as Mockito does. */
    static final class Mock extends KafkaTemplate<String, String> {
        Mock(ProducerFactory<String, String> factory) {
            super(factory);
        }

        @Override
        public ProducerFactory<String, String> getProducerFactory() {
            throw new AssertionError("an interaction");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.web.context.annotation.RequestScope;

/** An application that declares nothing under {@code quorate} starts, is as healthy, and leaves the same topics as without the starter. */
class OrdinaryApplicationsTest {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder().nodes(1).security(Security.saslPlain().withAuthorizer()));

    private static final String LOGIN = "sasl.jaas.config";
    private static final String WITHOUT_STARTER = "quorate.enabled=false";

    private final Admin admin = KAFKA.cluster().admin();
    private final String prefix = newPrefix();

    /** Holds a port on which nothing listens, which stands for a cluster that is down. */
    private final Socket reserved = new Socket();

    @BeforeEach
    void reserve() throws IOException {
        reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void release() throws IOException {
        reserved.close();
    }

    /** The levels that an application sets outlive it, and other classes in this JVM read the log. */
    @AfterEach
    void restoreLogLevels() {
        LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
        logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO);
        logging.setLogLevel("io.quorate", null);
    }

    @EnableAutoConfiguration
    static class Main {
        public static void main(String[] arguments) {
            application(List.of(Orders.class)).run(arguments).close();
        }
    }

    static class Orders {
        @Bean
        NewTopic orders(@Value("${prefix}") String prefix) {
            return TopicBuilder.name(prefix + "orders")
                    .partitions(2)
                    .replicas(1)
                    .build();
        }
    }

    static class SeveralTopics {
        @Bean
        KafkaAdmin.NewTopics topics(@Value("${prefix}") String prefix) {
            return new KafkaAdmin.NewTopics(
                    TopicBuilder.name(prefix + "by-default").build(),
                    TopicBuilder.name(prefix + "compacted")
                            .partitions(3)
                            .compact()
                            .build(),
                    TopicBuilder.name(prefix + "placed")
                            .assignReplicas(0, List.of(1))
                            .build());
        }
    }

    static class Retries {
        @RetryableTopic(attempts = "2")
        @KafkaListener(topics = "${prefix}orders", groupId = "${prefix}shop", autoStartup = "false")
        void onOrder(String order) {}
    }

    static class FiltersItsBeans {
        FiltersItsBeans(KafkaAdmin admin) {
            admin.setCreateOrModifyTopic(topic -> !topic.name().endsWith("orders"));
        }
    }

    static class PassivePartner {
        @Bean
        @Primary
        KafkaAdmin own() {
            return new KafkaAdmin(KAFKA.cluster().clientConfig());
        }

        @Bean
        KafkaAdmin partner(@Value("${down}") String address) {
            return passiveAdmin(address);
        }
    }

    static class PassivePrimary {
        @Bean
        @Primary
        KafkaAdmin reader() {
            KafkaAdmin reader = new KafkaAdmin(KAFKA.cluster().principal("reader"));
            reader.setAutoCreate(false);
            return reader;
        }

        @Bean
        KafkaAdmin creator() {
            return new KafkaAdmin(KAFKA.cluster().clientConfig());
        }
    }

    static class PartnerWithoutPrimary {
        @Bean
        KafkaAdmin own() {
            return new KafkaAdmin(KAFKA.cluster().clientConfig());
        }

        @Bean
        KafkaAdmin partner(@Value("${down}") String address) {
            return passiveAdmin(address);
        }
    }

    /** None of these can be created while the application starts. */
    static class OnDemand {
        @Bean
        @Scope("prototype")
        ConcurrentMessageListenerContainer<?, ?> tenantContainer(String tenant) {
            throw new AssertionError("created");
        }

        @Bean
        @RequestScope
        KafkaTemplate<?, ?> requestTemplate() {
            throw new AssertionError("created");
        }

        @Bean
        @RequestScope
        ProducerFactory<?, ?> requestProducers() {
            throw new AssertionError("created");
        }

        @Bean
        @RequestScope
        ConcurrentKafkaListenerContainerFactory<?, ?> requestContainers() {
            throw new AssertionError("created");
        }

        @Bean
        @RequestScope
        KafkaStreamsConfiguration requestStreams() {
            throw new AssertionError("created");
        }

        @Bean
        @Lazy
        KafkaStreamsConfiguration lazyStreams() {
            throw new AssertionError("created");
        }
    }

    static class PrototypeAdmin {
        @Bean
        @Scope("prototype")
        KafkaAdmin tenantAdmin(String tenant) {
            throw new AssertionError("created");
        }
    }

    static class LazyAdmin {
        @Bean
        @Lazy
        KafkaAdmin lazyAdmin() {
            throw new AssertionError("created");
        }
    }

    /** To the check, this looks like a broker that learns of the new topics three seconds late. */
    static class LateAdmin extends KafkaAdmin implements AutoCloseable {
        private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

        LateAdmin() {
            super(KAFKA.cluster().clientConfig());
        }

        @Override
        public void afterSingletonsInstantiated() {
            work = CompletableFuture.runAsync(this::initialize, CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS));
        }

        @Override
        public void close() {
            work.join();
        }
    }

    static Stream<Arguments> setUps() {
        String hidden = "spring.kafka.admin.properties." + LOGIN + "=" + login(KAFKA.cluster().principal("reader"));
        return Stream.of(
                setUp("no beans", "", 0),
                setUp("new topics", "", 0, Orders.class, SeveralTopics.class),
                setUp("a topic that the bean grows", "", 1, Orders.class),
                setUp("a topic that is larger than its bean", "", 3, Orders.class),
                setUp("retry topics", "", 2, Orders.class, Retries.class),
                setUp("a filter", "", 0, Orders.class, SeveralTopics.class, FiltersItsBeans.class),
                setUp("lazy beans", "spring.main.lazy-initialization=true", 0, Orders.class),
                setUp("a bean that nobody creates", "spring.kafka.admin.auto-create=false", 0, Orders.class),
                setUp("a topic that KafkaAdmin may not see", hidden, 2, Orders.class),
                setUp("a second KafkaAdmin that creates nothing", "", 0, Orders.class, PassivePartner.class),
                setUp("a primary KafkaAdmin that creates nothing", "", 0, Orders.class, PassivePrimary.class),
                setUp("no primary KafkaAdmin", "", 0, Orders.class, PartnerWithoutPrimary.class),
                setUp("prototypes, scoped and lazy beans", "quorate.clients.producer=zero-loss", 0, Orders.class, OnDemand.class),
                setUp("a prototype KafkaAdmin", "", 0, Orders.class, PrototypeAdmin.class),
                setUp("a lazy KafkaAdmin", "", 0, Orders.class, LazyAdmin.class),
                setUp("topics that show late", "", 0, Orders.class, SeveralTopics.class, LateAdmin.class),
                setUp("a short operation timeout", "spring.kafka.admin.operation-timeout=20s", 0, Orders.class));
    }

    private static Arguments setUp(String name, String property, int existingPartitions, Class<?>... beans) {
        return Arguments.of(name, property, existingPartitions, List.of(beans));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("setUps")
    void theStarterChangesNothing(String name, String property, int existingPartitions, List<Class<?>> beans) throws Exception {
        String plain = newPrefix();
        if (existingPartitions > 0) {
            create(plain + "orders", existingPartitions);
            create(prefix + "orders", existingPartitions);
        }

        try (var context = start(beans, "prefix=" + plain, property, WITHOUT_STARTER)) {
            assertThat(overallStatus(context)).isEqualTo("UP");
        }
        try (var context = start(beans, property)) {
            // The first poll may come before KafkaAdmin has created the topics that are left to it.
            App.eventually(() -> assertThat(App.health(context)).doesNotContain("not been read", "was not found"));
            assertThat(overallStatus(context)).as(App.health(context)).isEqualTo("UP");
            assertThat(App.health(context)).doesNotContain("has not reached the cluster");
        }

        // The broker learns of a change a moment after the controller has confirmed it.
        App.eventually(() -> assertThat(topics(prefix)).isEqualTo(topics(plain)));
    }

    @Test
    void aShortOperationTimeoutShortensAStartWithoutKafka() {
        Duration plain = timeToStartWithoutKafka(WITHOUT_STARTER);

        // Half of what quorate.startup.timeout would add.
        assertThat(timeToStartWithoutKafka("")).isLessThan(plain.plusSeconds(15));
    }

    private Duration timeToStartWithoutKafka(String property) {
        long began = System.nanoTime();
        try (var _ = start(List.of(Orders.class), property, "spring.kafka.bootstrap-servers=" + down(),
                "spring.kafka.admin.operation-timeout=1s", "spring.kafka.admin.close-timeout=0s")) {
            return Duration.ofNanos(System.nanoTime() - began);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anApplicationWithoutClientsLogsNoSettings(CapturedOutput log) {
        start(List.of(), "logging.level.root=info", "quorate.health.enabled=false").close();

        assertThat(log.getAll()).contains("Kafka producer settings", "Kafka consumer settings").doesNotContain("Config values");
    }

    /** Spring halts the JVM at the end of such a run. */
    @Test
    void aTrainingRunNeedsNoKafka(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dspring.context.exit=onRefresh",
                        "-cp", System.getProperty("java.class.path"), Main.class.getName(),
                        "--prefix=" + prefix, "--spring.kafka.bootstrap-servers=" + down(),
                        "--quorate.topics.payments.partitions=1", "--quorate.cluster-id=production", "--quorate.startup.timeout=10m")
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(run.waitFor(2, TimeUnit.MINUTES)).as("the run has ended").isTrue();
            assertThat(run.exitValue()).as(Files.readString(log)).isZero();
            assertThat(Files.readString(log)).contains("could not be checked");
        } finally {
            run.destroyForcibly();
        }
    }

    /** Sets a property after the conditions of the beans have been decided, as is the case for every property with Spring AOT. */
    static class SwitchedOffLate {
        @Bean
        static BeanFactoryPostProcessor switchOff(ConfigurableEnvironment environment) {
            return _ -> environment.getPropertySources()
                    .addFirst(new MapPropertySource("late", Map.of(environment.getRequiredProperty("switch"), false)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"enabled", "startup.enabled"})
    void theSwitchesThatARefusalRecommendsWorkWithSpringAot(String name) {
        String[] missing = {"switch=quorate." + name, "quorate.topics.missing.partitions=1"};

        assertThatThrownBy(() -> start(List.of(), missing)).hasStackTraceContaining("quorate.startup.enabled=false");
        start(List.of(SwitchedOffLate.class), missing).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"enabled", "health.enabled", "health.metrics", "clients.audit"})
    @ExtendWith(OutputCaptureExtension.class)
    void eachSwitchTurnsOffItsOwnPartWithSpringAot(String name, CapturedOutput log) throws Exception {
        try (var context = start(List.of(SwitchedOffLate.class), "switch=quorate." + name, "logging.level.io.quorate=info", "quorate.clients.consumer=exactly-once")) {
            assertThat(App.health(context).contains("turned off")).isEqualTo(name.endsWith("enabled"));
            assertThat(context.getBeansOfType(ClusterMetrics.class).isEmpty()).as("no metrics").isEqualTo(!name.equals("clients.audit"));
            assertThat(log.getAll().contains("Kafka producer settings")).isEqualTo(name.startsWith("health"));
            assertThat(context.getBean(ConsumerFactory.class).getConfigurationProperties().get("isolation.level"))
                    .isEqualTo(name.equals("enabled") ? "read_uncommitted" : "read_committed");
        }
    }

    /** Ignores the {@code application.yml} of the shop. */
    private static SpringApplicationBuilder application(List<Class<?>> beans) {
        return new SpringApplicationBuilder(Main.class)
                .sources(beans.toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("spring.config.name=none", "spring.main.banner-mode=off", "logging.level.root=warn",
                        "management.endpoints.web.exposure.include=health", "management.health.diskspace.enabled=false");
    }

    private ConfigurableApplicationContext start(List<Class<?>> beans, String... properties) {
        List<String> all = new ArrayList<>(List.of(
                "prefix=" + prefix,
                "down=" + down(),
                "quorate.health.interval=1s",
                "spring.kafka.bootstrap-servers=" + KAFKA.cluster().bootstrapServers(),
                "spring.kafka.security.protocol=SASL_PLAINTEXT",
                "spring.kafka.properties.sasl.mechanism=PLAIN",
                "spring.kafka.properties." + LOGIN + "=" + login(KAFKA.cluster().clientConfig())));
        Stream.of(properties).filter(property -> !property.isEmpty()).forEach(all::add);
        return application(beans).properties(all.toArray(String[]::new)).run();
    }

    /** The types differ between the lines. */
    private static String overallStatus(ApplicationContext context) throws ReflectiveOperationException {
        Object endpoint = context.getBean("healthEndpoint");
        Object health = endpoint.getClass().getMethod("health").invoke(endpoint);
        return health.getClass().getMethod("getStatus").invoke(health).toString();
    }

    /** The partition count and the own configs of each topic with the prefix, by the rest of its name. */
    private Map<String, String> topics(String topicPrefix) throws Exception {
        Map<String, String> topics = new TreeMap<>();
        for (String name : admin.listTopics().names().get()) {
            if (name.startsWith(topicPrefix)) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
                Map<String, String> configs = new TreeMap<>();
                admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                        .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .forEach(entry -> configs.put(entry.name(), entry.value()));
                int partitions = admin.describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().size();
                topics.put(name.substring(topicPrefix.length()), partitions + " " + configs);
            }
        }
        return topics;
    }

    private String down() {
        return "127.0.0.1:" + reserved.getLocalPort();
    }

    private static KafkaAdmin passiveAdmin(String address) {
        Map<String, Object> configs = new HashMap<>(KAFKA.cluster().clientConfig());
        configs.put("bootstrap.servers", address);
        KafkaAdmin passive = new KafkaAdmin(configs);
        passive.setAutoCreate(false);
        return passive;
    }

    private static String login(Map<String, Object> client) {
        return client.get(LOGIN) instanceof Password password ? password.value() : String.valueOf(client.get(LOGIN));
    }

    private static String newPrefix() {
        return "t" + UUID.randomUUID().toString().substring(0, 8) + "-";
    }

    private void create(String topic, int partitions) throws Exception {
        new KafkaAdmin(KAFKA.cluster().clientConfig()).createOrModifyTopics(new NewTopic(topic, partitions, (short) 1));
        App.eventually(() -> admin.describeTopics(List.of(topic)).allTopicNames().get());
    }
}

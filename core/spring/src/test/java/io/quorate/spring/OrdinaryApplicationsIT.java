// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static io.quorate.spring.Application.await;
import static io.quorate.spring.Application.health;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.ABSwitchCluster;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;

/** An application that declares nothing under {@code quorate} starts, is as healthy, and leaves the same topics as without the starter. */
class OrdinaryApplicationsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            TestCluster.builder().nodes(1).security(Security.saslPlain().withAuthorizer()));

    private static final String NO_AUTO_CREATE = "spring.kafka.admin.auto-create: false";
    private static final String LOGIN = "sasl.jaas.config";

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

    static class Switches {
        private final ABSwitchCluster clusters;

        Switches(
                KafkaAdmin admin,
                DefaultKafkaProducerFactory<?, ?> producers,
                @Value("${first}") String first,
                @Value("${second}") String second,
                @Value("${admin-follows:true}") boolean adminFollows) {
            clusters = new ABSwitchCluster(first, second);
            producers.setBootstrapServersSupplier(clusters);
            if (adminFollows) {
                admin.setBootstrapServersSupplier(clusters);
            }
        }
    }

    static Stream<Arguments> setUps() {
        String hidden = "spring.kafka.admin.properties." + LOGIN + ": " + loginOf("reader");
        return Stream.of(
                setUp("no beans", "", 0),
                setUp("new topics", "", 0, Orders.class, SeveralTopics.class),
                setUp("a topic that the bean grows", "", 1, Orders.class),
                setUp("a topic that is larger than its bean", "", 3, Orders.class),
                setUp("retry topics", "", 2, Orders.class, Retries.class),
                setUp("a filter", "", 0, Orders.class, SeveralTopics.class, FiltersItsBeans.class),
                setUp("lazy beans", "spring.main.lazy-initialization: true", 0, Orders.class),
                setUp("a bean that nobody creates", NO_AUTO_CREATE, 0, Orders.class),
                setUp("a topic that KafkaAdmin may not see", hidden, 2, Orders.class),
                setUp("a second KafkaAdmin that creates nothing", "", 0, Orders.class, PassivePartner.class),
                setUp("a primary KafkaAdmin that creates nothing", "", 0, Orders.class, PassivePrimary.class),
                setUp("no primary KafkaAdmin", "", 0, Orders.class, PartnerWithoutPrimary.class));
    }

    private static Arguments setUp(String name, String yaml, int existingPartitions, Class<?>... beans) {
        return Arguments.of(name, yaml, existingPartitions, List.of(beans));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("setUps")
    void theStarterChangesNothing(String name, String yaml, int existingPartitions, List<Class<?>> beans)
            throws Exception {
        String plain = newPrefix();
        if (existingPartitions > 0) {
            create(plain + "orders", existingPartitions);
            create(prefix + "orders", existingPartitions);
        }

        application(plain, beans)
                .with(yaml, "quorate.enabled: false")
                .run(context -> assertThat(overallStatus(context)).isEqualTo(Status.UP));
        application(prefix, beans).with(yaml).run(context -> {
            // The first poll may come before KafkaAdmin has created the topics that are left to it.
            await(() -> Stream.of("not been read", "was not found").noneMatch(health(context)::contains));
            assertThat(overallStatus(context)).as(health(context)).isEqualTo(Status.UP);
            assertThat(health(context)).doesNotContain("has not reached the cluster");
        });

        // The broker learns of a change a moment after the controller has confirmed it.
        Await.until(() -> assertThat(topics(prefix)).isEqualTo(topics(plain)));
    }

    @Test
    void aTopicThatComesLaterIsWatchedFromThenOn() {
        application(prefix, List.of(Orders.class)).with(NO_AUTO_CREATE).run(context -> {
            await(() -> health(context).contains("does not exist yet"));
            assertThat(health(context)).startsWith("UNKNOWN");

            context.getBean(KafkaAdmin.class).initialize();
            awaitStatus(context, "UP");

            admin.deleteTopics(List.of(prefix + "orders"));
            awaitStatus(context, "DOWN");
        });
    }

    @Test
    void aHiddenTopicIsDownIfThePropertiesDeclareIt() throws Exception {
        create(prefix + "orders", 2);
        application(prefix, List.of(Orders.class, SeveralTopics.class))
                .with("spring.kafka.admin.properties." + LOGIN + ": " + loginOf("reader"))
                .with("quorate.startup.enabled: false", "quorate.topics." + prefix + "orders.partitions: 2")
                .run(context -> {
                    awaitStatus(context, "DOWN");
                    assertThat(health(context)).contains(prefix + "orders").doesNotContain("compacted");
                });
    }

    @Test
    void aHiddenTopicIsDownIfEveryClientHasTheSameLogin() {
        application(prefix, List.of(Orders.class))
                .with(Stream.of("admin", "producer", "consumer")
                        .map(role -> "spring.kafka." + role + ".properties." + LOGIN + ": " + loginOf("reader"))
                        .toArray(String[]::new))
                .run(context -> {
                    await(() -> health(context).contains(prefix + "orders"));
                    assertThat(health(context)).startsWith("DOWN");
                });
    }

    @Test
    void aTopicThatTheLoginCouldWriteToIsDownOnceItIsHidden() throws Exception {
        create(prefix + "orders", 2);
        AclBinding write = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, prefix + "orders", PatternType.LITERAL),
                new AccessControlEntry("User:writer", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        admin.createAcls(List.of(write)).all().get();
        application(prefix, List.of(Orders.class))
                .with("spring.kafka.admin.properties." + LOGIN + ": " + loginOf("writer"))
                .run(context -> {
                    await(() -> health(context).contains("the principal has WRITE"));

                    admin.deleteAcls(List.of(write.toFilter()));
                    awaitStatus(context, "DOWN");
                });
    }

    @Test
    void healthFollowsASwitchOfClustersAlthoughTheFormerOneResponds() {
        application(prefix, List.of(Orders.class, Switches.class))
                .with("first: '" + KAFKA.cluster().bootstrapServers() + "'", "second: ${down}")
                .with("spring.kafka.admin.properties: {request.timeout.ms: 1000, default.api.timeout.ms: 2000}")
                .run(context -> {
                    ABSwitchCluster clusters = context.getBean(Switches.class).clusters;
                    awaitStatus(context, "UP");

                    clusters.secondary();
                    await(() -> health(context).contains(down()));
                    assertThat(health(context)).startsWith("DOWN");

                    clusters.primary();
                    awaitStatus(context, "UP");
                    assertThat(context.getBean(HealthMonitor.class).counters().newClients())
                            .isPositive();
                });
    }

    @Test
    void theClusterThatTheClientsHaveLeftTakesNoApplicationDown() {
        applicationAt(down(), prefix, List.of(Switches.class))
                .with("first: ${down}", "second: '" + KAFKA.cluster().bootstrapServers() + "'", "admin-follows: false")
                .with("spring.kafka.admin.properties: {request.timeout.ms: 200, default.api.timeout.ms: 400}")
                .run(context -> {
                    awaitStatus(context, "DOWN");

                    context.getBean(Switches.class).clusters.secondary();
                    assertThat(health(context)).startsWith("UNKNOWN").contains("give KafkaAdmin the same supplier");

                    context.getBean(KafkaAdmin.class)
                            .setBootstrapServersSupplier(context.getBean(Switches.class).clusters);
                    awaitStatus(context, "UP");
                });
    }

    private Application application(String topicPrefix, List<Class<?>> beans) {
        return applicationAt(KAFKA.cluster().bootstrapServers(), topicPrefix, beans);
    }

    private Application applicationAt(String address, String topicPrefix, List<Class<?>> beans) {
        Application application = Application.at(
                address,
                "prefix: " + topicPrefix,
                "down: '" + down() + "'",
                "quorate.health.interval: 1s",
                "management.health.diskspace.enabled: false",
                "spring.kafka.security.protocol: SASL_PLAINTEXT",
                "spring.kafka.properties.sasl.mechanism: PLAIN",
                "spring.kafka.properties." + LOGIN + ": "
                        + login(KAFKA.cluster().clientConfig()));
        for (Class<?> bean : beans) {
            application = application.with(bean);
        }
        return application;
    }

    /** The partition count and the own configs of each topic with the prefix, by the rest of its name. */
    private Map<String, String> topics(String topicPrefix) throws Exception {
        Map<String, String> topics = new TreeMap<>();
        for (String name : admin.listTopics().names().get()) {
            if (name.startsWith(topicPrefix)) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
                Map<String, String> configs = new TreeMap<>();
                requireNonNull(admin.describeConfigs(List.of(resource))
                                .all()
                                .get()
                                .get(resource))
                        .entries()
                        .stream()
                        .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .forEach(entry -> configs.put(entry.name(), entry.value()));
                int partitions = requireNonNull(admin.describeTopics(List.of(name))
                                .allTopicNames()
                                .get()
                                .get(name))
                        .partitions()
                        .size();
                topics.put(name.substring(topicPrefix.length()), partitions + " " + configs);
            }
        }
        return topics;
    }

    private void create(String topic, int partitions) throws Exception {
        new KafkaAdmin(KAFKA.cluster().clientConfig()).createOrModifyTopics(new NewTopic(topic, partitions, (short) 1));
        Await.until(() -> admin.describeTopics(List.of(topic)).allTopicNames().get());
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

    private static void awaitStatus(ApplicationContext context, String status) {
        await(() -> health(context).startsWith(status));
    }

    private static Status overallStatus(ApplicationContext context) {
        return context.getBean(HealthEndpoint.class).health().getStatus();
    }

    private static String loginOf(String user) {
        return login(KAFKA.cluster().principal(user));
    }

    private static String login(Map<String, Object> client) {
        return client.get(LOGIN) instanceof Password password ? password.value() : String.valueOf(client.get(LOGIN));
    }

    private static String newPrefix() {
        return "t" + UUID.randomUUID().toString().substring(0, 8) + "-";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static io.quorate.spring.Application.await;
import static io.quorate.spring.Application.health;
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
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.ABSwitchCluster;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;

/**
 * The health of applications that declare little or nothing under {@code quorate}. {@code OrdinaryApplicationsTest} in {@code src/it/shop}
 * compares such applications with and without the starter.
 */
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

    private void create(String topic, int partitions) throws Exception {
        new KafkaAdmin(KAFKA.cluster().clientConfig()).createOrModifyTopics(new NewTopic(topic, partitions, (short) 1));
        Await.until(() -> admin.describeTopics(List.of(topic)).allTopicNames().get());
    }

    private String down() {
        return "127.0.0.1:" + reserved.getLocalPort();
    }

    private static void awaitStatus(ApplicationContext context, String status) {
        await(() -> health(context).startsWith(status));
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

// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.support.TopicForRetryable;

/** An application that says once, to Spring, how to reach a cluster with TLS and SASL. */
class SecuredClusterIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .nodes(1)
            .security(Security.saslScram().overTls().withAuthorizer()));

    @Test
    void theCheckAndTheMonitorUseTheSslBundleAndTheLoginOfTheApplication() {
        Map<String, Object> client = KAFKA.cluster().clientConfig();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class,
                        KafkaAutoConfiguration.class,
                        QuorateAutoConfiguration.class,
                        MonitorAutoConfiguration.class))
                .withPropertyValues(
                        "spring.kafka.bootstrap-servers=" + KAFKA.cluster().bootstrapServers(),
                        "spring.ssl.bundle.jks.brokers.truststore.type=PKCS12",
                        "spring.ssl.bundle.jks.brokers.truststore.location=file:"
                                + client.get("ssl.truststore.location"),
                        "spring.ssl.bundle.jks.brokers.truststore.password="
                                + secret(client, "ssl.truststore.password"),
                        "spring.kafka.ssl.bundle=brokers",
                        "spring.kafka.security.protocol=SASL_SSL",
                        "spring.kafka.properties.sasl.mechanism=" + client.get("sasl.mechanism"),
                        "spring.kafka.properties.sasl.jaas.config=" + secret(client, "sasl.jaas.config"),
                        "quorate.startup.mode=create-missing",
                        "quorate.topics.orders.partitions=3")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    HealthMonitor monitor = FirstLook.of(context);
                    assertThat(monitor.readiness().ok())
                            .as(monitor.readiness().reason())
                            .isTrue();
                });
    }

    @Test
    void theTrustStoreMayBeUnderOneClientOnly() {
        Map<String, Object> client = KAFKA.cluster().clientConfig();
        String location = "file:" + client.get("ssl.truststore.location");
        String password = "'" + secret(client, "ssl.truststore.password") + "'";
        Application application = Application.on(
                KAFKA.cluster(),
                "spring.ssl.bundle.jks.brokers.truststore.location: " + location,
                "spring.ssl.bundle.jks.brokers.truststore.password: " + password,
                "spring.kafka.properties.sasl.mechanism: " + client.get("sasl.mechanism"),
                "spring.kafka.properties.sasl.jaas.config: " + secret(client, "sasl.jaas.config"));

        isUp(application.with("spring.kafka.producer: {security.protocol: SASL_SSL, ssl.bundle: brokers}"));
        isUp(application.with(
                "spring.main.lazy-initialization: true",
                "spring.kafka.security.protocol: SASL_SSL",
                "spring.kafka.consumer.ssl.trust-store-location: " + location,
                "spring.kafka.consumer.ssl.trust-store-password: " + password,
                "quorate: {startup.mode: create-missing, topics.returns.partitions: 1}"));
        assertThat(application
                        .with(
                                "spring.ssl.bundle.jks.empty.protocol: TLS",
                                "spring.kafka.producer: {security.protocol: SASL_SSL, ssl.bundle: empty}",
                                "quorate.topics.returns.partitions: 1")
                        .refusal())
                .contains("the SSL bundle of spring.kafka.producer.ssl.bundle");
    }

    @Test
    void anExpiredCertificateIsNamedAndLeavesTheApplicationUp() {
        Time later = new Time() {
            @Override
            public Instant now() {
                return Time.system().now().plus(Duration.ofDays(400));
            }

            @Override
            public long nanos() {
                return Time.system().nanos();
            }

            @Override
            public void sleep(Duration duration) throws InterruptedException {
                Time.system().sleep(duration);
            }
        };
        try (HealthMonitor monitor = HealthMonitor.builder(KAFKA.cluster().clientConfig())
                .topics(Set.of())
                .withoutGroups()
                .time(later)
                .start()) {
            Application.await(() -> TopicsHealth.of(monitor).reason().contains("certificate of broker 1 expired"));
            assertThat(TopicsHealth.of(monitor).status()).isEqualTo(TopicReadiness.Status.UP);
        }
    }

    @Test
    void aRetryBeanGrowsNoTopicThatIsDeclaredAsCompactedEvenIfItsConfigsAreDenied() throws Exception {
        Admin admin = KAFKA.cluster().admin();
        Map<String, Object> application = KAFKA.cluster().principal("retrying");
        AclBinding mayGrow = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "retried-", PatternType.PREFIXED),
                new AccessControlEntry("User:retrying", "*", AclOperation.ALTER, AclPermissionType.ALLOW));
        List<String> compacted = List.of("retried-named", "retried-sized", "retried-matched");
        admin.createAcls(List.of(mayGrow)).all().get();
        for (String topic : compacted) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
        }
        admin.createTopics(List.of(new NewTopic("retried-free", 1, (short) 1)))
                .all()
                .get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).contains("retried-free"));
        NewTopic[] retryBeans = Stream.concat(compacted.stream(), Stream.of("retried-free"))
                .map(topic -> new TopicForRetryable(topic, 3, (short) 1))
                .toArray(NewTopic[]::new);

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
                .withBean(KafkaAdmin.class, () -> new KafkaAdmin(application))
                .withBean(KafkaAdmin.NewTopics.class, () -> new KafkaAdmin.NewTopics(retryBeans))
                .withPropertyValues(
                        "quorate.startup.on-drift=warn",
                        "quorate.topics.retried-named.configs[cleanup.policy]=compact",
                        "quorate.topics.retried-sized.configs[cleanup.policy]=compact",
                        "quorate.topics.retried-sized.partitions=3",
                        "quorate.topics.matched.matching=retried-match.*",
                        "quorate.topics.matched.configs[cleanup.policy]=compact")
                .run(context -> context.getBean(KafkaAdmin.class).initialize());

        Await.until(() -> assertThat(partitionCount("retried-free")).isEqualTo(3));
        for (String topic : compacted) {
            assertThat(partitionCount(topic)).as(topic).isEqualTo(1);
        }
    }

    private static int partitionCount(String topic) throws Exception {
        return KAFKA.cluster()
                .admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .size();
    }

    private static void isUp(Application application) {
        application.run(
                context -> Application.await(() -> Application.health(context).startsWith("UP")));
    }

    private static String secret(Map<String, Object> client, String name) {
        return client.get(name) instanceof Password password ? password.value() : String.valueOf(client.get(name));
    }
}

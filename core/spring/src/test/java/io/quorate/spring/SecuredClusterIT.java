// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application that says once, to Spring, how to reach a cluster with TLS and SASL. */
class SecuredClusterIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            TestCluster.builder().nodes(1).security(Security.saslScram().overTls()));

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

    private static void isUp(Application application) {
        application.run(
                context -> Application.await(() -> Application.health(context).startsWith("UP")));
    }

    private static String secret(Map<String, Object> client, String name) {
        return client.get(name) instanceof Password password ? password.value() : String.valueOf(client.get(name));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.health.ClusterHealth;
import io.quorate.health.ExpiringCertificates;
import io.quorate.health.HealthStatus;
import io.quorate.health.TopicReadiness;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.ProbeAnswer;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PortLease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One broker with a listener for each kind of TLS, whose certificate is replaced while clients stay connected. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class CertificateExpiryIT {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final Map<String, String> PROTOCOLS =
            Map.of("tls", "SSL", "mutual", "SSL", "tls12", "SSL", "sasl", "SASL_SSL");

    @TempDir
    Path directory;

    @Test
    void healthFollowsTheCertificateWithoutAFailedLogin() throws Exception {
        TestCertificates.writeTo(directory);
        TestCertificates.writeLikeGood(directory, "due", "-startdate -50d -validity 52");
        TestCertificates.writeLikeGood(directory, "over", "-startdate -50d -validity 49");
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            for (var listener : addListeners(cluster).entrySet()) {
                Map<String, Object> client = new HashMap<>(stores());
                client.put("bootstrap.servers", listener.getValue());
                client.put("security.protocol", PROTOCOLS.getOrDefault(listener.getKey(), ""));
                client.put("sasl.mechanism", "PLAIN");
                client.put("sasl.jaas.config", LOGIN + "username=shop password=secret;");
                expireAndRenew(cluster, listener.getKey(), client);
            }
        }
    }

    private void expireAndRenew(TestCluster cluster, String listener, Map<String, Object> client) throws Exception {
        try (Quorate quorate = Quorate.connect(client);
                HealthMonitor monitor = HealthMonitor.builder(client)
                        .topics(Set.of("orders"))
                        .withoutGroups()
                        .pollInterval(Duration.ofSeconds(1))
                        .start()) {
            awaitStatus(quorate, monitor, HealthStatus.DEGRADED);
            assertThat(quorate.health().describe()).contains("certificate of broker 1 expires at", "Other listeners");
            assertThat(healthOfANewClient(client).status()).isEqualTo(HealthStatus.HEALTHY);

            reload(quorate, listener, "over");
            awaitStatus(quorate, monitor, HealthStatus.CRITICAL);
            assertThat(failedLogins(cluster, listener)).as(listener).isZero();
            assertThatThrownBy(() -> healthOfANewClient(client)).hasCauseInstanceOf(SslAuthenticationException.class);

            reload(quorate, listener, "good");
            awaitStatus(quorate, monitor, HealthStatus.HEALTHY);
            assertThat(quorate.health().describe()).doesNotContain("certificate");
            assertThat(healthOfANewClient(client).status()).isEqualTo(HealthStatus.HEALTHY);
        }
    }

    private static void awaitStatus(Quorate quorate, HealthMonitor monitor, HealthStatus expected) {
        Live.until(() -> monitor.latest().map(snapshot -> snapshot.health().status()), Optional.of(expected)::equals);
        Live.until(() -> monitor.topicReadiness().orElseThrow(), topics -> topics.status() == TopicReadiness.Status.UP);
        Live.until(monitor::readiness, ProbeAnswer::ok);
        ClusterHealth health = quorate.health();
        assertThat(health.status()).as(health.describe()).isEqualTo(expected);
        assertThat(health.finding(ExpiringCertificates.class).isEmpty()).isEqualTo(expected == HealthStatus.HEALTHY);
    }

    /** Through an application's own client, whose certificates cannot be checked. */
    private static ClusterHealth healthOfANewClient(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            assertThat(admin.listTopics().names().get()).contains("orders");
            return Quorate.using(admin).health();
        }
    }

    private static double failedLogins(TestCluster cluster, String listener) {
        var counts = cluster.node(1)
                .metrics(
                        "kafka.server:type=socket-server-metrics,listener=" + listener.toUpperCase(Locale.ROOT)
                                + ",networkProcessor=*",
                        "failed-authentication-total");
        assertThat(counts).isNotEmpty();
        return counts.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** The remedy of the finding. */
    private void reload(Quorate quorate, String listener, String keystore) throws Exception {
        Path file = Files.write(directory.resolve(listener), Files.readAllBytes(directory.resolve(keystore)));
        ConfigEntry location = new ConfigEntry("listener.name." + listener + ".ssl.keystore.location", file.toString());
        quorate.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(location, AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private Map<String, String> stores() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                directory.resolve("good").toString(),
                "ssl.keystore.password",
                TestCertificates.PASSWORD,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("ca.pem").toString());
    }

    /** Returns their addresses by name. */
    private Map<String, String> addListeners(TestCluster cluster) throws Exception {
        Map<String, String> settings = new HashMap<>(stores());
        BiConsumer<String, String> append = (key, value) -> settings.put(
                key, settings.getOrDefault(key, cluster.properties(1).getOrDefault(key, "")) + "," + value);
        Map<String, String> addresses = new TreeMap<>();
        for (String name : PROTOCOLS.keySet()) {
            PortLease lease = PortLease.take();
            cluster.closeFirst(lease);
            addresses.put(name, "127.0.0.1:" + lease.port());
            append.accept("listeners", name + "://" + addresses.get(name));
            append.accept("advertised.listeners", name + "://" + addresses.get(name));
            append.accept("listener.security.protocol.map", name + ":" + PROTOCOLS.get(name));
            settings.put(
                    "listener.name." + name + ".ssl.keystore.location",
                    Files.copy(directory.resolve("due"), directory.resolve(name))
                            .toString());
        }
        settings.put("listener.name.mutual.ssl.client.auth", "required");
        settings.put("listener.name.tls12.ssl.client.auth", "required");
        settings.put("listener.name.tls12.ssl.enabled.protocols", "TLSv1.2");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("listener.name.sasl.plain.sasl.jaas.config", LOGIN + "user_shop=secret;");
        cluster.stop(1);
        cluster.configure(1, settings, Set.of());
        cluster.start(1);
        return addresses;
    }
}

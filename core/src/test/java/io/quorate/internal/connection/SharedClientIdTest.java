// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.client.Consumers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our clients beside an application's with the same id. The address is a socket of the test that never answers. */
@Tag("sweep")
class SharedClientIdTest {
    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final ServerSocket silent;
    private final String id = UUID.randomUUID().toString();
    private final Map<String, Object> settings = new HashMap<>();

    SharedClientIdTest() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        settings.put("bootstrap.servers", "127.0.0.1:" + silent.getLocalPort());
        settings.put("client.id", id);
        settings.put("enable.idempotence", false);
        // A producer waits this long for its first request when it closes.
        settings.put("request.timeout.ms", 200);
    }

    @AfterEach
    void closeSocket() throws IOException {
        silent.close();
    }

    private List<AutoCloseable> theirs() {
        return List.of(
                Admin.create(settings),
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()),
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
    }

    private List<AutoCloseable> ours() {
        var admin = KafkaClients.createAdmin("test", settings);
        var producer = KafkaClients.createProducer("test", settings, new StringSerializer());
        var transactional = KafkaClients.createTransactionalProducer("test", settings, new StringSerializer(), "tx");
        var consumer = KafkaClients.createConsumer("test", settings, new StringDeserializer());
        var another = KafkaClients.createConsumer("test", settings, new StringDeserializer());
        assertThat(Stream.of(admin.metrics(), producer.metrics(), transactional.metrics(), consumer.metrics())
                        .flatMap(metrics -> metrics.keySet().stream())
                        .<Object>map(name -> name.tags().get("client-id")))
                .containsOnly(settings.get("client.id"));
        return List.of(
                admin,
                producer,
                consumer,
                () -> transactional.close(Duration.ZERO),
                () -> Consumers.close(another, Duration.ZERO));
    }

    private static void close(List<AutoCloseable> clients) throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    /** With the attributes of app-info, and without the MBeans of connections, which come at any time. */
    private Map<ObjectName, Object> beans() throws JMException {
        Map<ObjectName, Object> beans = new HashMap<>();
        for (ObjectName name : server.queryNames(new ObjectName("kafka.*:*"), null)) {
            if (name.toString().contains(id) && name.getKeyProperty("node-id") == null) {
                beans.put(
                        name,
                        name.getKeyProperty("id") == null
                                ? ""
                                : server.getAttributes(name, new String[] {"Version", "CommitId", "StartTimeMs"}));
            }
        }
        return beans;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",zone=a"})
    void theApplicationKeepsItsMBeansInEveryOrder(String suffix) throws Exception {
        settings.put("client.id", id + suffix);
        List<AutoCloseable> earlier = ours();
        assertThat(beans()).isEmpty();
        List<AutoCloseable> application = theirs();
        Map<ObjectName, Object> before = beans();
        assertThat(before.keySet())
                .filteredOn(name -> name.getKeyProperty("id") != null)
                .hasSize(3);

        close(earlier);
        settings.put("metric.reporters", JmxReporter.class.getName());
        close(ours());
        assertThat(beans()).isEqualTo(before);

        List<AutoCloseable> later = ours();
        close(application);
        close(later);
        assertThat(beans()).isEmpty();
    }

    @Test
    void aClientThatCannotBeCreatedRemovesNothing() throws Exception {
        List<AutoCloseable> application = theirs();
        Map<ObjectName, Object> before = beans();
        settings.put("security.protocol", "SSL");
        settings.put("ssl.protocol", "unknown");

        assertThatThrownBy(() -> KafkaClients.createProducer("test", settings, new StringSerializer()))
                .isInstanceOf(KafkaException.class);
        assertThatThrownBy(() -> KafkaClients.createConsumer("test", settings, new StringDeserializer()))
                .isInstanceOf(KafkaException.class);

        assertThat(beans()).isEqualTo(before);
        close(application);
    }

    @Test
    void anAdminThatOutlivesItsCloseRemovesNothing() throws Exception {
        List<AutoCloseable> application = theirs();
        Map<ObjectName, Object> before = beans();
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        Admin admin = KafkaClients.createAdmin("test", settings);
        assertThat(admin.listTopics().names().isDone()).isFalse();
        // The call has replaced the first client, which could not connect. So only now do all threads exist.
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(one -> one.getName().endsWith(id) && !earlier.contains(one))
                .toList();
        assertThat(threads).isNotEmpty();

        Thread.currentThread().interrupt();
        admin.close(Duration.ofSeconds(5));
        assertThat(Thread.interrupted()).isTrue();
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(beans()).isEqualTo(before);
        close(application);
    }

    @Test
    void aNestedCloseLeavesTheOuterOneGuarded() throws Exception {
        List<AutoCloseable> application = theirs();
        Map<ObjectName, Object> before = beans();
        AppInfoGuard guard = new AppInfoGuard(id);

        settings.put("metric.reporters", "");
        settings.put("auto.include.jmx.reporter", false);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());

        guard.closeGuarded(() -> {
            guard.closeGuarded(producer::close);
            new AppInfoGuard("").closeGuarded(() -> {});
            consumer.close();
        });

        assertThat(beans()).isEqualTo(before);
        close(application);
        assertThat(beans()).isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.availability.RestartSafety;
import io.quorate.cluster.ClusterState;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Firewalls, load balancers and outages between a client and healthy brokers. A plain producer decides what works. */
@Tag("full")
class ConnectionRoutesIT {
    private static TestCluster cluster;
    private final Route first = new Route();
    private final Route second = new Route();

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.builder().nodes(2).security(Security.saslPlain()).start();
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(2)))))
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void closeRoutes() {
        first.close();
        second.close();
    }

    @Test
    void aHealthyBrokerThatThisClientCannotReachIsNoReasonAgainstAStop() throws Exception {
        first.open(port(1), Map.of(port(1), first.port(), port(2), second.port()));
        write(0, 60);
        try (Quorate direct = Quorate.connect(cluster.clientConfig());
                Quorate blocked =
                        Quorate.connector().callTimeout(Duration.ofSeconds(3)).connect(settings())) {
            ClusterState state = blocked.observe();

            assertThat(state.logDirs().gaps())
                    .extracting(unread -> unread.subject().text())
                    .containsExactly("log dirs of broker 2");
            assertThat(state.topics().isComplete()).isTrue();
            // Partitions with one replica make every stop unsafe, whoever asks.
            assertThat(kindsOfReasons(state)).isEqualTo(kindsOfReasons(direct.observe()));
        }
    }

    private static List<String> kindsOfReasons(ClusterState state) {
        return RestartSafety.check(state, Set.of(1)).reasons().stream()
                .map(reason -> reason.getClass().getSimpleName())
                .toList();
    }

    @Test
    void everyCallNamesTheOneBrokerThatIsBlocked() throws Exception {
        first.open(port(1), Map.of(port(1), first.port(), port(2), second.port()));
        write(0, 60);
        try (Quorate quorate =
                        Quorate.connector().callTimeout(Duration.ofSeconds(3)).connect(settings());
                BrokerProbe probe =
                        BrokerProbe.builder(settings()).topic("orders").build()) {
            var record = new ProducerRecord<>("orders", 1, new byte[0], new byte[0]);
            List<Supplier<String>> calls = List.of(
                    () -> quorate.health().describe(),
                    () -> quorate.observe().logDirs().gaps().toString(),
                    () -> probe.run().describe(),
                    () -> quorate.groups().observe().gaps().toString(),
                    () -> quorate.records().send(List.of(record)).describe(),
                    () -> catchThrowable(() -> quorate.records().last(RecordQuery.text("orders"), 1))
                            .toString());
            var texts = calls.stream()
                    .map(call -> CompletableFuture.supplyAsync(call, task -> new Thread(task).start()))
                    .toList();

            for (var text : texts) {
                assertThat(text.get())
                        .contains("Broker 2 advertises " + second.address(), "refused")
                        .doesNotContain("grant DESCRIBE", "Kubernetes", "security settings");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAddressThatLeadsToAnotherBrokerIsAFailure(boolean shared) throws Exception {
        Route ofSecond = shared ? first : second;
        Map<Integer, Integer> advertised = Map.of(port(1), first.port(), port(2), ofSecond.port());
        first.open(port(1), advertised);
        second.open(port(1), advertised);
        write(0, 60);
        assertThatThrownBy(() -> write(1, 1)).isInstanceOf(TimeoutException.class);

        ConnectionDiagnosis diagnosis = ConnectionDiagnosis.of(settings());

        assertThat(diagnosis.problem()).contains(ConnectionProblem.ADVERTISED_ADDRESS);
        assertThat(diagnosis.summary())
                .isEqualTo("Broker 2 advertises " + ofSecond.address() + ", which leads to broker 1.");
    }

    @Test
    void aBalancerWithADeadBackEndWorks() throws Exception {
        first.drops = number -> number % 2 == 0;
        first.open(port(1), Map.of());
        write(1, 60);
        for (int run = 0; run < 3; run++) {
            assertThat(ConnectionDiagnosis.of(settings()).problem()).isEmpty();
            try (Quorate quorate = Quorate.connect(settings())) {
                assertThat(quorate.observe().onlineBrokers()).hasSize(2);
            }
        }
    }

    @Test
    void aDistantClusterHasTheTimeoutForEachRoundTrip() throws Exception {
        first.delay = Duration.ofMillis(700);
        first.open(port(1), Map.of());

        assertThat(ConnectionDiagnosis.of(settings(), Duration.ofSeconds(3)).problem())
                .isEmpty();
        try (Quorate quorate = Quorate.connect(settings())) {
            assertThat(quorate.observe().onlineBrokers()).hasSize(2);
        }
    }

    @Test
    void hundredsOfCallersShareTheirReadsAndEachSeesItsOwnWrite() throws Exception {
        int callers = 200;
        first.delay = Duration.ofMillis(20);
        second.delay = first.delay;
        openBoth();
        try (Quorate quorate = Quorate.connect(settings());
                var producer =
                        new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Boolean> seesItsWrite = () -> {
                long written = producer.send(new ProducerRecord<>("orders", 0, "key", "value"))
                        .get()
                        .offset();
                return quorate.topicOperations().latestOffsets("orders").getOrDefault(0, -1L) > written;
            };

            for (var caller : threads.invokeAll(Collections.nCopies(callers, seesItsWrite))) {
                assertThat(caller.get()).isTrue();
            }

            // A plain Admin sends one request to each of the two leaders for each caller.
            assertThat(quorate.admin().metrics().values())
                    .filteredOn(metric -> metric.metricName().name().equals("request-total")
                            && !metric.metricName().tags().containsKey("node-id"))
                    .singleElement()
                    .satisfies(requests ->
                            assertThat((Double) requests.metricValue()).isLessThan(2.0 * callers));
        }
    }

    @Test
    void callsWaitForTheClusterAndAnOutageStopsKafkasClient() throws Exception {
        Map<String, Object> settings = settings();
        settings.put("client.id", "outage");
        try (Quorate quorate = Quorate.connect(settings)) {
            for (int outage = 0; outage < 2; outage++) {
                var waiting = CompletableFuture.supplyAsync(quorate::observe);
                openBoth();
                assertThat(waiting.get().onlineBrokers()).hasSize(2);
                List<Thread> clients = Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().endsWith("| outage"))
                        .toList();
                assertThat(clients).hasSize(1);

                first.shut();
                second.shut();
                clients.getFirst().join(60_000);
                assertThat(clients).noneMatch(Thread::isAlive);
            }
            var own = quorate.admin().describeCluster().nodes();
            openBoth();
            assertThat(own.get()).hasSize(2);
        }
    }

    @Test
    void aConnectionOutlivesItsOnlyBootstrapServer() throws Exception {
        first.open(port(1), Map.of());
        try (Quorate quorate = Quorate.connect(settings())) {
            assertThat(quorate.observe().onlineBrokers()).hasSize(2);
            first.shut();
            assertThat(quorate.observe().onlineBrokers()).hasSize(2);
        }
    }

    @Test
    void aBootstrapServerWithAnotherProtocolIsLeftOut() throws Exception {
        try (OtherService web = OtherService.saying("HTTP/1.1 400 Bad Request\r\n\r\n")) {
            Map<String, Object> settings = settings();
            settings.put("bootstrap.servers", web.address() + "," + cluster.bootstrapServers());
            settings.put("client.id", "shop");
            try (Quorate quorate = Quorate.connect(settings)) {
                for (int run = 0; run < 8; run++) {
                    quorate.records().send("orders", "key", "value").requireSuccess();
                }
            }
            assertThat(String.join("", web.received)).doesNotContain("shop");
        }
    }

    @Test
    @Timeout(120)
    void aDefiniteCauseDoesNotWaitForTheTimeout() {
        TopicPolicies topics = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders").build())
                .build();
        Map.of(
                        Map.of("security.protocol", "PLAINTEXT"), "requires a SASL login",
                        Map.of("security.protocol", "SASL_SSL"), "security.protocol=SASL_PLAINTEXT",
                        Map.of("sasl.jaas.config", ManyListeners.PLAIN + " username=a password=password;"),
                                "Invalid username or password. Remedy: Correct the user name")
                .forEach((mistake, cause) -> {
                    Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
                    settings.putAll(mistake);
                    try (Quorate quorate =
                            Quorate.connector().callTimeout(Duration.ofHours(1)).connect(settings)) {
                        assertThatThrownBy(quorate::backup).hasMessageContainingAll("127.0.0.1:", cause);
                        assertThatThrownBy(() -> quorate.topics().require(topics, Duration.ofHours(1)))
                                .hasMessageContaining("Cannot connect to Kafka");
                    }
                });
    }

    @Test
    void callsWorkOnAThreadWhoseClassLoaderSeesNoLibrary() throws Exception {
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            CompletableFuture.runAsync(
                            () -> {
                                quorate.records().send("orders", "key", "value").requireSuccess();
                                assertThat(quorate.records()
                                                .last(RecordQuery.text("orders"), 1)
                                                .records())
                                        .hasSize(1);
                                assertThat(ConnectionDiagnosis.of(cluster.clientConfig())
                                                .problem())
                                        .isEmpty();
                                assertThat(Thread.currentThread().getContextClassLoader())
                                        .isSameAs(ClassLoader.getPlatformClassLoader());
                            },
                            task -> {
                                Thread thread = new Thread(task);
                                thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
                                thread.start();
                            })
                    .get();
        }
    }

    private void openBoth() throws IOException {
        Map<Integer, Integer> advertised = Map.of(port(1), first.port(), port(2), second.port());
        second.open(port(2), advertised);
        first.open(port(1), advertised);
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("bootstrap.servers", first.address());
        return settings;
    }

    private void write(int partition, int seconds) throws Exception {
        var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
        try {
            producer.send(new ProducerRecord<>("orders", partition, "key", "value"))
                    .get(seconds, TimeUnit.SECONDS);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private static int port(int node) {
        return cluster.node(node).clientEndpoint().orElseThrow().port();
    }
}

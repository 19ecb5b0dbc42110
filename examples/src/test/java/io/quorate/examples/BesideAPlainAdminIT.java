// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.ClusterState;
import io.quorate.fixture.TokenProvider;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A slow broker or a failed login costs an application no more with Quorate than with a plain {@code Admin}. */
@Tag("full")
@Timeout(400)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BesideAPlainAdminIT {
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";

    /** The limit of a failing call in connecting.md. */
    private static final Duration CALL = Duration.ofSeconds(30);

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    private static final List<String> SECURED = new ArrayList<>();
    private static TokenProvider tokens;
    private static TestCluster cluster;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws Exception {
        tokens = TokenProvider.start("shop", "current");
        tokens.lifetime(Duration.ofSeconds(10));
        System.setProperty(ALLOWED, tokens.tokens().toString());
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .links()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(3))
                .jvmArguments("-D" + ALLOWED + "=" + tokens.keys())
                .start();
        cluster.stop(2);
        cluster.stop(1);
        addListener(1);
        addListener(2);
        cluster.start(1, 2);
        cluster.admin()
                .createTopics(List.of(
                        new NewTopic("orders", Map.of(0, List.of(1, 2), 1, List.of(2, 1))),
                        new NewTopic("moved", Map.of(0, List.of(1)))))
                .all()
                .get();
    }

    private static void addListener(int node) {
        String address = "127.0.0.1:" + PortLease.take().port();
        SECURED.add(address);
        Map<String, String> settings = new HashMap<>();
        Map.of(
                        "sasl.enabled.mechanisms",
                        "PLAIN,OAUTHBEARER",
                        "plain.sasl.jaas.config",
                        PLAIN + " user_shop=current;",
                        "oauthbearer.sasl.jaas.config",
                        OAUTH + "LoginModule required;",
                        "oauthbearer.sasl.server.callback.handler.class",
                        OAUTH + "ValidatorCallbackHandler",
                        "sasl.oauthbearer.jwks.endpoint.url",
                        tokens.keys().toString(),
                        "sasl.oauthbearer.expected.audience",
                        TokenProvider.AUDIENCE,
                        "sasl.oauthbearer.expected.issuer",
                        tokens.issuer(),
                        "sasl.oauthbearer.clock.skew.seconds",
                        "0")
                .forEach((key, value) -> settings.put("listener.name.secure." + key, value));
        settings.put("connections.max.reauth.ms", "3600000");
        Map.of(
                        "listeners",
                        "//" + address,
                        "advertised.listeners",
                        "//" + address,
                        "listener.security.protocol.map",
                        "SASL_PLAINTEXT")
                .forEach((key, value) ->
                        settings.put(key, cluster.properties(node).get(key) + ",SECURE:" + value));
        cluster.configure(node, settings, Set.of());
    }

    @AfterAll
    static void stop() {
        THREADS.shutdownNow();
        System.clearProperty(ALLOWED);
        tokens.close();
        cluster.close();
    }

    @Test
    void aSlowBrokerLeavesTheApplicationReady() throws Exception {
        try (Admin plain = Admin.create(cluster.clientConfig());
                Quorate quorate = Quorate.connect(cluster.clientConfig());
                HealthMonitor monitor = monitor(cluster.clientConfig()).start();
                var producer = producer();
                Faults faults = Faults.on(cluster)) {
            awaitReady(monitor);
            // A response takes 2.7 s. Ten in a row, as in two polls, stay below 30 s.
            var links = faults.links(Target.node(2)).with(Peers.CLIENTS);
            links.slow(Duration.ofMillis(1350));
            // A new connection needs two responses, so it misses the first ping.
            assertThat(links.reset()).isPositive();
            List<Future<?>> work = new ArrayList<>();

            everySecond(50, () -> {
                assertThat(monitor.readiness().ok())
                        .as(monitor.readiness().reason())
                        .isTrue();
                work.add(producer.send(new ProducerRecord<>("orders", 1, null, "slow")));
            });

            work.add(plain.describeCluster().nodes());
            work.add(quorate.admin().describeCluster().nodes());
            work.add(THREADS.submit(() -> quorate.observe()));
            assertThat(work).allSatisfy(one -> assertThat(one).succeedsWithin(CALL));
        }
    }

    @Test
    void aWrongPasswordFailsAtMostTwiceAsOftenAndItsRotationArrives() throws Exception {
        Map<String, Object> client = login("PLAIN", PLAIN + " username=shop password=", "outdated");
        long ofPlain;
        try (Admin plain = Admin.create(client)) {
            ofPlain = failedLogins(() -> plain.describeCluster().nodes().get());
        }
        long ofObserve;
        try (Quorate quorate = Quorate.connect(client)) {
            ofObserve = failedLogins(quorate::observe);
        }
        try (Quorate quorate = Quorate.connect(client)) {
            long ofAdmin =
                    failedLogins(() -> quorate.admin().describeCluster().nodes().get());
            System.out.printf(
                    "Failed logins in 30 s: plain Admin %d, admin() %d, observe() %d%n", ofPlain, ofAdmin, ofObserve);
            assertThat(List.of(ofAdmin, ofObserve))
                    .allSatisfy(ours -> assertThat(ours).isBetween(1L, 2 * ofPlain));

            // Clients before 4.0 are never replaced.
            if (!AppInfoParser.getVersion().startsWith("3.")) {
                writeSecret("current");
                Await.until(() -> quorate.admin().describeCluster().nodes().get());
            }
        }
    }

    @Test
    void aSilentTokenEndpointBlocksNoCallNoCancelAndNoOtherClient() throws Exception {
        try (var producer = producer()) {
            for (int i = 0; i < 240; i++) {
                producer.send(new ProducerRecord<>("moved", "x".repeat(500_000)))
                        .get();
            }
        }
        try (Admin plain = Admin.create(tokenLogin("plain"));
                Quorate quorate = Quorate.connect(tokenLogin("tool"));
                HealthMonitor monitor = monitor(tokenLogin("monitor"))
                        .pollInterval(Duration.ofSeconds(2))
                        .start()) {
            awaitReady(monitor);
            List<String> told = new CopyOnWriteArrayList<>();
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(1))
                    .journal(new MemoryJournal())
                    .listener(event -> told.add(event.describe()));
            ReassignmentExecution move = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("moved"), 2)));
            Await.until(() -> assertThat(moving()).isNotEmpty());
            tokens.hang();
            try {
                Await.until(() -> assertThat(told).anyMatch(text -> text.contains("attempt 2 of")));
                Await.until(() -> assertThat(plain.describeCluster().nodes()).failsWithin(CALL));
                Await.until(() -> assertThat(monitor.counters().unanswered()).isGreaterThan(4));

                for (Future<ClusterState> call : Stream.generate(() -> THREADS.submit(() -> quorate.observe()))
                        .limit(6)
                        .toList()) {
                    assertThat(call).failsWithin(CALL).withThrowableOfType(ExecutionException.class);
                }
                assertThat(ownClients()).isLessThanOrEqualTo(2);
                Map<String, Object> other = login("PLAIN", PLAIN + " username=shop password=", "current");
                assertThat(THREADS.submit(() -> Admin.create(other).close())).succeedsWithin(CALL);
                move.cancel();
                assertThat(move.await(CALL).describe()).contains("login failed");
            } finally {
                tokens.recover();
            }

            Await.until(() -> quorate.admin().describeCluster().nodes().get());
            assertThat(moves.resume().orElseThrow().await(Await.LIMIT).outcome())
                    .isEqualTo(ReassignmentResult.Outcome.CANCELLED);
            assertThat(moving()).isEmpty();
            awaitReady(monitor);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLeaderThatDiesWithTheOnlyControllerMakesTheApplicationUnready() throws Exception {
        try (HealthMonitor monitor = monitor(cluster.clientConfig()).start()) {
            awaitReady(monitor);

            cluster.kill(1);

            Await.until(() -> assertThat(monitor.readiness().reason()).contains("does not respond"));
            assertThat(monitor.readiness().ok()).isFalse();
        } finally {
            cluster.kill(2);
        }
    }

    /** Makes a failing call every second, and counts in the brokers' logs. */
    private static long failedLogins(Callable<?> call) throws Exception {
        long before = loggedFailures();
        everySecond(30, () -> {
            assertThat(THREADS.submit(call)).failsWithin(CALL).withThrowableOfType(ExecutionException.class);
            assertThat(ownClients()).isLessThanOrEqualTo(2);
        });
        return loggedFailures() - before;
    }

    private static long loggedFailures() throws IOException {
        return (Files.readString(cluster.node(1).logFile())
                        + Files.readString(cluster.node(2).logFile()))
                .lines()
                .filter(line -> line.contains("Failed authentication"))
                .count();
    }

    private static void everySecond(int seconds, Await.Assertion step) throws Exception {
        Instant end = Instant.now().plusSeconds(seconds);
        while (Instant.now().isBefore(end)) {
            step.check();
            Time.system().sleep(Duration.ofSeconds(1));
        }
    }

    private static long ownClients() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(".*\\| quorate-(admin|health)-\\d+"))
                .count();
    }

    /** Each scope has a token of its own, as in separate applications. */
    private Map<String, Object> tokenLogin(String scope) throws IOException {
        Map<String, Object> client = login(
                "OAUTHBEARER",
                OAUTH + "LoginModule required scope=" + scope + " clientId=shop clientSecret=",
                "current");
        client.put("sasl.login.callback.handler.class", OAUTH + "LoginCallbackHandler");
        // The default validator needs jose4j.
        client.put(
                "sasl.oauthbearer.jwt.validator.class",
                "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator");
        client.put("sasl.oauthbearer.token.endpoint.url", tokens.tokens().toString());
        return client;
    }

    private Map<String, Object> login(String mechanism, String jaas, String secret) throws IOException {
        writeSecret(secret);
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                String.join(",", SECURED),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas + "\"${files:" + directory + ":secret}\";",
                "config.providers",
                "files",
                "config.providers.files.class",
                "org.apache.kafka.common.config.provider.DirectoryConfigProvider"));
    }

    private void writeSecret(String secret) throws IOException {
        Files.move(
                Files.writeString(directory.resolve("next"), secret),
                directory.resolve("secret"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static Set<TopicPartition> moving() throws Exception {
        return cluster.admin()
                .listPartitionReassignments()
                .reassignments()
                .get()
                .keySet();
    }

    private static HealthMonitorBuilder monitor(Map<String, Object> client) {
        return HealthMonitor.builder(client).topics(Set.of("orders")).withoutGroups();
    }

    private static void awaitReady(HealthMonitor monitor) throws Exception {
        Await.until(() -> assertThat(monitor.readiness().ok()).isTrue());
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer());
    }
}

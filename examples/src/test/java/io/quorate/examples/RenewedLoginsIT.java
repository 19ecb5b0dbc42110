// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.Claim;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A move, a roll and a monitor outlive their client certificate, and an outage of their token endpoint. */
@Tag("full")
@Timeout(600)
class RenewedLoginsIT {
    private static final String MODULE =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";
    private static final String KEY = "queued.max.requests";
    private static final String PASSWORD = "made-up";
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Map<String, List<String>> ADDRESSES = new HashMap<>();

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    private final List<String> told = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        keytool("-alias ca -dname CN=ca -ext bc:c -startdate -1y -validity 3000");
        Path key = certificate("node", "-validity 9");
        cluster = TestCluster.builder()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .property("min.insync.replicas", "1")
                .property("transaction.state.log.num.partitions", "1")
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .start();
        cluster.stop(2);
        cluster.stop(1);
        for (int node = 1; node <= 2; node++) {
            Map<String, String> settings = new HashMap<>(stores(key));
            for (String listener : List.of("SSL", "SASL_PLAINTEXT")) {
                String address = "127.0.0.1:" + PortLease.take().port();
                ADDRESSES.computeIfAbsent(listener, _ -> new ArrayList<>()).add(address);
                for (String name : List.of("listeners", "advertised.listeners")) {
                    settings.put(
                            name,
                            settings.getOrDefault(name, cluster.properties(node).get(name)) + "," + listener + "://"
                                    + address);
                }
            }
            settings.put(
                    "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT");
            settings.put("ssl.client.auth", "required");
            settings.put("sasl.enabled.mechanisms", "OAUTHBEARER");
            settings.put("listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config", MODULE);
            settings.put("connections.max.reauth.ms", "3600000");
            cluster.configure(node, settings, Set.of());
        }
        cluster.start(1, 2);
        // On broker 1 only, so that broker 2 may be restarted.
        cluster.admin()
                .createTopics(Stream.of(Claim.TOPIC, "journal", "__transaction_state")
                        .map(name -> new NewTopic(name, Map.of(0, List.of(1)))
                                .configs(
                                        Map.of("cleanup.policy", "compact", "message.timestamp.type", "LogAppendTime")))
                        .toList())
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aRenewedCertificateIsUsedAtTheNextConnection() throws Exception {
        fill("certified");
        Path renewed = certificate("renewed", "-validity 9");
        Path key = certificate("tool", "-startdate -1d+30S -validity 1");
        Instant expired = Instant.now().plusSeconds(31);
        Map<String, Object> client = client("SSL", stores(key));
        try (Quorate quorate = Quorate.connect(client);
                HealthMonitor monitor = monitor(client);
                ReassignmentExecution move = move(quorate, client, "certified")) {
            Files.writeString(key, Files.readString(renewed));
            Await.until(() -> assertThat(Instant.now()).isAfter(expired));
            cluster.stop(2);
            cluster.start(2);
            finish(move, "certified");

            restart(quorate, KEY, "600", () -> {}).await(LIMIT).requireSuccess();

            assertThat(cluster.properties(2)).containsEntry(KEY, "600");
            assertThat(told).noneMatch(text -> text.contains("login"));
            awaitSight(monitor);
        }
    }

    @Test
    void anOutageOfTheTokenEndpointIsWaitedOut() throws Exception {
        fill("tokens");
        Map<String, Object> client = tokenClient();
        try (Quorate quorate = Quorate.connect(client);
                HealthMonitor monitor = monitor(client);
                ReassignmentExecution move = move(quorate, client, "tokens")) {
            Tokens.down = true;
            awaitPauses(3); // the claims have expired by now
            assertThat(monitor.latest().orElseThrow().health().describe())
                    .containsIgnoringCase("login")
                    .doesNotContain("DESCRIBE");
            Tokens.down = false;
            finish(move, "tokens");

            told.clear();
            // This key could lock the run out, so only a login at the other broker clears it.
            try (UpgradeExecution roll = restart(quorate, "connections.max.reauth.ms", "3500000", Tokens::expire)) {
                awaitPauses(2);
                Tokens.down = false;
                roll.await(LIMIT).requireSuccess();
            }
            assertThat(cluster.properties(2)).containsEntry("connections.max.reauth.ms", "3500000");
            awaitSight(monitor);
        } finally {
            Tokens.down = false;
        }
    }

    @Test
    void aSettingThatLocksTheRunOutIsStillReverted() {
        String key = "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config";
        try (Quorate quorate = Quorate.connect(tokenClient())) {
            UpgradeResult result = restart(
                            quorate,
                            key,
                            MODULE.replace(
                                    ";",
                                    " unsecuredLoginStringClaim_sub=\"node\" unsecuredValidatorRequiredScope=\"other\";"),
                            () -> {})
                    .await(LIMIT);

            assertThat(result.describe()).contains("BLOCKED", "refuses the login", "previous settings again");
            assertThat(told).noneMatch(text -> text.contains("up to 5 min"));
        }
    }

    private void awaitPauses(int count) throws Exception {
        Await.until(() -> assertThat(told)
                .filteredOn(text -> text.contains("up to 5 min"))
                .hasSizeGreaterThanOrEqualTo(count));
    }

    private static HealthMonitor monitor(Map<String, Object> client) {
        return HealthMonitor.builder(client)
                .pollInterval(Duration.ofSeconds(5))
                .logDirInterval(Duration.ofSeconds(5))
                .start();
    }

    private static void awaitSight(HealthMonitor monitor) throws Exception {
        Instant now = Instant.now();
        Await.until(() -> assertThat(monitor.latest()
                        .filter(seen -> seen.takenAt().isAfter(now))
                        .flatMap(HealthSnapshot::state)
                        .flatMap(state -> state.logDirs().value())
                        .orElse(Map.of()))
                .containsOnlyKeys(1, 2));
    }

    private UpgradeExecution restart(Quorate quorate, String key, String value, Runnable atFirstStart) {
        AtomicBoolean started = new AtomicBoolean();
        Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                .canarySoak(Duration.ZERO)
                .listener(event -> {
                    told.add(event.describe());
                    if (value.equals(cluster.properties(2).get(key)) && !started.getAndSet(true)) {
                        atFirstStart.run();
                    }
                });
        return upgrades.start(upgrades.plan(UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.setting(key, value))
                .build()));
    }

    private ReassignmentExecution move(Quorate quorate, Map<String, Object> client, String topic) throws Exception {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(1))
                .journal(TopicJournal.builder(client).topic("journal").build())
                .listener(event -> told.add(event.describe()));
        ReassignmentExecution run = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of(topic), 2)));
        Await.until(() -> assertThat(cluster.admin()
                        .listPartitionReassignments()
                        .reassignments()
                        .get())
                .isNotEmpty());
        return run;
    }

    private static void finish(ReassignmentExecution run, String topic) throws Exception {
        run.throttle(DataRate.ofMegabytesPerSecond(100));
        run.await(LIMIT).requireSuccess();
        Admin admin = cluster.admin();
        assertThat(admin.describeTopics(List.of(topic))
                        .topicNameValues()
                        .values()
                        .iterator()
                        .next()
                        .get()
                        .partitions()
                        .getFirst()
                        .replicas())
                .extracting(node -> node.id())
                .containsExactly(2);
        var brokers = Stream.of("1", "2")
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id))
                .toList();
        Await.until(() -> assertThat(admin.describeConfigs(brokers).all().get().values().stream()
                        .flatMap(config -> config.entries().stream()))
                .noneMatch(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG));
        admin.deleteTopics(List.of(topic)).all().get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(topic));
    }

    /** 120 MB on broker 1. */
    private static void fill(String topic) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1)))))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 240; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(500_000))).get();
            }
        }
    }

    private static Map<String, Object> tokenClient() {
        return client(
                "SASL_PLAINTEXT",
                Map.of(
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.jaas.config",
                        MODULE,
                        "sasl.login.callback.handler.class",
                        Tokens.class.getName()));
    }

    private static Map<String, Object> client(String protocol, Map<String, String> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("security.protocol", protocol);
        all.put("bootstrap.servers", String.join(",", ADDRESSES.getOrDefault(protocol, List.of())));
        return all;
    }

    private static Map<String, String> stores(Path key) {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                key.toString(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("ca.pem").toString());
    }

    /** Writes a file with a key and its certificate, and ca.pem. */
    private static Path certificate(String name, String validity) throws Exception {
        keytool("-alias " + name + " -dname CN=ops -signer ca -ext san=ip:127.0.0.1 " + validity);
        KeyStore store = KeyStore.getInstance(directory.resolve("all").toFile(), PASSWORD.toCharArray());
        Files.writeString(
                directory.resolve("ca.pem"),
                pem("CERTIFICATE", store.getCertificate("ca").getEncoded()));
        return Files.writeString(
                directory.resolve(name + ".pem"),
                pem("PRIVATE KEY", store.getKey(name, PASSWORD.toCharArray()).getEncoded())
                        + pem("CERTIFICATE", store.getCertificate(name).getEncoded()));
    }

    private static void keytool(String options) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of(
                ("-keystore all -genkeypair -keyalg EC -storepass " + PASSWORD + " " + options).split(" ", -1)));
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    /** Stands for a token endpoint whose tokens last 10 s. */
    public static final class Tokens implements AuthenticateCallbackHandler {
        static volatile boolean down;

        private record Token(String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
                implements OAuthBearerToken {}

        /** Begins an outage, and returns when the last token has expired. */
        static void expire() {
            down = true;
            Instant expired = Instant.now().plusSeconds(10);
            assertThatCode(() -> Await.until(() -> assertThat(Instant.now()).isAfter(expired)))
                    .doesNotThrowAnyException();
        }

        @Override
        public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
            if (!(callbacks[0] instanceof OAuthBearerTokenCallback callback)) {
                throw new UnsupportedCallbackException(callbacks[0]);
            } else if (down) {
                throw new IOException("503 from the token endpoint");
            }
            long now = Instant.now().getEpochSecond();
            String jwt = part("{\"alg\":\"none\"}")
                    + part("{\"sub\":\"ops\",\"iat\":" + now + ",\"exp\":" + (now + 10) + "}");
            callback.token(new Token(jwt, Set.of(), (now + 10) * 1000, "ops", now * 1000));
        }

        private static String part(String json) {
            return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8)) + ".";
        }

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void close() {}
    }
}

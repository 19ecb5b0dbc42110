// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static io.quorate.observe.ConnectionProblem.ADVERTISED_ADDRESS;
import static io.quorate.observe.ConnectionProblem.CERTIFICATE_EXPIRED;
import static io.quorate.observe.ConnectionProblem.CERTIFICATE_FOR_OTHER_HOST;
import static io.quorate.observe.ConnectionProblem.CERTIFICATE_UNTRUSTED;
import static io.quorate.observe.ConnectionProblem.CLIENT_CERTIFICATE_REQUIRED;
import static io.quorate.observe.ConnectionProblem.CONTROLLER_LISTENER;
import static io.quorate.observe.ConnectionProblem.INVALID_SETTINGS;
import static io.quorate.observe.ConnectionProblem.LOGIN_FAILED;
import static io.quorate.observe.ConnectionProblem.MECHANISM_NOT_ENABLED;
import static io.quorate.observe.ConnectionProblem.NOT_KAFKA;
import static io.quorate.observe.ConnectionProblem.PORT_CLOSED;
import static io.quorate.observe.ConnectionProblem.PORT_SILENT;
import static io.quorate.observe.ConnectionProblem.SASL_NOT_ENABLED;
import static io.quorate.observe.ConnectionProblem.SASL_REQUIRED;
import static io.quorate.observe.ConnectionProblem.TLS_MISMATCH;
import static io.quorate.observe.ConnectionProblem.TLS_NOT_ENABLED;
import static io.quorate.observe.ConnectionProblem.TLS_REQUIRED;
import static io.quorate.observe.ConnectionProblem.UNDETERMINED;
import static io.quorate.observe.ConnectionProblem.UNKNOWN_HOST;
import static io.quorate.observe.ConnectionProblem.UNREADABLE_KEY_STORE;
import static io.quorate.observe.ConnectionProblem.UNREADABLE_TRUST_STORE;
import static io.quorate.observe.ManyListeners.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.internal.connection.ConnectionProbe;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Each failure against a real listener. After its remedy, a raw {@code Admin} connects. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@CanIgnoreReturnValue
class ConnectionDiagnosisIT {
    private static final String SERVERS = "bootstrap.servers";
    private static final String PROTOCOL = "security.protocol";
    private static final String JAAS = "sasl.jaas.config";
    private static final String TRUST = "ssl.truststore.location";
    private static final String ALICE = " username=\"alice\" password=\"" + PASSWORD + "\";";
    private static final Duration PATIENT = Duration.ofSeconds(30);

    private static Path files;
    private static ManyListeners broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        files = directory;
        TestCertificates.writeTo(directory);
        broker = new ManyListeners(directory);
        broker.open();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void tellsWrongAddressesApart() throws Exception {
        fails(Map.of(SERVERS, "typo.test:9092"), UNKNOWN_HOST, "typo.test:9092", "Correct the host");
        fails(at("closed"), PORT_CLOSED, broker.address("closed"), "correct the port");
        fails(Map.of(SERVERS, broker.cluster.bootstrapControllers()), CONTROLLER_LISTENER, "a broker's listener");
        try (OtherService web = OtherService.saying("HTTP/1.1 400 Bad Request\r\n\r\n");
                OtherService silent = OtherService.saying("");
                OtherService proxy = OtherService.hangingUp()) {
            fails(Map.of(SERVERS, web.address()), NOT_KAFKA, "a listener of a broker");
            fails(with(tls("tls"), SERVERS, web.address()), NOT_KAFKA);
            fails(Map.of(SERVERS, proxy.address()), UNDETERMINED, "cannot be determined");
            assertThat(ConnectionDiagnosis.of(Map.of(SERVERS, silent.address()), Duration.ofMillis(500))
                            .problem())
                    .contains(PORT_SILENT);
        }
        connects(at("plain"));
        assertThat(diagnose(Map.of("bootstrap.controllers", broker.cluster.bootstrapControllers()))
                        .isSuccess())
                .isTrue();
    }

    @Test
    void oneWorkingServerOrAddressIsEnough() throws Exception {
        Map<String, Object> some = Map.of(SERVERS, List.of(broker.address("closed"), broker.address("plain")));
        assertThat(connects(some).warnings()).singleElement().asString().contains(broker.address("closed"), "refused");
        fails(Map.of(SERVERS, "typo.test:1," + broker.address("tls")), TLS_REQUIRED, "warning typo.test:1");

        int port = broker.cluster.node(1).clientEndpoint().orElseThrow().port();
        ConnectionDiagnosis twoAddresses = diagnose(Map.of(SERVERS, "two.test:" + port));
        assertThat(twoAddresses.isSuccess()).isTrue();
        assertThat(twoAddresses.warnings()).singleElement().asString().contains("127.0.0.2");
    }

    @Test
    void worksWithIpv6() throws Exception {
        InetAddress six = InetAddress.getAllByName("::1")[0];
        assumeTrue(NetworkInterface.getByInetAddress(six) != null);
        int port = broker.cluster.node(1).clientEndpoint().orElseThrow().port();
        ExecutorService threads = Executors.newCachedThreadPool();
        // Test brokers listen on IPv4 only, so this forwards to one.
        try (ServerSocket front = new ServerSocket(0, 50, six)) {
            threads.execute(() -> forward(front, port, threads));
            String address = "[::1]:" + front.getLocalPort();
            assertThat(connects(Map.of(SERVERS, address)).passed()).contains(address + ": name, TCP, Kafka, metadata");
        } finally {
            threads.shutdownNow();
        }
    }

    private static void forward(ServerSocket front, int port, ExecutorService threads) {
        try {
            while (true) {
                Socket client = front.accept();
                Socket back = new Socket(InetAddress.getLoopbackAddress(), port);
                threads.execute(() -> copy(client, back));
                threads.execute(() -> copy(back, client));
            }
        } catch (IOException | RejectedExecutionException _) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // The other direction has closed both.
        }
    }

    @Test
    void tellsPlaintextFromTls() throws Exception {
        follows(with(tls("tls"), PROTOCOL, "PLAINTEXT"), TLS_REQUIRED);
        follows(with(login(tls("secure")), PROTOCOL, "PLAINTEXT"), TLS_REQUIRED);
        follows(tls("plain"), TLS_NOT_ENABLED);
        follows(with(login(tls("secure")), PROTOCOL, "SASL_PLAINTEXT"), TLS_REQUIRED);
        follows(with(login(tls("sasl")), PROTOCOL, "SASL_SSL"), TLS_NOT_ENABLED);
    }

    @Test
    void tellsCertificatesApart() throws Exception {
        fails(with(at("tls"), PROTOCOL, "SSL"), CERTIFICATE_UNTRUSTED, "CN=test-ca", TRUST, "type=PEM");
        connects(tls("tls"));
        fails(tls("elsewhere"), CERTIFICATE_FOR_OTHER_HOST, "localhost, other.example, not for 127.0.0.1");
        connects(with(tls("elsewhere"), SERVERS, "localhost:" + broker.port("elsewhere")));

        Map<String, Object> mutual = with(tls("mutual"), "ssl.keystore.type", "PKCS12");
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            fails(with(mutual, "ssl.enabled.protocols", version), CLIENT_CERTIFICATE_REQUIRED, "None is configured");
        }
        mutual = with(mutual, "ssl.keystore.location", file("good"), "ssl.keystore.password", "wrong-s3cret");
        fails(mutual, UNREADABLE_KEY_STORE, "ssl.keystore.password");
        mutual = with(mutual, "ssl.keystore.password", TestCertificates.PASSWORD);
        fails(with(mutual, "ssl.keystore.location", file("expired")), CLIENT_CERTIFICATE_REQUIRED, "does not accept");
        connects(mutual);
        // The listener's key is not an RSA key.
        fails(with(mutual, "ssl.cipher.suites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"), TLS_MISMATCH);
    }

    @Test
    void readsTrustStoresAsAClientDoes() throws Exception {
        fails(with(tls("tls"), TRUST, "classpath:ca.pem"), UNREADABLE_TRUST_STORE, "does not read the class path");
        fails(with(tls("tls"), TRUST, file("missing")), UNREADABLE_TRUST_STORE, "NoSuchFileException", "missing");
        fails(with(tls("tls"), "ssl.truststore.password", "s3cret"), UNREADABLE_TRUST_STORE, "remove it for PEM");
        fails(with(tls("tls"), "ssl.truststore.type", "JKS"), UNREADABLE_TRUST_STORE, "ssl.truststore.type");
        for (String type : List.of("JKS", "PKCS12")) {
            Map<String, Object> store = with(tls("tls"), "ssl.truststore.type", type, TRUST, file("ca." + type));
            if (type.equals("PKCS12")) {
                fails(store, UNREADABLE_TRUST_STORE, "needs a password", "keytool -importcert");
            }
            fails(with(store, "ssl.truststore.password", "wrong-s3cret"), UNREADABLE_TRUST_STORE);
            connects(with(store, "ssl.truststore.password", TestCertificates.PASSWORD));
        }
    }

    @Test
    void tellsLoginsApart() throws Exception {
        assertThat(follows(at("sasl"), SASL_REQUIRED)).contains("OAUTHBEARER, PLAIN, SCRAM-SHA-256");
        follows(tls("secure"), SASL_REQUIRED);
        follows(login(at("plain")), SASL_NOT_ENABLED);
        assertThat(follows(with(login(at("sasl")), "sasl.mechanism", "SCRAM-SHA-512"), MECHANISM_NOT_ENABLED))
                .contains("OAUTHBEARER, PLAIN, SCRAM-SHA-256");
        // Without sasl.mechanism, a client tries Kerberos.
        follows(with(at("sasl"), PROTOCOL, "SASL_PLAINTEXT", JAAS, ManyListeners.PLAIN + ALICE), MECHANISM_NOT_ENABLED);
        fails(with(at("sasl"), PROTOCOL, "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN"), SASL_REQUIRED, JAAS);
        fails(with(login(at("sasl")), JAAS, ManyListeners.PLAIN + " password=a s3cret b;"), INVALID_SETTINGS, JAAS);
        fails(with(login(at("sasl")), JAAS, "'" + ManyListeners.PLAIN + ALICE + "'"), INVALID_SETTINGS, "whole text");
        fails(
                with(login(at("sasl")), JAAS, ManyListeners.SCRAM.replace("scram.", "plain.") + ALICE),
                INVALID_SETTINGS,
                "scram.ScramLoginModule");

        for (var module : Map.of("PLAIN", ManyListeners.PLAIN, "SCRAM-SHA-256", ManyListeners.SCRAM)
                .entrySet()) {
            Map<String, Object> settings = with(tls("secure"), PROTOCOL, "SASL_SSL", "sasl.mechanism", module.getKey());
            fails(
                    with(settings, JAAS, module.getValue() + ALICE.replace("alice-", "wrong-")),
                    LOGIN_FAILED,
                    "password");
            connects(with(settings, JAAS, module.getValue() + ALICE));
        }
    }

    @Test
    void aTokenEndpointNeedsItsHandler() {
        fails(
                with(
                        login(at("sasl")),
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.oauthbearer.token.endpoint.url",
                        "http://" + broker.address("closed"),
                        JAAS,
                        OAuthBearerLoginModule.class.getName() + " required clientId=shop;"),
                LOGIN_FAILED,
                "OAuthBearerLoginCallbackHandler");
    }

    @Test
    void callsExplainAWrongMechanismAndTheListenerOfAController() {
        String controller = broker.cluster.bootstrapControllers();
        try (Quorate misdirected = Quorate.connect(controller);
                Quorate refused = Quorate.connect(with(
                        login(at("sasl")), "sasl.mechanism", "SCRAM-SHA-512", JAAS, ManyListeners.SCRAM + ALICE))) {
            assertThatThrownBy(misdirected::backup).hasMessageContainingAll(controller, "KRaft controller");
            assertThat(misdirected.groups().list().gaps().toString()).doesNotContain("may not describe");
            assertThat(refused.groups().list().gaps())
                    .singleElement()
                    .asString()
                    .contains(broker.address("sasl"), "Set sasl.mechanism")
                    .doesNotContain("may not describe");
            assertThatThrownBy(refused::backup).hasMessageContainingAll(broker.address("sasl"), "Set sasl.mechanism");
        }
    }

    @Test
    void usesConfigProvidersAndTokensAndLeavesNothingBehind() throws Exception {
        Path secrets = Files.writeString(files.resolve("secrets"), "password=" + PASSWORD);
        Properties settings = new Properties();
        settings.putAll(login(at("sasl")));
        settings.put("client.id", "diagnosed-application");
        settings.put("config.providers", "file");
        settings.put("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
        settings.put(JAAS, ManyListeners.PLAIN + ALICE.replace(PASSWORD, "${file:" + secrets + ":password}"));
        assertThat(ConnectionDiagnosis.of(new Properties(settings)).passed())
                .contains(broker.address("sasl") + ": name, TCP, Kafka, SASL, metadata");

        Map<String, Object> oauth = with(login(at("sasl")), "sasl.mechanism", "OAUTHBEARER");
        assertThat(diagnose(with(oauth, JAAS, ManyListeners.OAUTH.replace("alice", "diagnosed") + ";"))
                        .isSuccess())
                .isTrue();
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(one -> one.getName().endsWith("-diagnosed"));
        assertThat(ManagementFactory.getPlatformMBeanServer().queryNames(new ObjectName("kafka.*:*"), null))
                .noneMatch(name -> name.toString().contains("diagnosed-application"));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void healthAndTheStartUpCheckSayWhy() {
        Map<Map<String, Object>, String> cases = Map.of(
                at("closed"), "nothing listens",
                tls("plain"), "security.protocol=PLAINTEXT",
                at("sasl"), "requires a SASL login",
                at("docker"), "advertises " + broker.address("closed"),
                tls("expired"), "is valid only from",
                tls("elsewhere"), "other.example",
                with(at("tls"), PROTOCOL, "SSL"), "does not trust");
        TopicPolicies topics =
                TopicPolicies.builder().topic(TopicPolicy.named("a").build()).build();
        Stream<Runnable> checks = cases.entrySet().stream().map(one -> () -> {
            try (Quorate quorate =
                    Quorate.connector().callTimeout(Duration.ofSeconds(3)).connect(one.getKey())) {
                assertThat(quorate.health().describe()).contains("cluster-unreachable", one.getValue());
                assertThatThrownBy(() -> quorate.topics().require(topics, Duration.ofMillis(200)))
                        .isInstanceOf(ClusterObservationException.class)
                        .hasMessageContaining(one.getValue());
            }
        });
        // Each waits for its timeout, so they wait together.
        checks.map(check -> CompletableFuture.runAsync(check, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void namesWhatMustChangeOnTheBroker() throws Exception {
        fails(tls("expired"), CERTIFICATE_EXPIRED, "CN=old", "Renew");
        fails(at("docker"), ADVERTISED_ADDRESS, "advertises " + broker.address("closed"), "refused", "Docker");
        fails(at("pod"), ADVERTISED_ADDRESS, "kafka-0.kafka.test", "unknown", "Kubernetes", "advertised.listeners");

        broker.renewCertificateAndCorrectAdvertisedAddresses();

        connects(tls("expired"));
        connects(at("docker"));
        connects(at("pod"));
    }

    /** Applies the settings that the remedy prints, and returns the report. */
    private static String follows(Map<String, Object> settings, ConnectionProblem problem) throws Exception {
        ConnectionDiagnosis diagnosis = fails(settings, problem);
        Map<String, Object> changed = new HashMap<>(settings);
        Matcher setting = Pattern.compile("(security\\.protocol|sasl\\.[a-z.]+)=(org.*;|[A-Z0-9_-]+)")
                .matcher(diagnosis.remedy().replace("USER", "alice").replace("PASSWORD", PASSWORD));
        while (setting.find()) {
            changed.put(setting.group(1), setting.group(2));
        }
        connects(changed);
        return diagnosis.describe();
    }

    private static ConnectionDiagnosis fails(Map<String, Object> settings, ConnectionProblem problem, String... words) {
        ConnectionDiagnosis diagnosis = diagnose(settings);
        assertThat(diagnosis.problem()).as(diagnosis.describe()).contains(problem);
        assertThat(diagnosis.toJson()).contains(problem.name()).doesNotContain("s3cret");
        assertThat(words).allSatisfy(word -> assertThat(diagnosis.describe()).contains(word));
        return diagnosis;
    }

    private static ConnectionDiagnosis connects(Map<String, Object> settings) throws Exception {
        ConnectionDiagnosis diagnosis = diagnose(settings);
        assertThat(diagnosis.isSuccess()).as(diagnosis.describe()).isTrue();
        try (Admin admin = Admin.create(settings)) {
            // Unlike the first metadata request, this one goes to an advertised address.
            assertThat(admin.describeLogDirs(List.of(1)).allDescriptions().get())
                    .containsKey(1);
        }
        return diagnosis;
    }

    private static ConnectionDiagnosis diagnose(Map<String, Object> settings) {
        return new ConnectionDiagnosis(new ConnectionProbe(PATIENT, ConnectionDiagnosisIT::resolve).run(settings));
    }

    private static InetAddress[] resolve(String host) throws UnknownHostException {
        InetAddress first = InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1});
        return switch (host) {
            case "127.0.0.1", "localhost" -> new InetAddress[] {first};
            case "::1" -> InetAddress.getAllByName(host);
            case "two.test" -> new InetAddress[] {InetAddress.getByAddress(host, new byte[] {127, 0, 0, 2}), first};
            default -> throw new UnknownHostException(host);
        };
    }

    private static Map<String, Object> at(String listener) {
        return Map.of(SERVERS, broker.address(listener));
    }

    private static Map<String, Object> tls(String listener) {
        return with(at(listener), PROTOCOL, "SSL", "ssl.truststore.type", "PEM", TRUST, file("ca.pem"));
    }

    private static Map<String, Object> login(Map<String, Object> settings) {
        return with(settings, PROTOCOL, "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", JAAS, ManyListeners.PLAIN + ALICE);
    }

    private static String file(String name) {
        return files.resolve(name).toString();
    }

    private static Map<String, Object> with(Map<String, Object> settings, String... keysAndValues) {
        Map<String, Object> changed = new HashMap<>(settings);
        for (int i = 0; i < keysAndValues.length; i += 2) {
            changed.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return changed;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PortLease;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/** One real broker with a listener for each way in which a connection can fail. */
final class ManyListeners implements AutoCloseable {
    static final String PASSWORD = "alice-s3cret";
    static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
            + " unsecuredLoginStringClaim_sub=\"alice\"";

    final TestCluster cluster;
    private final Path certificates;
    private final Map<String, PortLease> ports = new HashMap<>();
    private final Map<String, String> properties = new HashMap<>();

    ManyListeners(Path certificates) {
        this.certificates = certificates;
        this.cluster = TestCluster.builder()
                .nodes(1)
                .property("num.network.threads", "1")
                .start();
    }

    void open() throws Exception {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        cluster.admin()
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, PASSWORD)))
                .all()
                .get();
        for (String key : List.of("listeners", "advertised.listeners", "listener.security.protocol.map")) {
            properties.put(key, cluster.properties(1).get(key));
        }
        tls("tls", "SSL", "good", "127.0.0.1");
        tls("expired", "SSL", "expired", "127.0.0.1");
        tls("elsewhere", "SSL", "elsewhere", "localhost");
        tls("mutual", "SSL", "good", "127.0.0.1");
        set("mutual", "ssl.client.auth", "required");
        set("mutual", "ssl.truststore.type", "PEM");
        set("mutual", "ssl.truststore.location", certificates.resolve("ca.pem").toString());
        tls("secure", "SASL_SSL", "good", "127.0.0.1");
        add("sasl", "SASL_PLAINTEXT", address("sasl"));
        for (String name : List.of("sasl", "secure")) {
            set(name, "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,OAUTHBEARER");
            set(name, "plain.sasl.jaas.config", PLAIN + " user_alice=\"" + PASSWORD + "\";");
            set(name, "scram-sha-256.sasl.jaas.config", SCRAM + ";");
            set(name, "oauthbearer.sasl.jaas.config", OAUTH + ";");
        }
        add("docker", "PLAINTEXT", address("closed"));
        add("pod", "PLAINTEXT", "kafka-0.kafka.test:" + port("pod"));
        restart();
    }

    /** Does on the broker what the remedies ask for. */
    void renewCertificateAndCorrectAdvertisedAddresses() {
        set("expired", "ssl.keystore.location", certificates.resolve("good").toString());
        properties.computeIfPresent(
                "advertised.listeners",
                (key, all) ->
                        all.replace(address("closed"), address("docker")).replace("kafka-0.kafka.test", "127.0.0.1"));
        restart();
    }

    /** Nothing listens on the port of a name that is no listener. */
    int port(String name) {
        return ports.computeIfAbsent(name, _ -> PortLease.take()).port();
    }

    String address(String name) {
        return name.equals("plain") ? cluster.bootstrapServers() : "127.0.0.1:" + port(name);
    }

    private void restart() {
        cluster.stop(1);
        cluster.configure(1, properties, Set.of());
        cluster.start(1);
    }

    private void tls(String name, String protocol, String certificate, String advertisedHost) {
        add(name, protocol, advertisedHost + ":" + port(name));
        set(name, "ssl.keystore.type", "PKCS12");
        set(name, "ssl.keystore.location", certificates.resolve(certificate).toString());
        set(name, "ssl.keystore.password", TestCertificates.PASSWORD);
    }

    private void add(String name, String protocol, String advertised) {
        Map.of(
                        "listeners", name + "://" + address(name),
                        "advertised.listeners", name + "://" + advertised,
                        "listener.security.protocol.map", name + ":" + protocol)
                .forEach(
                        (key, value) -> properties.put(key, Objects.requireNonNull(properties.get(key)) + "," + value));
    }

    private void set(String name, String key, String value) {
        properties.put("listener.name." + name + "." + key, value);
    }

    @Override
    public void close() {
        cluster.close();
        ports.values().forEach(PortLease::close);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import io.quorate.testkit.link.internal.Front;
import io.quorate.testkit.link.internal.Links;
import io.quorate.testkit.link.internal.Traffic;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A broker that its owner set up before reading the guide. Its files are in {@code own-brokers}, with placeholders for ports and paths. */
record OwnBroker(Kind kind, Hosts hosts, Links router, Path directory) {
    static final List<String> PORTS = List.of("CLIENT", "CONTROLLER", "APPS", "BOUND");
    private static final String STORE_PASSWORD = "made-up";

    enum Kind {
        SAMPLE,
        SASL_INLINE,
        JAAS_FILE,
        PEM_STORES,
        FORWARDED_PORT,
        OPEN_CONTROLLER,
        ZOOKEEPER_LOGIN
    }

    boolean isKRaft() {
        return kind != Kind.ZOOKEEPER_LOGIN;
    }

    /** Returns the administrator first, and the application that causes the traffic last. */
    List<OwnClient> clients() {
        OwnClient inside = new OwnClient(hosts, "CLIENT", Map.of());
        OwnClient apps = new OwnClient(hosts, "APPS", Map.of());
        return switch (kind) {
            case SAMPLE -> List.of(inside);
            case SASL_INLINE ->
                List.of(
                        inside.as("admin", "SCRAM-SHA-256"),
                        apps.as("shop", "PLAIN"),
                        apps.as("billing", "SCRAM-SHA-512"));
            case JAAS_FILE, OPEN_CONTROLLER, ZOOKEEPER_LOGIN ->
                List.of(inside.as("admin", "PLAIN"), inside.as("shop", "PLAIN"));
            case PEM_STORES ->
                List.of(
                        inside.with(store("truststore", "ca.pem"))
                                .with(store("keystore", "admin.pem"))
                                .with(Map.of("security.protocol", "SSL")),
                        apps.as("shop", "PLAIN")
                                .with(store("truststore", "ca.pem"))
                                .with(Map.of("security.protocol", "SASL_SSL")));
            case FORWARDED_PORT -> List.of(inside, apps.as("shop", "PLAIN"));
        };
    }

    private Map<String, String> store(String name, String file) {
        return Map.of(
                "ssl." + name + ".type",
                "PEM",
                "ssl." + name + ".location",
                directory.resolve(file).toString());
    }

    void install() throws Exception {
        try (var files =
                Files.list(Path.of("src/test/resources/own-brokers", kind.name().toLowerCase(Locale.ROOT)))) {
            for (Path file : files.toList()) {
                String text = Files.readString(file)
                        .replace("@HOME@", hosts.home(1).toString())
                        .replace("@ZOOKEEPER@", hosts.address(0));
                for (String port : PORTS) {
                    text = text.replace("@" + port + "@", String.valueOf(hosts.port(1, port)));
                }
                hosts.write(1, file.getFileName().toString(), text);
            }
        }
        hosts.copySettings(1, 1, ConfigChange.of(OwnFiles.QUICK, Set.of()));
        hosts.write(1, "format.sh", format());
        if (kind == Kind.PEM_STORES) {
            String authority = pem(
                    "CERTIFICATE",
                    generate("ca", "-ext bc:c").getCertificate("ca").getEncoded());
            hosts.write(1, "ca.pem", authority);
            Files.writeString(directory.resolve("ca.pem"), authority);
            Files.writeString(directory.resolve("admin.pem"), issue("admin"));
        }
        if (!isKRaft()) {
            startZooKeeper();
        }
        issueAnyCertificate(1);
        forwardAnyPort(1);
        hosts.logInWith(clients().getFirst().login());
    }

    /** Whether a client without a login can create an ACL through the PLAINTEXT port of a node's controller. */
    boolean letsStrangerCreateAcls(int id) throws InterruptedException {
        return letsStrangerCreateAcls(id, Map.of());
    }

    /** The same for a client with these settings, such as a truststore. */
    boolean letsStrangerCreateAcls(int id, Map<String, String> security) throws InterruptedException {
        Map<String, Object> settings = new HashMap<>(security);
        settings.put("bootstrap.controllers", "127.0.0.1:" + hosts.port(id, "CONTROLLER"));
        settings.put("default.api.timeout.ms", 10_000);
        settings.put("request.timeout.ms", 5000);
        var grant = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "probe", PatternType.LITERAL),
                new AccessControlEntry("User:stranger", "*", AclOperation.READ, AclPermissionType.ALLOW));
        try (Admin stranger = Admin.create(settings)) {
            stranger.createAcls(List.of(grant)).all().get();
            return true;
        } catch (ExecutionException refused) {
            return false;
        }
    }

    private String format() {
        String command =
                "\"$KAFKA_HOME/bin/kafka-storage.sh\" format --ignore-formatted --config server.properties --cluster-id ";
        return switch (kind) {
            case SAMPLE, FORWARDED_PORT, OPEN_CONTROLLER -> command + OwnFiles.CLUSTER_ID + " --standalone";
            case SASL_INLINE ->
                command + OwnFiles.CLUSTER_ID + " --standalone"
                        + " --add-scram 'SCRAM-SHA-256=[name=admin,password=admin-made-up]'"
                        + " --add-scram 'SCRAM-SHA-512=[name=billing,password=billing-made-up]'";
            case JAAS_FILE -> command + "MkU3OEVBNTcwNTJENDM2Qk";
            case PEM_STORES -> command + OwnFiles.CLUSTER_ID;
            case ZOOKEEPER_LOGIN -> "";
        };
    }

    private void startZooKeeper() throws IOException {
        hosts.write(0, "jaas.conf", """
                Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="kafka-made-up"; };
                """);
        hosts.write(0, "kafka.env", """
                export KAFKA_OPTS="-Djava.security.auth.login.config=jaas.conf -Dzookeeper.sessionRequireClientSASLAuth=true
                  -Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
                """);
        hosts.startZooKeeper();
    }

    void forwardAnyPort(int id) {
        if (kind == Kind.FORWARDED_PORT) {
            router.add(new Front(
                    hosts.port(id, "APPS"),
                    id,
                    Traffic.BROKER,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), hosts.port(id, "BOUND"))));
        }
    }

    void issueAnyCertificate(int id) throws Exception {
        if (kind == Kind.PEM_STORES) {
            hosts.write(id, "node.pem", issue("kafka-" + id));
        }
    }

    private String issue(String name) throws Exception {
        KeyStore store = generate(name, "-signer ca -ext san=ip:127.0.0.1");
        return pem(
                        "PRIVATE KEY",
                        store.getKey(name, STORE_PASSWORD.toCharArray()).getEncoded())
                + pem("CERTIFICATE", store.getCertificate(name).getEncoded());
    }

    private KeyStore generate(String name, String options) throws Exception {
        hosts.run("\"${JAVA%java}keytool\" -genkeypair -keyalg EC -keystore keys.p12 -storepass " + STORE_PASSWORD
                + " -alias " + name + " -dname CN=" + name + " " + options);
        return KeyStore.getInstance(directory.resolve("keys.p12").toFile(), STORE_PASSWORD.toCharArray());
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(content), type);
    }
}

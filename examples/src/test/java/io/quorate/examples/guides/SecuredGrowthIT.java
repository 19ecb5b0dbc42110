// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.nio.file.Files;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs "From one broker to three" on a hand-built broker with client certificates, Kafka's default principals and ACLs. */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class SecuredGrowthIT extends GrowthFixture {
    private static final String PASSWORD = "made-up";
    private static final String NODE = "CN=kafka,OU=x,O=y";
    private static final String APP = "CN=app,OU=x,O=y";

    @Test
    void itKeepsItsRecordsAndPrincipalsAlthoughANewNodeIsFormattedAgain() throws Throwable {
        startCluster(this::writeOwnFiles, 1);
        admin.createAcls(List.of(
                        allow(ResourceType.TOPIC, "orders", AclOperation.ALL),
                        allow(ResourceType.GROUP, "*", AclOperation.ALL),
                        allow(ResourceType.TRANSACTIONAL_ID, "*", AclOperation.ALL),
                        allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE)))
                .all()
                .get();
        Await.until(() -> assertAccessTo(1));
        startTraffic(application(1, 2, 3), 1);
        declareWhatTheRefusalAdvises();

        growFromATopology(() -> {
            startOnTheWrongDiskFirst(2);
            startAsObserver(3);
            hosts.awaitBrokers(1, 2, 3);
            assertVoters(1);
            assertAccessTo(2, 3);
        });
        hosts.awaitVoters(admin, 1, 2, 3);
        assertAccessTo(1, 2, 3);

        assertALostDiskHeals(2, 1, 2, 3);
        assertAccessTo(2);
        awaitEveryReplicaInSync(1, 2, 3);
        assertNothingLost();
    }

    private void declareWhatTheRefusalAdvises() throws Exception {
        protocol = "SSL";
        notCompared = "\nBrokers do not report super.users, so it was not compared."
                + " To change it, use UpgradeRequest.restart().change(...).";
        alsoDeclared = """
        .listener(Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL))
        .security(io.quorate.topology.TopologySecurity.builder("%s").superUser("User:%s").build())
        """.formatted(directory, NODE);
        String refusal = (String) run(
                        "try {" + declaration()
                                + "results.add(\"accepted\"); } catch (IllegalArgumentException e) { results.add(e.getMessage()); }",
                        Map.of())
                .getFirst();
        assertThat(refusal).contains("ssl.client.auth", "ssl.principal.mapping.rules");
        alsoDeclared += Pattern.compile("property\\(\"[^\"]+\", \"[^\"]*\"\\)")
                .matcher(refusal)
                .results()
                .map(advice -> "." + advice.group())
                .distinct()
                .collect(Collectors.joining());
    }

    /** The broker that is named authorizes both requests itself. */
    private void assertAccessTo(int... brokers) throws Exception {
        for (int id : brokers) {
            Map<String, Object> settings = application(id);
            try (Admin app = Admin.create(settings)) {
                assertThat(app.describeLogDirs(List.of(id))
                                .allDescriptions()
                                .get()
                                .get(id))
                        .isNotEmpty();
                var broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id));
                assertThatThrownBy(
                                () -> app.describeConfigs(List.of(broker)).all().get())
                        .hasCauseInstanceOf(ClusterAuthorizationException.class);
            }
            settings.keySet().removeIf(key -> key.startsWith("ssl.keystore."));
            try (Admin anonymous = Admin.create(settings)) {
                assertThatThrownBy(() -> anonymous.describeCluster().nodes().get())
                        .hasCauseInstanceOf(SslAuthenticationException.class);
            }
        }
    }

    private void writeOwnFiles() throws Exception {
        writeSecrets();
        own.firstWithKRaft("controller.quorum.bootstrap.servers=", "--standalone");
        String listeners = "CLIENT://" + hosts.address(1) + ",CONTROLLER://127.0.0.1:" + hosts.port(1, "CONTROLLER");
        Map<String, String> settings = stores("keystore.p12");
        settings.putAll(Map.of(
                "listeners",
                listeners,
                "advertised.listeners",
                listeners,
                "listener.security.protocol.map",
                "CLIENT:SSL,CONTROLLER:SSL",
                "inter.broker.listener.name",
                "CLIENT",
                "ssl.client.auth",
                "required",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:" + NODE));
        hosts.copySettings(1, 1, ConfigChange.of(settings, Set.of()));
        Map<String, String> login = stores("keystore.p12");
        login.put("security.protocol", "SSL");
        hosts.logInWith(login);
    }

    private void writeSecrets() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (var store : Map.of("keystore.p12", NODE, "app.p12", APP).entrySet()) {
            hosts.run("\"${JAVA%java}keytool\" -genkeypair -keyalg EC -alias key -ext san=ip:127.0.0.1 -storepass "
                    + PASSWORD + " -keystore " + store.getKey() + " -dname " + store.getValue());
            KeyStore keys =
                    KeyStore.getInstance(directory.resolve(store.getKey()).toFile(), PASSWORD.toCharArray());
            trusted.setCertificateEntry(store.getKey(), keys.getCertificate("key"));
        }
        try (var file = Files.newOutputStream(directory.resolve("truststore.p12"))) {
            trusted.store(file, PASSWORD.toCharArray());
        }
        Files.writeString(directory.resolve("store-password"), PASSWORD);
    }

    private Map<String, Object> application(int... brokers) {
        Map<String, Object> settings = hosts.client(brokers);
        settings.putAll(stores("app.p12"));
        return settings;
    }

    private Map<String, String> stores(String keyStore) {
        return new HashMap<>(Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                directory.resolve(keyStore).toString(),
                "ssl.keystore.password",
                PASSWORD,
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.location",
                directory.resolve("truststore.p12").toString(),
                "ssl.truststore.password",
                PASSWORD));
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + APP, "*", operation, AclPermissionType.ALLOW));
    }
}

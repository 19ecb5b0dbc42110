// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static io.quorate.upgrade.proof.MoveToTls.run;
import static io.quorate.upgrade.proof.MoveToTls.setting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.error.RefusedException;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topology.QuorumKind;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/upgrades/tls.md with three voters and three brokers. */
@Tag("full")
class MoveToTlsIT {
    private final Map<String, PortLease> leases = new HashMap<>();
    private final UpgradeJournal journal = new MemoryUpgradeJournal();

    @TempDir
    private Path directory;

    @AfterEach
    void releasePorts() {
        leases.values().forEach(PortLease::close);
    }

    @Test
    void movesEveryListenerAndReplacesTheAuthorityAndNoRecordIsLost() throws Exception {
        follow(
                "PLAINTEXT",
                QuorumKind.STATIC,
                Map.of(1, NodeRole.CONTROLLER, 2, NodeRole.COMBINED, 3, NodeRole.COMBINED, 4, NodeRole.BROKER));
    }

    @Test
    void worksOnAClusterLikeThatOfOneToThree() throws Exception {
        follow("CLIENT", QuorumKind.DYNAMIC, Map.of(2, NodeRole.COMBINED, 3, NodeRole.COMBINED, 4, NodeRole.COMBINED));
    }

    private void follow(String name, QuorumKind quorum, Map<Integer, NodeRole> roles) throws Exception {
        Files.writeString(directory.resolve("both-cas.pem"), authority("old") + authority("new"));
        String pems = directory + "/";
        var builder = TestCluster.builder();
        new TreeMap<>(roles)
                .forEach((node, role) -> builder.node(
                        switch (role) {
                            case CONTROLLER -> NodeSpec.controller(node);
                            case COMBINED -> NodeSpec.combined(node);
                            case BROKER -> NodeSpec.broker(node);
                        }));
        try (TestCluster cluster = builder.quorum(quorum == QuorumKind.STATIC ? Quorum.STATIC : Quorum.DYNAMIC)
                .startTimeout(Duration.ofMinutes(2))
                .property("broker.session.timeout.ms", "9000") // one of 2 s does not outlive a busy machine
                .property("controller.quorum.fetch.timeout.ms", "6000")
                .start()) {
            if (!name.equals("PLAINTEXT")) {
                renameListener(cluster, name);
            }
            cluster.admin()
                    .createTopics(List.of(topic("plain"), topic("tls")))
                    .all()
                    .get();
            BrokerLifecycle nodes = new TestClusterLifecycle(cluster);
            MoveToTls tls = new MoveToTls(name, quorum, roles, (node, listener) -> address(cluster, node, listener));
            Upgrades plaintext = Upgrades.of(Quorate.using(cluster.admin()), nodes, journal);

            try (Workload old = load(cluster.clientConfig(), "plain")) {
                Recovery.of(cluster).await(Duration.ofMinutes(2));
                run(plaintext, tls.addListeners(pems + "old-node.pem", pems + "old-ca.pem"));
                try (Admin admin = Admin.create(client("both-cas", 2, 3, 4));
                        Workload moved = load(client("both-cas", 2, 3, 4), "tls")) {
                    assertNothingFailed(old);
                    assertThatThrownBy(() -> run(plaintext, tls.removePlaintext()))
                            .isInstanceOf(RefusedException.class)
                            .hasMessageContaining(name + ", which this Admin uses");
                    Upgrades upgrades = Upgrades.of(Quorate.using(admin), nodes, journal);
                    run(upgrades, tls.switchBrokers());
                    run(upgrades, tls.switchControllers());
                    run(upgrades, tls.removePlaintext());

                    run(upgrades, setting("ssl.truststore.location", pems + "both-cas.pem"));
                    run(upgrades, setting("ssl.keystore.location", pems + "new-node.pem"));
                    run(upgrades, setting("ssl.truststore.location", pems + "new-ca.pem"));
                    assertNothingFailed(moved);
                }
            }
            for (int node : roles.keySet()) {
                Stream.of(
                                cluster.node(node).clientEndpoint(),
                                cluster.node(node).controllerEndpoint())
                        .flatMap(endpoint -> endpoint.stream())
                        .forEach(plain -> assertThatThrownBy(
                                        () -> new Socket(InetAddress.getLoopbackAddress(), plain.port()).close())
                                .isInstanceOf(ConnectException.class));
            }
            for (int broker : ids(roles, NodeRole::isBroker)) {
                assertTrustsOnlyTheNewAuthority("bootstrap.servers", address(cluster, broker, "SSL"));
            }
            for (int controller : ids(roles, NodeRole::isController)) {
                assertTrustsOnlyTheNewAuthority(
                        "bootstrap.controllers", address(cluster, controller, "CONTROLLER_SSL"));
            }
        }
    }

    private void assertTrustsOnlyTheNewAuthority(String key, String address) throws Exception {
        try (Admin current = Admin.create(client("new-ca", key, address));
                Admin outdated = Admin.create(client("old-ca", key, address))) {
            assertThat(current.describeCluster().nodes().get()).hasSize(3);
            assertThatThrownBy(() -> outdated.describeCluster().nodes().get())
                    .hasCauseInstanceOf(SslAuthenticationException.class);
        }
    }

    private static void assertNothingFailed(Workload load) {
        WorkloadReport report = load.stop(Duration.ofMinutes(2));
        System.out.println(report.summary());
        report.throwIfNotClean();
        assertThat(report.acknowledged()).isPositive();
        assertThat(report.unacknowledged()).isZero();
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 3, (short) 3).configs(Map.of("min.insync.replicas", "2"));
    }

    private static Workload load(Map<String, ?> client, String topic) {
        return Workload.builder(client)
                .topics(topic)
                .producer(ProducerSpec.idempotent(topic).with("linger.ms", 100))
                .group(topic, 1)
                .recordsPerSecond(50)
                .startTimeout(Duration.ofMinutes(1))
                .start();
    }

    private String address(TestCluster cluster, int node, String listener) {
        return switch (listener) {
            case "PLAINTEXT", "CLIENT" ->
                cluster.node(node).clientEndpoint().orElseThrow().address();
            case "CONTROLLER" ->
                cluster.node(node).controllerEndpoint().orElseThrow().address();
            default -> leased(node, listener);
        };
    }

    private String leased(int node, String listener) {
        return "127.0.0.1:"
                + leases.computeIfAbsent(node + listener, _ -> PortLease.take()).port();
    }

    private Map<String, Object> client(String trusted, Integer... brokers) {
        String servers = Stream.of(brokers).map(node -> leased(node, "SSL")).collect(Collectors.joining(","));
        return client(trusted, "bootstrap.servers", servers);
    }

    private Map<String, Object> client(String trusted, String key, String servers) {
        String file = directory.resolve(trusted + ".pem").toString();
        return Map.of(
                key,
                servers,
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                file);
    }

    /** All nodes have one host, so they can share a certificate. Returns the authority's own. */
    private String authority(String name) throws Exception {
        Pems pems = new Pems(directory);
        assertThat(Path.of(pems.issue(name, name + "-node", Pems.LOOPBACK))).exists();
        return Files.readString(Path.of(pems.trusting(name)));
    }

    private static List<Integer> ids(Map<Integer, NodeRole> roles, Predicate<NodeRole> role) {
        return roles.keySet().stream()
                .filter(node -> role.test(roles.get(node)))
                .toList();
    }

    private static void renameListener(TestCluster cluster, String name) {
        cluster.kill(2, 3, 4);
        for (int node : List.of(2, 3, 4)) {
            Map<String, String> settings = new HashMap<>(Map.of("inter.broker.listener.name", name));
            for (String key : List.of("listeners", "advertised.listeners", "listener.security.protocol.map")) {
                settings.put(key, cluster.properties(node).getOrDefault(key, "").replace("PLAINTEXT:", name + ":"));
            }
            cluster.configure(node, settings, Set.of());
        }
        cluster.start(2, 3, 4);
    }
}

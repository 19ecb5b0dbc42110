// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.Security;
import io.quorate.testkit.security.internal.ClusterSecurity;
import io.quorate.testkit.time.Time;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes that are started from the rendered files form the declared cluster. Each layout and each release is in it;
 * {@code -Dquorate.layouts=all} runs all of their combinations.
 */
@Tag("full")
class RenderedClusterIT {
    private static final String CURRENT = KafkaDistribution.CURRENT;

    @TempDir
    Path directory;

    /** What is declared. */
    enum Layout {
        COMBINED,
        SEPARATE,
        DYNAMIC,
        RACKS,
        SCRAM_OVER_TLS
    }

    @Test
    void securedNodesOfTheCurrentReleaseFormTheDeclaredCluster() throws Exception {
        nodesFromRenderedFilesFormTheDeclaredCluster(Layout.SCRAM_OVER_TLS, CURRENT);
    }

    /** Docker maps each published port to the same port of the container, so here the brokers listen on it themselves. */
    @Test
    void aClientOnTheHostReachesEveryBrokerAtThePortsThatComposePublishes() throws Exception {
        ClusterTopologyBuilder builder = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(CURRENT)
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.PLAINTEXT))
                .listener(Listener.clients("HOST", 9094, SecurityProtocol.PLAINTEXT)
                        .inNetwork("host"));
        List<TopologyNode> nodes = combined().stream()
                .map(node -> node.toBuilder()
                        .host("host", "127.0.0.1")
                        .port("HOST", RenderedCluster.freePort())
                        .build())
                .toList();
        nodes.forEach(builder::node);
        ClusterTopology topology = builder.build();
        ClusterTopologyBuilder inContainers =
                ClusterTopology.builder(topology.clusterId()).release(CURRENT);
        topology.listeners().forEach(inContainers::listener);
        nodes.forEach(node -> inContainers.node(
                node.toBuilder().host("kafka-" + node.nodeId()).build()));
        List<String> published = Pattern.compile("\"(127\\.0\\.0\\.1:(\\d+)):\\2\"")
                .matcher(ComposeFile.of(inContainers.build()).getFirst().content())
                .results()
                .map(port -> port.group(1))
                .toList();
        assertThat(String.join(",", published)).isEqualTo(topology.bootstrapServers("host"));

        try (RenderedCluster cluster =
                        RenderedCluster.start(topology, KafkaDistribution.of(CURRENT), directory, Map.of());
                Admin inside = cluster.admin()) {
            cluster.awaitAsDeclared(inside);
            try (Admin host = Admin.create(Map.of("bootstrap.servers", published.getFirst()))) {
                assertThat(host.describeLogDirs(List.of(1, 2, 3))
                                .allDescriptions()
                                .get())
                        .as("each broker answers this itself")
                        .containsOnlyKeys(1, 2, 3);
                Await.until(() -> assertThat(host.describeCluster().nodes().get())
                        .map(node -> node.host() + ":" + node.port())
                        .containsExactlyInAnyOrderElementsOf(published));
            }
        }
    }

    static Stream<Arguments> layouts() {
        if (System.getProperty("quorate.layouts", "").equals("all")) {
            return Stream.of("3.9.2", "4.0.1", CURRENT)
                    .flatMap(release -> Stream.of(Layout.values()).map(layout -> Arguments.of(layout, release)));
        }
        return Stream.of(Arguments.of(Layout.DYNAMIC, "3.9.2"), Arguments.of(Layout.RACKS, "4.0.1"));
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void nodesFromRenderedFilesFormTheDeclaredCluster(Layout layout, String release) throws Exception {
        Map<String, Object> client = new HashMap<>();
        ClusterTopology topology = topology(layout, release, client);
        try (RenderedCluster cluster =
                        RenderedCluster.start(topology, KafkaDistribution.of(release), directory, client);
                Admin admin = cluster.admin()) {
            ClusterTopology seen = ClusterTopology.of(cluster.awaitAsDeclared(admin));

            assertThat(seen.nodes().keySet()).isEqualTo(topology.nodes().keySet());
            assertThat(seen.racks()).isEqualTo(topology.racks());
            assertThat(seen.quorum()).isEqualTo(topology.quorum());
            assertThat(seen.durability()).isEqualTo(topology.durability());
            assertThat(seen.failureTolerance().table())
                    .isEqualTo(topology.failureTolerance().table());
            assertThat(topology.changeFrom(seen).steps()).isEmpty();
            assertThat(topology.changeFrom(seen).warnings()).isEmpty();
            assertThat(topology.changeFrom(seen).describe().contains("super.users"))
                    .isEqualTo(topology.nodeProperties(1).containsKey("super.users"));
        }
    }

    private ClusterTopology topology(Layout layout, String release, Map<String, Object> client) throws IOException {
        ClusterTopologyBuilder builder =
                ClusterTopology.builder(ClusterTopology.randomClusterId()).release(release);
        switch (layout) {
            case COMBINED -> combined().forEach(builder::node);
            case SEPARATE -> separate(1, 2).forEach(builder::node);
            case DYNAMIC -> {
                builder.quorum(QuorumKind.DYNAMIC);
                separate(3, 1).forEach(builder::node);
            }
            case RACKS -> {
                List<String> racks = List.of("a", "b", "c");
                combined()
                        .forEach(node -> builder.node(node.toBuilder()
                                .rack(racks.get(node.nodeId() - 1))
                                .build()));
            }
            case SCRAM_OVER_TLS -> {
                combined().forEach(builder::node);
                scram(builder, client);
            }
        }
        return builder.build();
    }

    private List<TopologyNode> combined() {
        return Stream.of(1, 2, 3)
                .map(id -> RenderedCluster.here(TopologyNode.combined(id).build(), directory, "CLIENT", "CONTROLLER"))
                .toList();
    }

    private List<TopologyNode> separate(int controllers, int brokers) {
        return Stream.concat(
                        Stream.iterate(1, id -> id + 1)
                                .limit(controllers)
                                .map(id -> RenderedCluster.here(
                                        TopologyNode.controller(id).build(), directory, "CONTROLLER")),
                        Stream.iterate(11, id -> id + 1)
                                .limit(brokers)
                                .map(id -> RenderedCluster.here(
                                        TopologyNode.broker(id).build(), directory, "CLIENT")))
                .toList();
    }

    /** With the testkit's certificates and user, put where the topology says that secrets are. */
    private void scram(ClusterTopologyBuilder builder, Map<String, Object> client) throws IOException {
        Path secrets = Files.createDirectories(directory.resolve("secrets"));
        ClusterSecurity made = ClusterSecurity.make(
                Security.saslScram().overTls().withAuthorizer(), directory.resolve("made"), Time.system());
        Map<String, String> told = made.nodeProperties("CLIENT", "CONTROLLER");
        Files.copy(Path.of(of(told, "ssl.keystore.location")), secrets.resolve(TopologySecurity.KEY_STORE));
        Files.copy(Path.of(of(told, "ssl.truststore.location")), secrets.resolve(TopologySecurity.TRUST_STORE));
        Files.writeString(secrets.resolve(TopologySecurity.STORE_PASSWORD), of(told, "ssl.keystore.password"), UTF_8);
        Map<String, Object> config = made.clientConfig(ClusterSecurity.SUPER_USER);
        String login = ((Password) config.getOrDefault("sasl.jaas.config", new Password(""))).value();
        String mechanism = String.valueOf(config.get("sasl.mechanism"));
        Files.writeString(
                secrets.resolve(TopologySecurity.USER_PASSWORD),
                login.replaceAll("(?s).*password=\"([^\"]*)\".*", "$1"),
                UTF_8);
        client.putAll(config);
        builder.listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SASL_SSL))
                .listener(Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL))
                .security(TopologySecurity.builder(secrets.toString())
                        .scram(mechanism)
                        .user(ClusterSecurity.SUPER_USER)
                        .superUser("User:" + ClusterSecurity.SUPER_USER)
                        .build());
    }

    private static String of(Map<String, String> told, String key) {
        String value = told.get(key);
        if (value == null) {
            throw new IllegalStateException("no " + key + " in " + told.keySet());
        }
        return value;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.deploy.ComposeFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.ServerProperties;
import java.util.List;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** If clients must log in, no file opens a controller listener that the user has not declared. */
class DefaultControllerListenerTest {
    private static final Listener TLS = Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL);
    private static final Listener PLAIN = Listener.controller("CONTROLLER", 9093, SecurityProtocol.PLAINTEXT);

    @Test
    void everyGeneratorRefusesAlsoACopy() {
        ClusterTopology topology = scram().controllers(1, 2, 3).brokers(4, 5).build();

        assertFilesRefused(topology);
        assertFilesRefused(topology.withRelease("4.3.1"));
        assertFilesRefused(topology.withoutBroker(5));
        assertThat(topology.describe()).contains("does not authenticate");
        assertThat(topology.toBuilder().build()).isEqualTo(topology);
    }

    @Test
    void certificatesAreALoginAndPlaintextReplicationIsNoConsent() {
        assertFilesRefused(tls(security().requireClientCertificates()));
        assertFilesRefused(scram().combined(1)
                .listener(Listener.replication("REPLICATION", 9094, SecurityProtocol.PLAINTEXT))
                .build());
    }

    @Test
    void anOpenListenerInAnotherNetworkIsNoConsent() {
        ClusterTopology internal = base().node(TopologyNode.combined(1)
                        .host("public", "kafka.example.com")
                        .build())
                .listener(Listener.clients("INTERNAL", 9092, SecurityProtocol.PLAINTEXT))
                .build();
        ClusterTopology both = internal.toBuilder()
                .listener(Listener.clients("PUBLIC", 9094, SecurityProtocol.SASL_SSL)
                        .inNetwork("public"))
                .security(security().scram("SCRAM-SHA-512").build())
                .build();

        assertFilesRefused(both);
        assertFilesRefused(both.changeFrom(internal).topology());
        assertThat(ServerProperties.of(both.changeFrom(both).topology(), 1)).isEqualTo(both.nodeProperties(1));
        assertThat(ServerProperties.of(both.toBuilder().listener(PLAIN).build(), 1))
                .isEqualTo(both.nodeProperties(1));
    }

    @Test
    void nothingIsRefusedWithoutALoginToBypass() {
        Listener open = Listener.clients("OPEN", 9094, SecurityProtocol.PLAINTEXT);
        TopologyNode local = TopologyNode.combined(1)
                .host("localhost")
                .bindAddress("127.0.0.1")
                .build();

        assertThat(files(tls(security()))).isNotEmpty();
        assertThat(files(scram().combined(1).listener(open).build())).isNotEmpty();
        assertThat(ServerProperties.of(scram().node(local).build(), 1)).isNotEmpty();
        assertThat(ServerProperties.of(
                        scram().release("3.9.1")
                                .quorum(QuorumKind.ZOOKEEPER)
                                .zooKeeper("zk:2181")
                                .brokers(1)
                                .build(),
                        1))
                .isNotEmpty();
    }

    @Test
    void bothDeclarationsWorkOnTheBuilderAndOnACopy() {
        ClusterTopology undeclared = scram().combined(1, 2, 3).build();
        ClusterTopology plain = undeclared.toBuilder().listener(PLAIN).build();
        ClusterTopology secure = undeclared.toBuilder().listener(TLS).build();

        assertThat(files(plain))
                .isEqualTo(files(scram().combined(1, 2, 3).listener(PLAIN).build()));
        assertThat(files(secure))
                .isEqualTo(files(scram().combined(1, 2, 3).listener(TLS).build()));
        assertThat(ServerProperties.of(plain, 1)).isEqualTo(undeclared.nodeProperties(1));
        assertThat(plain.changeFrom(undeclared).steps()).isEmpty();
        assertThat(ServerProperties.of(secure, 1))
                .containsEntry("listener.name.controller.ssl.client.auth", "required");
    }

    @Test
    void aSecondListenerOnACopyNeitherRemovesNorDeclaresTheDefault() {
        ClusterTopology two = scram().combined(1).build().toBuilder()
                .listener(Listener.controller("SECURE", 9095, SecurityProtocol.SSL))
                .build();

        assertFilesRefused(two);
        assertThat(ServerProperties.of(two.toBuilder().listener(PLAIN).build(), 1))
                .containsEntry("controller.listener.names", "CONTROLLER,SECURE");
    }

    @Test
    void aChangeThatOpensNothingNewGeneratesItsFiles() {
        ClusterTopology running = scram().combined(1, 2, 3).build();
        ClusterTopology grown =
                scram().combined(1, 2, 3).brokers(4).build().changeFrom(running).topology();

        assertThat(files(grown)).isNotEmpty();
        assertThat(files(running.changeFrom(running).topology())).isNotEmpty();
        assertFilesRefused(grown.toBuilder().controllers(5, 6).build());
    }

    @Test
    void aChangeThatOpensAPortNeedsTheDeclaration() {
        ClusterTopology one = scram().combined(1).build();
        ClusterTopology local = scram().node(
                        TopologyNode.combined(1).bindAddress("127.0.0.1").build())
                .build();

        assertRefused(() -> scram().combined(1, 2, 3).build().changeFrom(one));
        assertRefused(() -> one.changeFrom(local));
        assertThat(files(scram().combined(1, 2, 3)
                        .listener(PLAIN)
                        .build()
                        .changeFrom(one)
                        .topology()))
                .isNotEmpty();
    }

    @Test
    void aChangeThatIntroducesTheLoginIsPlannedButItsFilesNeedTheDeclaration() {
        TopologyChange change = tls(security().requireClientCertificates()).changeFrom(tls(security()));

        assertFilesRefused(change.topology());
    }

    @Test
    void noRollingRestartIsAdvisedForAProtocolThatNodesShare() {
        ClusterTopology running = scram().combined(1, 2, 3).build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> running.toBuilder().listener(TLS).build().changeFrom(running))
                .withMessageContaining("stop all nodes")
                .withMessageNotContaining("rolling restart");
    }

    @Test
    void theScramUsersAreCreatedBeforeAllNodesStop() {
        ClusterTopology running = base().combined(1, 2, 3).build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> scram().combined(1, 2, 3).build().changeFrom(running))
                .withMessageContaining("create the SCRAM user quorate and those of the clients, then stop all nodes")
                .withMessageNotContaining("rolling restart");
    }

    private static ClusterTopologyBuilder base() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release("4.4.0")
                .quorum(QuorumKind.DYNAMIC);
    }

    private static TopologySecurity.Builder security() {
        return TopologySecurity.builder("/etc/kafka/secrets");
    }

    private static ClusterTopologyBuilder scram() {
        return base().listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SASL_SSL))
                .security(security().scram("SCRAM-SHA-512").build());
    }

    private static ClusterTopology tls(TopologySecurity.Builder security) {
        return base().combined(1)
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SSL))
                .security(security.build())
                .build();
    }

    private static List<?> files(ClusterTopology topology) {
        return List.of(
                ComposeFile.of(topology),
                KubernetesManifests.builder(topology).build().files());
    }

    private static void assertFilesRefused(ClusterTopology topology) {
        int nodeId = topology.nodes().lastKey();
        assertRefused(() -> ServerProperties.file(topology, nodeId));
        assertRefused(() -> ServerProperties.of(topology, nodeId));
        assertRefused(() -> ComposeFile.of(topology));
        assertRefused(() -> KubernetesManifests.builder(topology).build().files());
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatIllegalArgumentException()
                .isThrownBy(call)
                .withMessageContainingAll(
                        ".listener(Listener.controller(\"CONTROLLER\", 9093, SecurityProtocol.SSL))",
                        ".listener(Listener.controller(\"CONTROLLER\", 9093, SecurityProtocol.PLAINTEXT))",
                        "firewall");
    }
}

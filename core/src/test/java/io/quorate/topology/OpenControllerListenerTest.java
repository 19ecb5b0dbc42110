// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.ServerProperties;
import io.quorate.deploy.lint.LintFinding;
import io.quorate.deploy.lint.LintRule;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import java.util.List;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A topology's check and the lint of its generated files agree on whether the controller listener is open. */
class OpenControllerListenerTest {
    private static final Listener TLS_CONTROLLER = Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL);

    @Test
    void theDefaultListenerOfASecuredClusterIsOpen() {
        assertOpen(secured().combined(1, 2, 3));
        assertOpen(secured().controllers(1, 2, 3).brokers(4, 5, 6));
    }

    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void aTlsListenerIsOpenOnlyWithoutRequiredCertificates(QuorumKind quorum) {
        ClusterTopologyBuilder builder =
                secured().quorum(quorum).controllers(1, 2, 3).brokers(4, 5, 6).listener(TLS_CONTROLLER);

        assertNoWarning(builder);
        assertOpen(builder.property("listener.name.controller.ssl.client.auth", "none"));
    }

    @Test
    void loopbackAndAClusterWithoutLoginsGetNoWarning() {
        assertNoWarning(secured()
                .node(TopologyNode.combined(1)
                        .host("localhost")
                        .bindAddress("127.0.0.1")
                        .build()));
        assertNoWarning(ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ").combined(1, 2, 3));
    }

    @Test
    void anAnonymousSuperUserIsReportedOnlyIfABrokerListenerNeedsNoLogin() {
        Listener open = Listener.clients("LEGACY", 9094, SecurityProtocol.PLAINTEXT);

        assertThat(findingsWithSuperUser(secured().listener(open), "User:ANONYMOUS"))
                .contains("User:ANONYMOUS is a super user", "without a login to listener LEGACY may");
        assertThat(findingsWithSuperUser(secured(), "User:ANONYMOUS")).doesNotContain("is a super user");
        assertThat(findingsWithSuperUser(secured().listener(open).listener(TLS_CONTROLLER), "User:quorate"))
                .doesNotContain("ANONYMOUS");
    }

    private static String findingsWithSuperUser(ClusterTopologyBuilder builder, String superUser) {
        TopologySecurity security = TopologySecurity.builder("/etc/kafka/secrets")
                .scram("SCRAM-SHA-512")
                .superUser(superUser)
                .build();
        return builder.security(security).controllers(1, 2, 3).brokers(4, 5, 6).build().check().stream()
                .map(TopologyFinding::describe)
                .toList()
                .toString();
    }

    private static ClusterTopologyBuilder secured() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release("4.4.0")
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SASL_SSL))
                .security(TopologySecurity.builder("/etc/kafka/secrets")
                        .scram("SCRAM-SHA-512")
                        .build());
    }

    private static void assertOpen(ClusterTopologyBuilder builder) {
        ClusterTopology topology = builder.build();
        assertThat(topology.check())
                .filteredOn(OpenControllerListener.class::isInstance)
                .singleElement()
                .satisfies(finding -> assertThat(finding.describe())
                        .startsWith("WARNING: controller listener CONTROLLER does not authenticate"));
        // Files with the default listener are generated only for a cluster that already runs with it.
        assertThat(lint(topology.changeFrom(topology).topology()))
                .isNotEmpty()
                .allMatch(finding -> finding.severity() == LintFinding.Severity.WARNING);
    }

    private static void assertNoWarning(ClusterTopologyBuilder builder) {
        ClusterTopology topology = builder.build();
        assertThat(topology.check()).noneMatch(OpenControllerListener.class::isInstance);
        assertThat(lint(topology)).isEmpty();
    }

    private static List<LintFinding> lint(ClusterTopology topology) {
        List<ManifestFile> files = topology.nodes().keySet().stream()
                .map(id -> new ManifestFile("node-" + id + "/server.properties", ServerProperties.file(topology, id)))
                .toList();
        return ManifestLint.lint(files).findings().stream()
                .filter(finding -> finding.rule() == LintRule.K27)
                .toList();
    }
}

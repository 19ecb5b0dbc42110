// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthFinding;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSeverity;
import io.quorate.health.QuorumFinding;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Voters whose files were copied: they share an address, or a second node has their id. Node 1 leads. */
class MisconfiguredVotersTest {
    @ParameterizedTest(name = "hosts {0}: stopping {1} is safe: {2}")
    @CsvSource({
        "a b c, 1, true",
        "a b c, 3, true",
        "a a c, 1, false",
        "a A c, 3, false",
        "a b b, 1, false",
        "a a c, 2, true",
        "a a a, 2, true",
        "a a a, 1, false",
        "a a a, 6, true",
        "a a c d e, 5, false",
        "a b c d e, 5, true"
    })
    void votersAtOneAddressCountAsOneButCanBeCorrected(String hosts, int node, boolean isSafe) {
        ClusterState state = state(at(hosts));

        Verdict verdict = RestartSafety.check(state, Set.of(node));

        assertThat(verdict.isSafe()).as(verdict.describe()).isEqualTo(isSafe);
        if (!isSafe) {
            assertThat(verdict.reasons()).hasAtLeastOneElementOfType(UnsafeReason.VotersAtOneAddress.class);
            assertThat(verdict.describe()).contains("advertised.listeners");
        }
    }

    @Test
    void healthNamesVotersAtOneAddress() {
        assertThat(findings(at("a b c"))).isEmpty();
        assertThat(findings(at("a a c")))
                .containsExactly(new QuorumFinding.SharedAddress(List.of(List.of(1, 2)), 0))
                .allMatch(finding -> finding.severity() == HealthSeverity.CRITICAL);
        assertThat(findings(at("a b b d e"))).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(HealthSeverity.WARNING);
            assertThat(finding.message()).contains("Voters 2, 3", "tolerates 1 more failure");
        });
    }

    @ParameterizedTest
    @CsvSource({"100, 300", "300, 100"})
    void aSecondNodeWithAVotersIdIsNoNewDiskWhicheverFetchedLast(int voterMillis, int copyMillis) {
        MetadataQuorum quorum = withCopyOf2(Duration.ofMillis(voterMillis), Duration.ofMillis(copyMillis));

        assertThat(quorum.replacedVoters()).isEmpty();
        assertThat(quorum.notCaughtUp(QuorumImpact.TOLERANCE)).noneMatch(text -> text.contains("remove-controller"));
        assertThat(findings(quorum)).containsExactly(new QuorumFinding.SharedId(List.of(2)));
        assertThat(QuorumImpact.of(state(quorum), Set.of(2)).outcome()).isEqualTo(QuorumImpact.Outcome.KEPT);
    }

    @Test
    void aDirectoryThatIsSilentForLongerThanTheToleranceIsGone() {
        Duration longer = QuorumImpact.TOLERANCE.plusMillis(1);

        assertThat(withCopyOf2(QuorumImpact.TOLERANCE, Duration.ZERO).replacedVoters())
                .isEmpty();
        assertThat(withCopyOf2(longer, Duration.ZERO).replacedVoters()).hasSize(1);
        assertThat(findings(withCopyOf2(longer, Duration.ZERO)))
                .hasExactlyElementsOfTypes(QuorumFinding.Degraded.class);
        assertThat(findings(withCopyOf2(Duration.ZERO, longer))).isEmpty();
    }

    private static List<HealthFinding> findings(MetadataQuorum quorum) {
        return HealthCheck.with(HealthPolicy.builder().build()).check(state(quorum)).findings().stream()
                .filter(QuorumFinding.class::isInstance)
                .toList();
    }

    private static ClusterState state(MetadataQuorum quorum) {
        return Clusters.healthy(6, 2).toBuilder()
                .quorum(Observed.present(quorum))
                .build();
    }

    /** Each voter also has a listener at localhost, which is harmless. */
    private static MetadataQuorum at(String hosts) {
        Map<Integer, List<ControllerEndpoint>> endpoints = new HashMap<>();
        for (String host : hosts.split(" ", -1)) {
            endpoints.put(
                    endpoints.size() + 1,
                    List.of(
                            new ControllerEndpoint("CONTROLLER", new Endpoint(host, 9093)),
                            new ControllerEndpoint("LOCAL", new Endpoint("localhost", 9094))));
        }
        MetadataQuorum plain = Clusters.quorum(endpoints.size());
        return new MetadataQuorum(plain.leadership(), plain.voters(), List.of(), endpoints);
    }

    private static MetadataQuorum withCopyOf2(Duration voterSilence, Duration copySilence) {
        return new MetadataQuorum(
                new MetadataQuorum.Leadership(1, 7, 100),
                List.of(replica(1, 1, Duration.ZERO), replica(2, 2, voterSilence), replica(3, 3, Duration.ZERO)),
                List.of(replica(2, 9, copySilence)),
                Map.of());
    }

    private static QuorumReplica replica(int nodeId, int directory, Duration silence) {
        Optional<Instant> seen = Optional.of(Clusters.NOW.minus(silence));
        return new QuorumReplica(nodeId, new Uuid(9, directory), new QuorumReplica.Progress(100, seen, seen));
    }
}

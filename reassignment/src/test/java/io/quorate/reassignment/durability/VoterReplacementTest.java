// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.reassignment.plan.States.NOW;
import static io.quorate.reassignment.plan.States.OLD_DISK;
import static io.quorate.reassignment.plan.States.caughtUp;
import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.quorum;
import static io.quorate.reassignment.plan.States.withBrokerConfig;
import static io.quorate.reassignment.plan.States.withNewDisk;
import static io.quorate.reassignment.plan.States.withQuorum;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.result.PlanChangedException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class VoterReplacementTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();
    private static final ClusterState THREE = cluster(1, 2, 3);

    @Test
    void aCombinedNodeIsAddedAtItsCurrentAddress() {
        DurabilityPlan plan = plan(POLICY, moved(3));

        assertThat(plan.steps()).contains(replacement(3, "host3"));
        assertThat(plan.describe()).doesNotContain("old address", "without a vote");
    }

    @Test
    void theOldAddressIsTheLastResortAndThePlanSaysSo() {
        Map.of(103, moved(103), 3, withBrokerConfig(moved(3), 3, "listeners", "CONTROLLER://:9093"))
                .forEach((node, state) -> {
                    assertThat(plan(POLICY, state).steps()).contains(replacement(node, "old"));
                    assertThat(plan(POLICY, state).describe())
                            .contains("old address, old:9093", "controllerEndpoint(" + node);
                });
    }

    @Test
    void theEndpointInThePolicyWins() {
        for (int node : List.of(3, 103)) {
            DurabilityPlan plan = plan(
                    DurabilityPolicy.builder()
                            .controllerEndpoint(node, at("set"))
                            .build(),
                    moved(node));

            assertThat(plan.steps()).contains(replacement(node, "set"));
            assertThat(plan.describe()).doesNotContain("old address");
        }
    }

    @Test
    void aControllerBeyondThePolicysNumberIsNamedAndNotPromoted() {
        ClusterState state =
                with(cluster(1, 2, 3, 77), List.of(caughtUp(3), caughtUp(104), stopped(105)), caughtUp(77));
        DurabilityPolicy.Builder policy = DurabilityPolicy.builder().retire(Set.of(105));

        assertThat(plan(policy.build(), state).describe())
                .contains("running controller 77 without a vote")
                .doesNotContain("Add controller", "rejoins");
        assertThat(plan(policy.controllers(5).build(), state).describe())
                .contains("Add controller 77")
                .doesNotContain("without a vote");
        assertThat(plan(POLICY, cluster(1, 2, 3, 4)).describe()).contains("running controller 4 without a vote");
    }

    @Test
    void brokersAndStoppedControllersAreNotNamed() {
        ClusterState state = withBrokerConfig(cluster(1, 2, 3, 4), 4, "process.roles", "broker");

        assertThat(plan(POLICY, with(state, List.of(caughtUp(3)), caughtUp(4), stopped(105)))
                        .describe())
                .doesNotContain("without a vote");
    }

    @Test
    void aRetiredControllerThatStillFetchesCausesAWarning() {
        DurabilityPolicy policy = DurabilityPolicy.builder().retire(Set.of(104)).build();
        ClusterState observing = with(THREE, List.of(caughtUp(3)), caughtUp(104));

        assertThat(plan(policy, observing).describe())
                .contains("Retired node 104", "rejoins")
                .doesNotContain("without a vote");
        assertThat(plan(policy, withNewDisk(THREE, 104)).describe()).contains("Retired node 104");
        assertThat(DurabilityChecklist.of(policy, observing).describe())
                .contains("[ok]   retired nodes removed: none votes, but node 104");
        assertThat(DurabilityChecklist.of(policy, with(THREE, List.of(caughtUp(3)), stopped(104)))
                        .describe())
                .contains("none runs or votes");
    }

    @Test
    void aTicketHoldsWhileControllersJoinByThemselves() {
        for (ClusterState filed : List.of(THREE, moved(3))) {
            String ticket = plan(POLICY, filed).toJson();

            plan(POLICY, with(THREE, List.of(), caughtUp(3))).requireSameAs(ticket);
            plan(POLICY, with(THREE, List.of(caughtUp(3)))).requireSameAs(ticket);
        }
    }

    @Test
    void aTicketDoesNotCoverAnotherDiskOrAControllerThatIsGone() {
        String ticket = plan(POLICY, moved(3)).toJson();
        var otherDisk = new QuorumReplica(3, new Uuid(5, 5), caughtUp(3).progress());

        for (ClusterState now : List.of(
                with(THREE, List.of()),
                with(THREE, List.of(otherDisk)),
                with(THREE, List.of(), otherDisk),
                with(THREE, List.of(stopped(3)), otherDisk))) {
            assertThatThrownBy(() -> plan(POLICY, now).requireSameAs(ticket))
                    .isInstanceOf(PlanChangedException.class)
                    .hasMessageContaining("voter 3");
        }
    }

    private static DurabilityPlan plan(DurabilityPolicy policy, ClusterState state) {
        return DurabilityPlanner.targeting(policy).plan(state);
    }

    /** Nodes 1 and 2 always vote. */
    private static ClusterState with(ClusterState state, List<QuorumReplica> moreVoters, QuorumReplica... observers) {
        MetadataQuorum two = quorum(List.of(1, 2), List.of());
        return withQuorum(
                state,
                new MetadataQuorum(
                        two.leadership(),
                        Stream.concat(two.voters().stream(), moreVoters.stream())
                                .toList(),
                        List.of(observers),
                        Map.of()));
    }

    private static ClusterState moved(int node) {
        MetadataQuorum quorum = withNewDisk(THREE, node).quorum().value().orElseThrow();
        return withQuorum(
                THREE,
                new MetadataQuorum(
                        quorum.leadership(), quorum.voters(), quorum.observers(), Map.of(node, List.of(at("old")))));
    }

    private static QuorumReplica stopped(int node) {
        Optional<Instant> then = Optional.of(NOW.minusSeconds(60));
        return new QuorumReplica(node, new Uuid(9, node), new QuorumReplica.Progress(50, then, then));
    }

    private static ReplaceVoter replacement(int node, String host) {
        return new ReplaceVoter(new DurabilityStep.AddVoter(node, new Uuid(9, node), List.of(at(host))), OLD_DISK);
    }

    private static ControllerEndpoint at(String host) {
        return new ControllerEndpoint("CONTROLLER", new Endpoint(host, 9093));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.availability.QuorumImpact;
import io.quorate.availability.RestartSafety;
import io.quorate.client.AdminPreset;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.ReplacedVoter;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What is seen of controllers, and through them: three combined nodes with Kafka's own time-outs. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class ControllersIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(3).timeouts(Timeouts.KAFKA_DEFAULTS));

    private static Live live;

    private final TestCluster cluster = KAFKA.cluster();

    @BeforeAll
    static void connect() {
        live = new Live(KAFKA.cluster());
    }

    @AfterAll
    static void disconnect() {
        live.close();
    }

    @Test
    void aControllerWithANewDiskDoesNotVoteUntilTheRemedyIsDone() throws Exception {
        int leader = quorum(live.await(ClusterConditions.quorumVoters(Set.of(1, 2, 3))))
                .leadership()
                .leaderId();
        int nodeId = leader == 2 ? 3 : 2;

        NewDisk.give(cluster, nodeId);
        ClusterState state = live.await(ClusterConditions.brokersOnline(Set.of(1, 2, 3))
                .and(seen -> seen.quorum()
                                .value()
                                .filter(found -> !found.replacedVoters().isEmpty())
                                .filter(found ->
                                        found.isCaughtUp(found.replica(nodeId).orElseThrow(), Duration.ofSeconds(5)))
                                .isPresent()
                        ? List.of()
                        : List.of(nodeId + " does not follow with its new disk")));
        ReplacedVoter replaced = quorum(state).replacedVoters().getFirst();
        ClusterHealth health = HealthCheck.with(HealthPolicy.defaults()).check(state);

        assertThat(quorum(state).isVoter(nodeId)).isFalse();
        assertThat(health.findingIds()).contains("quorum-degraded").doesNotContain("brokers-silent");
        assertThat(health.describe())
                .contains("Controller " + nodeId + " is running but is not a voter")
                .contains("remove-controller --controller-id " + nodeId + " --controller-directory-id "
                        + replaced.votingDirectoryId());
        assertThat(RestartSafety.check(state, Set.of(leader)).isSafe()).isFalse();

        NewDisk.restoreVote(live.admin(), quorum(state));
        MetadataQuorum mended = quorum(live.awaitEverywhere(
                ClusterConditions.quorumVoters(Set.of(1, 2, 3)).and(ClusterConditions.everyIsrFull(name -> true))));
        assertThat(mended.replacedVoters()).isEmpty();
    }

    @Test
    void aControllerTellsOfTheQuorumAndTheRestIsUnsupported() {
        try (Admin controllers =
                Admin.create(AdminPreset.monitoringOfControllers(cluster.bootstrapControllers(), "watch")
                        .build()
                        .asMap())) {
            ClusterState state = ClusterObserver.builder(controllers).build().observe();

            assertThat(quorum(state).voters()).hasSize(3);
            assertThat(state.features().isComplete()).isTrue();
            assertThat(List.of(state.brokers(), state.topics(), state.brokerConfigs(), state.logDirs()))
                    .allSatisfy(section -> assertThat(section.gaps())
                            .extracting(Gap::category)
                            .containsExactly(Gap.Category.UNSUPPORTED));
            assertThat(HealthCheck.with(HealthPolicy.defaults()).check(state).findingIds())
                    .contains("not-visible")
                    .doesNotContain("not-observed", "quorum-degraded");
        }
    }

    private static MetadataQuorum quorum(ClusterState state) {
        return state.quorum().value().orElseThrow();
    }

    /** The last test: it leaves the cluster without a quorum. */
    @Order(Integer.MAX_VALUE)
    @Test
    void aDeadNodeLooksHealthyUntilItsSessionEndsAndALostQuorumFreezesWhatIsSeen() {
        live.topic("orders", List.of(List.of(1, 2, 3)), Live.minIsr(2));
        MetadataQuorum before = live.await(ClusterConditions.quorumVoters(Set.of(1, 2, 3)))
                .quorum()
                .value()
                .orElseThrow();
        int leader = before.leadership().leaderId();
        int first = leader == 3 ? 2 : 3;
        int survivor = 6 - leader - first;

        cluster.kill(first);
        Instant killed = Time.system().now();
        ClusterState blind = live.await(state -> fetchAge(state, first).compareTo(Duration.ofSeconds(3)) > 0
                ? List.of()
                : List.of("its last fetch is young"));
        Duration after = Duration.between(killed, Time.system().now());

        assertThat(blind.onlineBrokers())
                .as("the fetch age tells before the session ends: brokers %s after the kill", after)
                .containsExactly(1, 2, 3);
        assertThat(Live.partition(blind, "orders").isr()).containsExactlyInAnyOrder(1, 2, 3);

        ClusterState fenced =
                live.await(Live.offline(first).and(ClusterConditions.quorumVoters(Set.of(leader, survivor))));
        assertThat(Live.partition(fenced, "orders").isr()).doesNotContain(first);
        assertThat(RestartSafety.check(fenced, Set.of(survivor)).isSafe()).isFalse();
        assertThat(QuorumImpact.of(fenced, Set.of(survivor)).outcome()).isEqualTo(QuorumImpact.Outcome.LOST);

        cluster.kill(leader);
        ClusterCondition quorumLost =
                state -> state.quorum() instanceof Observed.Unavailable ? List.of() : List.of("the quorum answers");
        ClusterState frozen = live.await(quorumLost.and(ClusterConditions.topicsExist(Set.of("orders"))));
        Partition orders = Live.partition(frozen, "orders");
        assertThat(frozen.onlineBrokers())
                .as("the survivor still believes in the dead")
                .contains(leader, survivor);
        assertThat(orders.isr()).contains(leader);
        assertThat(frozen.quorum().gaps()).extracting(Gap::category).containsExactly(Gap.Category.UNREACHABLE);
        assertThat(frozen.reassignments().value()).isEmpty();
        assertThat(List.of(1, 2, 3))
                .noneMatch(id -> RestartSafety.check(frozen, Set.of(id)).isSafe());
        assertThat(ClusterConditions.quorumVoters(Set.of(survivor)).missing(frozen))
                .isNotEmpty();
    }

    private static Duration fetchAge(ClusterState state, int nodeId) {
        return state.quorum()
                .value()
                .flatMap(quorum -> quorum.replica(nodeId))
                .flatMap(replica -> replica.progress().lastFetchedAt())
                .map(fetched -> Duration.between(fetched, state.observedAt()))
                .orElse(Duration.ZERO);
    }
}

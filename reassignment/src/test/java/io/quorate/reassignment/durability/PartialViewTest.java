// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Plans for clusters that do not show everything. */
class PartialViewTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();
    private static final Gap UNSUPPORTED = new Gap("section", Gap.Category.UNSUPPORTED, "not offered");
    private static final ReassignmentRequest REBALANCE = ReassignmentRequest.of(new ReassignmentGoal.Rebalance());
    private final ClusterState state = States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1), List.of(1));

    @Test
    void hiddenTopicsRefuseClusterWideStepsAndMakeOtherPlansPartial() {
        ClusterState hidden = state.toBuilder()
                .topicVisibility(TopicVisibility.partial(Set.of("ledger")))
                .build();
        ClusterState raised = States.withDefaultMinIsr(hidden, 2);
        ClusterState gone = States.withBroker(raised, new Broker(4, new Endpoint("h", 1), null, true));

        assertThat(plan(POLICY, hidden)).contains("Refused", "hidden topics (ledger)");
        assertThat(plan(DurabilityPolicy.builder().retire(Set.of(4)).build(), gone))
                .contains("Refused", "hidden topics (ledger)");
        assertThat(plan(POLICY, raised)).contains("partial").doesNotContain("Refused");
        assertThat(DurabilityChecklist.of(POLICY, raised).describe()).contains("[FAIL] all topics checked");
        assertThat(plan(DurabilityPolicy.builder().topics("orders"::equals).build(), raised))
                .doesNotContain("Refused", "partial");
    }

    @Test
    void whatIsNotOfferedRefusesThePlan() {
        for (ClusterState.Builder seen : List.of(
                state.toBuilder().logDirs(Observed.of(Map.of(), List.of(UNSUPPORTED))),
                state.toBuilder().quorum(Observed.unavailable(UNSUPPORTED)),
                state.toBuilder().brokerConfigs(Observed.of(Map.of(), List.of(UNSUPPORTED))),
                state.toBuilder().reassignments(Observed.unavailable(UNSUPPORTED)))) {
            assertThat(plan(POLICY, seen.build())).contains("Refused", "not offered");
        }
    }

    @Test
    void missingReplicaListsAreUnknown() {
        ClusterState bare = States.edit(
                state,
                new TopicPartition("orders", 0),
                partition -> partition.replicas(List.of()).isr(List.of()));

        assertThat(plan(POLICY, bare)).contains("Refused", "replica lists");
        assertThat(DurabilityChecklist.of(POLICY, bare).describe()).contains("unknown: replica lists");
        assertThat(ReassignmentPlanner.plan(bare, REBALANCE).describe()).contains("no valid plan", "replica lists");
    }

    @Test
    void aBrokerWhoseLogDirsAreUnknownIsNotSaidToHoldItsShare() {
        Map<Integer, List<LogDir>> dirs = new HashMap<>(state.logDirs().orElse(Map.of()));
        List<Gap> gaps = List.of(new Gap("log dirs", Gap.Category.UNREACHABLE, "no response"));
        dirs.remove(3);
        assertThat(ReassignmentPlanner.plan(
                                state.toBuilder()
                                        .logDirs(Observed.of(dirs, gaps))
                                        .build(),
                                REBALANCE)
                        .describe())
                .contains("changes 1 of 2 partitions", "no response");
        dirs.remove(2);
        assertThat(ReassignmentPlanner.plan(
                                state.toBuilder()
                                        .logDirs(Observed.of(dirs, gaps))
                                        .build(),
                                REBALANCE)
                        .describe())
                .contains("no valid plan", "no response");
    }

    @Test
    void aZooKeeperClusterNeedsNoQuorumAndNoFreeSpace() {
        ClusterState old = state.toBuilder()
                .quorum(Observed.unavailable(UNSUPPORTED))
                .features(Observed.unavailable(UNSUPPORTED))
                .build();
        for (int broker = 1; broker <= 3; broker++) {
            old = States.withBrokerConfig(
                    States.withBrokerConfig(old, broker, "process.roles", ""),
                    broker,
                    "zookeeper.connect",
                    "localhost:2181");
            old = States.withLogDirs(old, broker, new LogDir("/data", Optional.empty(), Optional.empty(), Map.of()));
        }

        assertThat(plan(POLICY, old))
                .contains("orders", "Check free disk space")
                .doesNotContain("Refused");
        assertThat(DurabilityChecklist.of(POLICY, old).describe()).doesNotContain("quorum");
    }

    private static String plan(DurabilityPolicy policy, ClusterState seen) {
        return DurabilityPlanner.targeting(policy).plan(seen).describe();
    }
}

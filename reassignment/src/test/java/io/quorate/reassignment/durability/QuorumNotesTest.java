// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.reassignment.plan.States;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumNotesTest {
    @Test
    void anOpenControllerListenerAddsANoteAndLeavesTicketsValid() {
        ClusterState cluster = onEachBroker(States.cluster(1, 2, 3), "controller.listener.names", "CONTROLLER");
        cluster = onEachBroker(cluster, "listeners", "CLIENT://:9092,CONTROLLER://:9093");
        String protocols = "listener.security.protocol.map";

        DurabilityPlan secured = plan(onEachBroker(cluster, protocols, "CLIENT:SASL_SSL,CONTROLLER:SASL_SSL"));
        DurabilityPlan open = plan(onEachBroker(cluster, protocols, "CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT"));

        assertThat(secured.describe()).doesNotContain("authenticate");
        assertThat(open.describe()).contains("Note: The controller listener CONTROLLER does not authenticate");
        assertThat(open.isExecutable()).isTrue();
        assertThat(open.fingerprint()).isEqualTo(secured.fingerprint());
        open.requireSameAs(secured.toJson());

        DurabilityPlan withTooFewBrokers = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().replicationFactor(5).build())
                .plan(onEachBroker(cluster, protocols, "CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT"));
        assertThat(withTooFewBrokers.describe()).contains("Refused", "does not authenticate");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zk-1:2181                           | lists only 1 server.
            zk-1:2181/kafka,a,b                 | lists only 1 server.
            zk-1:2181,zk-2:2181,zk-1:2181       | lists only 2 servers.
            zk-1:2181,zk-2:2181,zk-3:2181/kafka |
            """)
    void aZooKeeperClusterHasNoControllersAndNeedsThreeServers(String connect, String note) {
        Gap unsupported = new Gap("quorum", Gap.Category.UNSUPPORTED, "the cluster uses ZooKeeper");
        ClusterState cluster = States.cluster(1, 2, 3).toBuilder()
                .quorum(Observed.unavailable(unsupported))
                .build();

        ClusterState zooKeeper = onEachBroker(onEachBroker(cluster, "process.roles", ""), "zookeeper.connect", connect);

        DurabilityPlan plan = plan(zooKeeper);

        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.unverified()).hasSize(note == null ? 0 : 1).hasSameSizeAs(plan.advice());
        assertThat(plan.describe()).doesNotContain("controller");
        DurabilityChecklist checklist =
                DurabilityChecklist.of(plan.policy(), onEachBroker(zooKeeper, "min.insync.replicas", "2"));
        assertThat(checklist.lines()).allMatch(DurabilityChecklist.Line::met);
        assertThat(checklist.isMet()).isEqualTo(note == null);
        assertThat(checklist.describe().contains("zookeeper.connect")).isEqualTo(note != null);
        if (note == null) {
            assertThat(plan.describe()).doesNotContain("zookeeper.connect");
        } else {
            assertThat(plan.describe()).contains("zookeeper.connect " + note).doesNotContain("already meets");
        }
        assertThat(DurabilityPlanner.targeting(
                                DurabilityPolicy.builder().controllers(1).build())
                        .plan(zooKeeper)
                        .unverified())
                .isEmpty();
    }

    private static ClusterState onEachBroker(ClusterState cluster, String key, String value) {
        ClusterState changed = cluster;
        for (int broker : List.of(1, 2, 3)) {
            changed = States.withBrokerConfig(changed, broker, key, value);
        }
        return changed;
    }

    private static DurabilityPlan plan(ClusterState cluster) {
        return DurabilityPlanner.targeting(DurabilityPolicy.builder().build()).plan(cluster);
    }
}

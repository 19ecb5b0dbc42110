// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class GrowingClusterIT {
    @Test
    void aClusterOfOneNodeTakesTwoMoreWhoseControllersAreObservers() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            cluster.addNode(NodeSpec.combined(2).withRack("b"));
            TestNode third = cluster.addNode(NodeSpec.combined(3));

            assertThat(third.state()).isEqualTo(NodeState.RUNNING);
            assertThat(cluster).hasBrokersOnline(1, 2, 3);
            assertThat(cluster).quorum().hasObservers(2, 3);
            QuorumInfo quorum =
                    cluster.admin().describeMetadataQuorum().quorumInfo().get();
            assertThat(quorum.voters())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .containsExactly(1);
            assertThat(quorum.observers())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .containsExactlyInAnyOrder(2, 3);
            cluster.admin()
                    .createTopics(List.of(new NewTopic("grown", 1, (short) 3)))
                    .all()
                    .get();
        }
    }
}

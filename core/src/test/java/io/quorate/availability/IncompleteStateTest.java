// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.risk.ElrImpact;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IncompleteStateTest {
    private static ClusterState state(TopicVisibility visibility) {
        return Clusters.healthy(3, 2).toBuilder().topicVisibility(visibility).build();
    }

    @Test
    void hiddenTopicsBlockEveryDecisionAboutABrokerAndCannotBeAcknowledged() {
        ClusterState state = state(Clusters.hidden().acknowledged());
        assertThat(RestartSafety.check(state, Set.of(2)).describe()).contains("Unsafe", "ledger", "Grant DESCRIBE");
        assertThat(ElrImpact.ofBrokers(state).describe()).contains("ledger").doesNotContain("wait until");
        assertThat(state.describe()).contains("partial", "ledger");
    }

    @Test
    void anUnverifiedListNeedsAnAcknowledgement() {
        for (Gap.Category kind : Gap.Category.values()) {
            TopicVisibility unknown = Clusters.unverified(kind);
            assertThat(RestartSafety.check(state(unknown), Set.of(2)).describe())
                    .contains("Unsafe", "assumeAllTopicsVisible");
            assertThat(ElrImpact.ofBrokers(state(unknown)).describe()).contains("assumeAllTopicsVisible");
            assertThat(RestartSafety.check(state(unknown.acknowledged()), Set.of(2))
                            .isSafe())
                    .isTrue();
            assertThat(ElrImpact.ofBrokers(state(unknown.acknowledged())).isHarmless())
                    .isTrue();
        }
    }

    @Test
    void aBrokerIsNotEmptyBecauseReplicasAreUnreported() {
        ClusterState state = Clusters.healthy(3, 2, Clusters.withoutReplicas("orders"));
        assertThat(RestartSafety.check(state, Set.of(2)).describe()).contains("Unsafe", "replica lists");
        assertThat(state.describe()).contains("replicas not reported");
        assertThat(Clusters.withoutReplicas("orders").partition(0).preferredLeader())
                .isEqualTo(Partition.NO_LEADER);
    }
}

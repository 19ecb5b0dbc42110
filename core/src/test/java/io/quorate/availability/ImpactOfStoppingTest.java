// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ImpactOfStoppingTest {
    private static final ClusterState STATE = healthy(
            3,
            2,
            topic("one", partition(0, List.of(1), List.of(1)), partition(1, List.of(2), List.of(2))),
            topic("two", partition(0, List.of(1, 2), List.of(1, 2))),
            topic("three", partition(0, List.of(3, 1, 2), List.of(3, 1, 2))));

    @Test
    void tellsOfflineFromUnderMinIsr() {
        Verdict verdict = RestartSafety.check(STATE, Set.of(1));

        assertThat(Foretold.offline(verdict)).containsExactly(new TopicPartition("one", 0));
        assertThat(Foretold.underMinIsr(verdict)).containsExactly(new TopicPartition("two", 0));
        QuorumImpact quorum = QuorumImpact.of(STATE, Set.of(1));
        assertThat(quorum).isEqualTo(new QuorumImpact(QuorumImpact.Outcome.KEPT, List.of(2, 3), 3, 2));
        assertThat(quorum.describe()).isEqualTo("quorum kept (2 of 3 voters remain caught up, 2 needed)");
    }

    @Test
    void addsUpWhenMoreNodesGo() {
        Verdict verdict = RestartSafety.check(STATE, Set.of(1, 2));

        assertThat(Foretold.offline(verdict))
                .containsExactly(
                        new TopicPartition("one", 0), new TopicPartition("one", 1), new TopicPartition("two", 0));
        assertThat(Foretold.underMinIsr(verdict)).containsExactly(new TopicPartition("three", 0));
        QuorumImpact quorum = QuorumImpact.of(STATE, Set.of(1, 2));
        assertThat(quorum.outcome()).isEqualTo(QuorumImpact.Outcome.LOST);
        assertThat(quorum.describe()).isEqualTo("quorum lost (1 of 3 voters remain caught up, 2 needed)");
    }

    @Test
    void isSafeOnlyIfNothingIsLostAndNothingWasHidden() {
        ClusterState blind = STATE.toBuilder()
                .topics(Observed.of(STATE.topics().value().orElseThrow(), List.of(gap("topic payments"))))
                .build();

        assertThat(RestartSafety.check(STATE, Set.of(3)).isSafe()).isTrue();
        assertThat(RestartSafety.check(blind, Set.of(3)).isSafe()).isFalse();
    }

    @Test
    void aQuorumThatIsLostOrUnknownIsNotKept() {
        ClusterState unread =
                STATE.toBuilder().quorum(Observed.unavailable(gap("quorum"))).build();

        assertThat(QuorumImpact.of(healthy(2, 1), Set.of(2)).isKept()).isFalse();
        assertThat(QuorumImpact.of(unread, Set.of(3)).isKept()).isFalse();
        assertThat(QuorumImpact.of(unread, Set.of(3)).describe())
                .isEqualTo("quorum unknown (it could not be read, or it has no leader)");
    }

    @Test
    void leavesOutPartitionsWithoutAReplicaOnTheNodes() {
        ClusterState sick = healthy(3, 2, topic("sick", partition(0, List.of(1, 2), List.of())));

        assertThat(Foretold.offline(RestartSafety.check(sick, Set.of(3)))).isEmpty();
    }
}

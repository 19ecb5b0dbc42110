// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.StoredSubjects;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartSafetyWithZooKeeperTest {
    private static final Map<Integer, ConfigSet> CONFIGS = Map.of(
            1,
            new ConfigSet(
                    Map.of("zookeeper.connect", new ConfigValue("localhost:2181", ConfigValue.Source.STATIC_BROKER))));

    private static ClusterState.Builder withReplicasOn(Integer... brokers) {
        return healthy(4, 1, topic("orders", partition(0, List.of(brokers), List.of(1, 2, 3)))).toBuilder()
                .quorum(Observed.unavailable(new Gap("quorum", Gap.Category.UNSUPPORTED, "ZooKeeper")))
                .brokerConfigs(Observed.present(CONFIGS));
    }

    private static List<UnsafeReason> reasons(ClusterState.Builder state, Integer... alreadyDown) {
        return RestartSafety.check(state.build(), Set.of(2), Set.of(alreadyDown), AvailabilityPolicy.DEFAULT)
                .reasons();
    }

    @Test
    void aListedBrokerThatDoesNotRespondIsUnsafeUnlessItIsKnownToBeDown() {
        Gap silent = new Gap(StoredSubjects.parse("configs of broker 4"), Gap.Category.UNREACHABLE, "timed out");
        ClusterState.Builder state = withReplicasOn(1, 2, 3).brokerConfigs(Observed.of(CONFIGS, List.of(silent)));

        assertThat(reasons(state)).containsExactly(new UnsafeReason.NotObserved(silent));
        assertThat(reasons(state, 4)).isEmpty();
    }

    @Test
    void anUnlistedBrokerWithReplicasIsUnsafeUnlessItIsKnownToBeDown() {
        assertThat(reasons(withReplicasOn(1, 2, 3, 5))).containsExactly(new UnsafeReason.NodeDown(5));
        assertThat(reasons(withReplicasOn(1, 2, 3, 5), 5)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNREACHABLE, 1", "FAILED, 1", "DENIED, 0", "UNSUPPORTED, 0"})
    void onlyAControllerThatDoesNotAnswerIsUnsafe(Gap.Category kind, int expected) {
        Gap gap = new Gap("reassignments", kind, "not read");

        assertThat(reasons(withReplicasOn(1, 2, 3).reassignments(Observed.unavailable(gap))))
                .hasSize(expected);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.monitor.HealthSnapshot;
import org.junit.jupiter.api.Test;

class UnknownTotalsTest {
    private final Scrapes metrics = new Scrapes();

    @Test
    void hiddenTopicsMakeTotalsUnknownUnlessThePolicyExcludesThem() {
        ClusterState state = Faults.none().state().toBuilder()
                .topicVisibility(Clusters.hidden())
                .build();
        assertThat(total("offline", state, HealthPolicy.defaults())).isNaN();
        assertThat(total(
                        "offline",
                        state,
                        HealthPolicy.builder().visibleTopicsOnly().build()))
                .isZero();
    }

    @Test
    void withoutReplicaListsOnlyOfflinePartitionsAreCounted() {
        ClusterState state = Clusters.healthy(3, 2, Clusters.withoutReplicas("orders"));
        assertThat(total("offline", state, HealthPolicy.defaults())).isZero();
        assertThat(total("under_replicated", state, HealthPolicy.defaults())).isNaN();
        assertThat(total("under_min_isr", state, HealthPolicy.defaults())).isNaN();
    }

    private double total(String what, ClusterState state, HealthPolicy policy) {
        metrics.see(HealthSnapshot.builder(HealthCheck.with(policy).check(state), Faults.NOW)
                .state(state)
                .build());
        return metrics.value("kafka_" + what + "_partitions", "topic=\"__total__\"");
    }
}

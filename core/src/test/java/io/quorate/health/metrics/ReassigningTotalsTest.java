// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.monitor.HealthSnapshot;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReassigningTotalsTest {
    @ParameterizedTest
    @CsvSource({"reassigning,1", "under_replicated,0", "at_min_isr,0", "under_min_isr,0"})
    void replacingAReplicaRaisesNoAlert(String what, int expected) {
        ClusterState state = Clusters.reassigning(
                Clusters.healthy(
                        3, 2, Clusters.topic("orders", Clusters.partition(0, List.of(1, 3, 2), List.of(1, 2)))),
                "orders",
                0,
                List.of(1, 3));
        Scrapes metrics = new Scrapes();

        metrics.see(
                HealthSnapshot.builder(HealthCheck.with(HealthPolicy.defaults()).check(state), Faults.NOW)
                        .state(state)
                        .build());

        assertThat(metrics.value("kafka_" + what + "_partitions", "topic=\"__total__\""))
                .isEqualTo(expected);
    }
}

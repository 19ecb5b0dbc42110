// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.time.internal.ManualTime;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettledDefaultsTest {
    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);

    @ParameterizedTest
    @CsvSource({"0, 0, 2", "5, 16, 2", "100, 112, 2", "490, 496, 2", "9999, 496, 1"})
    void aNewDefaultIsAwaitedOnlyUntilItHasSpread(long spreadsAt, long waited, String inUse) {
        ClusterState state =
                Observation.withSettledDefaults(read(spreadsAt), old -> Optional.of(read(spreadsAt)), time);

        assertThat(time.now().toEpochMilli()).isEqualTo(waited);
        assertThat(state.brokerConfigs().value()).contains(Map.of(1, minIsr(inUse)));
    }

    @Test
    void aBrokerThatDoesNotAnswerIsNotAskedAgain() {
        ClusterState first = read(100);

        assertThat(Observation.withSettledDefaults(first, old -> Optional.empty(), time))
                .isSameAs(first);
        assertThat(time.now().toEpochMilli()).isEqualTo(16);
    }

    private ClusterState read(long spreadsAt) {
        return ClusterState.builder("cluster", time.now())
                .clusterDefaults(Observed.present(minIsr("2")))
                .brokerConfigs(Observed.present(Map.of(1, minIsr(time.now().toEpochMilli() < spreadsAt ? "1" : "2"))))
                .build();
    }

    private static ConfigSet minIsr(String value) {
        return new ConfigSet(
                Map.of("min.insync.replicas", new ConfigValue(value, ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.reassignment.plan.States;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinIsrReplayNoteTest {
    @ParameterizedTest
    @CsvSource({"27, 1, true", "27, 2, false", "29, 1, false"})
    void raisingTheDefaultBeforeKafka42WarnsOfARestart(int metadataVersion, String minIsr, boolean warns) {
        ClusterState state = States.cluster(1, 2, 3).toBuilder()
                .features(Observed.present(
                        new ClusterFeatures(Map.of("metadata.version", metadataVersion, ElrImpact.FEATURE, 1))))
                .build();
        for (int broker : List.of(1, 2, 3)) {
            state = States.withBrokerConfig(state, broker, "min.insync.replicas", minIsr);
        }

        DurabilityPlan plan =
                DurabilityPlanner.targeting(DurabilityPolicy.builder().build()).plan(state);

        assertThat(plan.describe().contains("KAFKA-19497")).isEqualTo(warns);
        assertThat(plan.unverified().stream().anyMatch(gap -> gap.message().contains("KAFKA-19497")))
                .isEqualTo(warns);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The request for the restart step of a topology change. {@code GrowthGuideIT} runs it. */
class TopologyRestartTest {
    private final ClusterTopology one =
            ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ").combined(1).build();

    @Test
    void eachRemainingNodeGetsTheDifferenceOfItsFiles() {
        ClusterTopology dynamic = one.toBuilder()
                .quorum(QuorumKind.DYNAMIC)
                .durability(one.durability())
                .brokers(2)
                .build();

        UpgradeRequest request =
                UpgradeRequest.restartFor(dynamic.changeFrom(one)).build();

        assertThat(request.chosenNodes()).containsExactly(1);
        assertThat(request.nodeChanges())
                .isEqualTo(Map.of(
                        1,
                        ConfigChange.of(
                                Map.of(
                                        "controller.quorum.auto.join.enable",
                                        "true",
                                        "controller.quorum.bootstrap.servers",
                                        "kafka-1:9093"),
                                Set.of("controller.quorum.voters"))));
    }

    @Test
    void aChangeWithoutThatStepDoesNotRestartEveryNode() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> UpgradeRequest.restartFor(one.changeFrom(one)))
                .withMessageContaining("Skip the restart");
    }
}

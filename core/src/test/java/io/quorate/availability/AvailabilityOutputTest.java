// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static io.quorate.architecture.Golden.assertGolden;
import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.problem.Finding;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AvailabilityOutputTest {
    private final ClusterState degraded = healthy(
            3,
            2,
            topic("orders", partition(0, List.of(1, 2, 3), List.of(1, 2)), partition(1, List.of(1, 2, 3), List.of(1))));
    private final ClusterState unreadable =
            degraded.toBuilder().topics(Observed.unavailable(gap("topics"))).build();

    @Test
    void verdictsReadAsRecorded() {
        assertGolden(
                "restart-safety",
                String.join(
                        "\n\n",
                        degraded.describe(),
                        RestartSafety.check(degraded, Set.of(1, 2)).describe(),
                        unreadable.describe(),
                        RestartSafety.check(unreadable, Set.of(9)).describe()));
    }

    @Test
    void everyReasonOfAnUnsafeVerdictHasLevelError() {
        Verdict verdict = RestartSafety.check(degraded, Set.of(1, 2));

        assertThat(verdict.isSafe()).isFalse();
        assertThat(verdict.reasons()).isNotEmpty().allSatisfy(reason -> {
            assertThat(reason.level()).isEqualTo(Finding.Level.ERROR);
            assertThat(verdict.describe()).contains(reason.message() + " " + reason.remedy());
        });
    }
}

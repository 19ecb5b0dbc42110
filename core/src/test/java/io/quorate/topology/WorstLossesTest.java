// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorstLossesTest {
    private static ClusterTopologyBuilder builder() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ");
    }

    /** Losing a rack must be as bad as losing its nodes and that broker by name. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerWithoutARackMayBeInTheLostOne(boolean isCombined) {
        ClusterTopologyBuilder builder = builder();
        if (isCombined) {
            builder.combined(11, 12).spreadOver("a", "b").combined(13);
        } else {
            builder.controllers(1, 2, 3)
                    .brokers(11, 12)
                    .spreadOver("a", "b", "c")
                    .brokers(13);
        }
        FailureTolerance tolerance = builder.build().failureTolerance();

        assertThat(tolerance.after(Losses.racks(1)))
                .isEqualTo(tolerance.losing(isCombined ? Set.of(11, 13) : Set.of(1, 11, 13)))
                .isEqualTo(new Outcome(Outcome.Writes.REFUSED, DataSafety.SAFE_IF_ISR_WAS_FULL, !isCombined));
        assertThat(tolerance.after(Losses.brokers(1)))
                .isEqualTo(new Outcome(Outcome.Writes.ACCEPTED, DataSafety.SAFE, true));
    }

    @Test
    void withoutAnyRackAllBrokersMayShareOne() {
        FailureTolerance tolerance = builder().combined(1, 2, 3).build().failureTolerance();

        assertThat(tolerance.after(Losses.racks(1))).isEqualTo(tolerance.losing(Set.of(1, 2, 3)));
    }

    @Test
    void noDataIsSafeWithoutTheDiskOfAnyController() {
        FailureTolerance one =
                builder().controllers(1).brokers(11, 12, 13).build().failureTolerance();
        FailureTolerance three =
                builder().controllers(1, 2, 3).brokers(11, 12, 13).build().failureTolerance();

        assertThat(one.after(Losses.controllers(1)).data()).isEqualTo(DataSafety.ON_LOST_NODES);
        assertThat(one.losing(Set.of(1)).data()).isEqualTo(DataSafety.ON_LOST_NODES);
        assertThat(one.losing(Set.of(11)).data()).isEqualTo(DataSafety.SAFE);
        assertThat(one.describe()).contains("only controller's disk loses every topic");
        assertThat(three.losing(Set.of(1, 2, 3)).data()).isEqualTo(DataSafety.ON_LOST_NODES);
        assertThat(three.losing(Set.of(1)).data()).isEqualTo(DataSafety.SAFE);
        assertThat(three.describe()).doesNotContain("only controller");
    }

    @Test
    void aLostBrokerMayBeTheOnlyController() {
        FailureTolerance tolerance = builder().combined(1).brokers(2, 3).build().failureTolerance();

        assertThat(tolerance.brokersForData()).isZero();
        assertThat(tolerance.describe()).contains("survives 0 lost brokers", "and 0 if every ISR was full");
    }
}

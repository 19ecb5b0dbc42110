// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the worked example in the comments of {@link VerifierBrokers}. */
class VerifierExamplesTest {
    private static final List<Integer> IN_RACKS_A_A_B = List.of(0, 1, 2);

    @Test
    void aSecondReplicaInOneRackIsExcessIfAnotherRackHasNone() {
        VerifierBrokers brokers = brokersInRacks("a", "a", "b", "b", "c", "c");

        assertThat(brokers.rackExcess(IN_RACKS_A_A_B)).isEqualTo(1);
    }

    @Test
    void oneOfTwoRacksMayHoldTwoOfThreeReplicas() {
        VerifierBrokers brokers = brokersInRacks("a", "a", "b", "b");

        assertThat(brokers.rackExcess(IN_RACKS_A_A_B)).isZero();
    }

    private static VerifierBrokers brokersInRacks(String... racks) {
        List<PlacementBroker> brokers = IntStream.range(0, racks.length)
                .mapToObj(id -> PlacementBroker.available(id, racks[id]))
                .toList();
        return new VerifierBrokers(
                new ReplicaMapBuilder(brokers).build(), ReassignmentRequest.of(ReassignmentGoal.rebalance()));
    }
}

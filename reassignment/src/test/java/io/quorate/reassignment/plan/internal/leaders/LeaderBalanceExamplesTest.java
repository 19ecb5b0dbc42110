// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.placement.ReplicaOrder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The worked examples in the Javadoc of {@link LeaderBalance}. */
class LeaderBalanceExamplesTest {
    @Test
    void aPathOfTwoHandoversReachesABrokerThatSharesNoPartitionWithTheBusiestOne() {
        Orders orders = Orders.of("0,1 / 0,1 / 1,2");

        assertThat(orders.spread(3)).isEqualTo(2);
        assertThat(orders).hasToString("1,0 / 0,1 / 2,1");
    }

    @Test
    void theBrokersWhereTheSurplusIsStuckBecomeAPoolWithItsOwnBands() {
        ReplicaOrder order =
                new ReplicaOrder(new int[] {0, 2, 4, 6, 8, 10, 12}, new int[] {0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 2});
        double[] weight = {1, 1, 1};
        int[] initialCounts = {6, 0, 0};
        LeaderBands bands = new LeaderBands(weight, initialCounts);
        HandoverMatrix handovers =
                new HandoverMatrix(order, IntStream.range(0, 6).toArray(), weight);
        LeaderFlow flow = new LeaderFlow(handovers, bands, initialCounts, LeaderFlow.PathRule.FEWEST_CHANGES);

        assertThat(flow.tryReachBands()).isFalse();
        int[] counts = IntStream.range(0, 3).map(flow::leaderCount).toArray();
        assertThat(counts).containsExactly(3, 2, 1);
        assertThat(IntStream.range(0, 3).filter(flow::isStuck).toArray()).containsExactly(0, 1);

        bands.splitPools(flow::isStuck, counts);

        assertThat(IntStream.range(0, 3).map(bands::low).toArray()).containsExactly(2, 2, 1);
        assertThat(IntStream.range(0, 3).map(bands::width).toArray()).containsExactly(1, 1, 0);
    }

    @Test
    void theBandsOfThePoolsAreReachedWithThreeChanges() {
        Orders orders = Orders.of("0,1 / 0,1 / 0,1 / 0,1 / 0,1 / 0,2");

        assertThat(orders.spread(3)).isEqualTo(3);
        assertThat(orders.led(3)).containsExactly(3, 2, 1);
    }
}

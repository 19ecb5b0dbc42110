// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/**
 * Where sums over brokers and racks say less than is true: six brokers in three racks, of which one loses a broker. Most
 * partitions need a replica in each rack, so the broker that is left there must take all of theirs, and what else it holds
 * has to leave the rack. An independent judge that knows sums only calls such plans worse than its bound; the exact optimum,
 * even among plans that are merely within the same range of loads, says that they are not.
 */
class BeyondSumsTest {
    private static final int BROKERS = 6;
    private static final int RACKS = 3;

    private static ReplicaMap striped(int partitions) {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(IntStream.range(0, BROKERS)
                        .mapToObj(node -> PlacementBroker.available(node, "r" + node % RACKS))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 0);
        for (int partition = 0; partition < partitions; partition++) {
            int factor = List.of(3, 2, 3, 1, 3).get(partition % 5);
            int start = partition * 7;
            builder.partition(
                    1,
                    IntStream.range(0, factor)
                            .map(replica -> (start + replica) % BROKERS)
                            .toArray());
        }
        return builder.build();
    }

    @Test
    void movesTheFewestOfAllPlansWithinTheSameRangeOfLoadsAlthoughSumsSayLess() {
        ReplicaMap map = striped(90);

        ReassignmentPlan plan = Clusters.plan(
                map,
                Clusters.byTotals(new ReassignmentGoal.Decommission(Set.of(0)))
                        .movement(MovementPolicy.FULL_BALANCE)
                        .build());

        assertThat(plan.bound().proof()).isEqualTo(MovementBound.Proof.FLOW_DUAL);
        assertThat(plan.bound().gap()).isZero();
        assertThat(plan.bound().moves()).isGreaterThan(map.loads().getFirst().replicas());
        assertThat(withinTheRangeOf(plan, map)).hasValue(plan.bound().moves());
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }

    @Test
    void aReplicationFactorOfEachKindTakesNoTimeThatDoublesWithEach() {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(IntStream.range(0, 30)
                        .mapToObj(node -> PlacementBroker.available(node, "r" + node))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 0);
        for (int factor = 1; factor <= 25; factor++) {
            for (int partition = 0; partition < 3; partition++) {
                builder.partition(1, IntStream.range(0, factor).toArray());
            }
        }
        ReplicaMap map = builder.build();

        ReassignmentPlan plan = Clusters.plan(
                map,
                Clusters.byTotals(new ReassignmentGoal.Rebalance())
                        .movement(MovementPolicy.FULL_BALANCE)
                        .build());

        // 975 replicas on 30 brokers: some hold 33, the others 32.
        assertThat(Clusters.loads(plan)).hasSize(30).containsOnly(32, 33);
        assertThat(plan.bound().gap()).isZero();
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }

    private static OptionalLong withinTheRangeOf(ReassignmentPlan plan, ReplicaMap map) {
        boolean[] goes = new boolean[BROKERS];
        goes[0] = true;
        int[] factor = new int[map.partitionCount()];
        Arrays.setAll(factor, map::replicationFactor);
        boolean[] none = new boolean[factor.length];
        int[] loads = plan.after().loads().stream()
                .filter(load -> load.broker() != 0)
                .mapToInt(BrokerLoad::replicas)
                .sorted()
                .toArray();
        long[] low = new long[BROKERS];
        long[] high = new long[BROKERS];
        Arrays.fill(low, loads[0]);
        Arrays.fill(high, loads[loads.length - 1]);
        return new Oracle(map, RandomCluster.racks(map, RackRule.BEST_EFFORT), goes, none, factor, none)
                .fewest(low, high);
    }

    @Test
    void aBrokerThatItsRackOverfillsDoesNotKeepOtherNewBrokersEmpty() {
        // Broker 4 is the only one of its rack that runs, so it takes a replica of every pair: far more than its share.
        ReplicaMapBuilder builder = new ReplicaMapBuilder(IntStream.range(0, 7)
                .mapToObj(node -> node > 4
                        ? PlacementBroker.offline(node, "b")
                        : PlacementBroker.available(node, node == 4 ? "b" : "a"))
                .toList());
        builder.topic("pairs", Uuid.ZERO_UUID, 0);
        IntStream.range(0, 20).forEach(partition -> builder.partition(1, partition % 2, 1 - partition % 2));
        builder.topic("singles", Uuid.ZERO_UUID, 0);
        IntStream.range(0, 20).forEach(partition -> builder.partition(1, partition % 2));
        ReplicaMap map = builder.build();

        ReassignmentPlan plan = Clusters.plan(
                map,
                Clusters.byTotals(new ReassignmentGoal.Rebalance())
                        .movement(MovementPolicy.NEW_BROKERS_ONLY)
                        .build());

        assertThat(Clusters.loads(plan)).hasSize(5).allMatch(replicas -> replicas >= 60 / 7);
        assertThat(PlanVerifier.verify(plan, map).findings()).isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.TopicPartition;

/** What the default planner promises beyond a valid plan, on clusters of any shape. */
class TopicSpreadProperties {
    @Property(tries = 300)
    void aRebalanceLeavesEachTopicAndTheTotalsWithinOneReplicaInEachRack(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 80);
        ReassignmentPlan plan = Clusters.plan(cluster.map, ReassignmentGoal.rebalance());
        Assume.that(plan.problems().isEmpty());

        List<int[]> counts = new ArrayList<>();
        for (int topic = 0; topic < cluster.map.topics().size(); topic++) {
            counts.add(TopicSpreadTest.count(plan.after(), topic, Integer.MAX_VALUE));
        }
        counts.add(plan.after().loads().stream().mapToInt(BrokerLoad::replicas).toArray());
        var racks = cluster.brokers.stream()
                .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE)
                .collect(Collectors.groupingBy(broker -> String.valueOf(broker.rack())));
        for (int[] count : counts) {
            racks.values().forEach(rack -> {
                var range = rack.stream().mapToInt(broker -> count[broker.id()]).summaryStatistics();
                assertThat(range.getMax() - range.getMin())
                        .as(() -> OptimalityProperties.describe(cluster.map))
                        .isLessThanOrEqualTo(1);
            });
        }
    }

    /** The oracle tries every placement of a tiny cluster. */
    @Property(tries = 200)
    void noPlacementThatIsAsEvenMovesLessThanTheBound(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 4, 6);
        Assume.that(cluster.brokers.stream().allMatch(broker -> broker.status() == PlacementBroker.Status.AVAILABLE));
        ReassignmentPlan plan = Clusters.plan(
                cluster.map,
                ReassignmentRequest.builder(ReassignmentGoal.rebalance())
                        .racks(RackRule.IGNORE)
                        .build());

        int fewest = fewestMoves(cluster.map, 0, new int[cluster.map.topics().size()][cluster.brokers.size()]);

        assertThat(plan.bound().movesLowerBound()).isLessThanOrEqualTo(fewest);
        assertThat(plan.bound().moves()).isBetween((long) fewest, fewest + 1L);
    }

    @Property(tries = 300)
    void ratesNeverMakeAPlanInvalid(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 30, 60);
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        for (int partition = 0; partition < cluster.map.partitionCount(); partition++) {
            double in = cluster.random.nextInt(2) * Math.exp(cluster.random.nextDouble() * 20);
            rates.put(cluster.map.name(partition), new TrafficRates.Rate(in, in * cluster.random.nextInt(3)));
        }
        ReassignmentRequest.Builder request =
                PlannerProperties.anything(cluster).traffic(TrafficRates.of(rates));
        if (cluster.random.nextBoolean()) {
            request.strategy(PlacementStrategy.TRAFFIC_ONLY);
        }

        assertThat(PlanVerifier.verify(Clusters.plan(cluster.map, request.build()), cluster.map)
                        .findings())
                .as(() -> request.build() + " " + OptimalityProperties.describe(cluster.map))
                .isEmpty();
    }

    private static int fewestMoves(ReplicaMap map, int partition, int[][] held) {
        int brokers = map.brokers().size();
        if (partition == map.partitionCount()) {
            int[] totals = new int[brokers];
            Arrays.setAll(
                    totals,
                    broker ->
                            Arrays.stream(held).mapToInt(topic -> topic[broker]).sum());
            return isEven(totals) && Arrays.stream(held).allMatch(TopicSpreadProperties::isEven) ? 0 : 1_000;
        }
        int fewest = 1_000;
        int had =
                map.replicas(partition).stream().mapToInt(broker -> 1 << broker).sum();
        for (int set = 0; set < 1 << brokers; set++) {
            if (Integer.bitCount(set) == map.replicationFactor(partition)) {
                add(held[map.topicOf(partition)], set, 1);
                fewest = Math.min(fewest, Integer.bitCount(set & ~had) + fewestMoves(map, partition + 1, held));
                add(held[map.topicOf(partition)], set, -1);
            }
        }
        return fewest;
    }

    private static void add(int[] counts, int set, int change) {
        Arrays.setAll(counts, broker -> counts[broker] + change * (set >> broker & 1));
    }

    private static boolean isEven(int[] counts) {
        var range = Arrays.stream(counts).summaryStatistics();
        return range.getMax() - range.getMin() <= 1;
    }
}

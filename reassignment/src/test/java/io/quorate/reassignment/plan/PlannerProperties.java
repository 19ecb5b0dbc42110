// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.Uuid;

/** What holds of every plan, on clusters of any shape. */
class PlannerProperties {
    private static final int TRIES = 300;

    @Property(tries = TRIES)
    void isNeverInvalidWhateverIsAskedFor(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 30, 60);
        ReassignmentRequest request = anything(cluster).build();

        ReassignmentPlan plan = Clusters.plan(cluster.map, request);

        assertThat(PlanVerifier.verify(plan, cluster.map).findings())
                .as("%s %s", request, OptimalityProperties.describe(cluster.map))
                .isEmpty();
        assertThat(plan.bound().gap()).isNotNegative();
        assertThat(plan.bound().bytes()).isGreaterThanOrEqualTo(plan.bound().bytesLowerBound());
    }

    @Property(tries = TRIES)
    void hasNothingToDoASecondTime(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        ReassignmentRequest request = anything(cluster).build();
        ReassignmentPlan first = Clusters.plan(cluster.map, request);

        ReassignmentPlan second = Clusters.plan(first.after(), request);

        // A cap can keep a partition crowded in a rack whatever is tried; bytes are placed as well as can be, not
        // exactly.
        if (first.problems().isEmpty()
                && request.weight() == BalanceWeight.COUNT
                // Leaders stay while the factor changes, and not the second time, when it does not.
                && !(request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor)
                // Whoever gave more than was needed can take the second time.
                && !GoalRules.relieves(request.goal())
                // A broker that lost all it had to a rack that needed it is a new one the second time.
                && !(request.movement() == MovementPolicy.NEW_BROKERS_ONLY && emptied(cluster.map, first, request))
                && request.limits().replicasPerTopicAndBroker().isEmpty()) {
            assertThat(second.moves())
                    .as("%s %s", request, OptimalityProperties.describe(cluster.map))
                    .isEmpty();
        }
    }

    @Property(tries = TRIES)
    void isTheSameEachTime(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        ReassignmentRequest request = anything(cluster).build();

        assertThat(Clusters.replicas(Clusters.plan(new RandomCluster(seed, 20, 60).map, request)))
                .isEqualTo(Clusters.replicas(Clusters.plan(cluster.map, request)));
    }

    @Property(tries = TRIES)
    void costsTheSameWhateverTheBrokersAreCalledAndTopicsAreOrdered(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 12, 30);
        Random random = new Random(seed);
        List<Integer> names = new ArrayList<>(
                IntStream.range(0, cluster.map.brokers().size()).boxed().toList());
        Collections.shuffle(names, random);

        ReassignmentPlan plan = Clusters.plan(
                cluster.map, Clusters.byTotals(new ReassignmentGoal.Rebalance()).build());
        ReassignmentPlan renamed = Clusters.plan(
                renamed(cluster.map, names, random),
                Clusters.byTotals(new ReassignmentGoal.Rebalance()).build());

        assertThat(renamed.bound().moves()).isEqualTo(plan.bound().moves());
        assertThat(renamed.bound().movesLowerBound()).isEqualTo(plan.bound().movesLowerBound());
    }

    @Property(tries = TRIES)
    void ofNewBrokersOnlyNoOtherGains(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        Set<Integer> arriving = new TreeSet<>();
        cluster.map.brokers().stream()
                .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE)
                .filter(broker -> cluster.random.nextInt(3) == 0)
                .forEach(broker -> arriving.add(broker.id()));
        if (arriving.isEmpty()) {
            return;
        }

        ReassignmentPlan plan = Clusters.plan(
                cluster.map,
                ReassignmentRequest.builder(new ReassignmentGoal.AddBrokers(arriving))
                        .weight(cluster.random.nextBoolean() ? BalanceWeight.COUNT : BalanceWeight.BYTES)
                        .build());

        plan.moves().forEach(move -> assertThat(arriving).containsAll(move.adding()));
    }

    @Property(tries = TRIES)
    void ofForcedMovesOnlyReplicasOnLeavingBrokersMove(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        int leaving = cluster.random.nextInt(cluster.map.brokers().size());
        Set<Integer> gone = new HashSet<>(Set.of(leaving));
        cluster.map.brokers().stream()
                .filter(broker -> broker.status() == PlacementBroker.Status.OFFLINE)
                .forEach(broker -> gone.add(broker.id()));

        ReassignmentPlan plan = Clusters.plan(
                cluster.map,
                ReassignmentRequest.builder(new ReassignmentGoal.Decommission(Set.of(leaving)))
                        .racks(cluster.random.nextBoolean() ? RackRule.IGNORE : RackRule.BEST_EFFORT)
                        .build());

        plan.moves().forEach(move -> assertThat(gone).containsAll(move.removing()));
    }

    @Property(tries = TRIES)
    void endsNoLessEvenThanItBegan(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        if (cluster.brokers.stream().anyMatch(broker -> broker.status() == PlacementBroker.Status.OFFLINE)) {
            return;
        }
        ReassignmentPlan plan = Clusters.plan(
                cluster.map,
                ReassignmentRequest.builder(new ReassignmentGoal.Rebalance())
                        .racks(RackRule.IGNORE)
                        .build());

        List<Integer> before = counts(plan.before());
        List<Integer> after = counts(plan.after());
        assertThat(Collections.max(after)).isLessThanOrEqualTo(Collections.max(before));
        assertThat(Collections.min(after)).isGreaterThanOrEqualTo(Collections.min(before));
        assertThat(Collections.max(after) - Collections.min(after)).isLessThanOrEqualTo(1);
    }

    @Property(tries = TRIES)
    void aHigherFactorKeepsAllAndALowerAddsNone(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 20, 60);
        int factor = 1 + cluster.random.nextInt(4);

        ReassignmentPlan plan =
                Clusters.plan(cluster.map, new ReassignmentGoal.ChangeReplicationFactor(factor, Map.of()));

        plan.moves().forEach(move -> {
            assertThat(move.from().size() < factor ? move.removing() : move.adding())
                    .isEmpty();
            assertThat(move.to()).hasSize(factor);
            if (cluster.brokers.get(move.from().getFirst()).status() == PlacementBroker.Status.AVAILABLE) {
                assertThat(move.to().getFirst()).isEqualTo(move.from().getFirst());
            }
        });
    }

    @Property(tries = TRIES)
    void brokersThatCameCanGoAgain(@ForAll long seed) {
        RandomCluster cluster = new RandomCluster(seed, 12, 40);
        int count = cluster.map.brokers().size();
        List<PlacementBroker> more = new ArrayList<>(cluster.brokers);
        IntStream.range(count, count + 1 + cluster.random.nextInt(4))
                .forEach(node -> more.add(PlacementBroker.available(
                        node, cluster.brokers.get(node % count).rack())));
        Set<Integer> added = IntStream.range(count, more.size()).boxed().collect(Collectors.toSet());
        ReplicaMap grown = renamed(cluster.map, more);

        ReassignmentPlan out =
                Clusters.plan(grown, new ReassignmentGoal.AddBrokers(added), MovementPolicy.FULL_BALANCE);
        ReassignmentPlan back =
                Clusters.plan(out.after(), new ReassignmentGoal.Decommission(added), MovementPolicy.FULL_BALANCE);

        long available = more.stream()
                .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE)
                .count();
        // With brokers offline, even the new ones may not be enough for all replicas of a topic.
        assertThat(out.problems())
                .allSatisfy(problem -> assertThat(problem)
                        .isInstanceOfSatisfying(
                                PlanProblem.TooFewBrokers.class,
                                few -> assertThat((long) few.replicationFactor())
                                        .isGreaterThan(available)));
        if (back.problems().isEmpty()) {
            back.after().loads().stream()
                    .filter(load -> added.contains(load.broker()))
                    .forEach(load -> assertThat(load.replicas()).isZero());
        }
    }

    /** Of 6,000 such clusters half needed no byte more than the bound, 99 % at most 0.4 % more, and the worst 1.6 %. */
    @Property(tries = 3)
    void bytesEndWithinTheBandOrOnePartitionOfIt(@ForAll long seed) {
        Random random = new Random(seed);
        int clusters = 10;
        double above = 0;
        for (int i = 0; i < clusters; i++) {
            above += bytesAboveTheBound(random);
        }
        assertThat(above / clusters).isLessThan(0.005);
    }

    @SuppressWarnings("DistinctVarargsChecker") // two draws, so that low numbers are likelier
    private static double bytesAboveTheBound(Random random) {
        int brokers = 50 + random.nextInt(30);
        ReplicaMapBuilder builder = new ReplicaMapBuilder(IntStream.range(0, brokers)
                .mapToObj(node -> PlacementBroker.available(node, "r" + node % 5))
                .toList());
        builder.topic("t", Uuid.ZERO_UUID, 0);
        long largest = 0;
        for (int i = 0; i < 5000; i++) {
            long size = (long) Math.exp(random.nextGaussian() * 1.2 + 14);
            largest = Math.max(largest, size);
            int first = Math.min(random.nextInt(brokers), random.nextInt(brokers));
            builder.partition(size, first, (first + 1) % brokers, (first + 2) % brokers);
        }

        ReassignmentPlan plan = Clusters.plan(
                builder.build(),
                Clusters.byTotals(new ReassignmentGoal.Rebalance())
                        .weight(BalanceWeight.BYTES)
                        .build());

        double mean = plan.after().loads().stream()
                .mapToLong(BrokerLoad::bytes)
                .average()
                .orElse(0);
        for (BrokerLoad load : plan.after().loads()) {
            assertThat((double) load.bytes()).isBetween(mean * 0.95 - largest, mean * 1.05 + largest);
        }
        double above = (double) plan.bound().bytes() / plan.bound().bytesLowerBound() - 1;
        assertThat(above).isLessThan(0.05);
        return above;
    }

    private static boolean emptied(ReplicaMap before, ReassignmentPlan plan, ReassignmentRequest request) {
        boolean[] keeps = new PlacementTask(before, request, before::with).keeps;
        return IntStream.range(0, keeps.length)
                .anyMatch(broker -> keeps[broker]
                        && before.loads().get(broker).replicas() > 0
                        && plan.after().loads().get(broker).replicas() == 0);
    }

    static ReassignmentRequest.Builder anything(RandomCluster cluster) {
        Random random = cluster.random;
        int brokers = cluster.map.brokers().size();
        int one = random.nextInt(brokers);
        int other = (one + 1 + random.nextInt(Math.max(1, brokers - 1))) % brokers;
        List<ReassignmentGoal> goals = List.of(
                new ReassignmentGoal.Rebalance(),
                new ReassignmentGoal.RepairRacks(),
                new ReassignmentGoal.Decommission(Set.of(one)),
                new ReassignmentGoal.ReplaceBroker(one, other),
                new ReassignmentGoal.AddBrokers(Set.of(one)),
                new ReassignmentGoal.ChangeReplicationFactor(1 + random.nextInt(4), Map.of()),
                new ReassignmentGoal.BalanceLeaders(),
                ReassignmentGoal.moveTopics(
                        Set.of("t000"), one, other, random.nextInt(brokers), random.nextInt(brokers)),
                new ReassignmentGoal.RelieveBrokers(1 + random.nextDouble()),
                new ReassignmentGoal.EvacuateLeadership(Set.of(one)));
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(goals.get(random.nextInt(goals.size())));
        if (random.nextInt(3) == 0) {
            request.movement(List.of(MovementPolicy.values()).get(random.nextInt(3)));
        }
        request.racks(List.of(RackRule.values()).get(random.nextInt(3)));
        request.weight(random.nextInt(3) == 0 ? BalanceWeight.BYTES : BalanceWeight.COUNT);
        request.strategy(
                List.of(PlacementStrategy.SPREAD_TOPICS, PlacementStrategy.SPREAD_TOPICS, PlacementStrategy.TOTALS_ONLY)
                        .get(random.nextInt(3)));
        int salt = random.nextInt(4);
        if (random.nextInt(4) == 0) {
            request.topics(topic -> topic.hashCode() % 4 != salt);
            request.pin((topic, partition) -> partition % 5 == salt);
        }
        if (random.nextInt(6) == 0) {
            request.exclude(Set.of(other));
        }
        if (random.nextInt(8) == 0) {
            request.maxReplicasPerTopicAndBroker(1 + random.nextInt(4));
        }
        if (random.nextInt(8) == 0) {
            request.maxReplicasPerBroker(5 + random.nextInt(40));
        }
        return request;
    }

    private static List<Integer> counts(ReplicaMap map) {
        return map.loads().stream().map(BrokerLoad::replicas).toList();
    }

    /** The same cluster with other brokers. */
    private static ReplicaMap renamed(ReplicaMap map, List<PlacementBroker> brokers) {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(brokers);
        for (ReplicaMap.Topic topic : map.topics()) {
            builder.topic(topic.name(), topic.id(), topic.minInSyncReplicas());
            for (int i = 0; i < topic.partitionCount(); i++) {
                int partition = topic.firstPartition() + i;
                builder.partition(map.size(partition), ints(map.replicas(partition)));
            }
        }
        return builder.build();
    }

    /** The same cluster with other node ids, and its partitions in another order. */
    private static ReplicaMap renamed(ReplicaMap map, List<Integer> names, Random random) {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(map.brokers().stream()
                .map(broker -> new PlacementBroker(
                        names.get(broker.id()), broker.rack(), broker.status(), broker.capacity(), broker.logDirs()))
                .toList());
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, map.partitionCount()).boxed().toList());
        Collections.shuffle(order, random);
        builder.topic("t", Uuid.ZERO_UUID, 0);
        order.forEach(partition -> builder.partition(
                map.size(partition),
                ints(map.replicas(partition).stream().map(names::get).toList())));
        return builder.build();
    }

    private static int[] ints(List<Integer> list) {
        return list.stream().mapToInt(Integer::intValue).toArray();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;

/**
 * A cluster of 6 to 24 brokers whose topics Kafka's controller has placed. Up to four busy topics carry a third of the traffic, which the
 * planner is not told. Their retention is short, so their partitions are no larger than others. Sizes and rates are invented.
 */
final class GrownCluster {
    /** Which topics were created before the last third or half of the brokers joined. */
    enum OldTopics {
        NONE,
        BUSY,
        ALL
    }

    final ReplicaMap map;
    private final int old;
    private final List<Double> rates = new ArrayList<>();

    GrownCluster(OldTopics oldTopics, int racks, long seed) {
        Random random = new Random(new Random(seed).nextLong());
        int step = 3 + 3 * random.nextInt(4);
        this.old = step <= 6 && random.nextBoolean() ? 2 * step : step;
        List<PlacementBroker> brokers = IntStream.range(0, old + step)
                .mapToObj(id -> PlacementBroker.available(id, racks == 0 ? null : "r" + id % racks))
                .toList();
        ReplicaMapBuilder builder = new ReplicaMapBuilder(brokers);
        int busy = 1 + random.nextInt(4);
        int quiet = 12 * brokers.size();
        for (int topic = 0; topic < busy + quiet; topic++) {
            boolean isBusy = topic < busy;
            int count = isBusy ? old * (1 + random.nextInt(4)) : new int[] {1, 3, 6, 12, 24}[random.nextInt(5)];
            double scale = isBusy ? Math.pow(0.02, random.nextDouble()) : Math.exp(0.5 * random.nextGaussian());
            boolean isOld = oldTopics == OldTopics.ALL || (isBusy && oldTopics == OldTopics.BUSY);
            var placed = new StripedReplicaPlacer(random)
                    .place(
                            new PlacementSpec(0, count, (short) 3),
                            new Brokers(isOld ? brokers.subList(0, old) : brokers));
            builder.topic("t" + (1000 + topic), Uuid.ZERO_UUID, 2);
            for (var partition : placed.assignments()) {
                builder.partition(
                        (long) (5e9 * scale),
                        partition.replicas().stream().mapToInt(id -> id).toArray());
                rates.add(isBusy ? 5.0 * quiet / busy / count : scale);
            }
        }
        this.map = builder.build();
    }

    private record Brokers(List<PlacementBroker> brokers) implements ClusterDescriber {
        @Override
        public Iterator<UsableBroker> usableBrokers() {
            return brokers.stream()
                    .map(broker -> new UsableBroker(broker.id(), Optional.ofNullable(broker.rack()), false))
                    .iterator();
        }

        @Override
        public Uuid defaultDir(int broker) {
            return Uuid.ZERO_UUID;
        }
    }

    ReassignmentGoal addBrokers() {
        return ReassignmentGoal.addBrokers(
                IntStream.range(old, map.brokers().size()).toArray());
    }

    static ReassignmentPlan plan(ReplicaMap map, ReassignmentGoal goal) {
        return ReassignmentPlanner.plan("", map, ReassignmentRequest.of(goal));
    }

    /** The bytes that the hottest broker receives, replication included, over the mean of its rack. */
    double hottest(ReplicaMap layout) {
        double[] in = new double[layout.brokers().size()];
        for (int partition = 0; partition < rates.size(); partition++) {
            for (int broker : layout.replicas(partition)) {
                in[broker] += rates.get(partition);
            }
        }
        return layout.brokers().stream()
                .collect(Collectors.groupingBy(
                        broker -> String.valueOf(broker.rack()),
                        Collectors.summarizingDouble(broker -> in[broker.id()])))
                .values()
                .stream()
                .filter(rack -> rack.getSum() > 0)
                .mapToDouble(rack -> rack.getMax() / rack.getAverage())
                .max()
                .orElseThrow();
    }

    /** Whether every broker stores within 5 % of the mean. */
    boolean isEven() {
        var bytes = map.loads().stream().mapToLong(BrokerLoad::bytes).summaryStatistics();
        return bytes.getMax() <= 1.05 * bytes.getAverage() && bytes.getMin() >= 0.95 * bytes.getAverage();
    }

    static double percentCopied(ReassignmentPlan plan) {
        return 100.0
                * plan.bound().bytes()
                / plan.before().loads().stream().mapToLong(BrokerLoad::bytes).sum();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;

/** A cluster whose topics Kafka's controller has placed. Sizes and rates are invented. The last {@link #added} brokers are empty. */
final class StripedCluster {
    enum Shape {
        /** All partitions have the same size and rate. */
        UNIFORM,
        NO_RACKS,
        EQUAL_RACKS,
        UNEQUAL_RACKS,
        MANY_DISKS,
        UNEQUAL_DISKS,
        MIXED_FACTORS,
        GIANT_TOPIC,
        SMALL_TOPICS,
        SMALL_BUSY_TOPICS,
        /** On every other group of three brokers, the first disk is a third of the others. */
        UNEQUAL_DISKS_IN_A_BROKER,
        /** The first disk of each broker is a third of the others, and has fewer replicas, as after {@code EvenLogDirs}. */
        EVENED_DISKS
    }

    record Partition(String topic, int number, long bytes, double rate) {}

    final Shape shape;
    final int brokers;
    final int added;
    final int disks;
    final List<Partition> partitions = new ArrayList<>();
    final List<List<Integer>> replicas = new ArrayList<>();
    private final Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
    private final boolean hasRacks;
    private final double smallDisk;
    /** The log dir of each replica, by broker and partition, as Kafka created them. */
    private final List<Map<Integer, Integer>> created = new ArrayList<>();

    StripedCluster(Shape shape, int old, int added, int size, long seed) {
        Random random = new Random(seed);
        this.shape = shape;
        this.brokers = old + added;
        this.added = added;
        boolean several =
                shape == Shape.MANY_DISKS || shape == Shape.UNEQUAL_DISKS_IN_A_BROKER || shape == Shape.EVENED_DISKS;
        this.disks = several ? 2 + random.nextInt(11) : 1;
        this.hasRacks = shape == Shape.EQUAL_RACKS
                || shape == Shape.UNEQUAL_RACKS
                || (shape != Shape.NO_RACKS && random.nextBoolean());
        while (partitions.size() < size) {
            addTopic(random, size);
        }
        int[][] counts = new int[brokers][disks];
        IntStream.range(0, brokers).forEach(broker -> created.add(new HashMap<>()));
        for (int i = 0; i < replicas.size(); i++) {
            for (int broker : replicas.get(i)) {
                int dir = fewest(counts[broker]);
                counts[broker][dir] += shape == Shape.EVENED_DISKS && dir == 0 ? 3 : 1;
                created.get(broker).put(i, dir);
            }
        }
        this.smallDisk = 2 * fullest(used(created), 1);
    }

    private void addTopic(Random random, int size) {
        String name = "t" + (1_000_000 + partitions.size());
        int count = shape == Shape.SMALL_TOPICS ? 1 + random.nextInt(3) : 3 << random.nextInt(4);
        count = shape == Shape.GIANT_TOPIC && partitions.isEmpty() ? size / 2 : count;
        short factor = (short) (shape == Shape.MIXED_FACTORS ? 1 + random.nextInt(3) : 3);
        double scale = shape == Shape.UNIFORM ? 1 : Math.exp(random.nextGaussian());
        boolean busy = shape == Shape.SMALL_BUSY_TOPICS && random.nextInt(5) == 0;
        var placed = new StripedReplicaPlacer(random).place(new PlacementSpec(0, count, factor), new OldBrokers());
        for (int number = 0; number < count; number++) {
            double rate = busy ? 2e6 : 1e5 * scale;
            partitions.add(new Partition(name, number, (long) (busy ? 2e8 : 1e10 * scale), rate));
            replicas.add(placed.assignments().get(number).replicas());
            rates.put(new TopicPartition(name, number), new TrafficRates.Rate(rate, 2 * rate));
        }
    }

    private final class OldBrokers implements ClusterDescriber {
        @Override
        public Iterator<UsableBroker> usableBrokers() {
            return IntStream.range(0, brokers - added)
                    .mapToObj(id -> new UsableBroker(id, rack(id), false))
                    .iterator();
        }

        @Override
        public Uuid defaultDir(int broker) {
            return Uuid.ZERO_UUID;
        }
    }

    Optional<String> rack(int broker) {
        return hasRacks ? Optional.of("r" + broker % (shape == Shape.UNEQUAL_RACKS ? 4 : 3) % 3) : Optional.empty();
    }

    /** The size of a disk, in those of the smallest. The fullest disk is half full. */
    private int size(int broker, int dir) {
        boolean odd = broker / 3 % 2 == 1;
        return switch (shape) {
            case UNEQUAL_DISKS -> odd ? 3 : 1;
            case UNEQUAL_DISKS_IN_A_BROKER -> odd && dir == 0 ? 1 : 3;
            case EVENED_DISKS -> dir == 0 ? 1 : 3;
            default -> 1;
        };
    }

    /** What a broker holds when its first disk, which is the smallest, is full and the others have as much. */
    double capacity(int broker) {
        return disks * size(broker, 0) * smallDisk;
    }

    /** The usage of the fullest disk. */
    double fullestDisk(List<List<Integer>> layout, List<LogDirMove> chosen) {
        return fullest(used(logDirs(layout, chosen)), smallDisk);
    }

    private double fullest(double[][] used, double unit) {
        return IntStream.range(0, brokers * disks)
                .mapToDouble(i -> used[i / disks][i % disks] / (unit * size(i / disks, i % disks)))
                .max()
                .orElseThrow();
    }

    private double[][] used(List<Map<Integer, Integer>> logDirs) {
        double[][] used = new double[brokers][disks];
        for (int broker = 0; broker < brokers; broker++) {
            double[] own = used[broker];
            logDirs.get(broker)
                    .forEach((i, dir) -> own[dir] += partitions.get(i).bytes());
        }
        return used;
    }

    /** Moves the partitions in a random order. As in {@code LogManager.nextLogDirs}, the log dir with the fewest gets a new replica. */
    private List<Map<Integer, Integer>> logDirs(List<List<Integer>> layout, List<LogDirMove> chosen) {
        Map<List<Object>, Integer> told = new HashMap<>();
        chosen.forEach(move -> told.put(
                List.of(move.topic(), move.partition(), move.broker()),
                Integer.valueOf(move.logDir().substring("/data".length()))));
        List<Map<Integer, Integer>> dirs = new ArrayList<>();
        int[][] counts = new int[brokers][disks];
        for (int broker = 0; broker < brokers; broker++) {
            int[] own = counts[broker];
            dirs.add(new HashMap<>(created.get(broker)));
            created.get(broker).values().forEach(dir -> own[dir]++);
        }
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, layout.size()).boxed().toList());
        Collections.shuffle(order, new Random(0));
        for (int i : order) {
            for (int broker : layout.get(i)) {
                if (!replicas.get(i).contains(broker)) {
                    Partition partition = partitions.get(i);
                    int dir = told.getOrDefault(
                            List.of(partition.topic(), partition.number(), broker), fewest(counts[broker]));
                    counts[broker][dir]++;
                    dirs.get(broker).put(i, dir);
                }
            }
            for (int broker : replicas.get(i)) {
                if (!layout.get(i).contains(broker)) {
                    counts[broker][Objects.requireNonNull(dirs.get(broker).remove(i))]--;
                }
            }
        }
        return dirs;
    }

    private static int fewest(int[] counts) {
        return IntStream.range(0, counts.length).reduce(0, (best, dir) -> counts[dir] < counts[best] ? dir : best);
    }

    double[] bytes(List<List<Integer>> layout) {
        double[] bytes = new double[brokers];
        for (int i = 0; i < layout.size(); i++) {
            for (int broker : layout.get(i)) {
                bytes[broker] += partitions.get(i).bytes();
            }
        }
        return bytes;
    }

    ReassignmentGoal addBrokers() {
        return ReassignmentGoal.addBrokers(
                IntStream.range(brokers - added, brokers).toArray());
    }

    ReassignmentRequest request(ReassignmentGoal goal, boolean withRates) {
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(goal);
        return (withRates ? request.traffic(TrafficRates.of(rates)) : request).build();
    }

    ReassignmentPlan plan(List<List<Integer>> layout, ReassignmentGoal goal, boolean withRates) {
        return ReassignmentPlanner.plan("", map(layout), request(goal, withRates));
    }

    ReplicaMap map(List<List<Integer>> layout) {
        List<Map<Integer, Integer>> dirs = logDirs(layout, List.of());
        double[][] used = used(dirs);
        ReplicaMapBuilder map = new ReplicaMapBuilder(
                IntStream.range(0, brokers).mapToObj(id -> broker(id, used[id])).toList());
        for (int i = 0; i < layout.size(); i++) {
            Partition partition = partitions.get(i);
            if (partition.number() == 0) {
                map.topic(partition.topic(), Uuid.ZERO_UUID, 1);
            }
            map.partition(
                    partition.bytes(), layout.get(i).stream().mapToInt(id -> id).toArray());
            for (int position = 0; position < layout.get(i).size(); position++) {
                map.logDir(
                        position,
                        Objects.requireNonNull(
                                dirs.get(layout.get(i).get(position)).get(i)));
            }
        }
        return map.build();
    }

    private PlacementBroker broker(int id, double[] used) {
        List<LogDirRoom> dirs = new ArrayList<>();
        for (int dir = 0; dir < disks; dir++) {
            long total = (long) (size(id, dir) * smallDisk);
            long free = Math.max(0, total - (long) used[dir]);
            dirs.add(new LogDirRoom("/data" + dir, OptionalLong.of(free), false, OptionalLong.of(total)));
        }
        return new PlacementBroker(id, rack(id).orElse(null), PlacementBroker.Status.AVAILABLE, 1, dirs);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A generated cluster with traffic. The model is invented: 40 % of the topics are idle, the rates of the others are log-normal, busier
 * topics have more partitions, a fifth have hot keys, and up to ten groups read each. Retention is between an hour and a month, and a
 * tenth are compacted. Replicas are striped over the racks from a random broker, as Kafka creates them.
 */
final class BusyCluster {
    /** Brokers {@code 0} to {@code old - 1} exist, and the rest up to {@code all - 1} are added. */
    enum Shape {
        THREE_TO_FOUR(3, 4, 400, 24),
        SIX_TO_NINE(6, 9, 1_200, 48),
        TWELVE_TO_FIFTEEN(12, 15, 3_000, 96),
        /** Brokers from 6 on have twice the capacity. */
        UNEQUAL(9, 12, 2_000, 72),
        SIXTY_TO_SEVENTY_TWO(60, 72, 20_000, 360);

        final int old;
        final int all;
        private final int partitions;
        private final int widestTopic;

        Shape(int old, int all, int partitions, int widestTopic) {
            this.old = old;
            this.all = all;
            this.partitions = partitions;
            this.widestTopic = widestTopic;
        }

        int racks() {
            return this == THREE_TO_FOUR ? 1 : 3;
        }
    }

    private static final int[] WIDTHS = {1, 3, 6, 10, 12, 24, 32, 48, 72, 96, 180, 360};
    private static final int[] RETENTION_HOURS = {1, 6, 24, 24, 72, 168, 168, 168, 720};
    private static final int[] GROUPS = {0, 1, 1, 1, 1, 2, 2, 3, 5, 10};

    final Shape shape;
    final ReplicaMap map;
    final Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
    private final SplittableRandom random;
    private final ReplicaMapBuilder builder;

    /** {@code young} is the part of the topics that was created when the added brokers were there. */
    BusyCluster(Shape shape, long seed, double young) {
        this.shape = shape;
        this.random = new SplittableRandom(seed * 1_000 + shape.all);
        this.builder = new ReplicaMapBuilder(IntStream.range(0, shape.all)
                .mapToObj(id -> new PlacementBroker(
                        id,
                        "rack" + id % shape.racks(),
                        PlacementBroker.Status.AVAILABLE,
                        shape == Shape.UNEQUAL && id >= 6 ? 2 : 1,
                        List.of()))
                .toList());
        for (int topic = 0; rates.size() < shape.partitions; topic++) {
            addTopic(
                    String.format(Locale.ROOT, "topic-%05d", topic),
                    random.nextDouble() < young ? shape.all : shape.old);
        }
        this.map = builder.build();
    }

    private void addTopic(String name, int brokers) {
        boolean idle = random.nextDouble() < 0.4;
        double popularity = random.nextGaussian();
        double rate = idle ? 0 : Math.min(2e6, 2e4 * StrictMath.exp(2 * popularity));
        double keySkew = random.nextDouble() < 0.2 ? 1 : 0.1;
        int partitions = width((idle ? 0.3 : 0.42 + 0.2 * popularity) + 0.18 * random.nextGaussian());
        int replicationFactor = random.nextDouble() < 0.1 ? 2 : 3;
        double seconds = 3600.0 * RETENTION_HOURS[random.nextInt(RETENTION_HOURS.length)];
        int groups = GROUPS[random.nextInt(GROUPS.length)];
        boolean fixedSize = idle || random.nextDouble() < 0.1;
        double stored = (idle ? 2e7 * random.nextInt(2) : 5e8) * logNormal(1.5);
        builder.topic(name, Uuid.ZERO_UUID, 1);
        int start = random.nextInt(brokers);
        List<Integer> stripe = List.of();
        for (int partition = 0; partition < partitions; partition++) {
            stripe = partition % brokers == 0 ? stripe(brokers) : stripe;
            int[] replicas = new int[replicationFactor];
            for (int i = 0; i < replicationFactor; i++) {
                replicas[i] = stripe.get((start + partition + i) % brokers);
            }
            double in = Math.min(4e6, rate * logNormal(keySkew));
            builder.partition((long) Math.min(2e11, fixedSize ? stored * logNormal(0.2) : in * seconds), replicas);
            rates.put(new TopicPartition(name, partition), new TrafficRates.Rate(in, in * groups));
        }
    }

    private int width(double quantile) {
        int choices = (int) Arrays.stream(WIDTHS)
                .filter(width -> width <= shape.widestTopic)
                .count();
        return WIDTHS[Math.max(0, Math.min(choices - 1, (int) (quantile * choices)))];
    }

    /** The brokers with the racks in turn, in a random order within each rack. */
    private List<Integer> stripe(int brokers) {
        List<Integer> stripe =
                new ArrayList<>(IntStream.range(0, brokers).boxed().toList());
        int racks = shape.racks();
        for (int i = racks; i < brokers; i++) {
            Collections.swap(stripe, i, i - racks * random.nextInt(i / racks + 1));
        }
        return stripe;
    }

    private double logNormal(double sigma) {
        return StrictMath.exp(sigma * random.nextGaussian());
    }
}

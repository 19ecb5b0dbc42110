// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Judges a plan by its replica lists alone. */
record StripedScore(
        StripedCluster cluster, List<List<Integer>> before, List<List<Integer>> after, List<LogDirMove> logDirs) {
    static StripedScore of(StripedCluster cluster, List<List<Integer>> before, ReassignmentPlan plan) {
        return new StripedScore(
                cluster,
                before,
                IntStream.range(0, before.size())
                        .mapToObj(plan.after()::replicas)
                        .toList(),
                plan.logDirMoves());
    }

    /** The traffic of the busiest broker for its capacity, after over before. */
    double busiest() {
        return peak(traffic(after)) / peak(traffic(before));
    }

    double fullest() {
        return peak(cluster.bytes(after)) / peak(cluster.bytes(before));
    }

    /** The usage of the fullest disk, after over before, if the brokers choose log dirs as Kafka does where the plan does not. */
    double fullestDisk() {
        return cluster.fullestDisk(after, logDirs) / cluster.fullestDisk(before, List.of());
    }

    long racksLost() {
        return IntStream.range(0, before.size())
                .filter(i -> racks(after.get(i)) < racks(before.get(i)))
                .count();
    }

    double percentCopied() {
        double copied = 0;
        for (int i = 0; i < before.size(); i++) {
            for (int broker : after.get(i)) {
                copied += before.get(i).contains(broker)
                        ? 0
                        : cluster.partitions.get(i).bytes();
            }
        }
        return 100 * copied / Arrays.stream(cluster.bytes(before)).sum();
    }

    /** How far the new broker that is furthest from its share of bytes is from it, as a fraction. */
    double newBrokersOff() {
        return off(cluster.bytes(after), cluster.brokers - cluster.added).max().orElse(0);
    }

    /** Whether all brokers were within 5 % of their share of bytes and of traffic. */
    boolean wasEven() {
        return DoubleStream.concat(off(cluster.bytes(before), 0), off(traffic(before), 0))
                .allMatch(off -> off <= 0.05);
    }

    /** Racks decide how much a rack holds, so a broker's share is its part of that. */
    private DoubleStream off(double[] load, int firstBroker) {
        return IntStream.range(firstBroker, load.length).mapToDouble(broker -> {
            double held = 0;
            double capacity = 0;
            for (int other = 0; other < load.length; other++) {
                if (cluster.rack(other).equals(cluster.rack(broker))) {
                    held += load[other];
                    capacity += cluster.capacity(other);
                }
            }
            return Math.abs(load[broker] / cluster.capacity(broker) / (held / capacity) - 1);
        });
    }

    private long racks(List<Integer> replicas) {
        return replicas.stream().map(cluster::rack).distinct().count();
    }

    /** Bytes in and out: each replica receives the records, and the leader sends them to followers and two groups. */
    private double[] traffic(List<List<Integer>> layout) {
        double[] traffic = new double[cluster.brokers];
        for (int i = 0; i < layout.size(); i++) {
            double rate = cluster.partitions.get(i).rate();
            traffic[layout.get(i).getFirst()] += rate * (layout.get(i).size() + 1);
            layout.get(i).forEach(broker -> traffic[broker] += rate);
        }
        return traffic;
    }

    private double peak(double[] load) {
        return IntStream.range(0, load.length)
                .mapToDouble(broker -> load[broker] / cluster.capacity(broker))
                .max()
                .orElseThrow();
    }
}

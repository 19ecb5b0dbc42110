// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TrafficRates;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Judges a placement by its replica lists alone. Most scores are the load of the hottest broker over its share, so 1 is even. */
final class LoadScore {
    private final BusyCluster cluster;
    private final double[] share;
    private final double[] in;
    private final double[] out;
    private final double[] disk;
    /** By failed broker and successor. */
    private final double[][] takenOver;

    private double copied;

    LoadScore(BusyCluster cluster, ReplicaMap after) {
        this.cluster = cluster;
        double[] capacity =
                after.brokers().stream().mapToDouble(PlacementBroker::capacity).toArray();
        this.share = Arrays.stream(capacity).map(own -> own / sum(capacity)).toArray();
        this.in = new double[share.length];
        this.out = new double[share.length];
        this.disk = new double[share.length];
        this.takenOver = new double[share.length][share.length];
        for (int partition = 0; partition < after.partitionCount(); partition++) {
            TrafficRates.Rate rate = Objects.requireNonNull(cluster.rates.get(after.name(partition)));
            List<Integer> replicas = after.replicas(partition);
            double sent = rate.bytesOut() + rate.bytesIn() * (replicas.size() - 1);
            out[replicas.get(0)] += sent;
            takenOver[replicas.get(0)][replicas.get(1)] += sent;
            for (int broker : replicas) {
                in[broker] += rate.bytesIn();
                disk[broker] += (double) after.size(partition);
                copied += cluster.map.replicas(partition).contains(broker) ? 0 : (double) after.size(partition);
            }
        }
    }

    double bytesOut() {
        return hottest(out);
    }

    double bytesIn() {
        return hottest(in);
    }

    double disk() {
        return hottest(disk);
    }

    /** Bytes out after the worst single failure. */
    double oneBrokerDown() {
        double worst = 0;
        for (int failed = 0; failed < share.length; failed++) {
            for (int broker = 0; broker < share.length; broker++) {
                worst = broker == failed
                        ? worst
                        : Math.max(worst, (out[broker] + takenOver[failed][broker]) / sum(out) / share[broker]);
            }
        }
        return worst;
    }

    /** What the added brokers receive together, over their share. */
    double newBrokers() {
        int old = cluster.shape.old;
        return sum(Arrays.copyOfRange(in, old, in.length)) / sum(in) / sum(Arrays.copyOfRange(share, old, in.length));
    }

    double percentCopied() {
        return 100 * copied / sum(disk);
    }

    private double hottest(double[] load) {
        return IntStream.range(0, load.length)
                .mapToDouble(broker -> load[broker] / sum(load) / share[broker])
                .max()
                .orElseThrow();
    }

    private static double sum(double[] values) {
        return Arrays.stream(values).sum();
    }
}

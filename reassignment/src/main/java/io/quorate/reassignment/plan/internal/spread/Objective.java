// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a request balances, as {@link Load}s on the replicas and on the leaders.
 *
 * <p>Costs are scaled so that taking an average partition from a broker that is 50 % above its band gains about 1, whatever the size of
 * the cluster. The bands and weights were chosen with the load benchmark (docs/benchmarks.md).
 *
 * <p>With rates, a topic with a hot partition is spread by traffic instead of by count. Without them, size stands in for traffic when
 * leaders are chosen.
 */
final class Objective {
    private static final double TRAFFIC_BAND = 0.03;

    /** Counts give way by this much to traffic, and replica counts to {@link BalanceWeight#BYTES}. */
    private static final double COUNT_BAND = 0.04;

    /** Where one partition is this much of a broker's traffic, it matters more which partitions a broker has than how many. */
    private static final double HOT = 0.04;

    private static final double COUNT_WEIGHT = 10;
    /** A new broker with this part of its share needs no second plan. */
    private static final double FULL = 0.85;
    /** Where only new brokers receive, they would otherwise take all that the old ones have too much. */
    private static final double NEW_BROKER_OVERFILL = 100;
    /** With exact counts, small replicas would otherwise take the places on a new broker before large ones are affordable. */
    private static final double NEW_BROKER_UNDERFILL = 30;
    /** The weight of disk usage where the request names it. */
    private static final double ASKED_FOR = 10;
    /** The search stops a little outside a band, so the band of disk usage is this part of the tolerance. */
    private static final double DISK_BAND = 0.8;
    /** A difference in bytes that is not worth a change, unless bytes are what the request balances. */
    private static final double SLACK_BYTES = 1 << 20;

    /** The same in bytes per second. */
    static final double SLACK_RATE = 1 << 10;

    final boolean spreadsTopics;
    /** Whether the counts must end at their shares rounded down or up. */
    final boolean evenReplicas;

    final boolean evenLeaders;
    final Load replicaCount;
    final Load leaderCount;
    final Load disk;
    /** Bytes out with rates, and the size of the partitions that a broker leads without. */
    final Load outbound;
    /** The loads that come from rates. */
    final List<Load> traffic = new ArrayList<>();

    final Load[] ofReplicas;
    final Load[] ofLeaders;
    /** Converts bytes to the scale of costs. */
    final double perByte;

    final SizeClasses sizeClasses;

    private final Layout layout;
    private final PlacementTask task;
    private final double scale;

    Objective(Layout layout) {
        this.layout = layout;
        this.task = layout.task;
        ReassignmentRequest request = task.request;
        int partitions = task.cluster.partitionCount();
        long hosts =
                Arrays.stream(layout.replicaFraction).filter(part -> part > 0).count();
        this.scale = (double) partitions / Math.max(1, hosts);
        this.spreadsTopics = request.strategy() == PlacementStrategy.SPREAD_TOPICS;
        this.evenLeaders = request.traffic().isEmpty();
        this.evenReplicas = evenLeaders && request.weight() == BalanceWeight.COUNT;
        double[] sizes = new double[partitions];
        Arrays.setAll(sizes, layout.slots::size);
        this.replicaCount = onReplicas(null, countWeight(evenReplicas)).rounded(evenReplicas ? 0 : COUNT_BAND);
        this.leaderCount = onLeaders(null, countWeight(evenLeaders)).rounded(evenLeaders ? 0 : COUNT_BAND);
        this.disk = onReplicas(sizes, request.weight() == BalanceWeight.BYTES ? ASKED_FOR : 1)
                .within(
                        DISK_BAND * request.limits().byteTolerance(),
                        request.weight() == BalanceWeight.BYTES ? 0 : SLACK_BYTES);
        this.perByte = partitions / Math.max(1, Arrays.stream(disk.total).sum());
        List<Load> onReplicas = new ArrayList<>(List.of(replicaCount, disk));
        List<Load> onLeaders = new ArrayList<>(List.of(leaderCount));
        if (request.traffic().isPresent()) {
            double[] in = new double[partitions];
            double[] out = new double[partitions];
            read(request.traffic().get(), in, out);
            this.outbound = onLeaders(out, 1).within(TRAFFIC_BAND, SLACK_RATE);
            markHotTopics(out, hosts);
            traffic.add(outbound);
            traffic.add(onLeaders(in, 1).within(TRAFFIC_BAND, SLACK_RATE));
            traffic.add(onReplicas(in, 1).within(TRAFFIC_BAND, SLACK_RATE));
            onLeaders.add(traffic.get(1));
            onReplicas.add(traffic.get(2));
        } else {
            this.outbound = onLeaders(sizes, 1).within(TRAFFIC_BAND, SLACK_BYTES);
        }
        onLeaders.add(outbound);
        this.sizeClasses = new SizeClasses(layout, replicaCount, perByte);
        this.ofReplicas = onReplicas.toArray(Load[]::new);
        this.ofLeaders = task.keepsOrder() ? new Load[0] : onLeaders.toArray(Load[]::new);
        if (!spreadsTopics) {
            onlyCapDisks();
        }
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            if (spreadsTopics && task.receives[broker] && request.movement() == MovementPolicy.NEW_BROKERS_ONLY) {
                disk.above[broker] *= NEW_BROKER_OVERFILL;
                disk.below[broker] *= evenReplicas ? NEW_BROKER_UNDERFILL : 1;
                replicaCount.above[broker] *= NEW_BROKER_OVERFILL;
            }
        }
    }

    /** Where a broker has few partitions, one more or less must not outweigh bytes or traffic. */
    private double countWeight(boolean isExact) {
        return isExact ? COUNT_WEIGHT : Math.min(COUNT_WEIGHT, scale / 10);
    }

    private void read(TrafficRates rates, double[] in, double[] out) {
        for (int partition = 0; partition < in.length; partition++) {
            TrafficRates.Rate rate = rates.rates().get(task.cluster.name(partition));
            if (rate != null) {
                in[partition] = rate.bytesIn();
                out[partition] = rate.bytesOut() + (task.factor[partition] - 1) * rate.bytesIn();
            }
        }
    }

    private void markHotTopics(double[] out, long brokers) {
        double limit = Math.max(SLACK_RATE, HOT * Arrays.stream(out).sum() / Math.max(1, brokers));
        for (int partition = 0; partition < out.length; partition++) {
            if (out[partition] > limit) {
                layout.hotTopics.set(task.cluster.topicOf(partition));
            }
        }
    }

    /** Disks may stay uneven, but none should get fuller than the fullest is today. */
    private void onlyCapDisks() {
        double fullest = 0;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            fullest = Math.max(fullest, disk.share[broker] > 0 ? disk.total[broker] / disk.share[broker] : 0);
        }
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            disk.low[broker] = 0;
            disk.high[broker] = Math.max(disk.high[broker], fullest * disk.share[broker]);
        }
    }

    private Load onReplicas(double @Nullable [] amount, double weight) {
        ReplicaSlots slots = layout.slots;
        double[] shares = new double[task.brokerCount()];
        if (task.copies()) {
            shares = amount == null ? FairShares.of(slots).share : FairShares.of(slots, partition -> amount[partition]);
        }
        Load load = new Load(amount, shares, task.capacity, weight * scale);
        for (int partition = 0; partition < layout.leader.length; partition++) {
            for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
                if (slots.now(slot) != ReplicaSlots.NONE) {
                    load.total[slots.now(slot)] += load.amount(partition);
                }
            }
        }
        return load;
    }

    private Load onLeaders(double @Nullable [] amount, double weight) {
        double[] total = new double[task.brokerCount()];
        double sum = 0;
        for (int partition = 0; partition < layout.leader.length; partition++) {
            double carried = amount == null ? 1 : amount[partition];
            total[layout.leader[partition]] += carried;
            boolean mayPass = layout.open.get(partition) && !layout.keepsLeader(partition);
            sum += layout.mayLead[layout.leader[partition]] || mayPass ? carried : 0;
        }
        double[] shares = layout.leaderFraction.clone();
        for (int broker = 0; broker < shares.length; broker++) {
            shares[broker] *= sum;
        }
        Load load = new Load(amount, shares, task.capacity, weight * scale);
        System.arraycopy(total, 0, load.total, 0, total.length);
        return load;
    }

    /** Where only new brokers receive, they take their share of replicas, and not all that the old ones have too much. */
    void capNewBrokers() {
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            if (task.receives[broker] && task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY) {
                replicaCount.above[broker] = 100 * replicaCount.below[broker];
            }
        }
    }

    /** Whether only new brokers receive, and they have about their share of everything. */
    boolean newBrokersAreFull() {
        return task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && IntStream.range(0, task.brokerCount())
                        .filter(broker -> task.receives[broker])
                        .allMatch(broker -> replicaCount.excess(broker) >= -COUNT_BAND * replicaCount.share[broker]
                                && Arrays.stream(ofReplicas)
                                        .allMatch(load -> load.total[broker] >= FULL * load.share[broker]));
    }

    /** Notes that a replica has moved. */
    void moved(int partition, int from, int to) {
        sizeClasses.moved(partition, from, to);
        for (Load load : ofReplicas) {
            load.move(partition, from, to);
        }
    }

    /** Makes a broker the leader of a partition. */
    void lead(int partition, int broker) {
        for (Load load : ofLeaders) {
            load.move(partition, layout.leader[partition], broker);
        }
        layout.leader[partition] = broker;
    }
}

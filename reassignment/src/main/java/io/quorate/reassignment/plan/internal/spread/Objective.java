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
 * The cost function of the search: what a request balances, as {@link Load}s on the replicas and on the leaders. {@link SpreadRun} builds
 * it once from the initial placement. The algorithms then keep it up to date through {@link #recordReplicaMove} and {@link #changeLeader}.
 *
 * <pre>
 *   load            carried by   band around the share              present
 *   replica count   replicas     rounded down and up, or 4 %        always
 *   disk usage      replicas     80 % of the byte tolerance         always
 *   leader count    leaders      rounded down and up, or 4 %        always
 *   bytes out       leaders      3 %                                always; without rates, size stands in for it
 *   bytes in        leaders      3 %                                with rates
 *   bytes in        replicas     3 %                                with rates
 * </pre>
 *
 * <p>The cost of an uneven topic is not a load: {@link Sweep} adds it from {@link TopicCounts}. With rates, a topic with a hot partition
 * ({@link #HOT_PARTITION_FRACTION}) never gets the strict cost, so that its counts may give way to traffic.
 *
 * <p>Costs are scaled to be independent of the size of the cluster. For a load of weight 1, taking an average partition, with all its
 * replicas, from brokers that are 50 % above their bands gains about 1. The bands and weights were chosen with the load benchmark
 * (docs/benchmarks.md).
 */
final class Objective {
    /** How far a broker's traffic may be from its share at no cost, as a fraction of the share. */
    private static final double TRAFFIC_BAND = 0.03;

    /**
     * How far a count that need not be exact may be from its share at no cost, as a fraction of the share. With rates, neither count
     * need be exact. With {@link BalanceWeight#BYTES}, the replica count need not be.
     */
    private static final double COUNT_BAND = 0.04;

    /**
     * A partition is hot if its bytes out exceed both {@link #NEGLIGIBLE_RATE} and this fraction of an average broker's bytes out. It then
     * matters more which partitions of the topic a broker has than how many.
     */
    private static final double HOT_PARTITION_FRACTION = 0.04;

    /** The weight of an exact count, and the highest weight of any other (see {@link #countWeight}). Each traffic load has the weight 1. */
    private static final double COUNT_WEIGHT = 10;

    /** The fraction of its share of each replica load that a new broker needs for {@link #newBrokersAreFull}. */
    private static final double FULL_SHARE_FRACTION = 0.85;

    /**
     * Multiplies a new broker's cost above its bands of disk usage and replica count, if topics are spread and only new brokers receive.
     * The new brokers would otherwise take every surplus of the old ones.
     */
    private static final double NEW_BROKER_OVERFILL_MULTIPLIER = 100;

    /**
     * Multiplies a new broker's cost below its band of disk usage, if topics are spread, only new brokers receive, and replica counts are
     * exact. Small replicas would otherwise take the places on the new broker before large ones are affordable.
     */
    private static final double NEW_BROKER_UNDERFILL_MULTIPLIER = 30;

    /** The weight of disk usage if the request balances {@link BalanceWeight#BYTES}; otherwise it is 1. */
    private static final double REQUESTED_DISK_WEIGHT = 10;

    /**
     * The band of disk usage, as a fraction of the request's byte tolerance. It is narrower because the search stops a little outside a
     * band.
     */
    private static final double DISK_BAND = 0.8;

    /** A difference in bytes (1 MiB) that is not worth a change. It does not apply to disk usage if the request balances bytes. */
    private static final double NEGLIGIBLE_BYTES = 1 << 20;

    /** A difference in bytes per second (1 KiB/s) that is not worth a change. */
    static final double NEGLIGIBLE_RATE = 1 << 10;

    /** Whether the strategy is {@code SPREAD_TOPICS}. Otherwise an uneven topic costs nothing in a {@link Sweep}. */
    final boolean spreadsTopics;

    /** Whether each broker's replica count should end at its share rounded down or up: without rates, if the request balances counts. */
    final boolean needsExactReplicaCounts;

    /** Whether each broker's leader count should end at its share rounded down or up: without rates. */
    final boolean needsExactLeaderCounts;

    final Load replicaCount;
    final Load leaderCount;
    final Load disk;

    /**
     * With rates, the bytes per second that a leader sends to consumers and followers. Without them, the size of the partitions that it
     * leads.
     */
    final Load outbound;

    /**
     * The loads that come from rates, in this order: {@link #outbound}, bytes in on leaders, and bytes in on replicas. Empty if the request
     * has no rates, which is how the algorithms test for that.
     */
    final List<Load> trafficLoads = new ArrayList<>();

    /** The loads that change when a replica moves. */
    final Load[] replicaLoads;

    /** The loads that change with the leader. Empty if the goal keeps the order of replicas. */
    final Load[] leaderLoads;

    /** Converts bytes to the scale of costs, on which an average partition, with all its replicas, has the size 1. */
    final double scalePerByte;

    final SizeClasses sizeClasses;

    private final Layout layout;
    private final PlacementTask task;

    /** The number of partitions per broker that has a share of the replicas. It multiplies every weight, to scale the costs. */
    private final double partitionsPerBroker;

    /** Builds the loads from the layout's current placement, and marks the hot topics in the layout. */
    Objective(Layout layout) {
        this.layout = layout;
        this.task = layout.task;
        ReassignmentRequest request = task.request;
        int partitions = task.cluster.partitionCount();
        long hostingBrokers =
                Arrays.stream(layout.replicaFraction).filter(part -> part > 0).count();
        this.partitionsPerBroker = (double) partitions / Math.max(1, hostingBrokers);
        this.spreadsTopics = request.strategy() == PlacementStrategy.SPREAD_TOPICS;
        this.needsExactLeaderCounts = request.traffic().isEmpty();
        this.needsExactReplicaCounts = needsExactLeaderCounts && request.weight() == BalanceWeight.COUNT;
        double[] sizes = new double[partitions];
        Arrays.setAll(sizes, layout.slots::size);
        this.replicaCount = newReplicaLoad(null, countWeight(needsExactReplicaCounts))
                .roundBands(needsExactReplicaCounts ? 0 : COUNT_BAND);
        this.leaderCount = newLeaderLoad(null, countWeight(needsExactLeaderCounts))
                .roundBands(needsExactLeaderCounts ? 0 : COUNT_BAND);
        this.disk = newReplicaLoad(sizes, request.weight() == BalanceWeight.BYTES ? REQUESTED_DISK_WEIGHT : 1)
                .widenBands(
                        DISK_BAND * request.limits().byteTolerance(),
                        request.weight() == BalanceWeight.BYTES ? 0 : NEGLIGIBLE_BYTES);
        this.scalePerByte = partitions / Math.max(1, Arrays.stream(disk.total).sum());
        List<Load> replicaLoadList = new ArrayList<>(List.of(replicaCount, disk));
        List<Load> leaderLoadList = new ArrayList<>(List.of(leaderCount));
        if (request.traffic().isPresent()) {
            double[] bytesIn = new double[partitions];
            double[] bytesOut = new double[partitions];
            copyRatesInto(request.traffic().get(), bytesIn, bytesOut);
            this.outbound = newLeaderLoad(bytesOut, 1).widenBands(TRAFFIC_BAND, NEGLIGIBLE_RATE);
            markHotTopics(bytesOut, hostingBrokers);
            trafficLoads.add(outbound);
            trafficLoads.add(newLeaderLoad(bytesIn, 1).widenBands(TRAFFIC_BAND, NEGLIGIBLE_RATE));
            trafficLoads.add(newReplicaLoad(bytesIn, 1).widenBands(TRAFFIC_BAND, NEGLIGIBLE_RATE));
            leaderLoadList.add(trafficLoads.get(1));
            replicaLoadList.add(trafficLoads.get(2));
        } else {
            this.outbound = newLeaderLoad(sizes, 1).widenBands(TRAFFIC_BAND, NEGLIGIBLE_BYTES);
        }
        leaderLoadList.add(outbound);
        this.sizeClasses = new SizeClasses(layout, replicaCount, scalePerByte);
        this.replicaLoads = replicaLoadList.toArray(Load[]::new);
        this.leaderLoads = task.keepsReplicaOrder() ? new Load[0] : leaderLoadList.toArray(Load[]::new);
        if (!spreadsTopics) {
            relaxDiskBandsToFullestBroker();
        }
        raiseWeightsOfNewBrokers(request);
    }

    private void raiseWeightsOfNewBrokers(ReassignmentRequest request) {
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            if (spreadsTopics && task.receives[broker] && request.movement() == MovementPolicy.NEW_BROKERS_ONLY) {
                disk.weightAbove[broker] *= NEW_BROKER_OVERFILL_MULTIPLIER;
                disk.weightBelow[broker] *= needsExactReplicaCounts ? NEW_BROKER_UNDERFILL_MULTIPLIER : 1;
                replicaCount.weightAbove[broker] *= NEW_BROKER_OVERFILL_MULTIPLIER;
            }
        }
    }

    /**
     * A count that need not be exact weighs less than {@link #COUNT_WEIGHT} below 100 partitions per broker, so that one replica or leader
     * more or less does not outweigh bytes or traffic.
     */
    private double countWeight(boolean isExact) {
        return isExact ? COUNT_WEIGHT : Math.min(COUNT_WEIGHT, partitionsPerBroker / 10);
    }

    /** Fills both arrays by partition index, in bytes per second. Bytes out include what the leader sends to its followers. */
    private void copyRatesInto(TrafficRates rates, double[] bytesIn, double[] bytesOut) {
        for (int partition = 0; partition < bytesIn.length; partition++) {
            TrafficRates.Rate rate = rates.rates().get(task.cluster.name(partition));
            if (rate != null) {
                bytesIn[partition] = rate.bytesIn();
                bytesOut[partition] = rate.bytesOut() + (task.targetFactor[partition] - 1) * rate.bytesIn();
            }
        }
    }

    private void markHotTopics(double[] bytesOut, long brokers) {
        double limit = Math.max(
                NEGLIGIBLE_RATE,
                HOT_PARTITION_FRACTION * Arrays.stream(bytesOut).sum() / Math.max(1, brokers));
        for (int partition = 0; partition < bytesOut.length; partition++) {
            if (bytesOut[partition] > limit) {
                layout.hotTopics.set(task.cluster.topicOf(partition));
            }
        }
    }

    /**
     * Changes the bands of disk usage so that disks may stay uneven. It costs only to get fuller, relative to the share, than the fullest
     * broker is at the start of the search.
     */
    private void relaxDiskBandsToFullestBroker() {
        double fullest = 0;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            fullest = Math.max(fullest, disk.share[broker] > 0 ? disk.total[broker] / disk.share[broker] : 0);
        }
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            disk.low[broker] = 0;
            disk.high[broker] = Math.max(disk.high[broker], fullest * disk.share[broker]);
        }
    }

    /**
     * Creates a load to which every replica adds its partition's amount, or 1 if there are no amounts. If the goal copies no replicas, all
     * shares and costs are 0.
     */
    private Load newReplicaLoad(double @Nullable [] amounts, double weight) {
        ReplicaSlots slots = layout.slots;
        double[] shares = new double[task.brokerCount()];
        if (task.mayCopyReplicas()) {
            shares = amounts == null
                    ? FairShares.replicaCountBands(slots).share
                    : FairShares.weightedShares(slots, partition -> amounts[partition]);
        }
        Load load = new Load(amounts, shares, task.capacity, weight * partitionsPerBroker);
        for (int partition = 0; partition < layout.leader.length; partition++) {
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                    load.total[slots.currentBroker(slot)] += load.amount(partition);
                }
            }
        }
        return load;
    }

    /** Creates a load to which every leader adds its partition's amount, or 1 if there are no amounts. */
    private Load newLeaderLoad(double @Nullable [] amounts, double weight) {
        double[] total = new double[task.brokerCount()];
        double sum = 0;
        for (int partition = 0; partition < layout.leader.length; partition++) {
            double amount = amounts == null ? 1 : amounts[partition];
            total[layout.leader[partition]] += amount;
            // The eligible brokers share what they lead already, and what may still pass to them. So a partition is
            // left out if its leader is not eligible but stays, as in a frozen partition or with an excluded leader.
            boolean leaderMayChange =
                    layout.changeablePartitions.get(partition) && !layout.keepsExcludedLeader(partition);
            sum += layout.eligibleToLead[layout.leader[partition]] || leaderMayChange ? amount : 0;
        }
        double[] shares = layout.leaderFraction.clone();
        for (int broker = 0; broker < shares.length; broker++) {
            shares[broker] *= sum;
        }
        Load load = new Load(amounts, shares, task.capacity, weight * partitionsPerBroker);
        System.arraycopy(total, 0, load.total, 0, total.length);
        return load;
    }

    /**
     * If only new brokers receive, makes their surplus of replicas cost 100 times as much as a deficit. They then take their share, and not
     * every surplus of the old brokers. If topics are spread, the constructor has already set this weight.
     */
    void penalizeSurplusOnNewBrokers() {
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            if (task.receives[broker] && task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY) {
                replicaCount.weightAbove[broker] = 100 * replicaCount.weightBelow[broker];
            }
        }
    }

    /**
     * Whether only new brokers receive, and each already has about its share: its replica count is below its band by at most
     * {@link #COUNT_BAND} of its share, and it has at least {@link #FULL_SHARE_FRACTION} of its share of every replica load.
     */
    boolean newBrokersAreFull() {
        return task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && IntStream.range(0, task.brokerCount())
                        .filter(broker -> task.receives[broker])
                        .allMatch(broker ->
                                replicaCount.distanceFromBand(broker) >= -COUNT_BAND * replicaCount.share[broker]
                                        && Arrays.stream(replicaLoads)
                                                .allMatch(load -> load.total[broker]
                                                        >= FULL_SHARE_FRACTION * load.share[broker]));
    }

    /** Updates the replica loads and the size classes after a replica has moved. */
    void recordReplicaMove(int partition, int from, int to) {
        sizeClasses.recordReplicaMove(partition, from, to);
        for (Load load : replicaLoads) {
            load.move(partition, from, to);
        }
    }

    /** Makes a broker the leader of a partition in the layout, and updates the leader loads. */
    void changeLeader(int partition, int broker) {
        for (Load load : leaderLoads) {
            load.move(partition, layout.leader[partition], broker);
        }
        layout.leader[partition] = broker;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Warns of consequences of a request that its author may not expect, such as a drained offline broker, a nearly full disk or a higher peak
 * load. {@link PlanAssembly} calls it for each new plan without problems, after {@link PlanNotes}. It never changes the plan.
 */
final class SurpriseNotes {
    /** A new broker gets a warning if it ends with more than this multiple of its share of the replicas. */
    private static final double FAR_ABOVE_SHARE = 1.5;
    /** The ratio of the largest capacity to the smallest above which the plan points out that capacities are relative. */
    private static final double UNUSUAL_CAPACITY_RATIO = 20;
    /** The factor by which the peak load may grow without a warning, if the average load does not grow. */
    private static final double TOLERATED_GROWTH = 1.05;

    /** More replicas or fewer brokers raise every broker's load. Then the peak may grow by this factor times the growth of the average. */
    private static final double TOLERATED_GROWTH_OVER_AVERAGE = 1.25;
    /** Growth of a broker's data that is not worth a warning: 1 GiB. */
    private static final double NEGLIGIBLE_BYTES = 1 << 30;

    /** Growth of a broker's traffic that is not worth a warning: 1 MiB/s. */
    private static final double NEGLIGIBLE_BYTES_PER_SECOND = 1 << 20;

    private static final TrafficRates.Rate IDLE = new TrafficRates.Rate(0, 0);

    private final ReplicaMap before;
    private final ReplicaMap after;
    private final ReassignmentRequest request;
    private final List<BrokerLoad> loadsBefore;
    private final List<BrokerLoad> loadsAfter;
    private final Set<Integer> leaving;
    /** By broker index: its relative capacity, as the planner uses it. */
    private final double[] capacities;

    private final List<PlanWarning> warnings = new ArrayList<>();

    private SurpriseNotes(ReplicaMap before, ReplicaMap after, ReassignmentRequest request) {
        this.before = before;
        this.after = after;
        this.request = request;
        this.loadsBefore = before.loads();
        this.loadsAfter = after.loads();
        this.capacities = BrokerRoles.capacities(before, request);
        this.leaving = BrokerRoles.leavingNodeIds(before, request.goal());
    }

    static List<PlanWarning> collectWarnings(
            ReplicaMap before, ReplicaMap after, ReassignmentRequest request, int[] changed) {
        SurpriseNotes notes = new SurpriseNotes(before, after, request);
        if (!(request.goal() instanceof ReassignmentGoal.ExplicitTarget)) {
            notes.warnOfMovesOffOfflineBrokers();
            notes.warnOfNewBrokersInSmallRacks();
            notes.warnOfPinsOnLeavingBrokers();
        }
        notes.warnOfMovesWithoutSource(changed);
        notes.warnOfMovesThatKeepOfflineReplicas(changed);
        notes.warnOfUnusualCapacities();
        if (changed.length > 0) {
            notes.warnOfNearlyFullDisks(changed);
            notes.warnOfHigherPeakLoads();
        }
        return notes.warnings;
    }

    /** Warns if the plan takes replicas off offline brokers that the goal does not empty. */
    private void warnOfMovesOffOfflineBrokers() {
        List<Integer> drained = IntStream.range(0, loadsBefore.size())
                .filter(broker -> ReplicaHealth.isBrokerOffline(before, broker)
                        && loadsAfter.get(broker).replicas()
                                < loadsBefore.get(broker).replicas())
                .mapToObj(broker -> loadsBefore.get(broker).broker())
                .filter(node -> !leaving.contains(node))
                .toList();
        if (!drained.isEmpty()) {
            warn(
                    PlanWarning.Kind.OFFLINE,
                    "The plan moves replicas off brokers that are offline or not listed: " + drained
                            + ". If they will come back, start them and plan again.");
        }
    }

    private void warnOfMovesWithoutSource(int[] changed) {
        int[] offline = Arrays.stream(changed)
                .filter(partition -> ReplicaHealth.isPartitionOffline(before, partition))
                .toArray();
        if (offline.length > 0) {
            warn(
                    PlanWarning.Kind.OFFLINE,
                    "No replica of " + before.name(offline[0])
                            + Text.more(offline.length - 1, " ")
                            + " is online and in sync, so there is nothing to copy from. Bring the offline replicas back first. "
                            + LostNodeRemedies.ELECT_UNCLEANLY);
        }
    }

    private void warnOfMovesThatKeepOfflineReplicas(int[] changed) {
        List<PlacementBroker> staying = Arrays.stream(changed)
                .filter(partition -> !before.replicas(partition).containsAll(after.replicas(partition)))
                .flatMap(partition -> IntStream.range(after.firstSlot(partition), after.firstSlot(partition + 1)))
                .map(after::brokerAt)
                .filter(broker -> ReplicaHealth.isBrokerOffline(before, broker))
                .sorted()
                .distinct()
                .mapToObj(before.brokers()::get)
                .toList();
        if (staying.isEmpty()) {
            return;
        }
        warn(
                PlanWarning.Kind.OFFLINE,
                "Partitions that move keep replicas on offline "
                        + Text.named(
                                "broker",
                                staying.stream().map(PlacementBroker::id).toList())
                        + ". Before Kafka 4.3, such a move completes only when these are in sync again. Start them, or name"
                        + " all lost brokers in one Decommission.");
        if (request.racks() != RackRule.IGNORE
                && staying.stream().anyMatch(broker -> broker.rack() == null)
                && before.brokers().stream().anyMatch(broker -> broker.rack() != null)) {
            warn(
                    PlanWarning.Kind.RACKS,
                    "The rack of an offline broker is unknown, as it is before Kafka 4.0, so its partitions may get a second"
                            + " replica in that rack. Start it and plan again, or use RepairRacks when it is back.");
        }
    }

    /** Warns if a new broker gets far more than its share. For example, the only broker of a rack may get a replica of every partition. */
    private void warnOfNewBrokersInSmallRacks() {
        if (request.racks() == RackRule.IGNORE || !(request.goal() instanceof ReassignmentGoal.AddBrokers add)) {
            return;
        }
        double totalCapacity = IntStream.range(0, loadsAfter.size())
                .mapToDouble(this::capacity)
                .sum();
        for (int node : add.brokers()) {
            int broker = before.brokerIndex(node);
            double share = after.slotCount() * capacity(broker) / totalCapacity;
            int replicas = loadsAfter.get(broker).replicas();
            String rack = loadsAfter.get(broker).rack();
            boolean hasOtherRacks = loadsAfter.stream().anyMatch(other -> !Objects.equals(other.rack(), rack));
            if (hasOtherRacks
                    && replicas > loadsBefore.get(broker).replicas()
                    && replicas > FAR_ABOVE_SHARE * Math.ceil(share)) {
                warn(
                        PlanWarning.Kind.RACKS,
                        "Broker " + node + " gets " + Text.count(replicas, "replica") + ", but its share is "
                                + Math.round(share)
                                + ": partitions are spread over racks first, and rack " + rack
                                + " has few brokers. Check its broker.rack, add brokers to that rack, or set racks(IGNORE).");
            }
        }
    }

    private void warnOfNearlyFullDisks(int[] changed) {
        IncomingBytes disks = new IncomingBytes(before, request.goal());
        for (int partition : changed) {
            List<Integer> oldReplicas = before.replicas(partition);
            for (int node : after.replicas(partition)) {
                disks.addIncoming(
                        before.brokerIndex(node), oldReplicas.contains(node) ? 0 : Math.max(0, before.size(partition)));
            }
        }
        List<Integer> full = IntStream.range(0, capacities.length)
                .filter(broker -> disks.mayEndAboveHighUsage(broker, NEGLIGIBLE_BYTES))
                .mapToObj(broker -> before.brokers().get(broker).id())
                .toList();
        if (!full.isEmpty()) {
            warn(
                    PlanWarning.Kind.SIZES,
                    "The plan may fill disks on brokers " + full + " beyond " + Math.round(100 * DiskSpace.HIGH_USAGE)
                            + " %. Free space, or add brokers first.");
        }
    }

    /**
     * Warns if the plan raises the highest load of any broker, in stored bytes or in traffic. Without traffic rates, it compares leader
     * counts instead of traffic, but only for brokers with larger disks, and not if the goal empties brokers or repairs log dirs.
     */
    private void warnOfHigherPeakLoads() {
        // Where disk sizes are known, warnOfNearlyFullDisks warns of those that get full.
        if (IntStream.range(0, capacities.length).anyMatch(this::growsOnUnknownDisks)) {
            warnIfPeakLoadGrows(
                    "stores",
                    NEGLIGIBLE_BYTES,
                    map -> map.loads().stream().mapToDouble(BrokerLoad::bytes).toArray());
        }
        request.traffic().ifPresent(rates -> {
            TrafficRates.Rate[] rate = new TrafficRates.Rate[before.partitionCount()];
            Arrays.setAll(rate, partition -> rates.rates().getOrDefault(before.name(partition), IDLE));
            warnIfPeakLoadGrows("receives and sends", NEGLIGIBLE_BYTES_PER_SECOND, map -> trafficByBroker(map, rate));
            warnIfLargerDisksAttractLoad(
                    "receives and sends", NEGLIGIBLE_BYTES_PER_SECOND, map -> trafficByBroker(map, rate));
        });
        if (request.traffic().isEmpty()
                && leaving.isEmpty()
                && !(request.goal() instanceof ReassignmentGoal.RepairLogDirs)) {
            warnIfLargerDisksAttractLoad(
                    "leads",
                    1,
                    map -> map.loads().stream().mapToDouble(BrokerLoad::leaders).toArray());
        }
    }

    private boolean growsOnUnknownDisks(int broker) {
        List<LogDirRoom> dirs = before.brokers().get(broker).logDirs();
        return loadsAfter.get(broker).bytes() > loadsBefore.get(broker).bytes()
                && (dirs.isEmpty()
                        || !dirs.stream()
                                .allMatch(dir -> IncomingBytes.diskSpaceOf(dir).isKnown()));
    }

    /**
     * Warns if a broker with larger disks ends with noticeably more load than any broker has now. Larger disks give a broker a larger
     * share, but no faster network. This applies only if the capacities come from disk sizes, and differ.
     *
     * @param verb names the load in the message
     * @param negligible the growth that is not worth a warning, in the unit of the load
     * @param load returns the load of each broker, by broker index
     */
    private void warnIfLargerDisksAttractLoad(String verb, double negligible, Function<ReplicaMap, double[]> load) {
        double smallestCapacity = Arrays.stream(capacities).min().orElse(1);
        if (!request.capacities().isEmpty()
                || before.brokers().stream().anyMatch(broker -> broker.capacity() != 1)
                || Arrays.stream(capacities).allMatch(capacity -> capacity == smallestCapacity)) {
            return;
        }
        double peakBefore = Arrays.stream(load.apply(before)).max().orElse(0);
        double[] loads = load.apply(after);
        double peakAfter = IntStream.range(0, loads.length)
                .mapToDouble(broker -> capacity(broker) > smallestCapacity ? loads[broker] : 0)
                .max()
                .orElse(0);
        if (peakBefore > 0 && peakAfter > Math.max(TOLERATED_GROWTH * peakBefore, peakBefore + negligible)) {
            warn(
                    PlanWarning.Kind.BALANCE,
                    "After this plan, a broker with larger disks " + verb + " "
                            + Math.round(100 * (peakAfter / peakBefore - 1))
                            + " % more than any does now: shares follow disk sizes. If its network and CPU are not"
                            + " larger too, set capacities(...).");
        }
    }

    /**
     * Returns the bytes per second that each broker receives and sends, by broker index. Every replica receives its partition's writes. The
     * preferred leader also sends them to each follower, and serves the consumers. {@code rate} is indexed by partition.
     */
    private static double[] trafficByBroker(ReplicaMap map, TrafficRates.Rate[] rate) {
        double[] total = new double[map.brokers().size()];
        for (int partition = 0; partition < rate.length; partition++) {
            double in = rate[partition].bytesIn();
            total[map.brokerAt(map.firstSlot(partition))] +=
                    rate[partition].bytesOut() + (map.replicationFactor(partition) - 1) * in;
            for (int slot = map.firstSlot(partition); slot < map.firstSlot(partition + 1); slot++) {
                total[map.brokerAt(slot)] += in;
            }
        }
        return total;
    }

    /** Warns if the highest load per capacity grows by more than the tolerated factor, and by more than {@code negligible}. */
    private void warnIfPeakLoadGrows(String verb, double negligible, Function<ReplicaMap, double[]> load) {
        double[] from = load.apply(before);
        double[] to = load.apply(after);
        double peakBefore = peakLoadPerCapacity(from);
        double peakAfter = peakLoadPerCapacity(to);
        double averageGrowth = averageLoadPerCapacity(to, loadsAfter) / averageLoadPerCapacity(from, loadsBefore);
        // The average counts as unchanged if it grows by no more than 0.1 %.
        double toleratedGrowth =
                averageGrowth > 1.001 ? TOLERATED_GROWTH_OVER_AVERAGE * averageGrowth : TOLERATED_GROWTH;
        if (peakBefore > 0 && peakAfter > Math.max(toleratedGrowth * peakBefore, peakBefore + negligible)) {
            warn(
                    PlanWarning.Kind.BALANCE,
                    "After this plan, the broker that " + verb + " most for its capacity " + verb + " "
                            + Math.round(100 * (peakAfter / peakBefore - 1))
                            + " % more than any does now. Check that it can, or add brokers first.");
        }
    }

    /** The load per capacity of the brokers that host replicas. */
    private double averageLoadPerCapacity(double[] load, List<BrokerLoad> hosted) {
        return Arrays.stream(load).sum()
                / IntStream.range(0, load.length)
                        .filter(broker -> hosted.get(broker).replicas() > 0)
                        .mapToDouble(this::capacity)
                        .sum();
    }

    private double peakLoadPerCapacity(double[] load) {
        return IntStream.range(0, load.length)
                .mapToDouble(broker -> load[broker] / capacity(broker))
                .max()
                .orElse(0);
    }

    private void warnOfPinsOnLeavingBrokers() {
        int staying = 0;
        for (ReplicaMap.Topic topic : leaving.isEmpty() ? List.<ReplicaMap.Topic>of() : after.topics()) {
            for (int i = request.inScope(topic.name()) ? 0 : topic.partitionCount(); i < topic.partitionCount(); i++) {
                if (request.isPinned(topic.name(), i)
                        && !Collections.disjoint(after.replicas(topic.firstPartition() + i), leaving)) {
                    staying++;
                }
            }
        }
        if (staying > 0) {
            warn(
                    PlanWarning.Kind.BALANCE,
                    "Pinned partitions that stay on brokers that the goal moves replicas off: " + staying + ".");
        }
    }

    private void warnOfUnusualCapacities() {
        var range = IntStream.range(0, loadsAfter.size())
                .mapToDouble(this::capacity)
                .summaryStatistics();
        if (range.getMax() > UNUSUAL_CAPACITY_RATIO * range.getMin()) {
            warn(
                    PlanWarning.Kind.BALANCE,
                    "Capacities range from " + range.getMin() + " to " + range.getMax()
                            + ". They are relative, and the default is 1.");
        }
    }

    private double capacity(int broker) {
        return capacities[broker];
    }

    private void warn(PlanWarning.Kind kind, String text) {
        warnings.add(new PlanWarning(kind, text));
    }
}

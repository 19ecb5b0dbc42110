// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the log dirs of new replicas where the broker's own choice could fill a disk. A broker puts a new replica into the log dir that
 * has the fewest replicas, whatever their sizes. {@link PlanAssembly} creates this class after placement, and the constructor does all
 * the work. It never changes which broker gets a replica.
 *
 * <p>For each broker that has several log dirs:
 *
 * <ol>
 *   <li>Estimate how full a log dir may get if the broker chooses.
 *   <li>Leave the choice to the broker, unless the estimate is noticeably above the cluster's fullest log dir, or {@link IncomingBytes}
 *       finds that the replicas need chosen log dirs. Also leave it if a disk's size is unknown, or if the goal is an explicit target.
 *   <li>Otherwise assign the replicas greedily, the largest first, each to the uncordoned log dir with the lowest cost.
 * </ol>
 *
 * <p>The greedy assignment always finds a log dir, but guarantees no limit. {@link #warning()} reports a disk that may still get too full.
 * A usage is a fraction of a disk's size, where 1 is full.
 */
final class LogDirChoice {
    /** The margin on the bytes that a log dir is expected to get. Which replicas it gets depends on the order of the copies. */
    private static final double MARGIN_IN_STANDARD_DEVIATIONS = 3;

    /** A log dir with its planned changes. Its {@code totalBytes} are 0 if its size is unknown. */
    private static final class Dir {
        final LogDirRoom room;
        final double totalBytes;
        final double usedBytes;
        /** The number of replicas in it before the plan. */
        int replicas;
        /** The number of new replicas that it gets if the broker chooses. */
        int expectedNewReplicas;
        /** The bytes of the new replicas that the plan has assigned to it so far. */
        double arrivingBytes;
        /** The bytes of its replicas that the plan removes from the broker. */
        double leavingBytes;

        Dir(LogDirRoom room) {
            this.room = room;
            this.totalBytes = room.totalBytes().orElse(0);
            this.usedBytes =
                    totalBytes - room.usableBytes().orElse(room.totalBytes().orElse(0));
        }

        double usageWith(double extraBytes) {
            return totalBytes > 0 ? (usedBytes + extraBytes) / totalBytes : 0;
        }

        /**
         * Ranks this log dir for a new replica; lower is better. The cost is normally the usage after the plan. But space is freed only
         * when a move has ended, so the peak usage until then counts too. A log dir whose peak is above {@link DiskSpace#HIGH_USAGE} costs
         * 1 plus the peak, and one that has no room for the replica costs 2 plus the peak.
         */
        double costOfReceiving(double size, long maxArrivingBytes) {
            double peakUsage = usageWith(arrivingBytes + size);
            if (arrivingBytes + size > maxArrivingBytes) {
                return 2 + peakUsage;
            }
            return peakUsage > DiskSpace.HIGH_USAGE ? 1 + peakUsage : usageWith(arrivingBytes + size - leavingBytes);
        }
    }

    private final ReplicaMap before;
    /** By broker index, then by log dir index. */
    private final List<List<Dir>> dirsByBroker;
    /** By broker index: the partitions of which it receives a replica. */
    private final List<List<Integer>> incomingByBroker = new ArrayList<>();

    private final List<LogDirMove> moves = new ArrayList<>();
    /** The usage of the cluster's fullest log dir before the plan. */
    private final double maxUsageBefore;
    /** The highest usage to expect of an uncordoned log dir, among the brokers that have several log dirs. */
    private double maxUsageAfter;

    LogDirChoice(ReplicaMap before, ReplicaMap after, int[] changed, ReassignmentGoal goal) {
        this.before = before;
        this.dirsByBroker = before.brokers().stream()
                .map(broker -> broker.logDirs().stream().map(Dir::new).toList())
                .toList();
        this.maxUsageBefore = dirsByBroker.stream()
                .flatMap(List::stream)
                .mapToDouble(dir -> dir.usageWith(0))
                .max()
                .orElse(0);
        if (changed.length == 0 || dirsByBroker.stream().allMatch(brokerDirs -> brokerDirs.size() < 2)) {
            return;
        }
        countReplicasAndChanges(after, changed);
        chooseLogDirs(goal);
    }

    /** Assigns log dirs on each broker whose own choice could fill a disk, and finds the highest usage to expect. */
    private void chooseLogDirs(ReassignmentGoal goal) {
        IncomingBytes disks = new IncomingBytes(before, goal);
        boolean isExplicitTarget = goal instanceof ReassignmentGoal.ExplicitTarget;
        for (int broker = 0; broker < dirsByBroker.size(); broker++) {
            List<Dir> uncordonedDirs = dirsByBroker.get(broker).stream()
                    .filter(dir -> !dir.room.cordoned())
                    .toList();
            if (dirsByBroker.get(broker).size() > 1 && !uncordonedDirs.isEmpty()) {
                double usageIfBrokerChooses = estimateUsageIfBrokerChooses(broker, uncordonedDirs);
                boolean areSizesKnown = uncordonedDirs.stream().allMatch(dir -> dir.totalBytes > 0);
                for (int partition : incomingByBroker.get(broker)) {
                    disks.addIncoming(broker, (long) size(partition));
                }
                boolean planChooses = areSizesKnown
                        && !isExplicitTarget
                        && (isNoticeablyAboveFullest(usageIfBrokerChooses) || disks.needsChosenLogDirs(broker));
                maxUsageAfter = Math.max(
                        maxUsageAfter,
                        planChooses ? assignLogDirs(broker, uncordonedDirs, disks) : usageIfBrokerChooses);
            }
        }
    }

    private void countReplicasAndChanges(ReplicaMap after, int[] changed) {
        dirsByBroker.forEach(brokerDirs -> incomingByBroker.add(new ArrayList<>()));
        for (int slot = 0; slot < before.slotCount(); slot++) {
            if (before.logDirAt(slot) >= 0) {
                dirAt(slot).replicas++;
            }
        }
        for (int partition : changed) {
            List<Integer> oldReplicas = before.replicas(partition);
            List<Integer> newReplicas = after.replicas(partition);
            newReplicas.stream()
                    .filter(node -> !oldReplicas.contains(node))
                    .forEach(node ->
                            incomingByBroker.get(before.brokerIndex(node)).add(partition));
            for (int position = 0; position < oldReplicas.size(); position++) {
                int slot = before.firstSlot(partition) + position;
                if (before.logDirAt(slot) >= 0 && !newReplicas.contains(oldReplicas.get(position))) {
                    dirAt(slot).leavingBytes += size(partition);
                }
            }
        }
    }

    /**
     * Estimates the highest usage among the broker's log dirs if the broker chooses. Replaying its rule gives the number of new replicas of
     * each log dir, but not which ones. So each replica is taken to land in a log dir independently, with a probability {@code p} equal to
     * that log dir's part of the new replicas. The bytes then have the mean {@code p * sum(size)} and the variance {@code p * (1 - p) *
     * sum(size * size)}. The estimate is the mean plus the margin, and at most all bytes. Leaving replicas are not subtracted.
     */
    private double estimateUsageIfBrokerChooses(int broker, List<Dir> uncordonedDirs) {
        double bytes = 0;
        double sumOfSquares = 0;
        for (int partition : incomingByBroker.get(broker)) {
            bytes += size(partition);
            sumOfSquares += size(partition) * size(partition);
            Collections.min(uncordonedDirs, Comparator.comparingInt(dir -> dir.replicas + dir.expectedNewReplicas))
                    .expectedNewReplicas++;
        }
        double fullest = 0;
        for (Dir dir : uncordonedDirs) {
            double probability = (double) dir.expectedNewReplicas
                    / Math.max(1, incomingByBroker.get(broker).size());
            double estimatedBytes = probability * bytes
                    + MARGIN_IN_STANDARD_DEVIATIONS * Math.sqrt(probability * (1 - probability) * sumOfSquares);
            fullest = Math.max(fullest, dir.usageWith(Math.min(estimatedBytes, bytes)));
        }
        return fullest;
    }

    /**
     * Assigns log dirs to the broker's new replicas, the largest first, and returns the highest usage after the plan. Empty replicas will
     * grow, so they are left to the broker.
     */
    private double assignLogDirs(int broker, List<Dir> uncordonedDirs, IncomingBytes disks) {
        ToDoubleFunction<Integer> size = this::size;
        incomingByBroker.get(broker).sort(Comparator.comparingDouble(size).reversed());
        for (int partition : incomingByBroker.get(broker)) {
            if (size(partition) > 0) {
                long largest = before.size(incomingByBroker.get(broker).getFirst());
                Dir best = Collections.min(
                        uncordonedDirs,
                        Comparator.comparingDouble(
                                dir -> dir.costOfReceiving(size(partition), disks.roomInLogDir(dir.room, largest))));
                best.arrivingBytes += size(partition);
                TopicPartition name = before.name(partition);
                moves.add(new LogDirMove(
                        name.topic(),
                        name.partition(),
                        before.brokers().get(broker).id(),
                        best.room.path()));
            }
        }
        return uncordonedDirs.stream()
                .mapToDouble(dir -> dir.usageWith(dir.arrivingBytes - dir.leavingBytes))
                .max()
                .orElse(0);
    }

    /** The log dirs of the new replicas for which the plan chooses. */
    List<LogDirMove> moves() {
        return List.copyOf(moves);
    }

    /** Warns if a log dir of a broker that has several may still get nearly full, and fuller than the fullest log dir is now. */
    Optional<PlanWarning> warning() {
        String text = "A log dir may get up to " + Math.round(100 * maxUsageAfter) + " % full, and the fullest is at "
                + Math.round(100 * maxUsageBefore)
                + " % now. Check that the disks have room, or add brokers first; EvenLogDirs balances those of one broker.";
        return isNoticeablyAboveFullest(maxUsageAfter) && maxUsageAfter > DiskSpace.HIGH_USAGE
                ? Optional.of(new PlanWarning(PlanWarning.Kind.SIZES, text))
                : Optional.empty();
    }

    /** Whether a usage exceeds that of the fullest log dir before the plan by more than 5 % of it, and by more than one percentage point. */
    private boolean isNoticeablyAboveFullest(double usage) {
        return usage > Math.max(1.05 * maxUsageBefore, maxUsageBefore + 0.01);
    }

    private Dir dirAt(int slot) {
        return dirsByBroker.get(before.brokerAt(slot)).get(before.logDirAt(slot));
    }

    private double size(int partition) {
        return Math.max(0, before.size(partition));
    }
}

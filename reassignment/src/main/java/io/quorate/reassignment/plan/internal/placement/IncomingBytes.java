// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Counts the bytes that a plan copies to each broker, and decides whether they fit its log dirs by the rules of {@link DiskSpace}.
 *
 * <p>{@link ReplicaSlots} keeps an instance up to date while replicas are placed. Separate instances serve the check of an explicit target,
 * the choice of log dirs, the plan's warnings, and a run's search for a replacement broker. Bytes that leave a broker are not credited.
 * Only <em>open</em> log dirs count, which are those that are not cordoned. If a broker's free space is unknown, everything fits.
 *
 * <p>The incoming replicas fit in either of two ways:
 *
 * <ul>
 *   <li><em>The broker chooses the log dirs.</em> Kafka chooses by the number of replicas, not by space. Once the log dirs with fewer
 *       replicas have caught up, each gets an equal part, so the first one to fill up is the limit.
 *   <li><em>The plan chooses the log dirs</em> ({@link #needsChosenLogDirs}). The space of all log dirs then counts. This needs at least
 *       two open log dirs, all of known size, and a goal other than an explicit target.
 * </ul>
 *
 * <p>For example, a broker has two log dirs of 1,000 GB with equally many replicas, and with 100 GB and 900 GB free. If the broker chooses,
 * 2 replicas of 50 GB fit: the fuller log dir gets one, and needs 50 GB of reserve. If the plan chooses, 16 fit.
 * {@code PlacementExamplesTest} checks both numbers.
 */
public final class IncomingBytes {
    /** The room of a broker that reports no disk space, which is unlimited. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Indexed by broker: the free bytes of its open log dir with the least free space. */
    private final long[] minDirFree;

    /** Indexed by broker: the fewest {@link DiskSpace#spare} bytes of any open log dir, which is what optional moves may add to it. */
    private final long[] minDirSpare;

    /** Indexed by broker: the bytes that the plan copies to it so far. */
    private final long[] received;

    /** Indexed by broker: the bytes of its largest incoming replica. When replicas are taken back, it falls only once no bytes remain. */
    private final long[] largestReceived;

    /** Indexed by broker: the highest {@link DiskSpace#maxReplicaReserve()} of its open log dirs, in bytes. */
    private final long[] maxReserve;

    /** Indexed by broker: the bytes that it can receive, if it chooses the log dirs, until one of them is full. */
    private final long[] totalUntilFull;

    /** Indexed by broker: the bytes that it can receive, if it chooses the log dirs, until one of them has used up its spare bytes. */
    private final long[] totalUntilSpareUsed;

    /**
     * Indexed by broker: the bytes that it can receive, if it chooses the log dirs, until one of them reaches {@link DiskSpace#HIGH_USAGE}.
     * Unlike the spare bytes, this does not allow a {@link DiskSpace#NEGLIGIBLE} amount on a disk that is above that mark.
     */
    private final long[] totalUntilHighUsage;

    /** Indexed by broker: how many open log dirs with known free space it has. */
    private final int[] openDirCount;

    /** Indexed by broker: the log dirs that the plan may choose from; empty if the plan cannot choose. */
    private final LogDirRoom[][] choosableDirs;

    /** The used fraction that no receiving disk may pass: the limit of {@code RelieveDisks}, and 1 for other goals. */
    private final double maxUsage;

    /** Indexed by broker: the fewest bytes that any open log dir can take until it reaches {@code maxUsage}; unlimited if that is 1. */
    private final long[] minDirRoomToMaxUsage;

    public IncomingBytes(ReplicaMap cluster, ReassignmentGoal goal) {
        this.maxUsage = goal instanceof ReassignmentGoal.RelieveDisks relieve ? relieve.maxDiskUsage() : 1;
        this.choosableDirs = cluster.brokers().stream()
                .map(broker -> choosableDirsOf(broker.logDirs(), goal))
                .toArray(LogDirRoom[][]::new);
        this.minDirFree = new long[cluster.brokers().size()];
        this.received = new long[minDirFree.length];
        this.largestReceived = new long[minDirFree.length];
        this.maxReserve = new long[minDirFree.length];
        this.openDirCount = new int[minDirFree.length];
        Arrays.fill(minDirFree, UNKNOWN);
        this.minDirSpare = minDirFree.clone();
        this.totalUntilFull = minDirFree.clone();
        this.totalUntilSpareUsed = minDirFree.clone();
        this.totalUntilHighUsage = minDirFree.clone();
        this.minDirRoomToMaxUsage = minDirFree.clone();
        double[][] heldByBroker = replicaCountsAsBytes(cluster);
        for (int broker = 0; broker < minDirFree.length; broker++) {
            measureOpenDirs(broker, cluster.brokers().get(broker).logDirs(), heldByBroker[broker]);
        }
    }

    /** Sets a broker's limits from its log dirs that are not cordoned and report their free space. */
    private void measureOpenDirs(int broker, List<LogDirRoom> logDirs, double[] heldByDir) {
        int[] openDirs = IntStream.range(0, logDirs.size())
                .filter(dir -> !logDirs.get(dir).cordoned()
                        && logDirs.get(dir).usableBytes().isPresent())
                .toArray();
        openDirCount[broker] = openDirs.length;
        for (int dir : openDirs) {
            DiskSpace disk = diskSpaceOf(logDirs.get(dir));
            long free = disk.free();
            long roomToHighUsage = disk.isKnown() ? disk.roomUpTo(DiskSpace.HIGH_USAGE) : UNKNOWN;
            long spare = disk.spare();
            totalUntilHighUsage[broker] = Math.min(
                    totalUntilHighUsage[broker],
                    totalUntilDirReceives(roomToHighUsage, heldByDir[dir], heldByDir, openDirs));
            if (maxUsage < 1) {
                minDirRoomToMaxUsage[broker] = Math.min(minDirRoomToMaxUsage[broker], disk.roomUpTo(maxUsage));
            }
            maxReserve[broker] = Math.max(maxReserve[broker], disk.maxReplicaReserve());
            minDirFree[broker] = Math.min(minDirFree[broker], free);
            minDirSpare[broker] = Math.min(minDirSpare[broker], spare);
            totalUntilFull[broker] =
                    Math.min(totalUntilFull[broker], totalUntilDirReceives(free, heldByDir[dir], heldByDir, openDirs));
            totalUntilSpareUsed[broker] = Math.min(
                    totalUntilSpareUsed[broker], totalUntilDirReceives(spare, heldByDir[dir], heldByDir, openDirs));
        }
    }

    private static LogDirRoom[] choosableDirsOf(List<LogDirRoom> dirs, ReassignmentGoal goal) {
        LogDirRoom[] openDirs = dirs.stream().filter(dir -> !dir.cordoned()).toArray(LogDirRoom[]::new);
        boolean planMayChoose = openDirs.length > 1
                && Arrays.stream(openDirs).allMatch(dir -> diskSpaceOf(dir).isKnown())
                && !(goal instanceof ReassignmentGoal.ExplicitTarget);
        return planMayChoose ? openDirs : new LogDirRoom[0];
    }

    public static DiskSpace diskSpaceOf(LogDirRoom dir) {
        return DiskSpace.of(dir.usableBytes(), dir.totalBytes());
    }

    /**
     * Returns, by broker and log dir, the number of replicas times the average size of a partition. This expresses in bytes how far a log
     * dir with fewer replicas has to catch up.
     */
    private static double[][] replicaCountsAsBytes(ReplicaMap cluster) {
        double averageSize = IntStream.range(0, cluster.partitionCount())
                .mapToLong(partition -> Math.max(0, cluster.size(partition)))
                .average()
                .orElse(0);
        double[][] held = cluster.brokers().stream()
                .map(broker -> new double[broker.logDirs().size()])
                .toArray(double[][]::new);
        for (int slot = 0; slot < cluster.slotCount(); slot++) {
            if (cluster.logDirAt(slot) >= 0) {
                held[cluster.brokerAt(slot)][cluster.logDirAt(slot)] += averageSize;
            }
        }
        return held;
    }

    /**
     * Returns the bytes that all open log dirs receive together until one of them has received {@code room} bytes. The broker fills each
     * log dir up to the same number of replicas, so one that holds less now receives that much more.
     */
    private static long totalUntilDirReceives(long room, double heldByThisDir, double[] heldByDir, int[] openDirs) {
        return (long) Arrays.stream(openDirs)
                .mapToDouble(dir -> Math.max(0, heldByThisDir - heldByDir[dir] + room))
                .sum();
    }

    /** Returns the free bytes of the broker's open log dir with the least free space. */
    public long minLogDirFreeBytes(int broker) {
        return minDirFree[broker];
    }

    public long receivedBytes(int broker) {
        return received[broker];
    }

    /**
     * Returns whether one more replica of this size fits, in addition to what the broker receives already. With 0, checks only the latter.
     */
    public boolean fits(int broker, long bytes) {
        return fitsIfBrokerChooses(broker, bytes) || fitsIfPlanChooses(broker, bytes, 1);
    }

    private boolean fitsIfBrokerChooses(int broker, long bytes) {
        long total = received[broker] + bytes;
        long largestReplica = Math.max(bytes, largestReceived[broker]);
        // One of several log dirs may get one replica more than its equal part. If the plan could choose the log dirs
        // instead, require room for that whole replica; otherwise only the limited reserve.
        long reserve = choosableDirs[broker].length > 0 ? largestReplica : Math.min(largestReplica, maxReserve[broker]);
        // Each log dir must hold its equal part, the total must fit although log dirs with fewer replicas get more,
        // and no log dir may pass maxUsage even if it gets everything.
        return Math.max(largestReplica, total / Math.max(1, openDirCount[broker])) + reserve <= minDirFree[broker]
                && DiskSpace.withReserve(total, reserve) <= totalUntilFull[broker]
                && total <= minDirRoomToMaxUsage[broker];
    }

    /**
     * Returns whether the replicas are sure to fit below a disk usage if the plan assigns the log dirs, largest replica first. It is false
     * if the plan cannot choose.
     *
     * <p>This is a sufficient test for bin packing. A replica finds no place only if each log dir has less than its size left. Each log dir
     * that can take the largest replica is then more than half used, so its unused room is at most the largest replica, and at most half of
     * its room. The replica without a place is itself larger than what any log dir has left, so the unused room of one log dir is added
     * back.
     */
    private boolean fitsIfPlanChooses(int broker, long bytes, double usageLimit) {
        long largestReplica = Math.max(bytes, largestReceived[broker]);
        long surelyUsable = 0;
        // Stays -1 if no log dir can take the largest replica, so that not even 0 bytes fit.
        long mostUnused = -1;
        for (LogDirRoom dir : choosableDirs[broker]) {
            long room =
                    Math.min(roomInLogDir(dir, largestReplica), diskSpaceOf(dir).roomUpTo(usageLimit));
            if (room >= largestReplica) {
                long unused = Math.min(largestReplica, room / 2);
                surelyUsable += room - unused;
                mostUnused = Math.max(mostUnused, unused);
            }
        }
        return received[broker] + bytes <= surelyUsable + mostUnused;
    }

    /** Returns the bytes that a plan may direct to a log dir, in replicas of up to {@code largest} bytes. */
    public long roomInLogDir(LogDirRoom dir, long largest) {
        return Math.min(diskSpaceOf(dir).roomUpTo(maxUsage), diskSpaceOf(dir).room(largest));
    }

    /**
     * Returns whether the plan should choose the log dirs of a broker's incoming replicas: if the broker chose, they would not fit, or they
     * could take a disk past {@link DiskSpace#HIGH_USAGE} although the plan's choice would not.
     */
    public boolean needsChosenLogDirs(int broker) {
        return !fitsIfBrokerChooses(broker, 0)
                || ((received[broker] > totalUntilSpareUsed[broker] || largestReceived[broker] > minDirSpare[broker])
                        && fitsIfPlanChooses(broker, 0, DiskSpace.HIGH_USAGE));
    }

    /**
     * Returns whether a broker can receive one more replica of this size without passing {@link DiskSpace#HIGH_USAGE}. A
     * {@link DiskSpace#NEGLIGIBLE} amount is allowed on any disk.
     */
    public boolean staysBelowHighUsage(int broker, long bytes) {
        return (bytes <= minDirSpare[broker] && received[broker] + bytes <= totalUntilSpareUsed[broker])
                || fitsIfPlanChooses(broker, bytes, DiskSpace.HIGH_USAGE);
    }

    /**
     * Returns whether the incoming replicas may leave a disk above {@link DiskSpace#HIGH_USAGE}, for the plan's warning. It is stricter
     * than {@link #staysBelowHighUsage}: an amount that is negligible for the disk also counts, once it reaches {@code negligibleBytes}.
     */
    public boolean mayEndAboveHighUsage(int broker, double negligibleBytes) {
        return !staysBelowHighUsage(broker, 0)
                || (received[broker] >= negligibleBytes
                        && received[broker] > totalUntilHighUsage[broker]
                        && !(needsChosenLogDirs(broker) && fitsIfPlanChooses(broker, 0, DiskSpace.HIGH_USAGE)));
    }

    /** Records a replica that a broker receives. Negative bytes take back a replica that it does not receive after all. */
    public void addIncoming(int broker, long bytes) {
        received[broker] += bytes;
        largestReceived[broker] = received[broker] == 0 ? 0 : Math.max(largestReceived[broker], bytes);
    }
}

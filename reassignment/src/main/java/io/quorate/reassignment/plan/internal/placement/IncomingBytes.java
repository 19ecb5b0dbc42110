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
 * Counts what a plan sends to each broker, and works out which of its log dirs must have the {@link DiskSpace} for it.
 *
 * <p>A broker chooses the log dir of a new replica by count, not by space, so each dir gets an equal part once those with fewer
 * replicas have caught up, and the first to fill is the limit.
 *
 * <p>Where that is too little and the disk sizes are known, the space of all log dirs counts, and the plan must choose the log dirs
 * ({@link #needsChosenLogDirs}).
 */
public final class IncomingBytes {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final long[] usable;
    private final long[] spare;
    private final long[] received;
    private final long[] largest;
    private final long[] maxReserve;
    /** What a broker can receive until one of its log dirs is full, and until one passes {@link DiskSpace#HIGH_USAGE}. */
    private final long[] allUsable;

    private final long[] allSpare;
    /** The same without the {@link DiskSpace#NEGLIGIBLE} part. */
    private final long[] belowHigh;

    private final int[] dirs;

    /** The log dirs that the plan may choose from; none if there is no choice, or a size is unknown. */
    private final LogDirRoom[][] choices;

    /** The usage that no receiving disk may pass, and the least that a log dir of each broker can take until then. */
    private final double maxUsage;

    private final long[] belowMax;

    public IncomingBytes(ReplicaMap cluster, ReassignmentGoal goal) {
        this.maxUsage = goal instanceof ReassignmentGoal.RelieveDisks relieve ? relieve.maxDiskUsage() : 1;
        this.choices = cluster.brokers().stream()
                .map(broker -> choices(broker.logDirs(), goal))
                .toArray(LogDirRoom[][]::new);
        this.usable = new long[cluster.brokers().size()];
        this.received = new long[usable.length];
        this.largest = new long[usable.length];
        this.maxReserve = new long[usable.length];
        this.dirs = new int[usable.length];
        Arrays.fill(usable, UNKNOWN);
        this.spare = usable.clone();
        this.allUsable = usable.clone();
        this.allSpare = usable.clone();
        this.belowHigh = usable.clone();
        this.belowMax = usable.clone();
        double[][] held = held(cluster);
        for (int broker = 0; broker < usable.length; broker++) {
            List<LogDirRoom> rooms = cluster.brokers().get(broker).logDirs();
            double[] own = held[broker];
            int[] open = IntStream.range(0, rooms.size())
                    .filter(dir -> !rooms.get(dir).cordoned()
                            && rooms.get(dir).usableBytes().isPresent())
                    .toArray();
            dirs[broker] = open.length;
            for (int dir : open) {
                DiskSpace disk = space(rooms.get(dir));
                long free = disk.free();
                long exact = disk.isKnown() ? disk.roomUpTo(DiskSpace.HIGH_USAGE) : UNKNOWN;
                long low = disk.spare();
                belowHigh[broker] = Math.min(belowHigh[broker], until(exact, own[dir], own, open));
                if (maxUsage < 1) {
                    belowMax[broker] = Math.min(belowMax[broker], disk.roomUpTo(maxUsage));
                }
                maxReserve[broker] = Math.max(maxReserve[broker], disk.maxReplicaReserve());
                usable[broker] = Math.min(usable[broker], free);
                spare[broker] = Math.min(spare[broker], low);
                allUsable[broker] = Math.min(allUsable[broker], until(free, own[dir], own, open));
                allSpare[broker] = Math.min(allSpare[broker], until(low, own[dir], own, open));
            }
        }
    }

    private static LogDirRoom[] choices(List<LogDirRoom> dirs, ReassignmentGoal goal) {
        LogDirRoom[] open = dirs.stream().filter(dir -> !dir.cordoned()).toArray(LogDirRoom[]::new);
        boolean chooses = open.length > 1
                && Arrays.stream(open).allMatch(dir -> space(dir).isKnown())
                && !(goal instanceof ReassignmentGoal.ExplicitTarget);
        return chooses ? open : new LogDirRoom[0];
    }

    public static DiskSpace space(LogDirRoom dir) {
        return DiskSpace.of(dir.usableBytes(), dir.totalBytes());
    }

    /** The number of replicas in each log dir, times the average size of a partition. */
    private static double[][] held(ReplicaMap cluster) {
        double size = IntStream.range(0, cluster.partitionCount())
                .mapToLong(partition -> Math.max(0, cluster.size(partition)))
                .average()
                .orElse(0);
        double[][] held = cluster.brokers().stream()
                .map(broker -> new double[broker.logDirs().size()])
                .toArray(double[][]::new);
        for (int slot = 0; slot < cluster.slotCount(); slot++) {
            if (cluster.logDirAt(slot) >= 0) {
                held[cluster.brokerAt(slot)][cluster.logDirAt(slot)] += size;
            }
        }
        return held;
    }

    /** What the open log dirs receive together until one, which holds {@code own}, has received {@code room}. */
    private static long until(long room, double own, double[] held, int[] open) {
        return (long) Arrays.stream(open)
                .mapToDouble(dir -> Math.max(0, own - held[dir] + room))
                .sum();
    }

    /** The free bytes of a broker's fullest log dir. */
    public long usable(int broker) {
        return usable[broker];
    }

    public long received(int broker) {
        return received[broker];
    }

    public boolean fits(int broker, long bytes) {
        return fitsByCount(broker, bytes) || fitsByChoice(broker, bytes, 1);
    }

    private boolean fitsByCount(int broker, long bytes) {
        long needed = received[broker] + bytes;
        long one = Math.max(bytes, largest[broker]);
        // One of several log dirs may get a replica more than its part. The plan avoids that if it can choose.
        long reserve = choices[broker].length > 0 ? one : Math.min(one, maxReserve[broker]);
        return Math.max(one, needed / Math.max(1, dirs[broker])) + reserve <= usable[broker]
                && DiskSpace.withReserve(needed, reserve) <= allUsable[broker]
                && needed <= belowMax[broker];
    }

    /**
     * Whether the replicas are sure to fit if the largest get their log dirs first. A replica finds no place only when each log dir has
     * less than its size left, and is more than half used unless it was too small from the start.
     */
    private boolean fitsByChoice(int broker, long bytes, double usage) {
        long one = Math.max(bytes, largest[broker]);
        long sure = 0;
        long mostUnused = -1;
        for (LogDirRoom dir : choices[broker]) {
            long room = Math.min(room(dir, one), space(dir).roomUpTo(usage));
            if (room >= one) {
                long unused = Math.min(one, room / 2);
                sure += room - unused;
                mostUnused = Math.max(mostUnused, unused);
            }
        }
        return received[broker] + bytes <= sure + mostUnused;
    }

    /** The bytes that a plan may direct to a log dir, in replicas of up to {@code largest} bytes. */
    public long room(LogDirRoom dir, long largest) {
        return Math.min(space(dir).roomUpTo(maxUsage), space(dir).room(largest));
    }

    /** Whether a disk may get too full if the broker chooses the log dirs of what it receives. */
    public boolean needsChosenLogDirs(int broker) {
        return !fitsByCount(broker, 0)
                || ((received[broker] > allSpare[broker] || largest[broker] > spare[broker])
                        && fitsByChoice(broker, 0, DiskSpace.HIGH_USAGE));
    }

    /** Whether a broker can receive this much more without passing {@link DiskSpace#HIGH_USAGE}. */
    public boolean staysLow(int broker, long bytes) {
        return (bytes <= spare[broker] && received[broker] + bytes <= allSpare[broker])
                || fitsByChoice(broker, bytes, DiskSpace.HIGH_USAGE);
    }

    /** Whether what a broker receives may leave a disk above {@link DiskSpace#HIGH_USAGE}, unless it is only {@code few} bytes. */
    public boolean endsHigh(int broker, double few) {
        return !staysLow(broker, 0)
                || (received[broker] >= few
                        && received[broker] > belowHigh[broker]
                        && !(needsChosenLogDirs(broker) && fitsByChoice(broker, 0, DiskSpace.HIGH_USAGE)));
    }

    /** Notes a replica that a broker receives; with negative bytes, one that it does not receive after all. */
    public void receive(int broker, long bytes) {
        received[broker] += bytes;
        largest[broker] = received[broker] == 0 ? 0 : Math.max(largest[broker], bytes);
    }
}

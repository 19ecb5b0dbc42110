// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Plans the moves between the log dirs of one broker, for the goal {@code EvenLogDirs}. {@link LogDirBalance} explains the algorithm. It
 * creates an instance for each broker, calls {@link #evenOut} twice, and then keeps or discards the moves.
 *
 * <p>A log dir's <em>limit</em> is its share of the broker's bytes plus the tolerance, its <em>excess</em> is what it holds above the
 * limit, and its <em>gain</em> is the part of the excess that the planned moves remove. A cordoned log dir counts as empty and has a limit
 * of 0, so it neither gives nor receives. A replica moves at most once.
 *
 * <p>Log dirs are known by their index in the broker's list of log dirs.
 */
final class LogDirShares {
    /** A replica on this broker: its slot in the cluster, the index of its log dir before the plan, and its size in bytes. */
    record Replica(int slot, int dir, long size, boolean mayMove) {}

    /** The replicas that the request allows to move and that are not empty, in ascending order of size. */
    private final List<Replica> movable;

    /** The request's byte tolerance, as a fraction. */
    private final double tolerance;

    /** By log dir: its limit in bytes, without slack. */
    private final long[] limitBytes;

    /** By log dir: the bytes of its replicas before the plan, including those that may not move. */
    private final long[] bytesBefore;

    /** By log dir: the bytes of its replicas after the moves that are planned so far. */
    private final long[] plannedBytes;

    /** By log dir: the space on its disk before the plan. */
    private final List<DiskSpace> disks;

    /** By log dir: the bytes that the plan copies to it. What leaves is not subtracted, because Kafka deletes it only later. */
    private final long[] receivedBytes;

    /** The index of the new log dir of each replica that moves, in the order in which the moves were planned. */
    private final Map<Replica, Integer> targetDirs = new LinkedHashMap<>();

    LogDirShares(List<LogDirRoom> dirs, List<Replica> replicas, double tolerance) {
        this.tolerance = tolerance;
        movable = replicas.stream()
                .filter(replica -> replica.mayMove() && replica.size() > 0)
                .sorted(Comparator.comparingLong(Replica::size))
                .toList();
        boolean allDiskSizesKnown =
                dirs.stream().allMatch(dir -> dir.totalBytes().isPresent());
        double[] weight = dirs.stream()
                .mapToDouble(dir -> dir.cordoned()
                        ? 0
                        : allDiskSizesKnown ? dir.totalBytes().orElse(0) : 1)
                .toArray();
        bytesBefore = new long[dirs.size()];
        replicas.stream()
                .filter(replica -> weight[replica.dir()] > 0)
                .forEach(replica -> bytesBefore[replica.dir()] += replica.size());
        double limitPerWeight =
                Arrays.stream(bytesBefore).sum() / Arrays.stream(weight).sum() * (1 + tolerance);
        limitBytes = Arrays.stream(weight)
                .mapToLong(dirWeight -> (long) (limitPerWeight * dirWeight))
                .toArray();
        plannedBytes = bytesBefore.clone();
        disks = dirs.stream()
                .map(dir -> IncomingBytes.diskSpaceOf(dir).betweenLogDirs())
                .toList();
        receivedBytes = new long[dirs.size()];
    }

    /**
     * Adds moves that take the excess off each log dir, the largest excess first. Repeats that until a round adds no move, because a log
     * dir that has given a large replica may have room for another's replicas. Keeps the moves of earlier calls.
     *
     * @param slack the fraction by which every limit is raised for this call
     */
    void evenOut(double slack) {
        long[] maxBytes = Arrays.stream(limitBytes)
                .map(limit -> limit + (long) (slack * (double) limit))
                .toArray();
        int movesBeforeRound = -1;
        while (movesBeforeRound < targetDirs.size()) {
            movesBeforeRound = targetDirs.size();
            dirIndexes()
                    .filter(dir -> plannedBytes[dir] > maxBytes[dir])
                    .boxed()
                    .sorted(Comparator.comparingLong(dir -> maxBytes[dir] - plannedBytes[dir]))
                    .toList()
                    .forEach(dir -> shedExcess(dir, maxBytes));
        }
    }

    private void shedExcess(int dir, long[] maxBytes) {
        List<Replica> unmoved = movable.stream()
                .filter(replica -> replica.dir() == dir && !targetDirs.containsKey(replica))
                .toList();
        var _ = Shedding.shedBytes(
                IntStream.range(0, unmoved.size()).toArray(),
                unmoved.stream().mapToLong(Replica::size).toArray(),
                plannedBytes[dir] - maxBytes[dir],
                index -> tryMove(unmoved.get(index), maxBytes));
    }

    /**
     * Plans a move to the other log dir with the most room, and returns false if the replica does not fit there. Both {@code maxBytes} and
     * the space on the disk limit the room.
     */
    private boolean tryMove(Replica replica, long[] maxBytes) {
        long[] room = dirIndexes()
                .mapToLong(dir -> dir == replica.dir()
                        ? 0
                        : Math.min(maxBytes[dir] - plannedBytes[dir], diskSpaceFor(dir, replica)))
                .toArray();
        int to = LogDirBalance.dirWithMostRoom(room);
        if (room[to] < replica.size()) {
            return false;
        }
        plannedBytes[replica.dir()] -= replica.size();
        plannedBytes[to] += replica.size();
        receivedBytes[to] += replica.size();
        targetDirs.put(replica, to);
        return true;
    }

    /**
     * The bytes that the disk of a log dir can still take, for a move of this replica.
     *
     * <p>All moves of this goal are optional, so they fill a disk only up to {@link DiskSpace#HIGH_USAGE}. As an exception, a disk may take
     * {@link DiskSpace#NEGLIGIBLE} of its size however full it is, if the source's disk is about as full or fuller. The reserve that
     * {@link DiskSpace} requires stays free in both cases.
     */
    private long diskSpaceFor(int dir, Replica replica) {
        DiskSpace disk = disks.get(dir);
        boolean fullerThanSource = disk.usage() > disks.get(replica.dir()).usage() + DiskSpace.NEGLIGIBLE;
        long spare = fullerThanSource ? disk.roomUpTo(DiskSpace.HIGH_USAGE) : disk.spare();
        return Math.min(spare, disk.room(replica.size())) - receivedBytes[dir];
    }

    /**
     * Whether a replica stays in a log dir with an excess although it would fit within another log dir's limit, because that log dir's disk
     * has too little space.
     */
    boolean isBlockedByDiskSpace() {
        return movable.stream()
                .filter(replica ->
                        plannedBytes[replica.dir()] > limitBytes[replica.dir()] && !targetDirs.containsKey(replica))
                .anyMatch(replica -> dirIndexes()
                        .anyMatch(dir -> replica.size() <= limitBytes[dir] - plannedBytes[dir]
                                && replica.size() > diskSpaceFor(dir, replica)));
    }

    /** The index of the new log dir of each replica that moves. */
    Map<Replica, Integer> targetDirs() {
        return targetDirs;
    }

    void discardMoves() {
        Arrays.fill(receivedBytes, 0);
        targetDirs.clear();
        System.arraycopy(bytesBefore, 0, plannedBytes, 0, plannedBytes.length);
    }

    /** Whether any log dir has a gain, and that gain is at least this multiple of {@link Shedding#negligibleGain}. */
    boolean hasGainOfAtLeast(double multipleOfNegligible) {
        return dirIndexes()
                .anyMatch(dir -> gain(dir) > 0
                        && gain(dir) >= multipleOfNegligible * Shedding.negligibleGain(movableSizes(dir), tolerance));
    }

    /** Whether any log dir keeps an excess that deserves a warning: one that is neither negligible nor within the slack. */
    boolean staysUneven() {
        return dirIndexes()
                .anyMatch(dir -> plannedBytes[dir] - limitBytes[dir]
                        > Math.max(
                                Shedding.negligibleGain(movableSizes(dir), tolerance),
                                slackFraction(tolerance) * (double) limitBytes[dir]));
    }

    /** The fraction by which a log dir may exceed its limit to take a replica that nearly fits; 1 % with the default tolerance. */
    static double slackFraction(double tolerance) {
        return Shedding.NEGLIGIBLE_PART_OF_TOLERANCE * tolerance / 2;
    }

    /** A lower bound on the replicas that any plan with the same gains moves. */
    long movesLowerBound() {
        return dirIndexes()
                .mapToLong(dir -> new Cover(movableSizes(dir), gain(dir)).countLowerBound())
                .sum();
    }

    /**
     * A lower bound on the bytes that any plan with the same gains copies. Each log dir's part is capped at its net loss of bytes, because
     * that is what the verifier can confirm.
     */
    long bytesLowerBound() {
        return dirIndexes()
                .filter(dir -> gain(dir) > 0)
                .mapToLong(dir -> Math.min(
                        new Cover(movableSizes(dir), gain(dir)).bytesLowerBound(),
                        bytesBefore[dir] - plannedBytes[dir]))
                .sum();
    }

    /** The bytes by which the planned moves reduce the excess of a log dir. Going below the limit gains nothing more. */
    private long gain(int dir) {
        return Math.max(0, bytesBefore[dir] - Math.max(plannedBytes[dir], limitBytes[dir]));
    }

    private long[] movableSizes(int dir) {
        return movable.stream()
                .filter(replica -> replica.dir() == dir)
                .mapToLong(Replica::size)
                .toArray();
    }

    private IntStream dirIndexes() {
        return IntStream.range(0, limitBytes.length);
    }
}

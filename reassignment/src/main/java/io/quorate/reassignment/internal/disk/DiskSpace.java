// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.disk;

import io.quorate.cluster.LogDir;
import java.util.List;
import java.util.OptionalLong;

/**
 * Whether copies fit on a disk, from the free space that its broker reports and the bytes still to come. The planner and a run's
 * {@code DiskLedger} share this rule. Immutable.
 *
 * <p>Producers go on writing, so a reserve must stay free: a tenth of what is to come, and at least the size of the largest replica,
 * up to a tenth of the disk. That is enough, because a run cancels a copy that stops fitting.
 *
 * <p>What leaves the disk is not credited, because Kafka deletes it later. Brokers before Kafka 3.3 report no space, and everything fits.
 */
public final class DiskSpace {
    /** A disk is filled beyond this only by replicas that must move and fit nowhere else. */
    public static final double HIGH_USAGE = 0.85;

    /** This part of a disk is harmless however full the disk is, as on a developer's machine. */
    public static final double NEGLIGIBLE = 0.01;

    /** The rule, for messages. */
    public static final String REQUIRED =
            "its part of the incoming data, and a reserve: a tenth of that part or the largest replica, up to a tenth of the disk";

    private static final double LOG_DIR_RESERVE = 0.03;
    private static final long MIN_RESERVE = 16L << 20;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final long free;
    private final long total;
    private final long maxReplicaReserve;

    private DiskSpace(long free, long total, long maxReplicaReserve) {
        this.free = free;
        this.total = total;
        this.maxReplicaReserve = maxReplicaReserve;
    }

    public static DiskSpace of(LogDir dir) {
        return dir.space()
                .map(space -> of(OptionalLong.of(space.usableBytes()), OptionalLong.of(space.totalBytes())))
                .orElseGet(() -> new DiskSpace(UNLIMITED, 0, UNLIMITED));
    }

    public static DiskSpace of(OptionalLong free, OptionalLong total) {
        long size = total.orElse(0);
        return new DiskSpace(free.orElse(UNLIMITED), size, size > 0 ? size / 10 : UNLIMITED);
    }

    /** Limits the reserve for the largest replica to 3 % of the disk, because a broker has few other log dirs to choose from. */
    public DiskSpace betweenLogDirs() {
        return new DiskSpace(free, total, (long) (LOG_DIR_RESERVE * total));
    }

    public long free() {
        return free;
    }

    public long total() {
        return total;
    }

    /** The most that is reserved for the growth of one replica. */
    public long maxReplicaReserve() {
        return maxReplicaReserve;
    }

    /** Whether both the size and the free space are known. */
    public boolean isKnown() {
        return free != UNLIMITED && total > 0;
    }

    /** The used fraction, including files that are not replicas; 0 if it is unknown. */
    public double usage() {
        return isKnown() ? 1 - (double) free / total : 0;
    }

    /** The free bytes that copies from other brokers need, on one disk or on several together. */
    public static long withReserve(long toCome, long largest) {
        return toCome + Math.max(toCome / 10, largest);
    }

    /** The free bytes that copies need on this disk. */
    public long needed(long toCome, long largest) {
        return withReserve(toCome, Math.min(largest, maxReplicaReserve));
    }

    /**
     * What a run leaves free however small its copies are: 16 MiB, or 2 % of a tiny disk. The size of a replica does not include its
     * indexes and checkpoints, and a fetch can arrive between two readings.
     */
    public long minReserve() {
        return Math.min(MIN_RESERVE, total / 50);
    }

    /** How many new replicas a broker places before it can choose a log dir that holds this many: it takes the one with the fewest. */
    public static int placedBefore(int held, List<LogDir> open) {
        return open.stream()
                .mapToInt(dir -> Math.max(0, held - dir.sizes().size()))
                .sum();
    }

    /** Whether a copy may start. {@code toCome} includes it. */
    public boolean fits(long toCome, long largest) {
        return needed(toCome, largest) <= free;
    }

    /** Whether running copies may go on. They need less reserve, so that a cancelled copy does not start again at once. */
    public boolean stillFits(long toCome, long largest) {
        return toCome + Math.min((needed(toCome, largest) - toCome) / 2, total / 10) <= free;
    }

    /** The bytes for which {@link #stillFits} holds with replicas of any size. */
    public long beyondReserve() {
        return free - total / 10;
    }

    /** The most bytes that fit, in replicas of up to {@code largest} bytes; negative if even the reserve is missing. */
    public long room(long largest) {
        // The second term is the reserve of a tenth: if x + x / 10 fills the free space, x / 10 is an eleventh of it.
        return free - Math.max(needed(0, largest), Math.floorDiv(free - 10, 11) + 1);
    }

    /** The bytes that can be written until the disk reaches a usage: negative if it is above that, and 0 if it is unknown. */
    public long roomUpTo(double usage) {
        return isKnown() ? (long) (usage * total) - total + free : 0;
    }

    /** The bytes that optional moves may add. */
    public long spare() {
        return isKnown() ? Math.max(roomUpTo(HIGH_USAGE), (long) (NEGLIGIBLE * total)) : UNLIMITED;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.LogDir;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Adds up the bytes that are still to come to each log dir, and asks {@link DiskSpace} whether one more copy fits. A broker chooses the log
 * dir of a new replica by count, not by space, so until it has chosen, each one whose turn may come must have the room. It passes over
 * those that are cordoned, unless all are ({@code LogManager.nextLogDirs} of 4.3.1). {@code DiskWatch} builds ledgers for copies between
 * brokers, and {@code LogDirAdmission} for copies between log dirs. Not thread-safe.
 */
public final class DiskLedger {
    /** What to do about a copy that does not fit. */
    public static final String REMEDY = "free space there, or plan again";

    /** A plan leaves a tenth of its bytes free. Its run keeps half of that, or many small copies would fill a disk one by one. */
    private static final int PLANNED_BYTES_RESERVE_DIVISOR = 20;

    private final Map<Integer, List<LogDir>> dirs;
    private final Map<Place, Long> planned;
    private final Function<LogDir, DiskSpace> spaceOf;
    private final Map<Place, Long> toCome = new HashMap<>();
    /** The size of the largest copy to each place. */
    private final Map<Place, Long> largest = new HashMap<>();
    /** The number of copies on each broker that have written nothing yet. */
    private final Map<Integer, Integer> uncreated = new HashMap<>();

    /** Where a copy goes. The log dir is empty while the broker has yet to choose it. */
    public record Place(int broker, Optional<String> logDir) {}

    /** A copy of a replica of {@code size} bytes, of which {@code written} are on the disk already. */
    public record Copy(Place place, long size, long written) {
        public long remaining() {
            return Math.max(0, size - written);
        }
    }

    private interface Rule {
        boolean holds(DiskSpace space, long toCome, long largest);
    }

    /** {@code planned} has the bytes of all copies of the run, finished or not. */
    DiskLedger(Map<Integer, List<LogDir>> dirs, Map<Place, Long> planned) {
        this(dirs, planned, DiskSpace::of);
    }

    private DiskLedger(Map<Integer, List<LogDir>> dirs, Map<Place, Long> planned, Function<LogDir, DiskSpace> spaceOf) {
        this.dirs = dirs;
        this.planned = planned;
        this.spaceOf = spaceOf;
    }

    /** Returns a ledger with the smaller reserve that plans keep for copies between log dirs. */
    public static DiskLedger betweenLogDirs(Map<Integer, List<LogDir>> dirs, Map<Place, Long> planned) {
        return new DiskLedger(dirs, planned, dir -> DiskSpace.of(dir).betweenLogDirs());
    }

    /** Whether a log dir is known to accept no new replica. */
    public static boolean isClosed(Map<Integer, List<LogDir>> dirs, int broker, String path) {
        return dirs.getOrDefault(broker, List.of()).stream()
                .anyMatch(dir -> dir.path().equals(path) && !ReplicaIntake.isOpen(dir));
    }

    /** Returns a copy from another broker: in the log dir that has it, or else in the {@code chosen} one if that accepts replicas. */
    Copy copy(TopicPartition name, int broker, Optional<String> chosen, long size) {
        List<LogDir> own = dirs.getOrDefault(broker, List.of());
        Optional<LogDir> target = own.stream()
                .filter(dir -> dir.size(name).isPresent())
                .findFirst()
                .or(() -> own.stream()
                        .filter(dir -> chosen.equals(Optional.of(dir.path()))
                                && dir.problem().isEmpty()
                                && !dir.cordoned())
                        .findFirst());
        return new Copy(
                new Place(broker, target.map(LogDir::path)),
                size,
                Math.max(0, ProgressMeter.replicaSize(dirs, broker, name)));
    }

    /**
     * Returns a copy in a log dir where it fits: the {@code preferred} one, or else the one with the most room. Empty while the broker has
     * yet to place another copy, because this one would change the counts by which that one was checked.
     */
    Optional<Copy> inLogDirWithRoom(Copy copy, Optional<String> preferred) {
        int broker = copy.place().broker();
        // The given copy has no log dir yet, so its place stands for all copies that the broker has yet to place.
        if (toCome.getOrDefault(copy.place(), 0L) > 0) {
            return Optional.empty();
        }
        Function<LogDir, Place> place = dir -> new Place(broker, Optional.of(dir.path()));
        return dirs.getOrDefault(broker, List.of()).stream()
                .filter(ReplicaIntake::isOpen)
                .sorted(Comparator.comparingLong(dir -> toCome.getOrDefault(place.apply(dir), 0L)
                        - spaceOf.apply(dir).free()))
                .map(dir -> new Copy(place.apply(dir), copy.size(), 0))
                .filter(placed -> shortage(placed).isEmpty())
                .reduce((best, next) -> next.place().logDir().equals(preferred) ? next : best);
    }

    public void add(Copy copy) {
        toCome.merge(copy.place(), copy.remaining(), Long::sum);
        largest.merge(copy.place(), copy.size(), Math::max);
        uncreated.merge(copy.place().broker(), copy.written() == 0 ? 1 : 0, Integer::sum);
    }

    /** Returns why a copy must not start; empty if it may, as on brokers that are too old to report their space. */
    public Optional<String> refusal(Copy copy) {
        int broker = copy.place().broker();
        List<LogDir> own = dirs.get(broker);
        if (own == null) {
            return Optional.of("broker " + broker + " has not reported the free space of its log dirs");
        }
        if (!own.isEmpty() && own.stream().allMatch(dir -> dir.problem().isPresent())) {
            return Optional.of("broker " + broker + " has no working log dir");
        }
        return shortage(copy).map(why -> why + " (" + REMEDY + ")");
    }

    /** Returns the {@link #refusal} if it is for lack of space. */
    Optional<String> shortage(Copy copy) {
        return findShortage(copy, DiskSpace::fits);
    }

    /** Returns why a running copy no longer fits. */
    public Optional<String> overflow(Copy copy) {
        return findShortage(copy, DiskSpace::stillFits);
    }

    /**
     * Applies the rule to each working log dir that the copy may end up in, and describes the first that lacks space. Copies without a log
     * dir count against every log dir that their broker may choose.
     */
    private Optional<String> findShortage(Copy copy, Rule rule) {
        if (copy.size() == 0) {
            return Optional.empty();
        }
        int broker = copy.place().broker();
        // The place of the copies whose log dir the broker has yet to choose.
        Place unchosen = new Place(broker, Optional.empty());
        List<LogDir> brokerDirs = dirs.getOrDefault(broker, List.of());
        boolean allCordoned = brokerDirs.stream().allMatch(LogDir::cordoned);
        List<LogDir> choosableDirs = brokerDirs.stream()
                .filter(dir -> dir.problem().isEmpty() && (allCordoned || !dir.cordoned()))
                .toList();
        for (LogDir dir : brokerDirs) {
            Place here = new Place(broker, Optional.of(dir.path()));
            // The broker takes the log dir with the fewest replicas, so this one's turn comes only if the pending
            // copies are enough to bring the others up to its count.
            boolean mayBeChosen = (allCordoned || !dir.cordoned())
                    && DiskSpace.placedBefore(dir.sizes().size(), choosableDirs) <= uncreated.getOrDefault(broker, 0);
            List<Place> places = mayBeChosen ? List.of(here, unchosen) : List.of(here);
            // Skips a log dir that has failed, or in which this copy cannot end up.
            if (dir.problem().isPresent() || !places.contains(copy.place())) {
                continue;
            }
            // The reserve is based on the largest of: this copy, any other that may come here, a twentieth of all that
            // the run plans for this log dir, and the minimum. Planned bytes without a log dir are split evenly.
            long bytesToCome = copy.remaining();
            long plannedHere = planned.getOrDefault(here, 0L) + planned.getOrDefault(unchosen, 0L) / brokerDirs.size();
            long reserveFor = Math.max(copy.size(), plannedHere / PLANNED_BYTES_RESERVE_DIVISOR);
            for (Place place : places) {
                bytesToCome += toCome.getOrDefault(place, 0L);
                reserveFor = Math.max(reserveFor, largest.getOrDefault(place, 0L));
            }
            DiskSpace space = spaceOf.apply(dir);
            reserveFor = Math.max(reserveFor, space.minReserve());
            if (!rule.holds(space, bytesToCome, reserveFor)) {
                return Optional.of("log dir " + dir.path() + " of broker " + broker + " has " + Text.bytes(space.free())
                        + " free, but needs " + Text.bytes(space.needed(bytesToCome, reserveFor)) + " for "
                        + Text.bytes(bytesToCome)
                        + " still to copy and a reserve");
            }
        }
        return Optional.empty();
    }
}

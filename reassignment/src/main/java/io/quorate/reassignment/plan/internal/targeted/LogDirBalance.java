// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans the two goals that move replicas between the log dirs of a broker: {@code EvenLogDirs}, which is explained here, and
 * {@code EmptyLogDir} ({@link #emptyLogDir}). No replica changes its broker, so nothing crosses the network.
 *
 * <p>{@code EvenLogDirs} asks that no log dir holds more than its limit, which is its share of the broker's bytes plus the byte tolerance.
 * Shares are in proportion to the disk sizes if the broker reports them all, and equal otherwise. Pinned and out-of-scope partitions count
 * as load, but do not move. Offline brokers and cordoned log dirs are left alone.
 *
 * <ol>
 *   <li>On each broker ({@link LogDirShares}), each log dir above its limit gives replicas that are just enough to remove its excess
 *       ({@link Shedding}). Each replica goes to the log dir with the most room, if it fits below that limit and on that disk.
 *   <li>The plan is worthwhile if that reduces the excess of any log dir, on any broker, by {@link Shedding#negligibleGain} or more.
 *       Otherwise all moves are discarded.
 *   <li>Step 1 continues with slightly raised limits (the <em>slack</em>), to place replicas that nearly fitted.
 *   <li>A broker keeps its moves if they reduce the excess of one of its log dirs by half the threshold of step 2 or more.
 * </ol>
 *
 * <p>Steps 3 and 4 are more generous than steps 1 and 2 on purpose. A move that narrowly misses a margin could pass it after a little
 * traffic, and the next plan would have work again.
 *
 * <p>The algorithm is greedy: it never takes a move back, and never exchanges two replicas. So it may copy more than the lower bound that
 * it reports, and may leave a log dir above its limit. The plan warns of that unless the excess is small.
 *
 * <h2>Example</h2>
 *
 * <p>A broker has 600 GB in three log dirs on disks of 1,000 GB. Each has a share of 200 GB and, with a tolerance of 5 %, a limit of 210
 * GB.
 *
 * <pre>{@code
 * log dir   replicas (GB)   before   after step 1   after step 3
 * /d0       72, 120, 208       400            280            208
 * /d1       139                139            139            211
 * /d2       61                  61            181            181
 * }</pre>
 *
 * <p>{@code /d0} must lose 190 GB, and {@link Cover} chooses 120 and 72. The 120 go to {@code /d2}, which has the most room. The 72 miss
 * the room of {@code /d1} by 1 GB, and the 208 fit nowhere. A gain of 120 GB passes the threshold of 8 GB (2 % of 400), so the plan is
 * worthwhile. Step 3 raises the limits by 1 % to 212.1 GB, and the 72 fit into {@code /d1}. The plan copies 192 GB, and its lower bound is
 * 190 GB. {@code TargetedExamplesTest} runs this example.
 */
public final class LogDirBalance {
    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    private final List<LogDirMove> moves = new ArrayList<>();

    private LogDirBalance(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.request = request;
    }

    /** Plans {@code EvenLogDirs} for the brokers with these node ids, or for all brokers if the set is empty. */
    public static Placement evenLogDirs(ReplicaMap cluster, ReassignmentRequest request, Set<Integer> brokerIds) {
        return new LogDirBalance(cluster, request).evenOutBrokers(brokerIds);
    }

    /** Runs the four steps of the class comment, and warns of the brokers that stay uneven. */
    private Placement evenOutBrokers(Set<Integer> brokerIds) {
        List<List<Integer>> slots = slotsByBroker(id -> brokerIds.isEmpty() || brokerIds.contains(id));
        List<LogDirShares> sharesByBroker = IntStream.range(0, slots.size())
                .mapToObj(broker -> sharesOfBroker(broker, slots.get(broker)))
                .toList();
        // Steps 1 and 2: plan without slack, and judge the whole plan by these moves alone.
        // The argument of hasGainOfAtLeast is a multiple of the negligible gain.
        sharesByBroker.forEach(shares -> shares.evenOut(0));
        boolean worthwhile = sharesByBroker.stream().anyMatch(shares -> shares.hasGainOfAtLeast(1));
        TreeSet<Integer> unevenBrokerIds = new TreeSet<>();
        String reason = "partitions cannot be split, and pinned partitions do not move.";
        for (int index = 0; index < sharesByBroker.size(); index++) {
            PlacementBroker broker = cluster.brokers().get(index);
            LogDirShares shares = sharesByBroker.get(index);
            // Steps 3 and 4. If the plan is not worthwhile, the moves of step 3 are discarded with those of step 1.
            shares.evenOut(LogDirShares.slackFraction(request.limits().byteTolerance()));
            if (!worthwhile || !shares.hasGainOfAtLeast(0.5)) {
                shares.discardMoves();
            }
            shares.targetDirs().forEach((replica, to) -> addMove(replica.slot(), broker, to));
            if (shares.staysUneven()) {
                unevenBrokerIds.add(broker.id());
                // All uneven brokers share one warning. It names disk space if that blocks any one of them.
                if (shares.isBlockedByDiskSpace()) {
                    reason = "other log dirs have too little space below " + Math.round(100 * DiskSpace.HIGH_USAGE)
                            + " %. Free disk space, or plan RelieveDisks.";
                }
            }
        }
        List<PlanWarning> warnings = unevenBrokerIds.isEmpty()
                ? List.of()
                : List.of(new PlanWarning(
                        PlanWarning.Kind.BALANCE,
                        "A log dir stays above its share on " + Text.plural(unevenBrokerIds.size(), "broker", "brokers")
                                + " " + Text.and(unevenBrokerIds) + ": " + reason));
        return new Placement(cluster, movementBound(sharesByBroker), warnings, List.of(), moves);
    }

    private LogDirShares sharesOfBroker(int broker, List<Integer> slots) {
        return new LogDirShares(
                cluster.brokers().get(broker).logDirs(),
                slots.stream()
                        .map(slot -> new LogDirShares.Replica(
                                slot, cluster.logDirAt(slot), replicaSize(slot), mayMove(slot)))
                        .toList(),
                request.limits().byteTolerance());
    }

    private MovementBound movementBound(List<LogDirShares> sharesByBroker) {
        return new MovementBound(
                moves.size(),
                sharesByBroker.stream().mapToLong(LogDirShares::movesLowerBound).sum(),
                sharesByBroker.stream()
                        .flatMap(shares -> shares.targetDirs().keySet().stream())
                        .mapToLong(LogDirShares.Replica::size)
                        .sum(),
                sharesByBroker.stream().mapToLong(LogDirShares::bytesLowerBound).sum(),
                MovementBound.Proof.OVERFLOW,
                moves.stream().map(LogDirMove::broker).distinct().sorted().toList());
    }

    /**
     * Plans {@code EmptyLogDir}: moves the replicas out of one log dir, the largest first, each to the log dir of the same broker that has
     * the most room left (worst-fit decreasing). Shares play no part.
     *
     * <p>The plan fails if the broker is offline, does not have this log dir and another one, or has no room for one of the replicas. It
     * only warns if pinned or out-of-scope replicas stay behind, or if it fills a disk beyond {@link DiskSpace#HIGH_USAGE} with more than a
     * {@link DiskSpace#NEGLIGIBLE} part of that disk.
     */
    public static Placement emptyLogDir(
            ReplicaMap cluster, ReassignmentRequest request, ReassignmentGoal.EmptyLogDir goal) {
        int brokerIndex = cluster.brokerIndex(goal.broker());
        PlacementBroker broker = cluster.brokers().get(brokerIndex);
        List<String> paths = broker.logDirs().stream().map(LogDirRoom::path).toList();
        int dirToEmpty = paths.indexOf(goal.logDir());
        if (dirToEmpty < 0 || paths.size() < 2 || broker.status() == PlacementBroker.Status.OFFLINE) {
            String reason =
                    "cannot empty " + goal.logDir() + ": the broker must be online, and this log dir and another"
                            + " must work; found " + paths + ". Check the path, or use RepairLogDirs or Decommission.";
            return Placement.failed(cluster, List.of(), List.of(new PlanProblem.UnusableBroker(goal.broker(), reason)));
        }
        LogDirBalance balance = new LogDirBalance(cluster, request);
        List<Integer> slotsInDir = balance.slotsByBroker(id -> id == goal.broker()).get(brokerIndex).stream()
                .filter(slot -> cluster.logDirAt(slot) == dirToEmpty)
                .sorted(Comparator.comparingLong(balance::replicaSize).reversed())
                .toList();
        long largestReplica = slotsInDir.stream()
                .filter(balance::mayMove)
                .mapToLong(balance::replicaSize)
                .max()
                .orElse(0);
        // By log dir: the bytes that it can still take, or -1 if it may not receive at all.
        long[] room = broker.logDirs().stream()
                .mapToLong(other -> other.cordoned() || other.path().equals(goal.logDir())
                        ? -1
                        : roomForMoves(other, largestReplica))
                .toArray();
        long movedBytes = 0;
        for (int slot : slotsInDir.stream().filter(balance::mayMove).toList()) {
            movedBytes += balance.replicaSize(slot);
            if (!balance.tryMoveToDirWithMostRoom(slot, broker, room)) {
                String reason = "its other log dirs are cordoned, or too full for the replicas in " + goal.logDir()
                        + ". Free space, uncordon them, or move replicas to other brokers first.";
                return Placement.failed(cluster, List.of(), List.of(new PlanProblem.NoRoom(goal.broker(), reason)));
            }
        }
        int moved = balance.moves.size();
        List<PlanWarning> warnings = new ArrayList<>();
        if (moved < slotsInDir.size()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.BALANCE,
                    goal.logDir() + " keeps " + Text.count(slotsInDir.size() - moved, "replica")
                            + " of pinned or out-of-scope partitions. Do not remove its disk yet."));
        }
        warnings.addAll(warnOfFilledDirs(broker, room, largestReplica));
        MovementBound bound =
                new MovementBound(moved, moved, movedBytes, movedBytes, MovementBound.Proof.FORCED, List.of());
        return new Placement(cluster, bound, warnings, List.of(), balance.moves);
    }

    /** Warns of each log dir that receives more than its spare bytes. {@code room} has what each can still take after the moves. */
    private static List<PlanWarning> warnOfFilledDirs(PlacementBroker broker, long[] room, long largestReplica) {
        List<PlanWarning> warnings = new ArrayList<>();
        for (int other = 0; other < room.length; other++) {
            LogDirRoom disk = broker.logDirs().get(other);
            // Only a log dir that may receive has a room of 0 or more. It receives its initial room less its remaining
            // room. Its spare bytes are those up to HIGH_USAGE, and at least the NEGLIGIBLE part of the disk.
            if (room[other] >= 0
                    && roomForMoves(disk, largestReplica) - room[other]
                            > IncomingBytes.diskSpaceOf(disk).spare()) {
                warnings.add(new PlanWarning(
                        PlanWarning.Kind.SIZES,
                        "The plan fills " + disk.path() + " beyond " + Math.round(100 * DiskSpace.HIGH_USAGE)
                                + " %. Move replicas to other brokers first."));
            }
        }
        return warnings;
    }

    /**
     * The bytes that a log dir can take from the broker's other log dirs: its free space less a reserve, which depends on the size of the
     * largest replica that moves. Never negative, so that an empty replica always fits.
     */
    private static long roomForMoves(LogDirRoom dir, long largestReplica) {
        return Math.max(0, IncomingBytes.diskSpaceOf(dir).betweenLogDirs().room(largestReplica));
    }

    /**
     * Returns, by broker index, the slots of the replicas whose log dir is known. The list is empty for a broker that is offline, has fewer
     * than two log dirs, or whose node id is not selected.
     */
    private List<List<Integer>> slotsByBroker(IntPredicate isSelected) {
        boolean[] isIncluded = new boolean[cluster.brokers().size()];
        List<List<Integer>> slots = new ArrayList<>();
        for (PlacementBroker broker : cluster.brokers()) {
            isIncluded[slots.size()] = isSelected.test(broker.id())
                    && broker.status() != PlacementBroker.Status.OFFLINE
                    && broker.logDirs().size() > 1;
            slots.add(new ArrayList<>());
        }
        for (int partition = 0; partition < cluster.partitionCount(); partition++) {
            for (int slot = cluster.firstSlot(partition); slot < cluster.firstSlot(partition + 1); slot++) {
                int broker = cluster.brokerAt(slot);
                if (cluster.logDirAt(slot) >= 0 && isIncluded[broker]) {
                    slots.get(broker).add(slot);
                }
            }
        }
        return slots;
    }

    /** Returns the index of the largest element; the first one if several are equal. */
    static int dirWithMostRoom(long[] room) {
        int to = 0;
        for (int dir = 1; dir < room.length; dir++) {
            to = room[dir] > room[to] ? dir : to;
        }
        return to;
    }

    /** Adds a move and subtracts its size from {@code room}. Returns false if the replica fits into no log dir. */
    private boolean tryMoveToDirWithMostRoom(int slot, PlacementBroker broker, long[] room) {
        int to = dirWithMostRoom(room);
        if (room[to] < replicaSize(slot)) {
            return false;
        }
        // An empty replica counts as one byte, so that log dirs with equal room take turns. It never makes the room
        // negative, which would close the log dir.
        room[to] -= Math.max(room[to] > 0 ? 1 : 0, replicaSize(slot));
        addMove(slot, broker, to);
        return true;
    }

    private void addMove(int slot, PlacementBroker broker, int to) {
        TopicPartition name = cluster.name(PlacementTask.partitionOfSlot(cluster, slot));
        moves.add(new LogDirMove(
                name.topic(),
                name.partition(),
                broker.id(),
                broker.logDirs().get(to).path()));
    }

    /** The size in bytes; 0 if it is unknown. */
    private long replicaSize(int slot) {
        return Math.max(0, cluster.size(PlacementTask.partitionOfSlot(cluster, slot)));
    }

    private boolean mayMove(int slot) {
        int partition = PlacementTask.partitionOfSlot(cluster, slot);
        ReplicaMap.Topic topic = cluster.topics().get(cluster.topicOf(partition));
        return request.inScope(topic.name()) && !request.isPinned(topic.name(), partition - topic.firstPartition());
    }
}

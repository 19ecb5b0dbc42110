// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a plan for {@code EvenLogDirs} or {@code EmptyLogDir}, on behalf of {@link PlanVerifier}. Each move must take a replica that is in
 * scope and not pinned from a known log dir to another, uncordoned log dir of its broker. The target must have room for all that it
 * receives.
 *
 * <p>The plan's lower bound on bytes may not exceed the sum of the net losses of all log dirs. Any plan that leaves as little in those log
 * dirs must move at least that much out of them.
 */
final class VerifierLogDirs {
    private final ReassignmentPlan plan;
    private final ReplicaMap before;
    private final VerifierNotes findings;
    private final Map<String, Integer> partitionIndexByName = new HashMap<>();

    VerifierLogDirs(ReassignmentPlan plan, VerifierNotes findings) {
        this.plan = plan;
        this.before = plan.before();
        this.findings = findings;
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            partitionIndexByName.put(before.name(partition).toString(), partition);
        }
    }

    /** Adds a finding for each violation, and returns the recounted figures. The bound on the number of moves is taken from the plan. */
    MovementBound check() {
        // Both maps are keyed by broker index, and their arrays are indexed by the broker's log dirs.
        Map<Integer, long[]> bytesOut = new HashMap<>();
        Map<Integer, long[]> bytesIn = new HashMap<>();
        Set<String> movedReplicas = new HashSet<>();
        long bytes = 0;
        for (LogDirMove move : plan.logDirMoves()) {
            int partition = partitionIndexByName.getOrDefault(move.topic() + "-" + move.partition(), -1);
            int broker = before.brokerIndex(move.broker());
            int slot = partition < 0 ? -1 : findSlot(partition, broker);
            if (slot < 0 || before.logDirAt(slot) < 0 || !movedReplicas.add(partition + " on " + broker)) {
                findings.add(move + ": the replica is not in a known log dir, or is moved twice.");
                continue;
            }
            List<LogDirRoom> dirs = before.brokers().get(broker).logDirs();
            int targetDir = dirs.stream().map(LogDirRoom::path).toList().indexOf(move.logDir());
            if (targetDir < 0 || dirs.get(targetDir).cordoned() || targetDir == before.logDirAt(slot)) {
                findings.add(
                        move + ": the broker has no such log dir, it is cordoned, or the replica is already there.");
                continue;
            }
            if (!plan.request().inScope(move.topic()) || plan.request().isPinned(move.topic(), move.partition())) {
                findings.add(move + ": the partition is out of scope or pinned.");
            }
            long size = Math.max(0, before.size(partition));
            bytes += size;
            bytesOut.computeIfAbsent(broker, _ -> new long[dirs.size()])[before.logDirAt(slot)] += size;
            bytesIn.computeIfAbsent(broker, _ -> new long[dirs.size()])[targetDir] += size;
        }
        bytesIn.forEach((broker, dirs) -> checkFreeSpace(before.brokers().get(broker), dirs));
        long bytesLowerBound = bytesOut.entrySet().stream()
                .mapToLong(
                        entry -> netBytesRemoved(entry.getValue(), bytesIn.getOrDefault(entry.getKey(), new long[0])))
                .sum();
        MovementBound claimed = plan.bound();
        if (claimed.moves() != plan.logDirMoves().size() || claimed.bytes() != bytes) {
            findings.add("The plan reports " + Text.count(claimed.moves(), "move") + " of "
                    + Text.count(claimed.bytes(), "byte") + ", but a recount gives "
                    + plan.logDirMoves().size() + " of " + bytes + ".");
        }
        if (claimed.bytesLowerBound() > bytesLowerBound || claimed.movesLowerBound() > claimed.moves()) {
            findings.add("The plan's lower bound on bytes is " + claimed.bytesLowerBound()
                    + ", but its log dirs need at most " + bytesLowerBound + ".");
        }
        return new MovementBound(
                movedReplicas.size(),
                claimed.movesLowerBound(),
                bytes,
                bytesLowerBound,
                claimed.proof(),
                claimed.cut());
    }

    /** The slot of the partition's replica on the broker with this index, or -1. */
    private int findSlot(int partition, int broker) {
        for (int slot = before.firstSlot(partition); slot < before.firstSlot(partition + 1); slot++) {
            if (before.brokerAt(slot) == broker) {
                return slot;
            }
        }
        return -1;
    }

    /** Sums the net losses of those log dirs of one broker that give more bytes than they receive. */
    private static long netBytesRemoved(long[] bytesOut, long[] bytesIn) {
        long removed = 0;
        for (int dir = 0; dir < bytesOut.length; dir++) {
            removed += Math.max(0, bytesOut[dir] - bytesIn[dir]);
        }
        return removed;
    }

    private void checkFreeSpace(PlacementBroker broker, long[] bytesIn) {
        for (int dir = 0; dir < bytesIn.length; dir++) {
            if (bytesIn[dir] > broker.logDirs().get(dir).usableBytes().orElse(Long.MAX_VALUE)) {
                findings.add("Log dir " + broker.logDirs().get(dir).path() + " of broker " + broker.id()
                        + " would receive " + bytesIn[dir] + " bytes, more than it has room for.");
            }
        }
    }
}

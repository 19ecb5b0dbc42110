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
 * Checks moves between the log dirs of brokers, and their bound: whoever ends with as little as the plan leaves in a log dir takes
 * as much out of it.
 */
final class VerifierLogDirs {
    private final ReassignmentPlan plan;
    private final ReplicaMap before;
    private final VerifierNotes findings;
    private final Map<String, Integer> partitions = new HashMap<>();

    VerifierLogDirs(ReassignmentPlan plan, VerifierNotes findings) {
        this.plan = plan;
        this.before = plan.before();
        this.findings = findings;
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            partitions.put(before.name(partition).toString(), partition);
        }
    }

    MovementBound check() {
        Map<Integer, long[]> taken = new HashMap<>();
        Map<Integer, long[]> given = new HashMap<>();
        Set<String> moved = new HashSet<>();
        long bytes = 0;
        for (LogDirMove move : plan.logDirMoves()) {
            int partition = partitions.getOrDefault(move.topic() + "-" + move.partition(), -1);
            int broker = before.brokerIndex(move.broker());
            int slot = partition < 0 ? -1 : slot(partition, broker);
            if (slot < 0 || before.logDirAt(slot) < 0 || !moved.add(partition + " on " + broker)) {
                findings.add(move + ": the replica is not in a known log dir, or is moved twice.");
                continue;
            }
            List<LogDirRoom> dirs = before.brokers().get(broker).logDirs();
            int to = dirs.stream().map(LogDirRoom::path).toList().indexOf(move.logDir());
            if (to < 0 || dirs.get(to).cordoned() || to == before.logDirAt(slot)) {
                findings.add(
                        move + ": the broker has no such log dir, it is cordoned, or the replica is already there.");
                continue;
            }
            if (!plan.request().inScope(move.topic()) || plan.request().isPinned(move.topic(), move.partition())) {
                findings.add(move + ": the partition is out of scope or pinned.");
            }
            long size = Math.max(0, before.size(partition));
            bytes += size;
            taken.computeIfAbsent(broker, any -> new long[dirs.size()])[before.logDirAt(slot)] += size;
            given.computeIfAbsent(broker, any -> new long[dirs.size()])[to] += size;
        }
        given.forEach((broker, dirs) -> room(before.brokers().get(broker), dirs));
        long least = taken.entrySet().stream()
                .mapToLong(entry -> lost(entry.getValue(), given.getOrDefault(entry.getKey(), new long[0])))
                .sum();
        MovementBound claimed = plan.bound();
        if (claimed.moves() != plan.logDirMoves().size() || claimed.bytes() != bytes) {
            findings.add("The plan reports " + Text.count(claimed.moves(), "move") + " of "
                    + Text.count(claimed.bytes(), "byte") + ", but a recount gives "
                    + plan.logDirMoves().size() + " of " + bytes + ".");
        }
        if (claimed.bytesLowerBound() > least || claimed.movesLowerBound() > claimed.moves()) {
            findings.add("The plan's lower bound on bytes is " + claimed.bytesLowerBound()
                    + ", but its log dirs need at most " + least + ".");
        }
        return new MovementBound(moved.size(), claimed.movesLowerBound(), bytes, least, claimed.proof(), claimed.cut());
    }

    private int slot(int partition, int broker) {
        for (int slot = before.firstSlot(partition); slot < before.firstSlot(partition + 1); slot++) {
            if (before.brokerAt(slot) == broker) {
                return slot;
            }
        }
        return -1;
    }

    private static long lost(long[] taken, long[] given) {
        long lost = 0;
        for (int dir = 0; dir < taken.length; dir++) {
            lost += Math.max(0, taken[dir] - given[dir]);
        }
        return lost;
    }

    private void room(PlacementBroker broker, long[] given) {
        for (int dir = 0; dir < given.length; dir++) {
            if (given[dir] > broker.logDirs().get(dir).usableBytes().orElse(Long.MAX_VALUE)) {
                findings.add("Log dir " + broker.logDirs().get(dir).path() + " of broker " + broker.id()
                        + " would receive " + given[dir] + " bytes, more than it has room for.");
            }
        }
    }
}

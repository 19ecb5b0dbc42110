// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Checks for {@link DurabilityPlanner} that the new replicas of a plan fit on the disks, with the reserve that the run keeps.
 *
 * <p>A broker puts a new replica into the log dir that has the fewest replicas, and the run copies in order of size. So the log dirs take
 * turns, and each must have room for the largest replica of every turn.
 */
final class DiskCheck {
    private DiskCheck() {}

    static List<DurabilityProblem> check(ClusterState state, List<DurabilityStep.GrowReplicas> steps) {
        Map<Integer, List<Long>> incoming = new TreeMap<>();
        Map<Integer, Long> largestNew = new TreeMap<>();
        for (DurabilityStep.GrowReplicas step : steps) {
            for (PartitionMove move : step.moves()) {
                for (int node : move.adding()) {
                    long missing = ReplicaGrowth.bytesLeftToCopy(state, move.partition(), node);
                    incoming.computeIfAbsent(node, id -> new ArrayList<>()).add(missing);
                    // Nothing of this replica is on the broker yet. Only such replicas count for the reserve.
                    if (missing == state.sizeOf(move.partition()).orElse(0)) {
                        largestNew.merge(node, missing, Math::max);
                    }
                }
            }
        }
        List<DurabilityProblem> problems = new ArrayList<>();
        incoming.forEach((node, replicas) -> {
            List<LogDir> dirs = state.logDirs().orElse(Map.of()).getOrDefault(node, List.of()).stream()
                    .filter(ReplicaIntake::isOpen)
                    .toList();
            replicas.sort(Collections.reverseOrder());
            for (LogDir dir : dirs) {
                int count = maxReplicasLandingIn(dir, dirs, replicas.size());
                // Split the replicas, largest first, into one turn for each that lands here, and add up each turn's
                // first.
                long incomingBytes = LongStream.range(0, count)
                        .map(turn -> replicas.get((int) (turn * replicas.size() / count)))
                        .sum();
                long largestReplicaBytes = count == 0 ? 0 : largestNew.getOrDefault(node, 0L);
                long needed = DiskSpace.of(dir).needed(incomingBytes, largestReplicaBytes);
                // Unknown free space is -1, and therefore never enough.
                long usable = dir.space().map(LogDir.Space::usableBytes).orElse(-1L);
                if (usable < needed) {
                    problems.add(new DurabilityProblem.NotEnoughDisk(node, dir.path(), needed, usable));
                }
            }
        });
        return problems;
    }

    /** How many of a broker's new replicas can land in one log dir, if that log dir wins every tie. */
    private static int maxReplicasLandingIn(LogDir dir, List<LogDir> dirs, int replicas) {
        int landed = 0;
        while (DiskSpace.placedBefore(dir.sizes().size() + landed, dirs) < replicas) {
            landed++;
        }
        return landed;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks that a plan without problems applies its explicit target and nothing else, on behalf of {@link PlanVerifier}. A replica whose log
 * dir the target names must be there already, or have a move into it. That log dir must then not be cordoned.
 */
final class VerifierTarget {
    private final ReassignmentPlan plan;
    private final ReplicaMap before;
    private final VerifierNotes findings;
    private final Set<LogDirMove> plannedMoves;
    private final Set<LogDirMove> requestedMoves = new HashSet<>();

    VerifierTarget(ReassignmentPlan plan, VerifierNotes findings) {
        this.plan = plan;
        this.before = plan.before();
        this.findings = findings;
        this.plannedMoves = new HashSet<>(plan.logDirMoves());
    }

    void check(ReassignmentGoal.ExplicitTarget goal) {
        Map<TopicPartition, TargetReplicas> targets = new HashMap<>();
        goal.placements().forEach(one -> targets.put(new TopicPartition(one.topic(), one.partition()), one));
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            TargetReplicas target = targets.get(before.name(partition));
            List<Integer> expected = target == null ? before.replicas(partition) : target.replicas();
            List<Integer> found = plan.after().replicas(partition);
            if (!found.equals(expected)) {
                findings.add(before.name(partition) + " does not follow the target: expected replicas " + expected
                        + ", found " + found);
            } else if (target != null) {
                checkLogDirs(partition, target);
            }
        }
        plan.logDirMoves().stream()
                .filter(move -> !requestedMoves.contains(move))
                .forEach(move -> findings.add(move + ": the target does not name this log dir."));
    }

    /** A replica that has not failed is in its broker's only log dir, even if the map does not say so. */
    private int logDirAt(int slot, List<LogDirRoom> dirs) {
        return dirs.size() == 1 && !before.isInFailedLogDir(slot) ? 0 : before.logDirAt(slot);
    }

    private void checkLogDirs(int partition, TargetReplicas target) {
        for (int i = 0; i < target.logDirs().size(); i++) {
            String path = target.logDirs().get(i);
            if (path.equals(TargetReplicas.ANY_LOG_DIR)) {
                continue;
            }
            int node = target.replicas().get(i);
            LogDirMove move = new LogDirMove(target.topic(), target.partition(), node, path);
            requestedMoves.add(move);
            List<LogDirRoom> dirs =
                    before.brokers().get(before.brokerIndex(node)).logDirs();
            int position = before.replicas(partition).indexOf(node);
            int currentDir = position < 0 ? -1 : logDirAt(before.firstSlot(partition) + position, dirs);
            if (currentDir >= 0 && dirs.get(currentDir).path().equals(path)) {
                continue;
            }
            boolean isKnownToMove = position < 0 || currentDir >= 0;
            if (!plannedMoves.contains(move)) {
                findings.add(move + ": the target names this log dir, but the plan has no such move.");
            } else if (isKnownToMove
                    && dirs.stream()
                            .anyMatch(dir -> dir.cordoned() && dir.path().equals(path))) {
                findings.add(move + ": the log dir is cordoned.");
            }
        }
    }
}

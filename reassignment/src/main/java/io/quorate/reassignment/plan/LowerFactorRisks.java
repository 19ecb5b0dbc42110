// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds what a lower replication factor risks on a degraded cluster, although the planner drops the least valuable replicas first. */
final class LowerFactorRisks {
    private LowerFactorRisks() {}

    /**
     * Fails a placement that drops an offline replica of a partition whose ISR is empty. Any of the offline replicas may be the last that
     * has all records, and there are more of them than the new factor allows.
     */
    static Placement refuseIfRecordsMayBeLost(ReplicaMap before, Placement placement) {
        if (!placement.problems().isEmpty()) {
            return placement;
        }
        ReplicaMap after = placement.after();
        int[] atRisk = IntStream.range(0, before.partitionCount())
                .filter(partition ->
                        isLowered(before, after, partition) && ReplicaHealth.hasEmptyIsr(before, partition))
                .filter(partition ->
                        droppedSlots(before, after, partition).anyMatch(slot -> ReplicaHealth.isOffline(before, slot)))
                .toArray();
        if (atRisk.length == 0) {
            return placement;
        }
        PlanProblem problem = new PlanProblem.NotSeen(
                "which replica of " + describe(before, atRisk) + " has all records",
                "none is in sync, and the lower replication factor would drop an offline replica that may be the last complete one."
                        + " Start the offline brokers first, or pin such partitions to leave them as they are. "
                        + LostNodeRemedies.ELECT_UNCLEANLY,
                Problem.Kind.UNSAFE);
        return Placement.failed(before, List.of(), List.of(problem));
    }

    /** Warns of partitions that lose an in-sync replica and keep a preferred leader that is out of sync. */
    static Optional<PlanWarning> warningOfLaggingLeaders(ReplicaMap before, ReplicaMap after, int[] changed) {
        int[] lagging = Arrays.stream(changed)
                .filter(partition -> isLowered(before, after, partition)
                        && !before.isInSync(before.firstSlot(partition))
                        && !isDropped(before, after, partition, before.firstSlot(partition)))
                .filter(partition -> droppedSlots(before, after, partition)
                        .anyMatch(slot -> ReplicaHealth.isOnlineAndInSync(before, slot)))
                .toArray();
        if (lagging.length == 0) {
            return Optional.empty();
        }
        return Optional.of(new PlanWarning(
                PlanWarning.Kind.OFFLINE,
                "The preferred leader of " + describe(before, lagging)
                        + " is out of sync. The lower replication factor keeps it, and drops a replica that is in sync. Let it catch up"
                        + " first, or choose the replicas with an explicit target."));
    }

    private static boolean isLowered(ReplicaMap before, ReplicaMap after, int partition) {
        return after.replicationFactor(partition) < before.replicationFactor(partition);
    }

    private static IntStream droppedSlots(ReplicaMap before, ReplicaMap after, int partition) {
        return IntStream.range(before.firstSlot(partition), before.firstSlot(partition + 1))
                .filter(slot -> isDropped(before, after, partition, slot));
    }

    private static boolean isDropped(ReplicaMap before, ReplicaMap after, int partition, int slot) {
        return !ReplicaHealth.holdsReplica(after, partition, before.brokerAt(slot));
    }

    private static String describe(ReplicaMap cluster, int[] partitions) {
        return cluster.name(partitions[0]) + Text.more(partitions.length - 1, " ");
    }
}

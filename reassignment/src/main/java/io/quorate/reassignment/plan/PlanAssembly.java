// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.BalanceLeaders;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EmptyLogDir;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.ExplicitTarget;
import io.quorate.reassignment.plan.ReassignmentGoal.MoveTopics;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.internal.placement.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the result of a placement algorithm into a {@link ReassignmentPlan}. It adds the warnings of {@link PlanNotes},
 * {@link SurpriseNotes} and {@link StrictRackNotes}, the log dirs of {@link LogDirChoice}, the reasons of {@link MoveReasons}, and why an
 * empty plan is empty. A placement with problems gives a plan that moves nothing.
 *
 * <p>It is the last step of {@link ReassignmentPlanner} for a replica map. {@link ClusterReading} calls it again to refuse a plan.
 */
final class PlanAssembly {
    private PlanAssembly() {}

    static ReassignmentPlan toPlan(
            String clusterId, ReplicaMap cluster, ReassignmentRequest request, Placement placement) {
        boolean failed = !placement.problems().isEmpty();
        ReplicaMap after = failed ? cluster : placement.after();
        int[] changed = cluster.changed(after);
        List<PlanWarning> warnings = new ArrayList<>(placement.warnings());
        if (!failed) {
            warnings.addAll(PlanNotes.collectWarnings(cluster, after, request, changed));
            warnings.addAll(SurpriseNotes.collectWarnings(cluster, after, request, changed));
            StrictRackNotes.findWarning(after, request).ifPresent(warnings::add);
        }
        LogDirChoice choice = new LogDirChoice(cluster, after, changed, request.goal());
        choice.warning().ifPresent(warnings::add);
        // Log dirs that the algorithm has named take precedence. A failed plan changes nothing, so its choice is empty.
        List<LogDirMove> logDirMoves =
                failed || placement.logDirMoves().isEmpty() ? choice.moves() : placement.logDirMoves();
        boolean empty = !failed && changed.length == 0 && logDirMoves.isEmpty();
        return new ReassignmentPlan(
                clusterId,
                request,
                cluster,
                after,
                new ReassignmentPlan.Explanation(
                        placement.bound(),
                        MoveReasons.forChangedPartitions(cluster, after, changed, request),
                        logDirMoves,
                        List.copyOf(warnings),
                        placement.problems(),
                        empty ? Optional.of(whyEmpty(cluster, request, placement)) : Optional.empty()));
    }

    private static String whyEmpty(ReplicaMap cluster, ReassignmentRequest request, Placement placement) {
        if (cluster.partitionCount() == 0) {
            return "The cluster has no partitions.";
        }
        if (cluster.topics().stream().noneMatch(topic -> request.inScope(topic.name()))) {
            return "No topic is in scope.";
        }
        return switch (request.goal()) {
            case ExplicitTarget _ -> "Every partition in the target already has these replicas in this order.";
            case ChangeReplicationFactor _ -> "Every partition in scope already has the requested replication factor.";
            case RepairRacks _ -> "No partition in scope can be spread better over racks.";
            case EvacuateLeadership _ -> "These brokers lead no partition in scope that another replica could lead.";
            case BalanceLeaders _ -> "No other order of replicas makes preferred leaders noticeably more even.";
            case EvenLogDirs _ ->
                placement.warnings().isEmpty()
                        ? "No broker has a log dir noticeably above its share: each has one log dir, or they are even."
                        : "No replica in a log dir that is above its share can be moved, or is worth moving.";
            case EmptyLogDir _ -> "The log dir holds no replica that may move.";
            case RepairLogDirs _ ->
                "No replica in scope is in a failed log dir and has an in-sync replica to copy from and a broker to copy to.";
            case RelieveBrokers _, RelieveDisks _ ->
                placement.bound().cut().isEmpty()
                        ? "No broker and no disk is above the limit."
                        : "No replica that is above the limit can be moved, or is worth moving.";
            case MoveTopics _ -> "The topics are already on these brokers, and no move spreads them better.";
            case Decommission _, ReplaceBroker _ ->
                "The brokers being removed host no replicas in scope, and nothing else has to move.";
            case Rebalance _, AddBrokers _ ->
                "No move that the request allows brings the brokers noticeably closer to their shares.";
        };
    }
}

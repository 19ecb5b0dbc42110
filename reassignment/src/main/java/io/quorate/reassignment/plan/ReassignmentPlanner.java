// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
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
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.leaders.LeaderCorrection;
import io.quorate.reassignment.plan.internal.leaders.LeaderGoals;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import io.quorate.reassignment.plan.internal.spread.SpreadPlacement;
import io.quorate.reassignment.plan.internal.targeted.LogDirBalance;
import io.quorate.reassignment.plan.internal.targeted.Relief;
import io.quorate.reassignment.plan.internal.targeted.TargetPlacement;
import io.quorate.reassignment.plan.internal.totals.BytePlacement;
import io.quorate.reassignment.plan.internal.totals.CountPlacement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans the replica moves that reach a goal, such as decommissioning a broker. Each plan includes a lower bound on the number of moves: no
 * plan can achieve the same balance with fewer moves than that. By default, the planner spreads each topic's replicas and leaders over the
 * brokers: see {@link PlacementStrategy}.
 *
 * <p>Planning is a pure function: the same cluster state and request always give the same plan, and nothing in the cluster is changed. This
 * class is thread-safe. {@link io.quorate.reassignment.Reassignments} reads the cluster, calls this planner, and runs the resulting plans.
 *
 * <pre>{@code
 * ReassignmentRequest request = ReassignmentRequest.of(ReassignmentGoal.addBrokers(4));
 * ReassignmentPlan plan = ReassignmentPlanner.plan(quorate.observe(), request);
 * System.out.println(plan.describe());
 * }</pre>
 *
 * <p>The search is a heuristic, and the lower bound may be unreachable. Only {@code TOTALS_ONLY} by count searches for the optimum, and
 * even it can miss the bound, for example if free disk space or the limit per topic rules out a move. Above 50,000 partitions the search is
 * shorter, so disks are less even, and a rebalance copies more. If limits leave no room to spread topics, the plan balances totals only,
 * and warns.
 *
 * <p>A plan that barely improves the balance is discarded, so planning again usually gives an empty plan. Differences below 1 KiB/s are
 * ignored, and so are those below 1 MiB unless you balance bytes. A broker may keep the small differences of Kafka's own placement, because
 * they mostly cancel out between topics. A topic is still spread if it is more uneven than Kafka would place it today, or if its partitions
 * are small and therefore cheap to copy.
 *
 * <p>No disk is filled beyond 85 % unless a replica must move and fits nowhere else. The planner places such replicas one at a
 * time, so it can miss a combination that keeps all disks below the limit; the plan then warns. A broker whose disks are above the limit
 * may still receive up to 1 % of the size of each, and the plan may put all of that on the emptiest one. What reassignments in flight have
 * yet to copy counts as used space. Each log dir of a receiving broker needs space for its part of the incoming data and for a reserve of
 * up to a tenth of the disk, because producers keep writing.
 *
 * <p>A broker chooses the log dir of a new replica by count, so its smallest disk limits its share. If a disk could get too full that way,
 * the plan chooses the log dirs, so that the free space of all disks counts. Otherwise the planner estimates what each log dir gets from
 * the average partition size, so a log dir can end slightly above the limit without a warning.
 *
 * <p>An offline broker is emptied only if the goal names it, or with full balance, as in {@code Rebalance}. {@code AddBrokers} and a repair
 * of racks may take some of its replicas, and the plan then warns. Before Kafka 4.3, a move waits for its offline replicas, and below
 * {@code min.insync.replicas} it cannot be cancelled either. {@code Decommission}, {@code ReplaceBroker}, {@code MoveTopics}, {@code
 * RepairRacks} and {@code RepairLogDirs} refuse a move that would be stuck in this way; the other goals only warn that it waits. A plan
 * also warns if it moves a partition that has no leader, because there is nothing to copy from.
 *
 * <p>{@code Decommission} and {@code ReplaceBroker} repair the racks of other replicas only with {@link RackRule#STRICT} or full balance;
 * otherwise the plan recommends {@code RepairRacks}. {@code RepairLogDirs} does the same within the partitions that have a failed replica.
 *
 * <p>A plan suggests a throttle of 50 MB/s, or 1.5 times the replication factor times the write rate of the moving partitions, if that is
 * more. The planner does not know your network.
 *
 * <p>Leaders may change as follows:
 *
 * <ul>
 *   <li>{@code AddBrokers} and {@code BalanceLeaders} may change any leader, and {@code Rebalance} and {@code MoveTopics} any in scope.
 *   <li>{@code Decommission}, {@code RepairRacks}, {@code RepairLogDirs}, {@code RelieveBrokers} and {@code RelieveDisks} may change those
 *       of partitions with a replica that must move, even if no better broker is found for the replica.
 *   <li>{@code ChangeReplicationFactor} and {@code ReplaceBroker} keep each leader whose replica stays.
 *   <li>{@code EvacuateLeadership} changes partitions whose preferred or current leader is a named broker.
 * </ul>
 *
 * <p>A <b>lower replication factor</b> removes offline and out-of-sync followers first. If that could remove the only complete replica of
 * an offline partition, the plan is refused: start its brokers, or pin the partition.
 */
public final class ReassignmentPlanner {
    private ReassignmentPlanner() {}

    /**
     * Plans from an observed cluster state. If required data could not be read, the planner reports a problem and never guesses.
     *
     * <p>Each replica uses the retention settings of its own broker, unless the topic overrides them. A new replica can therefore delete
     * records that the leader keeps. If a receiving broker has stricter settings than the leader, this method only adds a warning, because
     * a cluster state does not show the age of the records. The age is checked later: before {@link io.quorate.reassignment.Reassignments}
     * moves replicas for the plan, it checks whether records would be deleted.
     *
     * @param state the observed brokers, topics and ongoing reassignments. Log dirs are also required, unless the goal only changes
     *     leaders. Topic configs are required if the goal changes the replication factor
     * @param request what to plan
     * @return the plan, which lists the blocking problems if the goal cannot be reached
     */
    public static ReassignmentPlan plan(ClusterState state, ReassignmentRequest request) {
        return plan(state, request, ReceiverRetention::leaveRecordsToStart);
    }

    /**
     * Plans from an observed cluster state, and checks whether the new replicas would keep the existing records. Each replica uses the
     * retention settings and cleanup policy of its own broker, unless the topic overrides them. If a receiving broker would delete records
     * that the leader keeps, the plan reports a blocking problem. If you {@linkplain ReassignmentRequest.Builder#allowDataLossOn allow the
     * loss}, the plan has only a warning.
     *
     * @param state the cluster, with the configs of its brokers and topics
     * @param request what to plan
     * @param oldestRecords a function that returns the oldest record of each partition. The records of a partition that it omits may be
     *     of any age. The function is called only if a receiving broker has stricter retention settings than the leader
     * @return the plan, which lists the blocking problems if the goal cannot be reached
     */
    public static ReassignmentPlan plan(
            ClusterState state,
            ReassignmentRequest request,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        List<PlanProblem> unseen = ClusterReading.findMissingObservations(state, request);
        if (unseen.isEmpty()) {
            ReplicaMap cluster = ReplicaMap.of(state);
            IntUnaryOperator currentLeader = partition -> {
                TopicPartition name = cluster.name(partition);
                return state.topic(name.topic()).orElseThrow().leader(name.partition());
            };
            return ClusterReading.withClusterFindings(
                    planWithLeaders(state.clusterId(), cluster, request, currentLeader), state, oldestRecords);
        }
        ReplicaMap nothing = new ReplicaMapBuilder(List.of()).build();
        Placement none = Placement.failed(nothing, List.of(), unseen);
        return PlanAssembly.toPlan(state.clusterId(), nothing, request, none);
    }

    /**
     * Plans from a replica map, for example one that was read from files.
     *
     * @param clusterId the cluster's id; empty if unknown
     * @param cluster the current replica placement
     * @param request what to plan
     * @return the plan, which lists the blocking problems if the goal cannot be reached
     */
    public static ReassignmentPlan plan(String clusterId, ReplicaMap cluster, ReassignmentRequest request) {
        return planWithLeaders(
                clusterId, cluster, request, partition -> LeaderCorrection.presumedLeader(cluster, partition));
    }

    /** {@code currentLeader} returns the node id of the leader for a partition's index in the map, or -1 if it has none. */
    private static ReassignmentPlan planWithLeaders(
            String clusterId, ReplicaMap cluster, ReassignmentRequest request, IntUnaryOperator currentLeader) {
        List<PlanProblem> problems = RequestCheck.findProblems(cluster, request);
        Placement placement = problems.isEmpty()
                ? place(cluster, request, currentLeader)
                : Placement.failed(cluster, List.of(), problems);
        return PlanAssembly.toPlan(clusterId, cluster, request, placement);
    }

    private static Placement place(ReplicaMap cluster, ReassignmentRequest request, IntUnaryOperator currentLeader) {
        return switch (request.goal()) {
            case ExplicitTarget target -> TargetPlacement.place(cluster, request, target);
            case EvenLogDirs even -> LogDirBalance.evenLogDirs(cluster, request, even.brokers());
            case EmptyLogDir empty -> LogDirBalance.emptyLogDir(cluster, request, empty);
            case RelieveBrokers relieve ->
                placeOnBrokers(cluster, request, currentLeader, task -> Relief.place(task, relieve));
            case RelieveDisks relieve ->
                placeOnBrokers(cluster, request, currentLeader, task -> Relief.place(task, relieve));
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _ ->
                placeOnBrokers(cluster, request, currentLeader, ReassignmentPlanner::chooseBrokers);
        };
    }

    private static Placement placeOnBrokers(
            ReplicaMap cluster,
            ReassignmentRequest request,
            IntUnaryOperator currentLeader,
            Function<PlacementTask, Placement> algorithm) {
        PlacementTask task = new PlacementTask(cluster, request, cluster::with);
        Placement placement = LeaderCorrection.apply(task, algorithm.apply(task), currentLeader);
        return task.changesFactor ? LowerFactorRisks.refuseIfRecordsMayBeLost(cluster, placement) : placement;
    }

    private static Placement chooseBrokers(PlacementTask task) {
        ReplicaMap cluster = task.cluster;
        ReassignmentRequest request = task.request;
        if ((task.repairsLogDirs() || task.replacesFailedReplicas()) && cluster.partitionCount() > 0) {
            return SpreadPlacement.place(task);
        }
        if (request.strategy() == PlacementStrategy.TOTALS_ONLY || cluster.partitionCount() == 0) {
            return byTotals(task);
        }
        Placement spread = SpreadPlacement.place(task);
        // Under tight limits the exact search may find room where single moves do not.
        if (spread.problems().stream().anyMatch(PlanProblem.NoRoom.class::isInstance)) {
            Placement tight = byTotals(task);
            if (tight.problems().isEmpty()) {
                return tight.withWarning(
                        new PlanWarning(
                                PlanWarning.Kind.BALANCE,
                                "The limits leave no room to spread each topic, so this plan balances the brokers' totals only."));
            }
        }
        return spread;
    }

    private static Placement byTotals(PlacementTask task) {
        if (!task.mayCopyReplicas()) {
            return LeaderGoals.place(task);
        }
        Placement placement =
                task.request.weight() == BalanceWeight.BYTES ? BytePlacement.place(task) : CountPlacement.place(task);
        return LeaderGoals.balanceAfterMoves(task, placement);
    }
}

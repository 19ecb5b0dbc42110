// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.plan.PartitionMove;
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
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Adds to a run's table the reassignments that an earlier process left in flight. A plan counts them as finished, so its run must take them
 * over. {@code StartCheck}, {@code Takeover} and {@code ReassignmentExecutor} call it. Pure.
 */
public final class Adoption {
    private Adoption() {}

    /**
     * Returns the table with the reassignments that the run owns or relies on.
     *
     * @param inFlight those that the journal knows, each with its ordered original replicas
     * @param resumed whether the run has begun before; its moves then keep their routes
     */
    public static MoveTable adoptInFlight(
            ReassignmentPlan plan, MoveTable table, Map<OngoingReassignment, List<Integer>> inFlight, boolean resumed) {
        if (inFlight.isEmpty()) {
            return table;
        }
        Map<String, ReplicaMap.Topic> topics = new HashMap<>();
        plan.before().topics().forEach(topic -> topics.put(topic.name(), topic));
        Predicate<TopicPartition> covered = coveredBy(plan.request());
        Map<String, Uuid> topicIds = table.topicIds();
        Map<TopicPartition, Route> routes = new HashMap<>();
        List<PartitionMove> steps = new ArrayList<>();
        inFlight.forEach((found, originals) -> {
            TopicPartition name = found.partition();
            ReplicaMap.Topic topic = topics.get(name.topic());
            int move = table.find(name);
            if (move >= 0 && resumed) {
                routes.put(name, table.route(move).via(found.replicas()));
            } else if (topic != null && name.partition() < topic.partitionCount() && covered.test(name)) {
                // The plan took the target of a reassignment in flight for the partition's replicas. If that is still
                // the target, the move starts from the real originals and passes through it.
                List<Integer> assumed = plan.before().replicas(topic.firstPartition() + name.partition());
                if (Route.same(assumed, found.target())) {
                    topicIds.putIfAbsent(topic.name(), topic.id());
                    routes.put(
                            name,
                            Route.of(
                                            originals,
                                            move < 0
                                                    ? assumed
                                                    : table.route(move).to())
                                    .via(assumed));
                }
            }
            if (routes.containsKey(name)) {
                steps.add(new PartitionMove(name, originals, found.target()));
            }
        });
        MoveTable adopting = table.with(routes, topicIds, plan.before());
        steps.forEach(adopting::adopt);
        return adopting;
    }

    /**
     * Adopts those of these reassignments that are steps of the table's moves. A run that lost its journal in a crash has no other way to
     * recognize its copies, so a new run does this, but only at its start. A step of a durability run does it also when it is resumed,
     * because a durability plan adopts every copy that its policy wants.
     */
    public static void adoptStepsOfMoves(MoveTable table, Collection<OngoingReassignment> inFlight) {
        for (OngoingReassignment found : inFlight) {
            int move = table.find(found.partition());
            if (move >= 0 && !table.hasRequested(found) && table.route(move).includes(found)) {
                table.adopt(new PartitionMove(
                        found.partition(), Route.without(found.replicas(), found.adding()), found.target()));
            }
        }
    }

    /** Selects the partitions that a request is about. */
    public static Predicate<TopicPartition> coveredBy(ReassignmentRequest request) {
        return switch (request.goal()) {
            case ExplicitTarget target ->
                target.placements().stream()
                        .map(placement -> new TopicPartition(placement.topic(), placement.partition()))
                        .collect(Collectors.toSet())::contains;
            case ChangeReplicationFactor change ->
                name -> request.inScope(name.topic()) && change.factorOf(name.topic()) > 0;
            // For MoveTopics, only the topics that it names are in scope.
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _ -> name -> request.inScope(name.topic());
        };
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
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
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Finds problems of a request that show without placing anything, such as unknown brokers or topics, a named receiver that cannot
 * receive, or an impossible replication factor. {@link ReassignmentPlanner} calls it first, and runs no algorithm if it finds any.
 */
final class RequestCheck {
    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    private final List<PlanProblem> problems = new ArrayList<>();

    private RequestCheck(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.request = request;
    }

    static List<PlanProblem> findProblems(ReplicaMap cluster, ReassignmentRequest request) {
        RequestCheck check = new RequestCheck(cluster, request);
        check.checkBrokersExist(request.excluded(), "excludes it");
        check.checkBrokersExist(request.capacities().keySet(), "sets its capacity");
        check.checkGoal();
        check.checkNewBrokersExist();
        check.checkStrictRacks();
        check.checkTrafficRates();
        return List.copyOf(check.problems);
    }

    private void checkGoal() {
        switch (request.goal()) {
            case AddBrokers add -> add.brokers().stream().sorted().forEach(this::checkCanReceive);
            case Decommission decommission -> checkBrokersExist(decommission.brokers(), "decommissions it");
            case EvacuateLeadership evacuate -> checkBrokersExist(evacuate.brokers(), "evacuates its leadership");
            case EvenLogDirs even -> checkBrokersExist(even.brokers(), "balances its log dirs");
            case EmptyLogDir empty -> checkBrokersExist(Set.of(empty.broker()), "empties one of its log dirs");
            case ReplaceBroker replace -> {
                checkBrokersExist(Set.of(replace.broker()), "replaces it");
                checkCanReceive(replace.replacement());
            }
            case ChangeReplicationFactor change -> checkReplicationFactors(change);
            case MoveTopics move -> {
                move.brokers().forEach(this::checkCanReceive);
                Set<String> unknown = new TreeSet<>(move.topics());
                cluster.topics().forEach(topic -> unknown.remove(topic.name()));
                unknown.forEach(topic -> problems.add(new PlanProblem.UnknownPartition(
                        new Subject.Topic(topic),
                        "cannot move the topic, because it does not exist.",
                        Problem.Kind.NOT_FOUND)));
            }
            // TargetPlacement checks an explicit target. The other goals name no broker and no topic.
            case Rebalance _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    ExplicitTarget _ -> {}
        }
    }

    /** Adds a problem for each unknown node id. {@code useInRequest} continues "the request ..." in the message. */
    private void checkBrokersExist(Collection<Integer> brokers, String useInRequest) {
        for (int broker : new TreeSet<>(brokers)) {
            if (cluster.brokerIndex(broker) < 0) {
                addUnusableBroker(
                        broker,
                        "the request " + useInRequest + ", but the cluster has no such broker (it has "
                                + Text.count(cluster.brokers().size(), "broker") + "). Check the broker id.");
            }
        }
    }

    private void checkCanReceive(int broker) {
        int index = cluster.brokerIndex(broker);
        if (index < 0) {
            addUnusableBroker(
                    broker, "cannot receive replicas, because it is not registered. Start it and let it join first.");
            return;
        }
        PlacementBroker.Status status = cluster.brokers().get(index).status();
        if (status == PlacementBroker.Status.OFFLINE) {
            addUnusableBroker(broker, "cannot receive replicas, because it is offline. Start it first.");
        } else if (status == PlacementBroker.Status.NOT_RECEIVING) {
            addUnusableBroker(
                    broker, "cannot receive replicas, because no log dir accepts them. Uncordon its log dirs first.");
        } else if (request.excluded().contains(broker)) {
            addUnusableBroker(
                    broker,
                    "cannot receive replicas, because the request excludes it. Remove it from the goal or from the exclusions.");
        }
    }

    private void checkNewBrokersExist() {
        if (request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && BrokerRoles.newNodeIds(cluster, request.goal()).isEmpty()) {
            problems.add(new PlanProblem.NoRoom(
                    -1,
                    "replicas may move onto new brokers only, but every broker already hosts replicas. Add brokers, or"
                            + " use FORCED_ONLY or FULL_BALANCE."));
        }
    }

    private void checkTrafficRates() {
        Optional<TrafficRates> rates = request.traffic();
        if (rates.isEmpty() && request.strategy() == PlacementStrategy.TRAFFIC_ONLY) {
            problems.add(new PlanProblem.NotSeen(
                    "the traffic", "TRAFFIC_ONLY needs rates. Set traffic(...) on the request.", Problem.Kind.INVALID));
        }
        if (rates.isPresent()
                && cluster.partitionCount() > 0
                && IntStream.range(0, cluster.partitionCount())
                        .mapToObj(cluster::name)
                        .noneMatch(rates.get().rates()::containsKey)) {
            problems.add(new PlanProblem.NotSeen(
                    "the traffic",
                    "no rate matches a partition of this cluster ("
                            + Text.count(rates.get().rates().size(), "rate") + " given). Check their source.",
                    Problem.Kind.INVALID));
        }
    }

    private void checkStrictRacks() {
        if (request.racks() == RackRule.STRICT) {
            liveBrokersWithoutRack(cluster)
                    .forEach(
                            broker -> addUnusableBroker(
                                    broker,
                                    "has no rack, but other brokers do. Set broker.rack and restart it, or use RackRule.BEST_EFFORT."));
        }
    }

    /** The live brokers that have no rack although other brokers have one. Together they count as one more rack. */
    static List<Integer> liveBrokersWithoutRack(ReplicaMap cluster) {
        boolean hasRacks = cluster.brokers().stream().anyMatch(broker -> broker.rack() != null);
        return cluster.brokers().stream()
                .filter(broker ->
                        hasRacks && broker.rack() == null && broker.status() != PlacementBroker.Status.OFFLINE)
                .map(PlacementBroker::id)
                .toList();
    }

    private void checkReplicationFactors(ChangeReplicationFactor change) {
        Set<String> unknown = new TreeSet<>(change.byTopic().keySet());
        for (ReplicaMap.Topic topic : cluster.topics()) {
            unknown.remove(topic.name());
            int factor = request.inScope(topic.name()) ? change.factorOf(topic.name()) : 0;
            if (factor > 0 && factor < topic.minInSyncReplicas()) {
                problems.add(new PlanProblem.BelowMinIsr(topic.name(), factor, topic.minInSyncReplicas()));
            }
            // This is checked before placement, which would first allocate slots for that many replicas.
            if (factor > cluster.brokers().size()) {
                int usable = (int) cluster.brokers().stream()
                        .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE
                                && !request.excluded().contains(broker.id()))
                        .count();
                problems.add(new PlanProblem.TooFewBrokers(topic.name(), factor, usable));
            }
        }
        for (String topic : unknown) {
            problems.add(new PlanProblem.UnknownPartition(
                    new Subject.Topic(topic),
                    "cannot change the replication factor, because the topic does not exist.",
                    Problem.Kind.NOT_FOUND));
        }
    }

    private void addUnusableBroker(int broker, String reason) {
        problems.add(new PlanProblem.UnusableBroker(broker, reason));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** What is wrong with a request before anything is placed: all of it, not only the first. */
final class RequestCheck {
    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    private final List<PlanProblem> problems = new ArrayList<>();

    private RequestCheck(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.request = request;
    }

    static List<PlanProblem> of(ReplicaMap cluster, ReassignmentRequest request) {
        RequestCheck check = new RequestCheck(cluster, request);
        check.known(request.excluded(), "excludes it");
        check.known(request.capacities().keySet(), "sets its capacity");
        check.goal();
        check.newBrokers();
        check.racks();
        check.traffic();
        return List.copyOf(check.problems);
    }

    private void goal() {
        ReassignmentGoal goal = request.goal();
        if (goal instanceof ReassignmentGoal.AddBrokers add) {
            add.brokers().stream().sorted().forEach(this::receives);
        } else if (goal instanceof ReassignmentGoal.Decommission decommission) {
            known(decommission.brokers(), "decommissions it");
        } else if (goal instanceof ReassignmentGoal.EvacuateLeadership evacuate) {
            known(evacuate.brokers(), "evacuates its leadership");
        } else if (goal instanceof ReassignmentGoal.EvenLogDirs even) {
            known(even.brokers(), "balances its log dirs");
        } else if (goal instanceof ReassignmentGoal.EmptyLogDir empty) {
            known(Set.of(empty.broker()), "empties one of its log dirs");
        } else if (goal instanceof ReassignmentGoal.ReplaceBroker replace) {
            known(Set.of(replace.broker()), "replaces it");
            receives(replace.replacement());
        } else if (goal instanceof ReassignmentGoal.ChangeReplicationFactor change) {
            factors(change);
        } else if (goal instanceof ReassignmentGoal.MoveTopics move) {
            move.brokers().forEach(this::receives);
            Set<String> unknown = new TreeSet<>(move.topics());
            cluster.topics().forEach(topic -> unknown.remove(topic.name()));
            unknown.forEach(topic -> problems.add(new PlanProblem.UnknownPartition(
                    topic,
                    Reasons.typed(
                            "cannot move the topic, because it does not exist.",
                            UnknownTopicOrPartitionException::new))));
        }
    }

    private void known(Collection<Integer> brokers, String role) {
        for (int broker : new TreeSet<>(brokers)) {
            if (cluster.brokerIndex(broker) < 0) {
                unusable(
                        broker,
                        "the request " + role + ", but the cluster has no such broker (it has "
                                + Text.count(cluster.brokers().size(), "broker") + "). Check the broker id.");
            }
        }
    }

    private void receives(int broker) {
        int index = cluster.brokerIndex(broker);
        if (index < 0) {
            unusable(broker, "cannot receive replicas, because it is not registered. Start it and let it join first.");
            return;
        }
        PlacementBroker.Status status = cluster.brokers().get(index).status();
        if (status == PlacementBroker.Status.OFFLINE) {
            unusable(broker, "cannot receive replicas, because it is offline. Start it first.");
        } else if (status == PlacementBroker.Status.NOT_RECEIVING) {
            unusable(broker, "cannot receive replicas, because no log dir accepts them. Uncordon its log dirs first.");
        } else if (request.excluded().contains(broker)) {
            unusable(
                    broker,
                    "cannot receive replicas, because the request excludes it. Remove it from the goal or from the exclusions.");
        }
    }

    private void newBrokers() {
        if (request.movement() == MovementPolicy.NEW_BROKERS_ONLY
                && BrokerRoles.arriving(cluster, request.goal()).isEmpty()) {
            problems.add(new PlanProblem.NoRoom(
                    -1,
                    "replicas may move onto new brokers only, but every broker already hosts replicas. Add brokers, or"
                            + " use FORCED_ONLY or FULL_BALANCE."));
        }
    }

    private void traffic() {
        Optional<TrafficRates> rates = request.traffic();
        if (rates.isEmpty() && request.strategy() == PlacementStrategy.TRAFFIC_ONLY) {
            problems.add(new PlanProblem.NotSeen(
                    "the traffic", "TRAFFIC_ONLY needs rates. Set traffic(...) on the request."));
        }
        if (rates.isPresent()
                && cluster.partitionCount() > 0
                && IntStream.range(0, cluster.partitionCount())
                        .mapToObj(cluster::name)
                        .noneMatch(rates.get().rates()::containsKey)) {
            problems.add(new PlanProblem.NotSeen(
                    "the traffic",
                    "no rate matches a partition of this cluster ("
                            + Text.count(rates.get().rates().size(), "rate") + " given). Check their source."));
        }
    }

    private void racks() {
        if (request.racks() == RackRule.STRICT) {
            withoutRack(cluster)
                    .forEach(
                            broker -> unusable(
                                    broker,
                                    "has no rack, but other brokers do. Set broker.rack and restart it, or use RackRule.BEST_EFFORT."));
        }
    }

    /** Live brokers without a rack where others have one: Kafka takes them for one more rack together. */
    static List<Integer> withoutRack(ReplicaMap cluster) {
        boolean any = cluster.brokers().stream().anyMatch(broker -> broker.rack() != null);
        return cluster.brokers().stream()
                .filter(broker -> any && broker.rack() == null && broker.status() != PlacementBroker.Status.OFFLINE)
                .map(PlacementBroker::id)
                .toList();
    }

    private void factors(ReassignmentGoal.ChangeReplicationFactor change) {
        Set<String> unknown = new TreeSet<>(change.byTopic().keySet());
        for (ReplicaMap.Topic topic : cluster.topics()) {
            unknown.remove(topic.name());
            int wanted = request.inScope(topic.name()) ? change.factorOf(topic.name()) : 0;
            if (wanted > 0 && wanted < topic.minInSyncReplicas()) {
                problems.add(new PlanProblem.BelowMinIsr(topic.name(), wanted, topic.minInSyncReplicas()));
            }
            // Found here, because a placement would first make room for them all.
            if (wanted > cluster.brokers().size()) {
                int usable = (int) cluster.brokers().stream()
                        .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE
                                && !request.excluded().contains(broker.id()))
                        .count();
                problems.add(new PlanProblem.TooFewBrokers(topic.name(), wanted, usable));
            }
        }
        for (String topic : unknown) {
            problems.add(new PlanProblem.UnknownPartition(
                    topic,
                    Reasons.typed(
                            "cannot change the replication factor, because the topic does not exist.",
                            UnknownTopicOrPartitionException::new)));
        }
    }

    private void unusable(int broker, String reason) {
        problems.add(new PlanProblem.UnusableBroker(broker, reason));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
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
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Compares the replicas on the cluster with the goal. Finished moves do not prove it: a plan counts other clients' reassignments as done,
 * copies can be rerouted, and partitions without a move can change. {@link BrokerDrain} checks the goals that forbid brokers.
 * {@code ReassignmentRun} calls both before it decides its outcome.
 */
public final class PlacementCheck {
    /** About 15 s: busy brokers show old replicas for seconds. */
    private static final int MAX_POLLS = 40;

    private static final int MAX_FACTS = 3;
    private static final String ACTIVITY = "checking the goal";

    private final RunContext context;
    private final ReassignmentRequest request;
    private final MoveTable table;
    /** Whether the goal is a balance or a repair, which relies on the finished moves. */
    private final boolean reliesOnMoves;

    private final Predicate<TopicPartition> covered;
    private final Map<TopicPartition, List<Integer>> targets = new HashMap<>();
    /** Replicas without which the goal does not hold. */
    private final Map<TopicPartition, List<Integer>> required = new HashMap<>();
    /** The ids of their topics: the plan does not rely on a topic that was created again. */
    private final Map<String, Uuid> topicIds = new HashMap<>();
    /** Brokers that must not end empty. */
    private final Set<Integer> receivers = new TreeSet<>();

    private Optional<GoalMeasurement> measurement = Optional.empty();

    public PlacementCheck(RunContext context, MoveTable table) {
        this.context = context;
        this.table = table;
        this.request = context.plan().request();
        this.covered = Adoption.coveredBy(request)
                .and(name -> request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition()));
        ReassignmentGoal goal = request.goal();
        this.reliesOnMoves = goal instanceof AddBrokers || goal instanceof Rebalance || GoalMeasurement.appliesTo(goal);
        if (reliesOnMoves) {
            table.topics().forEach(topic -> topicIds.put(topic.name(), topic.id()));
        }
        collectRequirements(goal);
    }

    /** Notes the targets, the required replicas and the receivers on which the goal depends. */
    private void collectRequirements(ReassignmentGoal goal) {
        switch (goal) {
            case ExplicitTarget target -> {
                if (!context.limits().reroutesExplicitTargets()) {
                    target.placements()
                            .forEach(each ->
                                    targets.put(new TopicPartition(each.topic(), each.partition()), each.replicas()));
                }
            }
            case AddBrokers add -> {
                receivers.addAll(add.brokers());
                requireAssumedCopies(receivers::contains);
                for (PartitionMove move : context.plan().moves()) {
                    String topic = move.partition().topic();
                    require(
                            move.partition(),
                            table.topic(topic).id(),
                            move.to().stream().filter(receivers::contains).toList());
                }
            }
            case Rebalance _ -> {
                context.plan().after().loads().stream()
                        .filter(load -> load.replicas() > 0)
                        .forEach(load -> receivers.add(load.broker()));
                requireAssumedCopies(_ -> true);
            }
            case RepairRacks _, RepairLogDirs _, RelieveBrokers _, RelieveDisks _ -> requireAssumedCopies(_ -> true);
            case Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    BalanceLeaders _,
                    EvacuateLeadership _ -> {}
        }
    }

    /** Copies that were in flight when the plan was made appear in it as replicas that are out of sync. */
    private void requireAssumedCopies(IntPredicate brokers) {
        ReplicaMap before = context.plan().before();
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            int first = before.firstSlot(partition);
            List<Integer> copies = new ArrayList<>(0);
            for (int slot = first; slot < first + before.replicationFactor(partition); slot++) {
                PlacementBroker broker = before.brokers().get(before.brokerAt(slot));
                if (!before.isInSync(slot)
                        && broker.status() != PlacementBroker.Status.OFFLINE
                        && brokers.test(broker.id())) {
                    copies.add(broker.id());
                }
            }
            if (!copies.isEmpty()) {
                TopicPartition name = before.name(partition);
                int move = table.find(name);
                // A move of this run may have taken the replica away, or rerouted it.
                copies.retainAll(
                        move < 0 ? List.copyOf(copies) : table.route(move).to());
                require(name, before.topics().get(before.topicOf(partition)).id(), copies);
            }
        }
    }

    private void require(TopicPartition name, Uuid topicId, List<Integer> brokers) {
        if (!brokers.isEmpty() && covered.test(name)) {
            required.put(name, brokers);
            topicIds.put(name.topic(), topicId);
        }
    }

    /** Waits for the reassignments that the goal depends on. Returns why it does not hold; empty if it does. */
    public List<String> run() {
        Set<String> named = new HashSet<>(topicIds.keySet());
        targets.keySet().forEach(name -> named.add(name.topic()));
        // Chooses the topics to read. If the goal depends on none, there is nothing to check.
        Predicate<String> topics;
        if (request.goal() instanceof ChangeReplicationFactor change) {
            topics = topic -> request.inScope(topic) && change.factorOf(topic) > 0;
        } else if (!receivers.isEmpty() || GoalMeasurement.appliesTo(request.goal())) {
            topics = topic -> true;
        } else if (!named.isEmpty()) {
            topics = named::contains;
        } else {
            return List.of();
        }
        new OtherReassignments(context, found -> violation(found).isPresent()).await(ACTIVITY);
        if (request.goal() instanceof RelieveDisks relieve) {
            new ReplicaDeletion(context, relieve.maxDiskUsage()).await(table);
        }
        RunControl control = context.control();
        List<String> violations = control.retry(
                MAX_POLLS,
                () -> control.retryUntilAnswered(ACTIVITY, () -> violations(topics))
                        .orIfStopped(List.of("The run was stopped before its goal was checked")),
                found -> found.isEmpty() || control.isAborted());
        List<String> facts = new ArrayList<>(violations.subList(0, Math.min(violations.size(), MAX_FACTS)));
        if (!violations.isEmpty()) {
            facts.add("Differences from the goal: " + violations.size() + ". "
                    + measurement.flatMap(GoalMeasurement::remedy).orElse("Plan again, and run the new plan."));
        } else {
            measurement.ifPresent(last -> last.warnings().forEach(context.reporter()::warn));
        }
        return facts;
    }

    private List<String> violations(Predicate<String> topics) {
        boolean measured = GoalMeasurement.appliesTo(request.goal());
        Set<Section> sections = EnumSet.of(Section.TOPICS, Section.REASSIGNMENTS);
        if (measured) {
            sections.add(Section.LOG_DIRS);
        }
        ClusterState state = context.gateway().observe(sections, topics);
        List<String> found = RunControl.describeGapsOrHalt(state.topics(), state.reassignments());
        measurement = measured && found.isEmpty() ? Optional.of(new GoalMeasurement(request, state)) : Optional.empty();
        measurement.ifPresent(now -> found.addAll(now.violations()));
        Ongoing ongoing = Ongoing.in(state);
        Set<Integer> empty = new TreeSet<>(receivers);
        long movable = 0;
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            boolean recreated = !topicIds.getOrDefault(topic.name(), topic.id()).equals(topic.id());
            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                Optional<OngoingReassignment> moving = ongoing.of(name);
                List<Integer> replicas = moving.map(PlacementCheck::originals).orElse(partition.replicas());
                replicas.forEach(empty::remove);
                movable += covered.test(name) ? replicas.size() : 0;
                if (!recreated) {
                    (moving.isPresent() ? violation(moving.get()) : violation(name, replicas)).ifPresent(found::add);
                }
            }
        }
        // With fewer movable replicas than brokers, an empty broker is no violation.
        if (movable >= state.onlineBrokers().size()) {
            empty.forEach(broker -> found.add(0, "broker " + broker + " hosts 0 replicas"));
        }
        return found;
    }

    /** A reassignment is harmless if the goal holds whether it finishes or is cancelled. */
    private Optional<String> violation(OngoingReassignment found) {
        return violation(found.partition(), originals(found)).or(() -> violation(found.partition(), found.target()));
    }

    private static List<Integer> originals(OngoingReassignment found) {
        return Route.without(found.replicas(), found.adding());
    }

    private Optional<String> violation(TopicPartition name, List<Integer> replicas) {
        if (!covered.test(name)) {
            return Optional.empty();
        }
        String expected;
        if (request.goal() instanceof ChangeReplicationFactor change
                && replicas.size() != change.factorOf(name.topic())) {
            expected = "replication factor " + change.factorOf(name.topic());
        } else if (!replicas.equals(targets.getOrDefault(name, replicas))) {
            expected = "replicas " + targets.get(name);
        } else if (!replicas.containsAll(required.getOrDefault(name, List.of()))) {
            expected = "replicas on brokers " + required.get(name);
        } else if (isUndone(name, replicas)) {
            expected = "replicas " + table.route(table.find(name)).to() + " as this run moved them";
        } else {
            return Optional.empty();
        }
        return Optional.of(name + ": expected " + expected + ", found " + replicas);
    }

    /** A replica is back on a broker that a finished move took it from. Another order, or a further replica, undoes nothing. */
    private boolean isUndone(TopicPartition name, List<Integer> replicas) {
        int move = reliesOnMoves ? table.find(name) : -1;
        if (move < 0 || table.state(move) != MoveState.DONE) {
            return false;
        }
        Route route = table.route(move);
        return !replicas.containsAll(Route.without(route.to(), route.from()))
                && Route.without(route.from(), route.to()).stream().anyMatch(replicas::contains);
    }
}

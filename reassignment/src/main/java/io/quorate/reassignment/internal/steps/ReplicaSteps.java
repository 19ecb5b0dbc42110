// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.steps;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.internal.ending.InFlightCancellation;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ReplicaOrders;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.Stoppable;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Turns the steps of a durability plan that add, remove or reorder replicas into reassignment plans, so that they run with the same
 * admission, throttle, health gate and journal as any other reassignment. Used by {@code DurabilityRun}.
 */
public record ReplicaSteps(ClusterGateway gateway, RunControl control, Set<Integer> dataLossAllowedOn) {
    /**
     * A plan that a durability run carries out as a step.
     *
     * @param adopted the reassignments in flight that already lead to the target of one of its moves, whoever has started them
     */
    public record StepPlan(ReassignmentPlan plan, List<OngoingReassignment> adopted) {}

    /** Plans what is left to do of steps that add or remove replicas. */
    public Stoppable<StepPlan> planChanges(List<ReplicaChange> steps) {
        Set<String> topics = steps.stream().map(ReplicaChange::topic).collect(Collectors.toSet());
        var sections = Set.of(Section.TOPICS, Section.REASSIGNMENTS, Section.TOPIC_CONFIGS, Section.LOG_DIRS);
        return observe(steps.getFirst(), sections, topics).map(state -> {
            Ongoing ongoing = Ongoing.in(state);
            List<PartitionMove> moves = new ArrayList<>();
            for (ReplicaChange step : steps) {
                Topic topic = ClusterSteps.requireSameTopic(state, step.topic(), step.topicId());
                step.moves().stream()
                        .filter(move -> ongoing.of(move.partition()).isPresent()
                                || !isDone(
                                        move, topic.partition(move.partition().partition())))
                        .forEach(moves::add);
            }
            List<OngoingReassignment> adopted = moves.stream()
                    .flatMap(move ->
                            ongoing
                                    .of(move.partition())
                                    .filter(found -> Route.same(found.target(), move.to()))
                                    .stream())
                    .toList();
            return new StepPlan(plan(state, moves), adopted);
        });
    }

    /**
     * Whether the partition needs no further move. A move that lowers the replication factor needs exactly its target; for any other move,
     * further replicas may exist. The order of replicas does not count: it is changed later.
     */
    private static boolean isDone(PartitionMove move, Partition now) {
        return move.to().size() < move.from().size()
                ? Route.same(now.replicas(), move.to())
                : now.replicas().containsAll(move.to());
    }

    /** Plans the new order of replicas. A partition that somebody else has changed is skipped: its leader does not affect safety. */
    public Stoppable<StepPlan> planReorder(DurabilityStep.SpreadLeaders step) {
        Set<String> topics =
                step.reorders().stream().map(move -> move.partition().topic()).collect(Collectors.toSet());
        return observe(step, Set.of(Section.TOPICS, Section.REASSIGNMENTS), topics)
                .map(state -> {
                    Ongoing ongoing = Ongoing.in(state);
                    List<PartitionMove> moves = new ArrayList<>();
                    for (PartitionMove move : step.reorders()) {
                        Partitions.find(state, move.partition())
                                .map(Partition::replicas)
                                .filter(now -> ongoing.of(move.partition()).isEmpty() && Route.same(now, move.to()))
                                .ifPresent(now -> moves.add(new PartitionMove(move.partition(), now, move.to())));
                    }
                    return new StepPlan(plan(state, moves), List.of());
                });
    }

    /** Cancels what is in flight of these steps, also if an earlier run started it. */
    public void cancel(List<DurabilityStep> steps, Consumer<String> unrestoredOrders) {
        Map<String, Uuid> topics = new HashMap<>();
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        ReplicaOrders orders = new ReplicaOrders();
        for (DurabilityStep step : steps) {
            if (step instanceof ReplicaChange change) {
                topics.put(change.topic(), change.topicId());
                change.moves().forEach(move -> targets.put(move.partition(), move.to()));
                change.moves().forEach(orders::recordStep);
            }
        }
        new InFlightCancellation(gateway, control, orders, unrestoredOrders)
                .run(topics, found -> Route.same(found.target(), targets.getOrDefault(found.partition(), List.of())));
    }

    /** Polls until the topics and the reassignments are read without gaps. */
    private Stoppable<ClusterState> observe(DurabilityStep step, Set<Section> sections, Set<String> topics) {
        AtomicReference<ClusterState> seen = new AtomicReference<>();
        control.until(activity(step), missing -> {}, () -> {
            ClusterState read = gateway.observe(sections, topics::contains);
            seen.set(read);
            return PollResult.ofGaps(read.topics(), read.reassignments());
        });
        ClusterState state = seen.get();
        return control.requested() == null && state != null
                ? new Stoppable.Finished<>(state)
                : new Stoppable.Stopped<>();
    }

    private ReassignmentPlan plan(ClusterState state, List<PartitionMove> moves) {
        var goal = new ReassignmentGoal.ExplicitTarget(moves.stream()
                .map(move -> TargetReplicas.of(
                        move.partition().topic(), move.partition().partition(), move.to()))
                .toList());
        var plan = ReassignmentPlanner.plan(
                state.clusterId(),
                mapBeforeMoves(state, moves),
                ReassignmentRequest.builder(goal)
                        .allowDataLossOn(dataLossAllowedOn)
                        .build());
        if (!plan.problems().isEmpty()) {
            throw HaltException.stalePlan(plan.problems().stream()
                    .map(PlanProblem::describe)
                    .distinct()
                    .toList());
        }
        return plan;
    }

    /** Returns the polled topics, with each moved partition on its original replicas, even if its reassignment is already under way. */
    private static ReplicaMap mapBeforeMoves(ClusterState state, List<PartitionMove> moves) {
        Map<TopicPartition, PartitionMove> byPartition = new HashMap<>();
        // Offline receivers count as available, so that the run waits for them.
        Set<Integer> brokers = new TreeSet<>(state.onlineBrokers());
        for (PartitionMove move : moves) {
            byPartition.put(move.partition(), move);
            brokers.addAll(move.to());
        }
        ReplicaMapBuilder map = new ReplicaMapBuilder(brokers.stream()
                .map(node -> PlacementBroker.available(
                        node, state.broker(node).map(Broker::rack).orElse(null)))
                .toList());
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            map.topic(
                    topic.name(),
                    topic.id(),
                    state.minInSyncReplicas(topic.name()).orElse(1));
            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                PartitionMove move = byPartition.get(name);
                List<Integer> replicas = move == null ? partition.replicas() : move.from();
                map.partition(
                        state.sizeOf(name).orElse(ReplicaMap.UNKNOWN_SIZE),
                        replicas.stream().mapToInt(Integer::intValue).toArray());
            }
        }
        return map.build();
    }

    /** Names a step for messages of the form "Stopped while ...". */
    public static String activity(DurabilityStep step) {
        return "running the step \"" + step.describe() + "\"";
    }
}

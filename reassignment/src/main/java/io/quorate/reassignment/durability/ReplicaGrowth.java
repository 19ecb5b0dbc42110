// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.copy.ThrottleAdvice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The part of a durability plan that changes replication factors. It places the missing replicas with {@link ReassignmentPlanner}, and
 * removes surplus replicas if the policy is exact.
 *
 * @param steps a step for each topic that lacks replicas
 * @param shrinks a step for each topic that has too many
 * @param problems what stands in the way
 * @param after the cluster once the steps are done; empty if its brokers or topics could not be read
 */
record ReplicaGrowth(
        List<DurabilityStep.GrowReplicas> steps,
        List<DurabilityStep.ShrinkReplicas> shrinks,
        List<DurabilityProblem> problems,
        Optional<ReplicaMap> after) {

    static ReplicaGrowth plan(
            DurabilityPolicy policy, ClusterState observed, Map<TopicPartition, List<Integer>> stored) {
        if (observed.brokers().value().isEmpty() || observed.topics().value().isEmpty()) {
            return new ReplicaGrowth(List.of(), List.of(), List.of(), Optional.empty());
        }
        ClusterState state = MinIsrLowering.stateAfterLowering(policy, observed);
        Map<TopicPartition, OngoingReassignment> ongoing = new HashMap<>();
        state.reassignments().orElse(List.of()).forEach(found -> ongoing.put(found.partition(), found));
        Map<String, DurabilityProblem> belowMinIsr = belowMinIsr(policy, state);
        List<DurabilityProblem> problems = new ArrayList<>(belowMinIsr.values());
        ReassignmentPlan placed = place(policy, state, ongoing.keySet(), belowMinIsr.keySet());
        Map<TopicPartition, List<Integer>> targets = chooseTargets(placed, stored, state);
        // Preconditions reports a shortage of online brokers once, so it is not repeated for each topic.
        placed.problems().stream()
                .filter(problem -> !(problem instanceof PlanProblem.TooFewBrokers)
                        || state.onlineBrokers().size() >= policy.replicationFactor())
                .forEach(problem -> problems.add(new DurabilityProblem.NoPlacement(problem)));
        List<DurabilityStep.GrowReplicas> steps = new ArrayList<>();
        List<DurabilityStep.ShrinkReplicas> shrinks = new ArrayList<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            List<PartitionMove> moves = new ArrayList<>();
            List<PartitionMove> shrinkingMoves = new ArrayList<>();
            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                Optional<OngoingReassignment> found = Optional.ofNullable(ongoing.get(name));
                if (found.isPresent() && !isWanted(policy, found.get())) {
                    problems.add(new DurabilityProblem.ForeignReassignment(
                            name, found.get().target()));
                } else if (policy.covers(topic.name())) {
                    // A reassignment in flight that the plan adopts becomes a move from its original replicas to its
                    // target.
                    List<Integer> from = found.map(ReplicaGrowth::original).orElse(partition.replicas());
                    List<Integer> to = found.map(OngoingReassignment::target)
                            .orElseGet(() -> targets.getOrDefault(name, partition.replicas()));
                    if (to.size() > from.size()) {
                        moves.add(new PartitionMove(name, from, to));
                    } else if (to.size() < from.size()) {
                        shrinkingMoves.add(new PartitionMove(name, from, to));
                    }
                }
            }
            if (!moves.isEmpty()) {
                steps.add(new DurabilityStep.GrowReplicas(topic.name(), topic.id(), moves, bytes(state, moves)));
            }
            if (!shrinkingMoves.isEmpty()) {
                shrinks.add(new DurabilityStep.ShrinkReplicas(topic.name(), topic.id(), shrinkingMoves));
            }
        }
        return new ReplicaGrowth(steps, shrinks, problems, Optional.of(placed.after()));
    }

    /** Returns the new replicas of each partition that was placed. */
    private static Map<TopicPartition, List<Integer>> chooseTargets(
            ReassignmentPlan placed, Map<TopicPartition, List<Integer>> stored, ClusterState state) {
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        Set<Integer> online = state.onlineBrokers();
        for (PartitionMove move : placed.moves()) {
            List<Integer> chosen = stored.getOrDefault(move.partition(), move.to());
            PartitionMove storedMove = new PartitionMove(move.partition(), move.from(), chosen);
            // A stored plan keeps its target if that changes as many replicas as the new one, and its receivers are
            // online.
            boolean fits = storedMove.adding().size() == move.adding().size()
                    && storedMove.removing().size() == move.removing().size()
                    && online.containsAll(storedMove.adding());
            targets.put(move.partition(), fits ? chosen : move.to());
        }
        return targets;
    }

    /**
     * Describes how long the rest of the copies takes, including those in flight; empty if little is left. Write rates are not known here.
     */
    Optional<String> throttleAdvice(ClusterState state) {
        ThrottleAdvice advice = new ThrottleAdvice(false);
        for (DurabilityStep.GrowReplicas step : steps) {
            Topic topic = state.topic(step.topic()).orElseThrow();
            for (PartitionMove move : step.moves()) {
                int leader = topic.leader(move.partition().partition());
                move.adding()
                        .forEach(node ->
                                advice.addCopy(leader, node, bytesLeftToCopy(state, move.partition(), node), 0));
            }
        }
        return advice.describe();
    }

    /**
     * Plans the new replica lists. Partitions that are being reassigned are left alone, and so are those with enough replicas unless the
     * policy is exact.
     */
    private static ReassignmentPlan place(
            DurabilityPolicy policy, ClusterState state, Set<TopicPartition> moving, Set<String> refused) {
        int wanted = policy.replicationFactor();
        var request = ReassignmentRequest.builder(new ReassignmentGoal.ChangeReplicationFactor(wanted, Map.of()))
                .topics(topic -> policy.covers(topic) && !refused.contains(topic))
                .pin((topic, index) -> moving.contains(new TopicPartition(topic, index))
                        || (!policy.isExact()
                                && state.topic(topic).orElseThrow().replicationFactor(index) >= wanted));
        return ReassignmentPlanner.plan(state.clusterId(), ReplicaMap.of(withoutDiskSpace(state)), request.build());
    }

    /** Hides free disk space from the planner. {@link DiskCheck} checks it afterwards, and names the log dir that has too little. */
    private static ClusterState withoutDiskSpace(ClusterState state) {
        Map<Integer, List<LogDir>> dirs = new TreeMap<>(state.logDirs().orElse(Map.of()));
        dirs.replaceAll((node, found) -> found.stream()
                .map(dir -> new LogDir(dir.path(), dir.problem(), Optional.empty(), dir.cordoned(), dir.sizes()))
                .toList());
        return state.logDirs().value().isEmpty()
                ? state
                : state.toBuilder()
                        .logDirs(Observed.of(dirs, state.logDirs().gaps()))
                        .build();
    }

    private static Map<String, DurabilityProblem> belowMinIsr(DurabilityPolicy policy, ClusterState state) {
        int wanted = policy.replicationFactor();
        Map<String, DurabilityProblem> problems = new TreeMap<>();
        for (Topic topic : policy.covered(state)) {
            int minIsr = state.minInSyncReplicas(topic.name()).orElse(0);
            if (minIsr > wanted
                    && topic.partitions().stream()
                            .anyMatch(any -> any.replicas().size() < wanted)) {
                problems.put(topic.name(), new DurabilityProblem.BelowMinIsr(topic.name(), wanted, minIsr));
            }
        }
        return problems;
    }

    /**
     * Whether a reassignment in flight does what the policy wants, so that the plan adopts it. A crashed run or another client may have
     * started it. The run reroutes it if its receiver is dead.
     */
    static boolean isWanted(DurabilityPolicy policy, OngoingReassignment ongoing) {
        boolean shrinks = policy.isExact() && ongoing.adding().isEmpty();
        return policy.covers(ongoing.partition().topic())
                && (shrinks || ongoing.removing().isEmpty())
                && ongoing.target().size() == policy.replicationFactor();
    }

    private static List<Integer> original(OngoingReassignment ongoing) {
        List<Integer> original = new ArrayList<>(ongoing.replicas());
        original.removeAll(ongoing.adding());
        return original;
    }

    /** The bytes of a partition that are still to be copied to a node. The part that is already there does not count. */
    static long bytesLeftToCopy(ClusterState state, TopicPartition partition, int node) {
        long there = state.logDirs().orElse(Map.of()).getOrDefault(node, List.of()).stream()
                .mapToLong(dir -> dir.size(partition).orElse(0))
                .max()
                .orElse(0);
        return state.sizeOf(partition).orElse(0) - there;
    }

    private static long bytes(ClusterState state, List<PartitionMove> moves) {
        return moves.stream()
                .flatMapToLong(move ->
                        move.adding().stream().mapToLong(node -> bytesLeftToCopy(state, move.partition(), node)))
                .sum();
    }
}

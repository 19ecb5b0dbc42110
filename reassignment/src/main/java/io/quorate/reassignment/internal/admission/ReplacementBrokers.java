// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.retention.Handover;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Chooses receivers during a run, under the constraints of its plan: the brokers that may receive, racks, replica limits, disk space and
 * retention. It prefers the same rack, and there the broker with the fewest replicas. {@code StartDecision} uses it to reroute a move, and
 * {@code BrokerDrain} to place a partition that the plan does not list. Not thread-safe.
 */
public final class ReplacementBrokers {
    private final ReassignmentPlan plan;
    private final ReassignmentRequest request;
    private final Set<Integer> allowed;
    private final MoveTable table;
    private final BiPredicate<ClusterState, Handover> keepsRecords;
    private final Map<Integer, Integer> replicas = new HashMap<>();
    private final Map<TopicOnBroker, Integer> replicasOfTopic = new HashMap<>();

    /** Null until the first choice, because most runs need none, and counting reads the whole plan. */
    private @Nullable IncomingBytes disks;

    private record TopicOnBroker(String topic, int broker) {}

    public ReplacementBrokers(
            ReassignmentPlan plan,
            MoveTable table,
            Set<Integer> allowed,
            BiPredicate<ClusterState, Handover> keepsRecords) {
        this.keepsRecords = keepsRecords;
        this.plan = plan;
        this.request = plan.request();
        this.table = table;
        this.allowed = allowed;
    }

    /** Returns the brokers that a plan's request allows to receive. A relief has none to spare, because it fills each up to its limit. */
    public static Set<Integer> allowedBy(ReassignmentPlan plan) {
        ReassignmentRequest request = plan.request();
        Set<Integer> allowed = plan.before().brokers().stream()
                .filter(broker ->
                        broker.status() == PlacementBroker.Status.AVAILABLE && !GoalRules.relieves(request.goal()))
                .map(PlacementBroker::id)
                .collect(Collectors.toCollection(TreeSet::new));
        allowed.removeAll(request.excluded());
        allowed.removeAll(BrokerRoles.leavingNodeIds(plan.before(), request.goal()));
        if (request.movement() == MovementPolicy.NEW_BROKERS_ONLY) {
            allowed.retainAll(BrokerRoles.newNodeIds(plan.before(), request.goal()));
        }
        return allowed;
    }

    /** Books and returns a target without the lost brokers that is spread over racks as well as the planned one; empty if there is none. */
    Optional<List<Integer>> reroute(
            ObservedMove move, Set<Integer> lost, long bytes, ClusterState state, Predicate<Integer> receivesNow) {
        // The goal ReplaceBroker names this receiver, so no other broker can stand in for it.
        if (lost.stream().anyMatch(this::isReplacement)) {
            return Optional.empty();
        }
        Route route = move.route();
        String topic = move.name().topic();
        List<Integer> target = new ArrayList<>(route.to());
        for (int broker : lost) {
            List<Integer> others = Route.without(target, Set.of(broker));
            Optional<Integer> other = candidates(topic, target, bytes)
                    .filter(node -> !route.from().contains(node) && receivesNow.test(node))
                    .filter(node -> inRackOf(node, others) <= inRackOf(broker, others))
                    .sorted(preference(broker, others))
                    .filter(node -> keepsRecords.test(
                            state, new Handover(move.name(), move.partition().leader(), node, bytes)))
                    .findFirst();
            if (other.isEmpty()) {
                return Optional.empty();
            }
            target.set(target.indexOf(broker), other.get());
        }
        lost.forEach(node -> adjustReplicaCount(topic, node, -1));
        Route.without(target, route.to()).forEach(node -> bookReplica(topic, node, bytes));
        return Optional.of(List.copyOf(target));
    }

    /**
     * Books and returns a target for a partition that the plan does not know. It chooses an offline broker, for which the move then waits,
     * rather than give up a rack.
     */
    public Optional<List<Integer>> place(
            TopicPartition name, List<Integer> current, List<Integer> misplaced, ClusterState state) {
        Set<Integer> online = state.onlineBrokers();
        List<Integer> target = new ArrayList<>(current);
        boolean strict = request.racks() == RackRule.STRICT && countRacks(List.copyOf(allowed)) > 1;
        for (int broker : misplaced) {
            List<Integer> others = Route.without(target, misplaced);
            Optional<Integer> other = candidates(name.topic(), target, 0)
                    .filter(node -> !strict || inRackOf(node, others) == 0)
                    .sorted(Comparator.comparingLong((Integer node) -> inRackOf(node, others))
                            .thenComparing(node -> !online.contains(node))
                            .thenComparing(preference(broker, others)))
                    .filter(node -> Handover.toBroker(node, state, name).allMatch(one -> keepsRecords.test(state, one)))
                    .findFirst();
            if (other.isEmpty()) {
                return Optional.empty();
            }
            target.set(target.indexOf(broker), other.get());
        }
        target.forEach(node -> adjustReplicaCount(name.topic(), node, 1));
        return Optional.of(List.copyOf(target));
    }

    /** Counts the racks of some brokers. */
    int countRacks(List<Integer> brokers) {
        return (int) brokers.stream().map(this::rack).distinct().count();
    }

    private Stream<Integer> candidates(String topic, List<Integer> target, long bytes) {
        IncomingBytes room = disks();
        ReassignmentRequest.Limits limits = request.limits();
        boolean mustMove = request.movement() == MovementPolicy.FORCED_ONLY
                || request.goal() instanceof ReassignmentGoal.MoveTopics;
        return allowed.stream()
                .filter(node -> !target.contains(node))
                .filter(node -> replicas.getOrDefault(node, 0)
                        < limits.replicasPerBroker().orElse(Integer.MAX_VALUE))
                .filter(node -> replicasOfTopic.getOrDefault(new TopicOnBroker(topic, node), 0)
                        < limits.replicasPerTopicAndBroker().orElse(Integer.MAX_VALUE))
                .filter(node ->
                        room.fits(index(node), bytes) && (mustMove || room.staysBelowHighUsage(index(node), bytes)));
    }

    private Comparator<Integer> preference(int replaced, List<Integer> others) {
        return Comparator.comparing((Integer node) -> !isReplacement(node))
                .thenComparing(node -> !rack(node).equals(rack(replaced)))
                .thenComparingLong(node -> inRackOf(node, others))
                .thenComparingDouble(node ->
                        replicas.getOrDefault(node, 0) / request.capacities().getOrDefault(node, 1.0))
                .thenComparing(node -> node);
    }

    private boolean isReplacement(int node) {
        return request.goal() instanceof ReassignmentGoal.ReplaceBroker replace && replace.replacement() == node;
    }

    private long inRackOf(int node, List<Integer> others) {
        return others.stream().filter(other -> rack(other).equals(rack(node))).count();
    }

    /** From the plan, because brokers that are offline are not listed before Kafka 4.0. */
    private String rack(int node) {
        return request.racks() == RackRule.IGNORE || index(node) < 0
                ? ""
                : Objects.toString(plan.before().brokers().get(index(node)).rack(), "");
    }

    private int index(int node) {
        return plan.before().brokerIndex(node);
    }

    /**
     * Returns the bytes that come to each broker. The first call also counts the replicas that each broker holds at the end of the run,
     * with the reroutes of earlier processes.
     */
    private IncomingBytes disks() {
        if (disks == null) {
            ReplicaMap before = plan.before();
            // As for an explicit target, the broker chooses the log dir of a rerouted copy.
            disks = new IncomingBytes(before, ReassignmentGoal.explicitTarget());
            for (int partition = 0; partition < before.partitionCount(); partition++) {
                TopicPartition name = before.name(partition);
                List<Integer> original = before.replicas(partition);
                int move = table.find(name);
                for (int node : move < 0 ? original : table.route(move).to()) {
                    bookReplica(name.topic(), node, original.contains(node) ? 0 : before.size(partition));
                }
            }
        }
        return disks;
    }

    private void bookReplica(String topic, int node, long bytes) {
        adjustReplicaCount(topic, node, 1);
        if (bytes > 0 && index(node) >= 0) {
            disks().addIncoming(index(node), bytes);
        }
    }

    private void adjustReplicaCount(String topic, int node, int change) {
        replicas.merge(node, change, Integer::sum);
        if (request.limits().replicasPerTopicAndBroker().isPresent()) {
            replicasOfTopic.merge(new TopicOnBroker(topic, node), change, Integer::sum);
        }
    }
}

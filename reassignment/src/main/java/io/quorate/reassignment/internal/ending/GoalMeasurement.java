// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.Partitions;
import io.quorate.reassignment.internal.admission.Slots;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MoveReason;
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
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.GoalKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures the goals that state a condition for the whole cluster: racks, failed log dirs, and limits of bytes. {@code PlacementCheck}
 * calls it. Pure.
 */
record GoalMeasurement(ReassignmentRequest request, ClusterState state) {
    static boolean appliesTo(ReassignmentGoal goal) {
        return switch (GoalKind.of(goal)) {
            case REPAIR, RELIEF -> true;
            case BALANCE, REMOVAL, FACTOR, LOG_DIRS, LEADERS, EXPLICIT -> false;
        };
    }

    /** Returns a sentence for each place where the goal does not hold. */
    List<String> violations() {
        ReplicaMap cluster = ReplicaMap.of(state);
        List<String> found = new ArrayList<>();
        if (!(request.goal() instanceof RepairRacks)) {
            found.addAll(RunControl.describeGapsOrHalt(state.logDirs()));
        }
        switch (request.goal()) {
            case RepairRacks _ -> found.addAll(rackViolations(cluster));
            case RelieveDisks relieve -> addDiskViolations(relieve.maxDiskUsage(), found);
            case RelieveBrokers relieve -> {
                List<String> above = describeBrokersAboveShare(cluster, relieve.maxShare());
                if (!above.isEmpty() && !nothingCanMove()) {
                    found.addAll(above);
                }
            }
            case RepairLogDirs _ ->
                IntStream.range(0, cluster.partitionCount())
                        .filter(partition -> IntStream.range(
                                        cluster.firstSlot(partition), cluster.firstSlot(partition + 1))
                                .anyMatch(cluster::isInFailedLogDir))
                        .mapToObj(cluster::name)
                        .filter(this::mayMove)
                        .forEach(name -> found.add(describeFailedReplica(name)));
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _ -> throw new IllegalStateException("This goal is not measured: " + request.goal());
        }
        return found;
    }

    /** Returns a warning for brokers that stay above their share because no move would help. A share is no hard limit. */
    List<String> warnings() {
        List<String> above = request.goal() instanceof RelieveBrokers relieve
                ? describeBrokersAboveShare(ReplicaMap.of(state), relieve.maxShare())
                : List.of();
        return above.isEmpty()
                ? List.of()
                : List.of("Usage stays above the limit, and no move would help: " + Text.list(above, 3)
                        + ". Add brokers or partitions, or raise the limit.");
    }

    /** Returns what to do about the violations if a new plan would not help. */
    Optional<String> remedy() {
        if (!state.logDirs().isComplete() || violations().isEmpty() || !nothingCanMove()) {
            return Optional.empty();
        }
        return Optional.of("A new plan would move nothing. "
                + (request.goal() instanceof RelieveDisks
                        ? "Delete other files, reduce retention, add disk space or brokers, let more topics move, or raise the limit."
                        : "Repair the disks, or add brokers."));
    }

    private boolean nothingCanMove() {
        ReassignmentPlan rest = ReassignmentPlanner.plan(state.clusterId(), ReplicaMap.of(state), request);
        return rest.problems().isEmpty() && rest.moves().isEmpty();
    }

    private String describeFailedReplica(TopicPartition name) {
        return name + " still has a replica in a failed log dir"
                + (Partitions.find(state, name).filter(Partition::isOffline).isPresent()
                        ? ", and is impossible to repair without a leader: restore the disk, hold an unclean election if it has another replica, or delete the topic"
                        : "");
    }

    /** The goal is the best spread that the brokers allow, which the planner knows. */
    private List<String> rackViolations(ReplicaMap cluster) {
        ReassignmentPlan rest = ReassignmentPlanner.plan(state.clusterId(), cluster, request);
        return IntStream.range(0, rest.moves().size())
                .filter(move -> rest.reasons().get(move) == MoveReason.RACKS)
                .mapToObj(rest.moves()::get)
                .map(move -> move.partition() + " is not spread over racks, with replicas " + move.from())
                .toList();
    }

    /** Goes by free space, as the plan does. The tolerance never takes more than half of what the limit leaves free. */
    private void addDiskViolations(double limit, List<String> found) {
        state.logDirs()
                .orElse(Map.of())
                .forEach((broker, dirs) -> dirs.forEach(dir -> {
                    DiskSpace disk = DiskSpace.of(dir);
                    // The negated room is the number of bytes above the limit.
                    if (-disk.roomUpTo(limit)
                            > Math.min(tolerance(limit * disk.total()), (1 - limit) * disk.total() / 2)) {
                        long replicas = bytes(List.of(dir));
                        found.add("log dir " + dir.path() + " of broker " + broker + " is "
                                + Math.round(100 * disk.usage())
                                + " % full, above its limit of " + Math.round(100 * limit) + " %, with "
                                + Text.bytes(replicas) + " of replicas and "
                                + Text.bytes(Math.max(0, disk.total() - disk.free() - replicas)) + " of other files");
                    }
                }));
    }

    private List<String> describeBrokersAboveShare(ReplicaMap cluster, double maxShare) {
        double[] capacities = BrokerRoles.capacities(cluster, request);
        Map<Integer, List<LogDir>> dirs = new TreeMap<>(state.logDirs().orElse(Map.of()));
        double capacity = dirs.keySet().stream()
                .mapToDouble(broker -> capacities[cluster.brokerIndex(broker)])
                .sum();
        long bytes = cluster.loads().stream().mapToLong(BrokerLoad::bytes).sum();
        List<String> found = new ArrayList<>();
        dirs.forEach((broker, own) -> {
            double limit = maxShare * bytes * capacities[cluster.brokerIndex(broker)] / capacity;
            if (bytes(own) > limit + tolerance(limit)
                    && own.stream()
                            .flatMap(dir -> dir.sizes().keySet().stream())
                            .anyMatch(this::mayMove)) {
                found.add("broker " + broker + " holds " + Text.bytes(bytes(own)) + ", above its limit of "
                        + Text.bytes((long) limit));
            }
        });
        return found;
    }

    /** A plan stops at the limit, and producers go on writing, so the request's tolerance and one fetch are allowed on top. */
    private double tolerance(double limit) {
        return limit * request.limits().byteTolerance() + Slots.ONE_FETCH;
    }

    private static long bytes(List<LogDir> dirs) {
        return dirs.stream()
                .flatMap(dir -> dir.sizes().values().stream())
                .mapToLong(size -> size)
                .sum();
    }

    private boolean mayMove(TopicPartition name) {
        return request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.admission.Slots;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MoveReason;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Measures the goals that state a condition for the whole cluster: racks, failed log dirs, and limits of bytes. Pure. */
record GoalMeasurement(ReassignmentRequest request, ClusterState state) {
    static boolean appliesTo(ReassignmentGoal goal) {
        return goal instanceof ReassignmentGoal.RepairRacks
                || goal instanceof ReassignmentGoal.RepairLogDirs
                || goal instanceof ReassignmentGoal.RelieveBrokers
                || goal instanceof ReassignmentGoal.RelieveDisks;
    }

    /** Returns a sentence for each place where the goal does not hold. */
    List<String> violations() {
        ReplicaMap cluster = ReplicaMap.of(state);
        if (request.goal() instanceof ReassignmentGoal.RepairRacks) {
            return racks(cluster);
        }
        List<String> found = RunControl.unseen(state.logDirs());
        if (request.goal() instanceof ReassignmentGoal.RelieveDisks relieve) {
            disks(relieve.maxDiskUsage(), found);
        } else if (request.goal() instanceof ReassignmentGoal.RelieveBrokers relieve) {
            brokers(cluster, relieve.maxShare(), found);
        } else {
            IntStream.range(0, cluster.partitionCount())
                    .filter(partition -> IntStream.range(cluster.firstSlot(partition), cluster.firstSlot(partition + 1))
                            .anyMatch(cluster::isInFailedLogDir))
                    .mapToObj(cluster::name)
                    .filter(this::mayMove)
                    .forEach(name -> found.add(name + " still has a replica in a failed log dir"));
        }
        return found;
    }

    /** The goal is the best spread that the brokers allow, which the planner knows. */
    private List<String> racks(ReplicaMap cluster) {
        ReassignmentPlan rest = ReassignmentPlanner.plan(state.clusterId(), cluster, request);
        return IntStream.range(0, rest.moves().size())
                .filter(move -> rest.reasons().get(move) == MoveReason.RACKS)
                .mapToObj(rest.moves()::get)
                .map(move -> move.partition() + " is not spread over racks, with replicas " + move.from())
                .toList();
    }

    /** Adds up the replicas, because a disk's free space shows a removed one only after {@code file.delete.delay.ms}. */
    private void disks(double limit, List<String> found) {
        state.logDirs()
                .orElse(Map.of())
                .forEach((broker, dirs) -> dirs.forEach(dir -> dir.space()
                        .flatMap(space -> excess(List.of(dir), limit * space.totalBytes()))
                        .ifPresent(excess -> found.add("log dir " + dir.path() + " of broker " + broker + excess))));
    }

    private void brokers(ReplicaMap cluster, double limit, List<String> found) {
        double[] capacities = BrokerRoles.capacities(cluster, request);
        Map<Integer, List<LogDir>> dirs = new TreeMap<>(state.logDirs().orElse(Map.of()));
        double capacity = dirs.keySet().stream()
                .mapToDouble(broker -> capacities[cluster.brokerIndex(broker)])
                .sum();
        long bytes = cluster.loads().stream().mapToLong(BrokerLoad::bytes).sum();
        dirs.forEach((broker, own) -> excess(own, limit * bytes * capacities[cluster.brokerIndex(broker)] / capacity)
                .ifPresent(excess -> found.add("broker " + broker + excess)));
    }

    /** A plan stops at the limit, and producers go on writing, so the request's tolerance and one fetch are allowed on top. */
    private Optional<String> excess(List<LogDir> dirs, double limit) {
        long bytes = dirs.stream()
                .flatMap(dir -> dir.sizes().values().stream())
                .mapToLong(size -> size)
                .sum();
        boolean exceeds = bytes > limit * (1 + request.limits().byteTolerance()) + Slots.ONE_FETCH
                && dirs.stream().flatMap(dir -> dir.sizes().keySet().stream()).anyMatch(this::mayMove);
        return exceeds
                ? Optional.of(" holds " + Text.bytes(bytes) + ", above its limit of " + Text.bytes((long) limit))
                : Optional.empty();
    }

    private boolean mayMove(TopicPartition name) {
        return request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition());
    }
}

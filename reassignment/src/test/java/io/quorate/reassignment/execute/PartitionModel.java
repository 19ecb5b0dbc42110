// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.reassignment.internal.moves.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * One partition as a KRaft controller keeps it, with the arithmetic of {@code PartitionReassignmentReplicas}, {@code
 * PartitionReassignmentRevert} and {@code ReplicationControlManager.changePartitionReassignment}.
 */
@CanIgnoreReturnValue
final class PartitionModel {
    /** Which controllers it is that decides when a reassignment is complete. */
    enum Rules {
        /** The new replicas must be in the ISR, however few others are, as in {@code PartitionReassignmentReplicas} of 3.6.2. */
        LIKE_3_6,
        /** The whole target must be in the ISR. */
        UP_TO_4_2,
        /** The new replicas must be (KAFKA-19975), and the whole target only if it is smaller than what was. */
        FROM_4_3
    }

    final List<Integer> replicas;
    final List<Integer> isr;
    /** The leader adds no replica to the ISR. */
    boolean isrFrozen;

    final Map<Integer, Long> copied = new HashMap<>();
    final List<Integer> adding = new ArrayList<>();
    final List<Integer> removing = new ArrayList<>();

    /** The brokers that have this partition in a failed log dir. */
    final Set<Integer> failed = new HashSet<>();

    /** The replicas that do not catch up, although their brokers are online. */
    final Set<Integer> lagging = new HashSet<>();

    /** Whether its records of ten days ago are still there. */
    boolean hasOldRecords = true;

    long size;
    int leader;

    PartitionModel(List<Integer> replicas, long size) {
        this.replicas = new ArrayList<>(replicas);
        this.isr = new ArrayList<>(replicas);
        this.size = size;
        this.leader = replicas.getFirst();
        replicas.forEach(node -> copied.put(node, size));
    }

    /** What the controller does with a new target. It keeps what it had where nothing is to be added or removed. */
    void reassign(List<Integer> target, Rules rules, Set<Integer> online) {
        List<Integer> nowRemoving =
                Route.without(replicas, target).stream().sorted().toList();
        List<Integer> nowAdding =
                Route.without(target, replicas).stream().sorted().toList();
        replicas.clear();
        replicas.addAll(target);
        replicas.addAll(nowRemoving);
        if (!nowRemoving.isEmpty()) {
            replace(removing, nowRemoving);
        }
        if (!nowAdding.isEmpty()) {
            replace(adding, nowAdding);
        }
        completeIfDone(rules, online);
    }

    /** Returns false if nothing goes on. */
    boolean cancel(Set<Integer> online) {
        if (adding.isEmpty() && removing.isEmpty()) {
            return false;
        }
        replicas.removeAll(adding);
        isr.removeAll(adding);
        adding.forEach(copied::remove);
        adding.clear();
        removing.clear();
        elect(online);
        return true;
    }

    void completeIfDone(Rules rules, Set<Integer> online) {
        if (adding.isEmpty() && removing.isEmpty()) {
            return;
        }
        List<Integer> target = Route.without(replicas, removing);
        List<Integer> targetIsr = Route.without(isr, removing);
        boolean shrinks = target.size() < replicas.size() - adding.size();
        boolean whole = rules == Rules.UP_TO_4_2 || (rules == Rules.FROM_4_3 && shrinks);
        boolean added = rules == Rules.UP_TO_4_2 || targetIsr.containsAll(adding);
        if (!targetIsr.isEmpty() && added && (!whole || targetIsr.containsAll(target))) {
            removing.forEach(copied::remove);
            replace(replicas, target);
            replace(isr, targetIsr);
            adding.clear();
            removing.clear();
            elect(online);
        }
    }

    void elect(Set<Integer> online) {
        if (!isr.contains(leader) || !online.contains(leader) || failed.contains(leader)) {
            leader = replicas.stream()
                    .filter(node -> isr.contains(node) && online.contains(node) && !failed.contains(node))
                    .findFirst()
                    .orElse(Partition.NO_LEADER);
        }
    }

    /** A replica that is behind gets a piece, if its broker and a leader are there. */
    void copy(int node, long piece, Rules rules, Set<Integer> online) {
        if (leader != Partition.NO_LEADER
                && online.contains(node)
                && !failed.contains(node)
                && !lagging.contains(node)
                && !isr.contains(node)
                && replicas.contains(node)) {
            copied.put(node, Math.min(size, copied.getOrDefault(node, 0L) + piece));
            if (copied.getOrDefault(node, 0L) == size && !isrFrozen) {
                isr.add(node);
                completeIfDone(rules, online);
            }
        }
    }

    void failDisk(int node, Set<Integer> online) {
        failed.add(node);
        copied.remove(node);
        lost(node, online);
    }

    void lost(int node, Set<Integer> online) {
        if (isr.size() > 1) {
            isr.remove(Integer.valueOf(node));
        }
        elect(online);
    }

    Partition seen(int index) {
        return Partition.builder(index)
                .replicas(replicas)
                .isr(isr)
                .leader(leader)
                .build();
    }

    Optional<OngoingReassignment> ongoing(TopicPartition name) {
        return adding.isEmpty() && removing.isEmpty()
                ? Optional.empty()
                : Optional.of(new OngoingReassignment(name, replicas, adding, removing));
    }

    boolean isWedged() {
        return adding.stream().anyMatch(removing::contains);
    }

    private static void replace(List<Integer> list, List<Integer> content) {
        List<Integer> copy = List.copyOf(content);
        list.clear();
        list.addAll(copy);
    }
}

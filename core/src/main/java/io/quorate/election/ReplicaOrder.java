// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.internal.ByPartition;
import io.quorate.internal.Partitions;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.Section;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Changes the order of replicas for an election, and restores it. */
final class ReplicaOrder {
    private final ElectionReader reader;
    private final UncleanPlanning before;
    /** The temporary order of each partition that has it, or may have it. */
    private final Map<TopicPartition, List<Integer>> changed = new TreeMap<>(ByPartition.ORDER);

    ReplicaOrder(ElectionReader reader, UncleanPlanning before) {
        this.reader = reader;
        this.before = before;
    }

    /** Returns the errors. Without one, the controller has the new order, and it is the controller that elects. */
    Map<TopicPartition, KafkaException> change(Map<TopicPartition, List<Integer>> orders) {
        changed.putAll(orders);
        Map<TopicPartition, KafkaException> errors = write(orders);
        errors.forEach((name, error) -> {
            if (!AdminErrors.isTransient(error) && !AdminErrors.isUnknownServerError(error)) {
                changed.remove(name);
            }
        });
        return errors;
    }

    /** Leaves the temporary order in place, and returns the failure to report if there is one. */
    Optional<Gap> keep(TopicPartition name, String why) {
        return changed.remove(name) == null ? Optional.empty() : Optional.of(notRestored(name, why));
    }

    /** Returns a failure for each partition that was not seen with its original order afterwards. */
    List<Gap> restore() {
        Map<TopicPartition, Gap> left = new TreeMap<>(ByPartition.ORDER);
        changed.keySet().forEach(name -> left.put(name, notRestored(name, "the partition could not be read")));
        Set<TopicPartition> written = new HashSet<>();
        List<Gap> failures = new ArrayList<>();
        // A poll can take a whole call timeout, so one lost request must not end the attempts.
        for (int attempt = 0; attempt < 3 && !left.isEmpty(); attempt++) {
            reader.poller()
                    .until(
                            "the original order of replicas",
                            () -> {
                                reader.tryToRead(left.keySet(), Set.of(Section.TOPICS, Section.REASSIGNMENTS))
                                        .ifPresent(state -> restore(state, left, written, failures));
                                return left.isEmpty();
                            },
                            done -> done);
        }
        failures.addAll(left.values());
        changed.clear();
        return failures;
    }

    /** What is to be said if restoring was cut short. */
    List<Gap> unrestored() {
        return changed.keySet().stream()
                .map(name -> notRestored(name, "the thread was interrupted"))
                .toList();
    }

    private void restore(
            ClusterState state, Map<TopicPartition, Gap> left, Set<TopicPartition> written, List<Gap> failures) {
        Map<TopicPartition, List<Integer>> orders = new HashMap<>();
        for (TopicPartition name : List.copyOf(left.keySet())) {
            List<Integer> original = before.partition(name).replicas();
            Optional<List<Integer>> now = Partitions.find(state, name).map(Partition::replicas);
            if (now.isEmpty()) {
                Gap why = Partitions.absent(state, name);
                if (why.kind() != Gap.Kind.UNREACHABLE) {
                    left.remove(name);
                    failures.add(notRestored(name, why.cause()));
                }
                continue;
            }
            if (!UncleanElection.isSameTopic(before.state(), state, name)
                    || Partitions.find(state, name)
                            .filter(Partition::isReassigning)
                            .isPresent()
                    || !(now.get().equals(original) || now.get().equals(changed.get(name)))) {
                left.remove(name);
                failures.add(notRestored(name, "another client has changed the replicas to " + now.get()));
            } else if (!written.contains(name)) {
                // Also if the original order is reported: this broker may not know of the change yet.
                orders.put(name, original);
            } else if (now.get().equals(original)) {
                left.remove(name);
            }
        }
        Map<TopicPartition, KafkaException> errors = write(orders);
        for (TopicPartition name : orders.keySet()) {
            KafkaException error = errors.get(name);
            if (error == null) {
                written.add(name);
                left.put(name, notRestored(name, "the controller accepted it, but no broker reported it in time"));
            } else if (AdminErrors.isTransient(error)) {
                left.put(name, notRestored(name, AdminErrors.reason(error)));
            } else {
                left.remove(name);
                failures.add(notRestored(name, AdminErrors.reason(error)));
            }
        }
    }

    private Map<TopicPartition, KafkaException> write(Map<TopicPartition, List<Integer>> orders) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        orders.forEach((name, order) -> targets.put(name, Optional.of(new NewPartitionReassignment(order))));
        return reader.calls().replicas().reassign(targets, AlterPartitionReassignmentsOptions::new);
    }

    private Gap notRestored(TopicPartition name, String why) {
        return new Gap(
                "replica order of " + name,
                Gap.Kind.FAILED,
                "could not restore " + before.partition(name).replicas() + ": " + why
                        + ". The order decides only which replica is preferred; a reassignment restores it");
    }
}

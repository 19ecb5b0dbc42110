// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Puts the chosen replica first for an {@link UncleanElection}, because Kafka elects the first online replica, and restores the original
 * order afterwards. Both changes are reassignments.
 */
final class ReplicaOrder {

    private static final String ORDER = "replica order";

    private static final Pattern UNREGISTERED = Pattern.compile("broker (\\d+), but no such broker is registered");

    private final ElectionReader reader;
    private final UncleanPlanning before;
    /** The temporary order of each partition that has it, or may have it. */
    private final Map<TopicPartition, List<Integer>> changed = new TreeMap<>(ByPartition.ORDER);

    ReplicaOrder(ElectionReader reader, UncleanPlanning before) {
        this.reader = reader;
        this.before = before;
    }

    /**
     * Writes the temporary orders, and returns the errors by partition. An order that is rejected for an unregistered broker is written
     * again without that broker. Success needs no read-back: the controller has the new order, and the controller elects.
     */
    Map<TopicPartition, KafkaException> change(Map<TopicPartition, List<Integer>> orders) {
        changed.putAll(orders);
        Map<TopicPartition, KafkaException> errors = new HashMap<>(write(orders));
        errors.forEach((name, error) -> {
            // Only a definite refusal proves that the order is unchanged, and needs no restoring.
            if (!AdminErrors.isTransient(error) && !AdminErrors.isUnknownServerError(error)) {
                changed.remove(name);
            }
        });
        // Before Kafka 4.0, only this refusal tells an unregistered broker from one that is down.
        Map<TopicPartition, List<Integer>> shorter = new HashMap<>();
        errors.forEach((name, error) -> {
            Matcher named = UNREGISTERED.matcher(String.valueOf(error.getMessage()));
            List<Integer> order = new ArrayList<>(orders.getOrDefault(name, List.of()));
            if (named.find() && order.remove(Integer.valueOf(named.group(1)))) {
                shorter.put(name, order);
            }
        });
        if (!shorter.isEmpty()) {
            errors.keySet().removeAll(shorter.keySet());
            errors.putAll(change(shorter));
        }
        return errors;
    }

    /** Leaves the temporary order in place, and returns the failure to report if there is one. */
    Optional<Gap> keepTemporaryOrder(TopicPartition name, String why) {
        Optional<Gap> failure = changed.containsKey(name) ? Optional.of(notRestored(name, why)) : Optional.empty();
        changed.remove(name);
        return failure;
    }

    /** Restores the original orders. Returns a failure for each partition that was not observed with its original order afterwards. */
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

    /** The failures to report if an interrupt ended the restoring. */
    List<Gap> unrestored() {
        return changed.keySet().stream()
                .map(name -> notRestored(name, "the thread was interrupted"))
                .toList();
    }

    /**
     * Handles one poll: writes the original orders that the controller has not yet accepted, and confirms those that it has.
     *
     * @param left the partitions that are not settled, each with the failure to report if it stays so
     * @param written the partitions whose original order the controller has accepted
     * @param failures receives the partitions that are given up
     */
    private void restore(
            ClusterState state, Map<TopicPartition, Gap> left, Set<TopicPartition> written, List<Gap> failures) {
        Map<TopicPartition, List<Integer>> orders = new HashMap<>();
        for (TopicPartition name : List.copyOf(left.keySet())) {
            List<Integer> original = orderToRestore(name);
            Optional<Partition> now = Partitions.find(state, name);
            if (now.isEmpty()) {
                Gap why = Partitions.explainAbsence(state, name);
                // A read without an answer is repeated by the next poll. Any other cause is final.
                if (why.category() != Gap.Category.UNREACHABLE) {
                    left.remove(name);
                    failures.add(notRestored(name, why.kind(), why.cause()));
                }
                continue;
            }
            if (!UncleanElection.isSameTopic(before.state(), state, name) || !isUnchangedByOthers(name, now.get())) {
                left.remove(name);
                failures.add(notRestored(
                        name,
                        Problem.Kind.CONFLICT,
                        "another client has changed the replicas to "
                                + now.get().targetReplicas()));
            } else if (!written.contains(name)) {
                // Write even if the original order is reported: the answering broker may not know of the change yet.
                orders.put(name, original);
            } else if (now.get().targetReplicas().equals(original)) {
                left.remove(name);
            }
        }
        Map<TopicPartition, KafkaException> errors = write(orders);
        for (TopicPartition name : orders.keySet()) {
            KafkaException error = errors.get(name);
            if (error == null) {
                written.add(name);
                left.put(
                        name,
                        notRestored(
                                name,
                                Problem.Kind.OUTCOME_UNKNOWN,
                                "the controller accepted it, but no broker reported it in time"));
            } else if (AdminErrors.isTransient(error)) {
                left.put(name, notRestored(name, Problem.Kind.OUTCOME_UNKNOWN, AdminErrors.reason(error)));
            } else {
                left.remove(name);
                failures.add(notRestored(
                        name,
                        AdminErrors.problem(new Subject.Partition(name), error).kind(),
                        AdminErrors.reason(error)));
            }
        }
    }

    /**
     * The order to restore: the original replicas, or the target of the reassignment that was in progress. Unregistered brokers are
     * dropped. If the target contains one, that reassignment cannot be resumed, and the replicas are used.
     */
    private List<Integer> orderToRestore(TopicPartition name) {
        Partition partition = before.partition(name);
        // The temporary order lacks the brokers that the controller has rejected as unregistered.
        List<Integer> temporaryOrder = changed.getOrDefault(name, partition.replicas());
        if (before.startsEmpty(name)) {
            return temporaryOrder; // written once more, which completes the move
        }
        return temporaryOrder.containsAll(partition.targetReplicas())
                ? partition.targetReplicas()
                : partition.replicas().stream().filter(temporaryOrder::contains).toList();
    }

    /**
     * Whether the partition has its original or its temporary replica list, so that no other client has reassigned it. Replicas that a
     * reassignment is removing may leave at any moment, so only the order of the others is compared.
     */
    private boolean isUnchangedByOthers(TopicPartition name, Partition now) {
        Partition was = before.partition(name);
        if (before.startsEmpty(name)) {
            return List.of(was.targetReplicas(), orderToRestore(name)).contains(now.targetReplicas());
        }
        List<Integer> staying = orderToRestore(name).stream()
                .filter(was.targetReplicas()::contains)
                .toList();
        return was.replicas().containsAll(now.replicas())
                && now.targetReplicas().containsAll(staying)
                && Stream.of(was.replicas(), changed.getOrDefault(name, List.of()))
                        .anyMatch(order -> only(staying, order).equals(only(staying, now.replicas())));
    }

    private static List<Integer> only(List<Integer> brokers, List<Integer> order) {
        return order.stream().filter(brokers::contains).toList();
    }

    private Map<TopicPartition, KafkaException> write(Map<TopicPartition, List<Integer>> orders) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        orders.forEach((name, order) -> targets.put(name, Optional.of(new NewPartitionReassignment(order))));
        return reader.calls().replicas().reassign(targets, AlterPartitionReassignmentsOptions::new);
    }

    private Gap notRestored(TopicPartition name, String why) {
        return notRestored(name, Problem.Kind.FAILED, why);
    }

    private Gap notRestored(TopicPartition name, Problem.Kind kind, String why) {
        return new Gap(
                Gap.Category.FAILED,
                Reason.of(
                        kind,
                        new Subject.Part(ORDER, new Subject.Partition(name)),
                        "could not restore " + orderToRestore(name) + ": " + why
                                + ". The order decides only which replica is preferred; a reassignment restores it"));
    }

    /** Whether a failure says that a partition has kept its temporary order. */
    static boolean isLeftChanged(Gap failure) {
        return failure.subject() instanceof Subject.Part part && part.name().equals(ORDER);
    }
}

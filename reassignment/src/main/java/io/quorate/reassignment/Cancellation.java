// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.ending.InFlightCancellation;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ReplicaOrders;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.ThrottleJanitor;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.result.OperationResult.Changed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Implements {@link Reassignments#cancel}: cancels reassignments, whoever started them, and polls until each outcome is known. An instance
 * serves one call.
 */
final class Cancellation {
    private static final Set<Section> SECTIONS = Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.REASSIGNMENTS);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_TO_TRUST_UNCHANGED = 10;

    private final Quorate quorate;
    private final Map<TopicPartition, List<Integer>> targets = new TreeMap<>(ByPartition.ORDER);
    /** The reassignments that the caller listed or that a poll found in progress. */
    private final Map<TopicPartition, OngoingReassignment> observedMoves = new HashMap<>();
    /** The partitions whose outcome is not known yet, each with the failure to report if time runs out. */
    private final Map<TopicPartition, Gap> unresolved = new TreeMap<>(ByPartition.ORDER);

    private final Set<TopicPartition> sent = new HashSet<>();
    /** The partitions of {@code sent} whose cancellation the controller answered without an error. */
    private final Set<TopicPartition> accepted = new HashSet<>();

    /** The order of replicas that each partition of {@code sent} is to be left with. */
    private final Map<TopicPartition, List<Integer>> orders = new HashMap<>();

    private final Map<TopicPartition, Integer> unchangedPolls = new HashMap<>();
    private final Set<TopicPartition> cancelled = new TreeSet<>(ByPartition.ORDER);
    private final List<TopicPartition> notInProgress = new ArrayList<>();
    private final List<Gap> failures = new ArrayList<>();

    Cancellation(Quorate quorate) {
        this.quorate = quorate;
    }

    CancellationResult cancelListed(Collection<OngoingReassignment> listed) {
        listed.forEach(move -> {
            targets.put(move.partition(), move.target());
            observedMoves.put(move.partition(), move);
        });
        return run();
    }

    CancellationResult cancelTargets(List<TargetReplicas> wanted) {
        wanted.forEach(target -> targets.put(AssignmentCheck.partitionOf(target), target.replicas()));
        return run();
    }

    private CancellationResult run() {
        targets.keySet()
                .forEach(
                        name -> unresolved.put(name, AssignmentCheck.failure(name, "the partition could not be read")));
        if (!unresolved.isEmpty()) {
            resolveOrCancel(AssignmentCheck.read(quorate, unresolved.keySet(), SECTIONS));
        }
        // A poll can take a whole call timeout, so one lost request must not end the attempts.
        for (int attempt = 0; attempt < 2 && !unresolved.isEmpty(); attempt++) {
            Poller.every(INTERVAL, quorate.time())
                    .timeout(quorate.callTimeout())
                    .until("cancelled reassignments", this::poll, done -> done);
        }
        failures.addAll(unresolved.values());
        return new CancellationResult(
                List.copyOf(cancelled),
                notInProgress,
                failures,
                readLeftoverThrottles(),
                Changed.of(accepted.size() + cancelled.size(), failures));
    }

    private boolean poll() {
        try {
            resolveOrCancel(AssignmentCheck.read(quorate, unresolved.keySet(), SECTIONS));
        } catch (ClusterObservationException e) {
            unresolved.replaceAll(
                    (name, why) -> sent.contains(name) ? unknown(name, e.gap().cause()) : why);
        }
        return unresolved.isEmpty();
    }

    private void resolveOrCancel(ClusterState state) {
        Ongoing ongoing = Ongoing.in(state);
        Map<TopicPartition, Optional<NewPartitionReassignment>> due = new HashMap<>();
        Map<TopicPartition, Optional<NewPartitionReassignment>> reorders = new HashMap<>();
        for (TopicPartition name : List.copyOf(unresolved.keySet())) {
            Optional<Partition> found = Partitions.find(state, name);
            Optional<OngoingReassignment> move = ongoing.of(name);
            if (!state.reassignments().isComplete()) {
                retryOrFail(name, state.reassignments().gaps().getFirst());
            } else if (found.isEmpty()) {
                retryOrFail(name, Partitions.explainAbsence(state, name));
            } else if (move.isEmpty()) {
                resolveEnded(name, found.get().replicas(), reorders);
            } else {
                Optional<Reason> objection = objection(state, move.get(), targets.getOrDefault(name, List.of()));
                if (objection.isPresent()) {
                    fail(name, new Gap(Gap.Category.FAILED, objection.get()));
                } else {
                    observedMoves.put(name, move.get());
                    orders.put(name, ReplicaOrders.keepingLeader(move.get(), found.get()));
                    // An empty target is how Kafka is asked to cancel a reassignment.
                    due.put(name, Optional.empty());
                    unresolved.put(
                            name,
                            unknown(name, "the cancellation was sent, but the brokers did not confirm it in time"));
                }
            }
        }
        sent.addAll(due.keySet());
        Map<TopicPartition, KafkaException> errors = new AdminCalls(quorate.admin(), quorate.callTimeout())
                .replicas()
                .reassign(due, AlterPartitionReassignmentsOptions::new);
        due.keySet().stream().filter(name -> !errors.containsKey(name)).forEach(accepted::add);
        errors.forEach((name, error) -> {
            // ALREADY_DONE means that the reassignment has ended meanwhile. The next poll finds out how.
            if (AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
                retryOrFail(name, AdminErrors.gap(new Subject.Partition(name), error));
            }
        });
        restoreOrders(reorders);
    }

    private void restoreOrders(Map<TopicPartition, Optional<NewPartitionReassignment>> reorders) {
        new AdminCalls(quorate.admin(), quorate.callTimeout())
                .replicas()
                .reassign(reorders, AlterPartitionReassignmentsOptions::new)
                .forEach((name, error) -> {
                    Gap gap = AdminErrors.gap(new Subject.Partition(name), error);
                    retryOrFail(name, gap.reworded(cause -> describeWrongOrder(name) + ": " + cause));
                });
    }

    private String describeWrongOrder(TopicPartition name) {
        return "the reassignment was cancelled, but the replicas do not have the order " + orders.get(name)
                + ", which keeps the leader";
    }

    /**
     * Returns why a reassignment must not be cancelled: it has another target, or too few of its original replicas are in sync. Kafka
     * itself returns to replicas that are out of sync if the topic allows unclean elections, so the ISR is checked here.
     */
    static Optional<Reason> objection(ClusterState state, OngoingReassignment move, List<Integer> expectedTarget) {
        Subject subject = new Subject.Partition(move.partition());
        if (!move.target().equals(expectedTarget)) {
            return Optional.of(Reason.outdated(
                    subject,
                    "expected a reassignment to " + expectedTarget + ", found one to " + move.target()
                            + "; list them again"));
        }
        String topic = move.partition().topic();
        Partition partition = Partitions.find(state, move.partition()).orElseThrow();
        if (InFlightCancellation.mayBeCancelled(
                state, state.topic(topic).orElseThrow().id(), move)) {
            return Optional.empty();
        }
        if (partition.isOffline()) {
            return Optional.of(Reason.of(
                    Problem.Kind.UNSAFE,
                    subject,
                    "it has no leader, so cancelling could lose records. Start its last leader; if that broker is"
                            + " lost, elect another with elections().planUnclean(...), which works during a move. Then let the"
                            + " move complete, or cancel it again"));
        }
        // With ZooKeeper, a target without the leader would delete its replica at once (KAFKA-14808).
        return Optional.of(Reason.of(
                Problem.Kind.UNSAFE,
                subject,
                "too few of its original replicas " + originals(move) + " are in the ISR " + partition.isr()
                        + ", so cancelling could lose records or block producers; wait until they are in sync, or let it complete"
                        + (originals(move).stream().anyMatch(partition.isr()::contains)
                                ? ". If a broker is lost, lower min.insync.replicas and cancel again"
                                : ". If it cannot, give it a new target (Admin.alterPartitionReassignments) that includes its leader, broker "
                                        + partition.leader())
                        + (state.minInSyncReplicas(topic).isPresent()
                                ? ""
                                : ". All are required, because min.insync.replicas could not be read"
                                        + state.topicConfigs().gaps().stream()
                                                .limit(1)
                                                .map(gap -> ": " + gap.describe())
                                                .collect(Collectors.joining()))));
    }

    /**
     * Decides the outcome for a partition that the controller no longer lists as being reassigned. The partition stays unresolved while its
     * {@code replicas} may be outdated, because the broker that reported them can lag behind the controller. An order of
     * replicas that has to be restored is added to {@code reorders}.
     */
    private void resolveEnded(
            TopicPartition name,
            List<Integer> replicas,
            Map<TopicPartition, Optional<NewPartitionReassignment>> reorders) {
        OngoingReassignment move = observedMoves.get(name);
        if (move == null) {
            unresolved.remove(name);
            notInProgress.add(name);
        } else if (!accepted.contains(name)
                && replicas.equals(move.replicas())
                && unchangedPolls.merge(name, 1, Integer::sum) < POLLS_TO_TRUST_UNCHANGED) {
            // Unchanged replicas may be outdated or final: a move that only adds replicas keeps the list when it
            // completes, and one that only removes replicas keeps it when it is cancelled. Poll again before deciding.
            unresolved.put(
                    name, unknown(name, "the reassignment ended, but the brokers did not report its result in time"));
        } else if (replicas.equals(move.target()) && !accepted.contains(name)) {
            fail(
                    name,
                    AssignmentCheck.failure(
                            name,
                            Problem.Kind.OUTDATED,
                            "the reassignment completed before it could be cancelled; the replicas are " + replicas));
        } else if (Set.copyOf(replicas).equals(Set.copyOf(originals(move)))) {
            List<Integer> order = orders.getOrDefault(name, replicas);
            if (showsCancellation(move, replicas, accepted.contains(name)) && !replicas.equals(order)) {
                reorders.put(name, Optional.of(new NewPartitionReassignment(order)));
                unresolved.put(name, AssignmentCheck.failure(name, describeWrongOrder(name)));
            } else {
                unresolved.remove(name);
                (sent.contains(name) ? cancelled : notInProgress).add(name);
            }
        } else {
            unresolved.put(
                    name,
                    AssignmentCheck.failure(
                            name, "expected the original replicas " + originals(move) + ", found " + replicas));
        }
    }

    /**
     * Whether these replicas are certainly what a cancellation has left. If a move that only removes replicas has completed instead, a
     * lagging broker shows the same list, and a request for its earlier order would copy the removed replicas again.
     */
    static boolean showsCancellation(OngoingReassignment move, List<Integer> replicas, boolean wasAccepted) {
        return replicas.equals(originals(move))
                && (wasAccepted || !move.adding().isEmpty());
    }

    private ThrottleReport readLeftoverThrottles() {
        if (cancelled.isEmpty()) {
            return new ThrottleReport(List.of(), List.of());
        }
        Set<ConfigResource> involved = new HashSet<>();
        observedMoves.values().stream()
                .filter(move -> cancelled.contains(move.partition()))
                .forEach(move -> {
                    involved.add(ConfigCalls.topicResource(move.partition().topic()));
                    move.replicas().forEach(broker -> involved.add(ConfigCalls.brokerResource(broker)));
                });
        try {
            ThrottleReport all = ThrottleJanitor.of(quorate).observe();
            return new ThrottleReport(
                    all.left().stream()
                            .filter(left -> involved.contains(left.resource()))
                            .toList(),
                    all.gaps());
        } catch (ClusterObservationException e) {
            return new ThrottleReport(List.of(), List.of(e.gap()));
        }
    }

    private void retryOrFail(TopicPartition name, Gap gap) {
        Gap own = gap.about(new Subject.Partition(name));
        if (gap.category() == Gap.Category.UNREACHABLE) {
            unresolved.put(name, sent.contains(name) ? unknown(name, gap.cause()) : own);
        } else {
            fail(name, own);
        }
    }

    private void fail(TopicPartition name, Gap gap) {
        unresolved.remove(name);
        failures.add(gap);
    }

    private static Gap unknown(TopicPartition name, String cause) {
        return new Gap(
                Gap.Category.UNREACHABLE,
                Reason.of(TimeoutException.class, new Subject.Partition(name), "the outcome is unknown: " + cause)
                        .withKind(Problem.Kind.OUTCOME_UNKNOWN));
    }

    private static List<Integer> originals(OngoingReassignment move) {
        return move.replicas().stream()
                .filter(broker -> !move.adding().contains(broker))
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ReplicaOrders;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.ClusterGateway.FactorChange;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.OrderRestoration;
import io.quorate.reassignment.internal.run.ReplicaTarget;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.run.Stoppable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Cancels the reassignments that a run has in flight, and waits until Kafka no longer lists them. {@code ReassignmentRun} uses it for its
 * own moves, and {@code Leftovers} for those of an earlier run. After the cancellations of each poll, it restores the order of replicas.
 * An instance serves one call.
 *
 * <p>A partition with too few of its original replicas in sync is left alone: a cancellation would leave it without a leader, or its
 * producers waiting (KAFKA-14424).
 */
public final class InFlightCancellation {
    private static final String WHAT = "cancelling in-flight reassignments";
    private static final Set<Section> SECTIONS = Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.REASSIGNMENTS);
    private static final int MAX_OUTDATED_POLLS = 10;

    private final ClusterGateway gateway;
    private final RunControl control;
    private final OrderRestoration restoration;

    /** The reassignments whose cancellation changes the order, and for which this call has sent one. */
    private final Map<TopicPartition, OngoingReassignment> sent = new HashMap<>();

    /** The partitions whose order may still have to be restored. */
    private final Set<TopicPartition> unrestored = new HashSet<>();

    private boolean coversEarlierCancellations;
    private int outdatedPolls;

    public InFlightCancellation(
            ClusterGateway gateway, RunControl control, ReplicaOrders orders, Consumer<String> warnings) {
        this(gateway, control, new OrderRestoration(gateway, orders, warnings));
    }

    private InFlightCancellation(ClusterGateway gateway, RunControl control, OrderRestoration restoration) {
        this.gateway = gateway;
        this.control = control;
        this.restoration = restoration;
    }

    /** Returns a cancellation for the moves of a running run. */
    public static InFlightCancellation ofRun(RunContext context, MoveTable moves) {
        return new InFlightCancellation(
                        context.gateway(),
                        context.control(),
                        new OrderRestoration(context, moves.requests().orders()))
                .coveringEarlierCancellations();
    }

    /** Also restores the orders that the run's earlier cancellations have left, for example just before its process was killed. */
    @CanIgnoreReturnValue
    public InFlightCancellation coveringEarlierCancellations() {
        coversEarlierCancellations = true;
        return this;
    }

    /**
     * Cancels the run's own reassignments of topics with these ids. Returns those that must stay in flight, and why.
     * A detach or an interrupt cuts it short, and any of them may then still be in flight; {@link #runToEnd} tells that apart.
     */
    public Map<TopicPartition, String> run(Map<String, Uuid> topics, Predicate<OngoingReassignment> mine) {
        return runToEnd(topics, mine).orIfStopped(Map.of());
    }

    /** The same as {@link #run}, but tells whether the cancellation was cut short. */
    public Stoppable<Map<TopicPartition, String>> runToEnd(
            Map<String, Uuid> topics, Predicate<OngoingReassignment> mine) {
        Map<TopicPartition, String> left = new LinkedHashMap<>();
        // The run has usually been asked to stop already, so only a detach ends this wait early.
        boolean ended = control.until(
                WHAT, missing -> {}, () -> pollAndCancel(topics, mine, left), () -> control.requested() == Stop.DETACH);
        return ended ? new Stoppable.Finished<>(left) : new Stoppable.Stopped<>();
    }

    /** Returns the partitions that may have a copy running, as far as the table knows. */
    public static Set<TopicPartition> unsettled(MoveTable table) {
        return IntStream.range(0, table.size())
                .filter(move -> !table.state(move).isSettled())
                .mapToObj(table::partition)
                .collect(Collectors.toSet());
    }

    private PollResult pollAndCancel(
            Map<String, Uuid> topics, Predicate<OngoingReassignment> mine, Map<TopicPartition, String> left) {
        ClusterState state = gateway.observe(SECTIONS, topics::containsKey);
        List<String> missing = RunControl.describeGapsOrHalt(state.topics(), state.reassignments());
        Map<TopicPartition, ReplicaTarget> cancel = new LinkedHashMap<>();
        left.clear();
        for (OngoingReassignment ongoing : state.reassignments().orElse(List.of())) {
            Uuid topicId = topics.get(ongoing.partition().topic());
            if (topicId != null && mine.test(ongoing)) {
                String what = ongoing.partition() + " is still being reassigned to " + ongoing.target();
                if (mayBeCancelled(state, topicId, ongoing)) {
                    // The partition is awaited until a poll no longer lists it.
                    cancel.put(ongoing.partition(), new ReplicaTarget.Cancel());
                    missing.add(what);
                    if (restoration.isNeededAfter(ongoing)) {
                        sent.put(ongoing.partition(), ongoing);
                        unrestored.add(ongoing.partition());
                    }
                } else {
                    left.put(
                            ongoing.partition(),
                            what
                                    + (state.topic(ongoing.partition().topic()).isPresent()
                                            ? ": too few of its original replicas are in sync"
                                            : ": its topic cannot be described"));
                }
            }
        }
        Map<TopicPartition, KafkaException> errors =
                cancel.isEmpty() ? Map.of() : gateway.reassign(cancel, FactorChange.ALLOWED);
        Set<TopicPartition> accepted = new HashSet<>(cancel.keySet());
        accepted.removeAll(errors.keySet());
        missing.addAll(restoreOrders(state, topics, accepted));
        errors.forEach(InFlightCancellation::throwUnlessRetriableOrDone);
        return new PollResult(missing).causedByGapsOf(state.topics(), state.reassignments());
    }

    /** Restores the orders that are due after the {@code accepted} cancellations or earlier ones, and describes those that must wait. */
    private List<String> restoreOrders(ClusterState state, Map<String, Uuid> topics, Set<TopicPartition> accepted) {
        sent.values().stream()
                .filter(found -> accepted.contains(found.partition()))
                .forEach(restoration::noteCancelled);
        Set<TopicPartition> outdated = new HashSet<>();
        OrderRestoration.idlePartitions(state, topics).forEach((name, replicas) -> {
            OngoingReassignment cancelled = sent.get(name);
            boolean isUnrestored = unrestored.contains(name);
            boolean isDue = (isUnrestored || coversEarlierCancellations) && restoration.noteIdle(name, replicas);
            if (!isDue && isUnrestored && cancelled != null && replicas.equals(cancelled.replicas())) {
                // The broker does not show yet how the reassignment has ended.
                outdated.add(name);
            }
        });
        Set<TopicPartition> waiting = new HashSet<>(restoration.send());
        unrestored.removeAll(accepted);
        unrestored.addAll(waiting);
        if (!outdated.isEmpty() && ++outdatedPolls <= MAX_OUTDATED_POLLS) {
            waiting.addAll(outdated);
        }
        return waiting.stream()
                .map(name -> "the order of the replicas of " + name + " is not restored yet")
                .toList();
    }

    /** If {@code min.insync.replicas} cannot be read, all original replicas must be in sync. */
    public static boolean mayBeCancelled(ClusterState state, Uuid topicId, OngoingReassignment ongoing) {
        String name = ongoing.partition().topic();
        int minIsr = state.minInSyncReplicas(name).orElse(Integer.MAX_VALUE);
        return state.topic(name)
                .filter(topic -> topic.id().equals(topicId))
                .flatMap(topic -> Partitions.find(state, ongoing.partition()))
                .filter(found -> Ongoing.mayBeCancelled(found, ongoing, minIsr))
                .isPresent();
    }

    private static void throwUnlessRetriableOrDone(TopicPartition partition, KafkaException error) {
        if (AdminErrors.isFailedLogin(error)) {
            throw error;
        } else if (!CallErrors.isRetriable(error) && AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
            throw new HaltException(
                    WHAT,
                    List.of(Reason.causedBy(
                            error,
                            new Subject.Partition(partition),
                            "Kafka refused to cancel the reassignment of " + partition + ": " + error)));
        }
    }
}

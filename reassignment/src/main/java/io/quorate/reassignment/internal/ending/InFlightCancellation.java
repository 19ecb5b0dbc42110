// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.ClusterGateway.FactorChange;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Cancels the reassignments that a run has in flight, and waits until Kafka no longer lists them. {@code ReassignmentRun} uses it for its
 * own moves, and {@code Leftovers} for those of an earlier run.
 *
 * <p>A partition with too few of its original replicas in sync is left alone: a cancellation would leave it without a leader, or its
 * producers waiting (KAFKA-14424).
 */
public record InFlightCancellation(ClusterGateway gateway, RunControl control) {
    private static final String WHAT = "cancelling in-flight reassignments";
    private static final Set<Section> SECTIONS = Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.REASSIGNMENTS);

    /**
     * Cancels the run's own reassignments of topics with these ids. Returns those that must stay in flight, and why.
     * A detach or an interrupt cuts it short, and any of them may then still be in flight; {@link #runToEnd} tells that apart.
     */
    public Map<TopicPartition, String> run(Map<String, Uuid> topics, Predicate<OngoingReassignment> mine) {
        return runToEnd(topics, mine).orElse(Map.of());
    }

    /** The same as {@link #run}, but empty if the cancellation was cut short. */
    public Optional<Map<TopicPartition, String>> runToEnd(
            Map<String, Uuid> topics, Predicate<OngoingReassignment> mine) {
        Map<TopicPartition, String> left = new LinkedHashMap<>();
        // The run has usually been asked to stop already, so only a detach ends this wait early.
        boolean ended = control.until(
                WHAT, missing -> {}, () -> pollAndCancel(topics, mine, left), () -> control.requested() == Stop.DETACH);
        return ended ? Optional.of(left) : Optional.empty();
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
        Map<TopicPartition, Optional<List<Integer>>> cancel = new LinkedHashMap<>();
        left.clear();
        for (OngoingReassignment ongoing : state.reassignments().orElse(List.of())) {
            Uuid topicId = topics.get(ongoing.partition().topic());
            if (topicId != null && mine.test(ongoing)) {
                String what = ongoing.partition() + " is still being reassigned to " + ongoing.target();
                if (mayBeCancelled(state, topicId, ongoing)) {
                    // An empty target cancels. The partition is awaited until a poll no longer lists it.
                    cancel.put(ongoing.partition(), Optional.empty());
                    missing.add(what);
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
        if (!cancel.isEmpty()) {
            gateway.reassign(cancel, FactorChange.ALLOWED).forEach(InFlightCancellation::throwUnlessRetriableOrDone);
        }
        return new PollResult(missing);
    }

    /** If {@code min.insync.replicas} cannot be read, all original replicas must be in sync. */
    public static boolean mayBeCancelled(ClusterState state, Uuid topicId, OngoingReassignment ongoing) {
        String name = ongoing.partition().topic();
        int minIsr = state.minInSyncReplicas(name).orElse(Integer.MAX_VALUE);
        return state.topic(name)
                .filter(topic -> topic.id().equals(topicId))
                .flatMap(topic -> Ongoing.partition(state, ongoing.partition()))
                .filter(found -> Ongoing.mayBeCancelled(found, ongoing, minIsr))
                .isPresent();
    }

    private static void throwUnlessRetriableOrDone(TopicPartition partition, KafkaException error) {
        if (AdminErrors.isFailedLogin(error)) {
            throw error;
        } else if (!CallErrors.isRetriable(error) && AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
            throw new HaltException(
                    WHAT, List.of("Kafka refused to cancel the reassignment of " + partition + ": " + error));
        }
    }
}

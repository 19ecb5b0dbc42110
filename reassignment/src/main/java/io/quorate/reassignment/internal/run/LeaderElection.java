// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PreferredLeaders;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Elects the preferred leaders that are in sync, and polls until they lead. A partition whose replicas or their order were changed keeps
 * its leader until an election (seen on 4.3.1). {@code GoalCheck} and {@code DurabilityRun} use it.
 *
 * @param check is given the elections that are due, and returns those that may be made; it may also throw
 * @param delay is asked after {@code check}, and returns why an election must wait for a later poll
 */
public record LeaderElection(
        ClusterGateway gateway,
        RunControl control,
        Writes writes,
        BiFunction<ClusterState, List<TopicPartition>, List<TopicPartition>> check,
        Function<TopicPartition, Optional<String>> delay) {
    /** The number of polls after which it gives up, plus one for each full batch of elections. */
    private static final int MAX_POLLS = 50;

    /** After this many polls, unexpected replicas are another client's change, and not outdated metadata. */
    private static final int MAX_OUTDATED_POLLS = 15;

    /** Elects until no election is due, or the polls are used up. Returns a problem for each election that is still due. */
    public List<Problem> run(Set<TopicPartition> partitions) {
        return run(partitions, Map.of());
    }

    /** The same after a move. A broker that does not have the {@code expected} replicas yet would show no election as due. */
    public List<Problem> run(Set<TopicPartition> partitions, Map<TopicPartition, List<Integer>> expected) {
        AtomicInteger polls = new AtomicInteger();
        return control.retry(
                "electing leaders",
                MAX_POLLS + partitions.size() / PreferredLeaders.MAX_PARTITIONS_PER_ROUND,
                () -> pollAndElect(partitions, polls.incrementAndGet() <= MAX_OUTDATED_POLLS ? expected : Map.of()),
                missing -> control.requested() == Stop.DETACH
                        ? List.of()
                        : missing.stream().map(Problem::message).toList());
    }

    private List<Problem> pollAndElect(Set<TopicPartition> partitions, Map<TopicPartition, List<Integer>> expected) {
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        try {
            ClusterState state = gateway.observe(Set.of(Section.TOPICS), topics::contains);
            List<Problem> missing = RunControl.gapsOrHalt(state.topics());
            List<TopicPartition> due = new ArrayList<>();
            for (TopicPartition name : check.apply(state, PreferredLeaders.dueForElection(state, partitions))) {
                delay.apply(name)
                        .ifPresentOrElse(
                                reason -> missing.add(Reason.of(
                                        Problem.Kind.UNSAFE, new Subject.Partition(name), "The election of " + reason)),
                                () -> due.add(name));
            }
            Map<TopicPartition, KafkaException> errors = PreferredLeaders.electOneRound(
                    due, round -> writes.record(round.size(), () -> gateway.electPreferredLeaders(round)));
            errors.values().forEach(CallErrors::throwIfFatal);
            for (TopicPartition name : due) {
                KafkaException error = errors.get(name);
                Subject subject = new Subject.Partition(name);
                String text = name + " is not yet led by its preferred leader";
                missing.add(
                        error == null
                                ? Reason.of(Problem.Kind.FAILED, subject, text)
                                : Reason.causedBy(error, subject, text + ": " + AdminErrors.reason(error)));
            }
            expected.forEach((name, replicas) -> Partitions.find(state, name)
                    .filter(seen -> !seen.replicas().equals(replicas))
                    .ifPresent(seen -> missing.add(Reason.of(
                            Problem.Kind.FAILED,
                            new Subject.Partition(name),
                            "the metadata does not show the new replicas of " + name + " yet"))));
            return missing;
        } catch (ClusterObservationException | KafkaException e) {
            if (CallErrors.isFatal(e)) {
                throw e;
            }
            return List.of(AdminErrors.problem(new Subject.Cluster(), e));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.LeaderElection;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.Stoppable;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The last steps of a run: checks that no hidden topic puts the goal in doubt, elects preferred leaders, and checks goals about leaders
 * against the cluster. Adds what it finds to {@code facts}. {@code ReassignmentRun} calls it.
 *
 * @param confirmedElections gets the partitions for which a poll after the elections has shown that no further one is due
 */
public record GoalCheck(RunContext context, List<String> facts, Set<TopicPartition> confirmedElections) {
    private static final int MAX_POLLS = 15;
    private static final int MAX_FACTS = 3;

    /**
     * Ends the run if hidden topics put its goal in doubt. Otherwise it adds a fact if they make the result partial. Returns whether no
     * topic is known to be hidden; false also if the run was aborted.
     */
    public boolean checkVisibility(MoveTable table) {
        ReassignmentRequest request = context.plan().request();
        boolean anyMissing = table.count(MoveState.SKIPPED_DELETED) > 0;
        if (request.goal() instanceof ReassignmentGoal.ExplicitTarget && !anyMissing) {
            return true;
        }
        Stoppable<TopicVisibility> read =
                context.control().retryUntilAnswered("checking for hidden topics", context.gateway()::topicVisibility);
        if (!(read instanceof Stoppable.Finished(TopicVisibility visibility))) {
            return false;
        }
        // Without a gap, no topic is known to be hidden.
        if (visibility.gap().isEmpty()) {
            return true;
        }
        // A topic that became hidden is missing from listings, just as a deleted one is.
        boolean plannedIsHidden = anyMissing
                && table.topics().stream()
                        .anyMatch(topic -> visibility.hiddenTopics().contains(topic.name()));
        boolean needsAllTopics = GoalRules.requiresAllTopicsVisible(request.goal());
        boolean omitsTopics = GoalRules.omittedTopics(request, visibility).isPresent();
        boolean namedIsHidden = request.goal() instanceof ReassignmentGoal.MoveTopics move
                && move.topics().stream().anyMatch(visibility.hiddenTopics()::contains);
        Gap gap = visibility.gap().get();
        if (plannedIsHidden || namedIsHidden || (needsAllTopics && omitsTopics)) {
            throw new HaltException("checking for hidden topics", List.of(gap.withMessage(gap.cause())));
        }
        String fact = "This result is partial, and covers visible topics only: " + gap.cause();
        if ((omitsTopics || needsAllTopics) && !facts.contains(fact)) {
            facts.add(fact);
            context.reporter().noteUnverified(gap.withMessage(fact));
        }
        return visibility.hiddenTopics().isEmpty();
    }

    /** Elects preferred leaders where a move has changed them. A cluster without the API elects them in its own time. */
    public void electMoved(MoveTable table) {
        var _ = electIfSupported(partitionsWithNewPreferredLeader(table), table);
    }

    /** A rollback counts a partition that the run never moved as done, but must leave its leader alone. */
    private static Set<TopicPartition> partitionsWithNewPreferredLeader(MoveTable table) {
        Set<TopicPartition> elections = new HashSet<>();
        for (int move = 0; move < table.size(); move++) {
            Route route = table.route(move);
            boolean wasRequested =
                    table.requests().latestReplicas(table.partition(move)).isPresent();
            if (table.state(move) == MoveState.DONE
                    && (wasRequested || !table.isRollback())
                    && !route.to().getFirst().equals(route.from().getFirst())) {
                elections.add(table.partition(move));
            }
        }
        return elections;
    }

    private boolean electIfSupported(Set<TopicPartition> elections, MoveTable table) {
        try {
            return elect(elections, table);
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.UNSUPPORTED) {
                throw e;
            }
            facts.add("Preferred leaders were not elected: " + AdminErrors.reason(e));
            return true;
        }
    }

    /**
     * Elects leaders. Returns false if the goal is about leaders, and the actual ones do not meet it. Also returns false if a preferred
     * leader was not elected because it may delete records: Kafka may elect it by itself.
     */
    public boolean electLeaders(MoveTable table) {
        ReassignmentGoal goal = context.plan().request().goal();
        if (goal instanceof ReassignmentGoal.EvacuateLeadership evacuate) {
            return electUntilNone(partition -> evacuate.brokers().contains(partition.leader()), table);
        }
        if (goal instanceof ReassignmentGoal.BalanceLeaders) {
            return electUntilNone(
                    partition -> partition.leader() != partition.preferredLeader()
                            && partition.isr().contains(partition.preferredLeader()),
                    table);
        }
        Set<TopicPartition> elections = partitionsWithNewPreferredLeader(table);
        return !awaitWindow(elections) || electIfSupported(elections, table);
    }

    private boolean electUntilNone(Predicate<Partition> wronglyLed, MoveTable table) {
        Set<TopicPartition> elections =
                new HashSet<>(readMatchingPartitions(wronglyLed).keySet());
        // The broker that answered may not know the new order of replicas yet.
        IntStream.range(0, table.size())
                .filter(move -> table.state(move) == MoveState.DONE)
                .mapToObj(table::partition)
                .forEach(elections::add);
        if (!awaitWindow(elections)) {
            return false;
        }
        boolean noneDelayed = elect(elections, table);
        var left = context.control().retry(MAX_POLLS, () -> readMatchingPartitions(wronglyLed), Map::isEmpty);
        left.entrySet().stream()
                .limit(MAX_FACTS)
                .forEach(entry -> facts.add(entry.getKey() + " is still led by broker "
                        + entry.getValue().leader() + " (replicas "
                        + entry.getValue().replicas() + ", ISR "
                        + entry.getValue().isr() + ")"));
        if (!left.isEmpty()) {
            facts.add("Partitions with the wrong leader: " + left.size()
                    + ". Each needs another replica in sync; then plan again, or exclude them from the request.");
        }
        return noneDelayed && left.isEmpty();
    }

    /** A leader change interrupts clients, so it waits for the time window, too. Returns false if the run was aborted. */
    private boolean awaitWindow(Set<TopicPartition> elections) {
        if (!elections.isEmpty()) {
            context.control().awaitWindow(reasons -> {
                context.claims().release();
                context.reporter().reportHolding(reasons);
            });
        }
        return !context.control().isAborted();
    }

    private Map<TopicPartition, Partition> readMatchingPartitions(Predicate<Partition> wanted) {
        ReassignmentRequest request = context.plan().request();
        Map<TopicPartition, Partition> found = new LinkedHashMap<>();
        Supplier<RunControl.PollResult> poll = () -> {
            var topics = context.gateway()
                    .observe(Set.of(Section.TOPICS), request::inScope)
                    .topics();
            found.clear();
            for (Topic topic : topics.orElse(Map.of()).values()) {
                topic.partitions().stream()
                        .filter(partition ->
                                !request.isPinned(topic.name(), partition.index()) && wanted.test(partition))
                        .forEach(partition -> found.put(topic.topicPartition(partition.index()), partition));
            }
            return RunControl.PollResult.ofGaps(topics);
        };
        context.control().until("reading leaders", missing -> {}, poll, context.control()::isAborted);
        return found;
    }

    /** Returns false if the last poll still delayed an election. */
    private boolean elect(Set<TopicPartition> partitions, MoveTable table) {
        Set<TopicPartition> delayed = new HashSet<>();
        if (!partitions.isEmpty()) {
            // A leader that would delete records halts a forward run. A rollback skips it, and finishes the rest.
            Map<TopicPartition, String> skipped = new LinkedHashMap<>();
            boolean isGoingBack = context.reporter().phase() == ReassignmentPhase.GOING_BACK;
            BiFunction<ClusterState, List<TopicPartition>, List<TopicPartition>> check = isGoingBack
                    ? (state, due) -> {
                        skipped.clear();
                        return context.receivers().skipRefusedElections(state, due, skipped::put);
                    }
                    : (state, due) -> {
                        List<TopicPartition> checked = context.receivers().checkElections(state, due);
                        delayed.clear();
                        checked.stream()
                                .filter(name ->
                                        context.receivers().reasonToDelay(name).isPresent())
                                .forEach(delayed::add);
                        return checked;
                    };
            context.reporter().enter(ReassignmentPhase.ELECTING_LEADERS);
            Map<TopicPartition, List<Integer>> expected = new LinkedHashMap<>();
            partitionsWithNewPreferredLeader(table)
                    .forEach(name ->
                            expected.put(name, table.route(table.find(name)).to()));
            List<Problem> left = new LeaderElection(
                            context.gateway(),
                            context.control(),
                            context.reporter().writes(),
                            check,
                            name -> delayed.contains(name) ? context.receivers().reasonToDelay(name) : Optional.empty())
                    .run(partitions, expected);
            left.stream().map(Problem::message).limit(MAX_FACTS).forEach(facts::add);
            if (left.isEmpty() && skipped.isEmpty()) {
                confirmedElections.addAll(partitions);
            }
            skipped.entrySet().stream()
                    .limit(MAX_FACTS)
                    .forEach(entry -> facts.add(
                            "The preferred leader of " + entry.getKey() + " was not elected. " + entry.getValue()));
            if (skipped.size() > MAX_FACTS) {
                facts.add("Preferred leaders that were not elected, because they would delete records: "
                        + skipped.size());
            }
        }
        return delayed.isEmpty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.position.AddedPartitions;
import io.quorate.internal.position.GroupStandings;
import io.quorate.internal.position.GrowthMoves;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import io.quorate.topic.GrowthWarning;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.ReplicaSteps.Occasion;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the groups that read a topic from skipping the first records of its new partitions, for one {@link TopicChangeRun}. It reads the
 * groups again, because they start and stop between a plan and its run. It sends no request unless a step adds partitions.
 */
final class GrowthGroups {
    private final TopicReads reads;
    private final TopicChanges changes;
    private final Occasion occasion;
    private final Time time;
    private @Nullable Observed<Map<String, SortedMap<String, GroupStanding>>> standings;

    GrowthGroups(TopicReads reads, TopicChanges changes, Occasion occasion, Time time) {
        this.reads = reads;
        this.changes = changes;
        this.occasion = occasion;
        this.time = time;
    }

    /** Adds to the warning of a plan what will happen to each group that reads the topic. */
    static GrowthWarning addStandings(
            GrowthWarning warning, String topic, Map<String, GroupStanding> readers, List<Gap> gaps) {
        List<String> stopped = readers.entrySet().stream()
                .filter(reader -> reader.getValue().canBeMoved())
                .map(Map.Entry::getKey)
                .toList();
        String text = warning.text()
                + (stopped.isEmpty() ? "" : "; " + named(stopped) + " will be given offset 0 in the new partitions")
                + describeRunningGroups(topic, readers).map("; "::concat).orElse("");
        return new GrowthWarning(
                text,
                warning.streams(),
                stopped,
                readers.keySet().stream()
                        .filter(group -> !stopped.contains(group))
                        .toList(),
                List.copyOf(gaps));
    }

    private static Optional<String> describeRunningGroups(String topic, Map<String, GroupStanding> readers) {
        return readers.entrySet().stream()
                .flatMap(reader -> reader.getValue().obstacle(reader.getKey(), topic).stream()
                        .map(obstacle -> "group " + Text.printable(reader.getKey())
                                + " cannot be given an offset in the new partitions, because " + obstacle.message()))
                .reduce((first, second) -> first + "; " + second);
    }

    private static String named(List<String> groups) {
        return Text.named("group", groups.stream().map(Text::printable).toList());
    }

    /** Returns why the step must not be written: a group that cannot be moved reads its topic now, and the plan lacks the consent. */
    Optional<Reason> objection(TopicStep step) {
        if (!(step instanceof TopicStep.GrowPartitions)
                || occasion == Occasion.START_UP
                || changes.basis().acceptsSkippedRecords(step)) {
            return Optional.empty();
        }
        return describeRunningGroups(
                        step.topic(),
                        standings().orElse(Map.of()).getOrDefault(step.topic(), Collections.emptySortedMap()))
                .map(groups -> Reason.outdated(
                        new Subject.Topic(step.topic()),
                        groups + "; remove that cause, or plan again with consent to " + Risk.SKIPPED_RECORDS));
    }

    private Observed<Map<String, SortedMap<String, GroupStanding>>> standings() {
        if (standings == null) {
            List<String> topics = TopicWrites.stepsOfType(TopicStep.GrowPartitions.class, changes.steps()).stream()
                    .map(TopicStep::topic)
                    .toList();
            standings = withStoppedGroupsOfPlan(topics, GroupStandings.read(reads.calls(), topics));
        }
        return standings;
    }

    /** If a coordinator does not respond now, the groups that the plan has promised to move must not be forgotten. */
    private Observed<Map<String, SortedMap<String, GroupStanding>>> withStoppedGroupsOfPlan(
            List<String> topics, Observed<Map<String, SortedMap<String, GroupStanding>>> found) {
        if (found.gaps().stream()
                .noneMatch(
                        gap -> gap.category() == Gap.Category.UNREACHABLE || gap.category() == Gap.Category.FAILED)) {
            return found;
        }
        Map<String, SortedMap<String, GroupStanding>> all = new HashMap<>();
        for (String topic : topics) {
            SortedMap<String, GroupStanding> readers = new TreeMap<>();
            changes.basis().stoppedGroups(topic).forEach(group -> readers.put(group, GroupStanding.STOPPED));
            readers.putAll(found.orElse(Map.of()).getOrDefault(topic, Collections.emptySortedMap()));
            all.put(topic, readers);
        }
        return Observed.of(all, found.gaps());
    }

    /**
     * Moves the stopped groups of the topics that have or may have got their partitions, and returns the new results of those steps. That
     * includes partitions that another client has added, so a plan that is applied again completes its moves.
     */
    List<StepResult> moveStoppedGroups(List<StepResult> results) {
        Map<AddedPartitions, StepResult> grown = new LinkedHashMap<>();
        for (StepResult result : results) {
            if (result.step() instanceof TopicStep.GrowPartitions step
                    && (result.isSuccess() || result.changed() != Changed.NOTHING)) {
                grown.put(new AddedPartitions(step.topic(), step.from(), step.to()), result);
            }
        }
        if (grown.isEmpty()) {
            return List.of();
        }
        Map<AddedPartitions, GrowthMoves> moves = switch (occasion) {
            case START_UP -> {
                // The rest of the check must not run out of time because of a group.
                AdminCalls calls = reads.calls();
                yield GrowthMoves.makeAtStartUp(calls.within(calls.timeLeft().dividedBy(2)), time, grown.keySet());
            }
            case ANY_TIME -> GrowthMoves.make(reads.calls(), time, grown.keySet(), standings());
        };
        return grown.entrySet().stream()
                .map(entry -> withMoves(entry.getValue(), Objects.requireNonNull(moves.get(entry.getKey()))))
                .toList();
    }

    private StepResult withMoves(StepResult result, GrowthMoves moves) {
        List<Problem> failures = moves.failed().stream()
                .filter(failure -> failsStep(failure, result.step()))
                .toList();
        List<Problem> unverified = moves.allProblems().stream()
                .filter(problem -> !failures.contains(problem))
                .toList();
        String detail = Stream.concat(
                        Stream.of(
                                result.detail(),
                                moves.moved().isEmpty()
                                        ? ""
                                        : "moved " + named(moves.moved()) + " to the start of the new partitions"),
                        Stream.concat(moves.failed().stream(), moves.running().stream())
                                .map(Problem::message))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        List<Problem> problems =
                Stream.concat(result.problems().stream(), failures.stream()).toList();
        boolean hasWritten =
                result.changed() != Changed.NOTHING || !moves.moved().isEmpty();
        Changed changed;
        if (result.changed() == Changed.UNKNOWN) {
            changed = Changed.UNKNOWN;
        } else if (failures.isEmpty()) {
            changed = hasWritten ? Changed.ALL : Changed.NOTHING;
        } else {
            changed = hasWritten ? Changed.PART : Changed.of(0, failures);
        }
        StepResult.Outcome outcome =
                result.isSuccess() && !failures.isEmpty() ? StepResult.Outcome.GROUPS_NOT_MOVED : result.outcome();
        return new StepResult(result.step(), outcome, detail, changed, problems, unverified);
    }

    /** The consent covers a group that has started in the meantime or may not be moved, but no other failure. */
    private boolean failsStep(Problem failure, TopicStep step) {
        boolean countsAsRunning = failure.kind() == Problem.Kind.CONFLICT || failure.kind() == Problem.Kind.DENIED;
        return occasion != Occasion.START_UP
                && !(countsAsRunning && changes.basis().acceptsSkippedRecords(step));
    }
}

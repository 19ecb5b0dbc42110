// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import io.quorate.topic.PlanReport;
import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Status;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.TopicsViolatedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of reconciling topics. A {@linkplain TopicDrift drift} is a difference between a topic and its declaration.
 *
 * @param before the drifts before the changes
 * @param changes the planned changes
 * @param results the result of each step, in order
 * @param after the remaining drifts, read again from the cluster
 */
public record ReconcileResult(TopicReport before, TopicChanges changes, List<StepResult> results, TopicReport after)
        implements OperationResult {
    /** Copies the results. */
    public ReconcileResult {
        results = List.copyOf(results);
    }

    /**
     * {@return whether every topic now matches its declaration and can accept writes} It is {@code false} while replicas are being copied, and
     * if a stopped group got no offset in new partitions.
     */
    public boolean isAsDeclared() {
        return after.isAsDeclared()
                && !hasUnmovedGroups()
                && results.stream()
                        .map(StepResult::outcome)
                        .noneMatch(outcome -> outcome == StepResult.Outcome.NOT_USABLE_YET
                                || outcome == StepResult.Outcome.REASSIGNING);
    }

    private boolean hasUnmovedGroups() {
        return results.stream().anyMatch(result -> result.outcome() == StepResult.Outcome.GROUPS_NOT_MOVED);
    }

    /**
     * Throws if a topic is not as declared now, or a stopped group got no offset in its new partitions.
     *
     * @throws io.quorate.topic.TopicsViolatedException if a topic still violates its declaration; the message lists every violation
     */
    public void throwIfViolated() {
        if (!after.isAsDeclared() || hasUnmovedGroups()) {
            throw new TopicsViolatedException(
                    after,
                    results.stream().allMatch(StepResult::isSuccess) ? after.describe() : describe(),
                    problems());
        }
    }

    /** {@return the outcome of each drift, including drifts that appeared during the run} The report can be rendered as text or JSON. */
    public PlanReport explain() {
        Map<TopicStep, Decision> outcomes = new HashMap<>();
        results.forEach(result -> outcomes.put(result.step(), new Decision(status(result), result.detail())));
        PlanReport known = changes.explain(before, outcomes);
        // Drifts are compared by their description, because the risk of a remaining drift may change when others are
        // fixed.
        Set<String> seen = new HashSet<>();
        before.drifts().forEach(drift -> seen.add(identity(drift)));
        changes.leftOut().forEach(left -> seen.add(identity(left.drift())));
        List<PlanReport.Entry> all = new ArrayList<>(known.sections().getOrDefault("topics", List.of()));
        List<TopicChanges.LeftOut> appeared = after.violations().stream()
                .filter(drift -> !seen.contains(identity(drift)))
                .map(drift -> new TopicChanges.LeftOut(drift, drift.toProblem().withMessage(drift.remedy())))
                .toList();
        changes.only(_ -> false)
                .leavingOut(Set.of(), appeared)
                .explain(after)
                .sections()
                .values()
                .forEach(all::addAll);
        return known.with("topics", all);
    }

    private static String identity(TopicDrift drift) {
        return drift.topic() + ": " + drift.describe();
    }

    private static Status status(StepResult result) {
        return switch (result.outcome()) {
            case DONE, DONE_BY_ANOTHER -> Status.DONE;
            case REASSIGNING -> Status.PLANNED;
            default -> Status.FAILED;
        };
    }

    /** Returns a copy with only the successful steps. The next attempt of a start-up check plans the others again. */
    ReconcileResult doneOnly() {
        List<StepResult> done = results.stream().filter(StepResult::isSuccess).toList();
        Set<TopicStep> doneSteps = done.stream().map(StepResult::step).collect(Collectors.toSet());
        return new ReconcileResult(before, changes.only(doneSteps::contains), done, after);
    }

    /** Merges this result with that of a later pass. The result has the steps of both, and the remaining drifts of the later one. */
    ReconcileResult followedBy(ReconcileResult next) {
        List<StepResult> all = new ArrayList<>(results);
        all.addAll(next.results);
        return new ReconcileResult(before, changes.followedBy(next.changes), all, next.after);
    }

    /** Names the topics that got a value which could delete records under the default of a broker that was asked in vain. */
    Stream<Problem> unreadDefaultsWarnings() {
        ClusterState state = before.state();
        return results.stream()
                .filter(StepResult::isSuccess)
                .flatMap(result -> result.step() instanceof TopicStep.AlterConfigs step
                        ? state.topic(step.topic()).stream().filter(topic -> {
                            ReplicaDefaults defaults = ReplicaDefaults.ofValues(state, topic, step.set());
                            return defaults.hasUnansweredBroker(state) && defaults.mayDeleteRecords();
                        })
                        : Stream.<Topic>empty())
                .map(topic -> Reason.of(
                        Problem.Kind.UNREACHABLE,
                        new Subject.Topic(topic.name()),
                        "warning: " + topic.name()
                                + " was changed, but the defaults of a broker of the topic could not be read;"
                                + " if that broker kept more records than the others, it may delete them now"));
    }

    /** Names the Kafka Streams applications that the added partitions may have stopped. */
    Stream<String> streamsWarnings() {
        return results.stream()
                .filter(result -> result.step() instanceof TopicStep.GrowPartitions
                        && (result.isSuccess()
                                || result.outcome() == StepResult.Outcome.NOT_USABLE_YET
                                || result.outcome() == StepResult.Outcome.GROUPS_NOT_MOVED))
                .flatMap(result -> changes.basis().streamsWarning(result.step().topic()).stream())
                .map(warning -> "warning: " + warning);
    }

    /** {@return a human-readable summary of the changes made and the remaining drifts} */
    @Override
    public String describe() {
        String done = results.isEmpty()
                ? "No topic was changed."
                : Lines.joinBlocks(Repeats.same(results, result -> result.step().topic(), StepResult::describe));
        // A missing topic or a wrong replication factor is not listed again if its step has failed, because its remedy
        // would recommend the mode that has just failed.
        Set<String> topicsWithFailedStep = results.stream()
                .filter(result -> !result.isSuccess())
                .map(result -> result.step().topic())
                .collect(Collectors.toSet());
        Set<String> notReassigned = results.stream()
                .filter(result -> result.outcome() == StepResult.Outcome.NOT_REASSIGNED)
                .map(result -> result.step().topic())
                .collect(Collectors.toSet());
        Set<String> copying = results.stream()
                .filter(result -> result.outcome() == StepResult.Outcome.REASSIGNING)
                .map(result -> result.step().topic())
                .collect(Collectors.toSet());
        // Config drifts of topics whose replicas are being copied are shown without their usual remedy. That remedy is
        // a consent, which would raise the min ISR before the new replicas exist.
        Set<String> driftsAwaitingReplicas = changes.leftOut().stream()
                .map(TopicChanges.LeftOut::drift)
                .filter(drift -> drift instanceof TopicDrift.Config && copying.contains(drift.topic()))
                .map(ReconcileResult::identity)
                .collect(Collectors.toSet());
        List<TopicDrift> others = after.drifts().stream()
                .filter(drift -> !driftsAwaitingReplicas.contains(identity(drift)))
                .filter(drift -> !(drift instanceof TopicDrift.ReplicationFactor && copying.contains(drift.topic())))
                .filter(drift -> !(drift instanceof TopicDrift.Missing && topicsWithFailedStep.contains(drift.topic())))
                .filter(drift ->
                        !(drift instanceof TopicDrift.ReplicationFactor && notReassigned.contains(drift.topic())))
                .toList();
        String leftOut = Repeats.same(
                        changes.leftOut(),
                        left -> left.drift().topic(),
                        left -> Lines.next("Not changed: " + left.drift().topic() + " ("
                                + (driftsAwaitingReplicas.contains(identity(left.drift()))
                                        ? left.drift().describe() + "; "
                                        : "")
                                + left.reason().message() + ")"))
                .stream()
                .distinct()
                .collect(Collectors.joining());
        return done
                + (copying.isEmpty()
                        ? ""
                        : "\nThe reassignment continues: keep the connection open, and await reassignment()."
                                + " To wait for it in the call itself, set or raise TopicReconciler.Builder.reassignWithin.")
                + streamsWarnings().map(Lines::next).collect(Collectors.joining())
                + leftOut
                + (others.isEmpty() && !isSuccess()
                        ? ""
                        : "\n" + new TopicReport(after.state(), others, after.comparedTopics(), Map.of()).describe());
    }

    /** {@return the result as a JSON object with {@code success}, {@code text} and {@code report}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("report", JsonWriter.embedded(explain().toJson())));
    }

    @Override
    public boolean isSuccess() {
        return isAsDeclared();
    }

    /** Why the topics are not as declared, the most specific reason first. */
    @Override
    public List<Problem> problems() {
        return isSuccess() ? List.of() : problemsOf(topic -> true, after.violations());
    }

    @Override
    public Changed changed() {
        Changed bySteps = Changed.ofAll(results);
        if (bySteps == Changed.NOTHING || bySteps == Changed.UNKNOWN) {
            return bySteps;
        }
        return isSuccess() ? Changed.ALL : Changed.PART;
    }

    @Override
    public List<Problem> unverified() {
        Stream<Gap> hiddenTopics = after
                .state()
                .topicVisibility()
                .gap(topic -> after.of(topic).isEmpty())
                .stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED);
        Stream<Problem> ofSteps = results.stream().flatMap(result -> result.unverified().stream());
        return Stream.<Problem>concat(Stream.concat(unreadDefaultsWarnings(), hiddenTopics), ofSteps)
                .toList();
    }

    /** Returns why these topics are not as declared. A violation counts only if no failed step or left-out change of its topic explains it. */
    List<Problem> problemsOf(Predicate<String> topics, List<TopicDrift> violations) {
        List<Problem> problems = new ArrayList<>();
        Set<String> explained = new HashSet<>();
        for (StepResult result : results) {
            if (!result.isSuccess() && topics.test(result.step().topic())) {
                problems.addAll(result.problems());
                explained.add(result.step().topic());
            }
        }
        for (TopicChanges.LeftOut left : changes.leftOut()) {
            if (topics.test(left.drift().topic())) {
                problems.add(left.withMessage("Not changed: " + left.drift().message() + " ("
                        + left.reason().message() + ")"));
                explained.add(left.drift().topic());
            }
        }
        violations.stream()
                .filter(drift -> !explained.contains(drift.topic()))
                .map(TopicDrift::toProblem)
                .forEach(problems::add);
        problems.sort(Comparator.comparing(DriftText::isModeRequired));
        return List.copyOf(problems);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.OperationResult;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicsViolatedException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of checking an application's topics at start-up. The result tells whether the application may start. The check compares the
 * topics with their declarations. Differences that {@linkplain TopicPolicies#isHarmful would harm the application} are violations; the
 * others are warnings. Immutable.
 *
 * <p>The check can fail after you roll the application back. For example, if the newer version shortened a topic's retention, the retention
 * is now shorter than the older version declares. Use {@link TopicPolicies#failingIfUnsafe()} to make this difference only a warning.
 */
public final class StartUpResult implements OperationResult {

    private final TopicPolicies policies;
    private final ReconcileResult details;
    private final List<TopicDrift> violations;
    private final List<TopicDrift> warnings;
    private final Map<String, String> nearestNames;

    StartUpResult(
            TopicPolicies policies,
            ReconcileResult details,
            Predicate<TopicDrift> fails,
            Map<String, String> nearestNames) {
        this.policies = policies;
        this.details = details;
        this.violations = details.after().violations().stream().filter(fails).toList();
        this.warnings =
                details.after().violations().stream().filter(fails.negate()).toList();
        this.nearestNames = Map.copyOf(nearestNames);
    }

    /**
     * Evaluates the result of a check that ran in the background.
     *
     * @param policies the policies that were checked
     * @param result the result that a {@link StartUpListener} received
     * @return the start-up result
     */
    public static StartUpResult of(TopicPolicies policies, ReconcileResult result) {
        return new StartUpResult(policies, result, policies::isHarmful, Map.of());
    }

    /**
     * Re-evaluates the same differences, using a custom rule to decide which of them are violations.
     *
     * @param fails tests each current violation and warning; {@code true} makes it a violation, and {@code false} makes it a warning
     * @return the new start-up result
     */
    public StartUpResult failingOn(Predicate<TopicDrift> fails) {
        return new StartUpResult(policies, details, fails, nearestNames);
    }

    /** {@return the differences that should stop the application} */
    public List<TopicDrift> violations() {
        return violations;
    }

    /** {@return the harmless differences, and warnings about anything that could not be verified} */
    public List<TopicDrift> warnings() {
        return warnings;
    }

    /** {@return everything that was read and changed} */
    public ReconcileResult details() {
        return details;
    }

    /** {@return whether there are warnings, failed changes or other notes} */
    public boolean hasWarnings() {
        return !warnings.isEmpty() || !notes().isEmpty();
    }

    @Override
    public boolean isSuccess() {
        return violations.isEmpty();
    }

    /**
     * Throws if the application should not start.
     *
     * @throws TopicsViolatedException if the check failed; the exception lists every violation and its remedy
     */
    @Override
    public void requireSuccess() {
        if (!isSuccess()) {
            throw new TopicsViolatedException(
                    details.after(),
                    "cluster " + details.after().state().clusterId() + findings() + hintToTolerateViolations(),
                    problems());
        }
    }

    @Override
    public List<Problem> problems() {
        Set<String> failed = violations.stream().map(TopicDrift::topic).collect(Collectors.toSet());
        return details.problemsOf(failed::contains, violations);
    }

    @Override
    public Changed changed() {
        return details.changed();
    }

    @Override
    public List<Problem> unverified() {
        Stream<Problem> unread = warnings.stream()
                .filter(TopicDrift.NotReadable.class::isInstance)
                .map(TopicDrift::toProblem);
        return Stream.concat(unread, details.unverified().stream()).toList();
    }

    /** Returns a hint on how to tolerate the violations, but only if that would let the application start; otherwise empty text. */
    private String hintToTolerateViolations() {
        if (violations.stream()
                .allMatch(drift ->
                        policies.failingIfUnsafe().isHarmful(drift) && drift.concerns("min.insync.replicas"))) {
            return "\n\nIf min.insync.replicas was lowered for an outage, leave it until the replicas are back."
                    + " To start meanwhile, call ensure(...) and exempt this difference with failingOn(...).";
        }
        return violations.stream().allMatch(policies::isHarmful)
                        && violations.stream().noneMatch(policies.failingIfUnsafe()::isHarmful)
                ? "\n\nTo start with a warning instead, for example after a rollback, pass policies.failingIfUnsafe()."
                        + " It fails only if a topic is unusable or less durable than declared."
                : "";
    }

    @Override
    public String describe() {
        String cluster = " (cluster " + details.after().state().clusterId() + "):";
        if (!isSuccess()) {
            return "Kafka topics are not as declared" + cluster + findings();
        }
        if (hasWarnings()) {
            return "Kafka topics were checked, with warnings" + cluster + findings();
        }
        return "Kafka topics are as declared (" + details.after().comparedTopics() + " checked)"
                + describeSteps(true).map(step -> "\n" + step).collect(Collectors.joining());
    }

    /** {@return the result as a JSON object with {@code success}, {@code text} and {@code report}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("report", JsonWriter.embedded(details().explain().toJson())));
    }

    private String findings() {
        Set<String> declared = policies.topics();
        // What stops the application comes first, and its own topics before others.
        Map<String, String> byTopic = new LinkedHashMap<>();
        addLinesByTopic(
                violations,
                declared,
                drift -> Text.printable(drift.describe()) + Lines.next("    -> " + remedy(drift)),
                byTopic);
        addLinesByTopic(
                warnings,
                declared,
                drift -> Text.printable("warning: " + drift.describe()
                        + (drift instanceof TopicDrift.RuleBroken && declared.contains(drift.topic())
                                ? "; " + drift.remedy()
                                : "")
                        + suggestion(drift).map("; "::concat).orElse("")),
                byTopic);
        return Stream.of(
                        byTopic.entrySet().stream().map(topic -> topic.getKey() + topic.getValue()),
                        notes().stream(),
                        describeSteps(true))
                .flatMap(Function.identity())
                .map(text -> "\n\n" + text)
                .collect(Collectors.joining());
    }

    private static void addLinesByTopic(
            List<TopicDrift> drifts,
            Set<String> declared,
            Function<TopicDrift, String> text,
            Map<String, String> byTopic) {
        for (boolean own : List.of(true, false)) {
            List<TopicDrift> some = drifts.stream()
                    .filter(drift -> declared.contains(drift.topic()) == own)
                    .sorted(Comparator.comparing(TopicDrift::topic))
                    .toList();
            Repeats.mergeSameKeepingNames(some, TopicDrift::topic, text)
                    .forEach(line -> byTopic.merge(line.getKey(), "\n    " + line.getValue(), String::concat));
        }
    }

    private Optional<String> suggestion(TopicDrift drift) {
        return Optional.ofNullable(nearestNames.get(drift.topic()))
                .filter(name -> !hasFailedStep(drift))
                .map(name -> "did you mean " + name + "?");
    }

    private String remedy(TopicDrift drift) {
        String remedy = details.after()
                .tooFewBrokers(drift)
                .map(Reason::message)
                .orElseGet(() -> {
                    if (drift instanceof TopicDrift.ReplicationFactor) {
                        return "declare the topic's current replication factor, or change it outside the start-up check: "
                                + drift.remedy();
                    }
                    return hasFailedStep(drift) ? "remove the cause of the failed change below" : drift.remedy();
                });
        return suggestion(drift).map(text -> text + " If not, " + remedy).orElse(remedy);
    }

    private boolean hasFailedStep(TopicDrift drift) {
        return details.results().stream()
                .anyMatch(step -> !step.isSuccess() && step.step().topic().equals(drift.topic()));
    }

    private Stream<String> describeSteps(boolean done) {
        List<StepResult> steps = details.results().stream()
                .filter(step -> step.isSuccess() == done)
                .toList();
        return Repeats.same(steps, step -> step.step().topic(), StepResult::describe).stream();
    }

    private List<String> notes() {
        ClusterState state = details.after().state();
        Stream<String> unchecked = state.topicVisibility().gap().stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED)
                .map(gap -> "Rules and patterns were not verified for all topics: " + gap.cause() + ".");
        return Stream.of(
                        describeSteps(false),
                        details.streamsWarnings(),
                        details.unreadDefaultsWarnings().map(Problem::message),
                        unchecked,
                        singleReplicaWarning(state).stream())
                .flatMap(Function.identity())
                .toList();
    }

    private Optional<String> singleReplicaWarning(ClusterState state) {
        List<String> topics = policies.policies().stream()
                .filter(policy -> policy.replicationFactor().isEmpty())
                .flatMap(policy -> policy.topic().flatMap(state::topic).stream())
                .filter(topic -> topic.targetReplicationFactor(0) == 1)
                .map(Topic::name)
                .toList();
        return topics.isEmpty() || state.onlineBrokers().size() < 2
                ? Optional.empty()
                : Optional.of(
                        "Topics with one replica although there are more brokers: " + Text.list(topics, Repeats.SHORT)
                                + ". One disk failure loses their records. Add replicas, or declare replication factor 1 if that is intended.");
    }

    /** {@return the same text as {@link #describe()}} */
    @Override
    public String toString() {
        return describe();
    }
}

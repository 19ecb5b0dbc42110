// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.PlannedSteps;
import io.quorate.internal.text.Reasons;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.StepResult.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Hands changes of replication factors to the engine, all of a plan together, and one plan at a time. */
final class ReplicaSteps {
    private static final String MISSING =
            "io.quorate:quorate-reassignment is not on the class path; add it to your dependencies";
    private static final String NOT_AT_START = "the start-up check reassigns replicas only if the reconciler"
            + " is built with reassignWithin; use apply instead";

    private final BiFunction<TopicReassigner, Map<String, Integer>, TopicReassignment> starts;
    private final Duration within;
    private @Nullable TopicReassigner engine;
    private @Nullable TopicReassignment running;
    private Map<String, Integer> factors = Map.of();

    /** When policies are applied: an application that starts must not wait for hours. */
    enum Occasion {
        START_UP,
        ANY_TIME
    }

    /** Without an engine, the one on the class path is used. */
    ReplicaSteps(
            @Nullable TopicReassigner engine,
            BiFunction<TopicReassigner, Map<String, Integer>, TopicReassignment> starts,
            Duration within) {
        this.engine = engine;
        this.starts = starts;
        this.within = within;
    }

    /** Leaves out of a plan what cannot be done, so that it says so before anything is changed. */
    TopicChanges possible(TopicReport report, TopicChanges changes, Occasion occasion) {
        Set<TopicStep> replicas = changes.steps().stream()
                .filter(TopicStep.ChangeReplicationFactor.class::isInstance)
                .collect(Collectors.toSet());
        boolean isUnwanted = occasion == Occasion.START_UP && within.isZero();
        if (replicas.isEmpty() || (!isUnwanted && engine().isPresent())) {
            return changes;
        }
        Set<String> topics = replicas.stream().map(TopicStep::topic).collect(Collectors.toSet());
        List<TopicChanges.LeftOut> leftOut = new ArrayList<>(changes.leftOut());
        report.drifts().stream()
                .filter(drift -> drift instanceof TopicDrift.ReplicationFactor && topics.contains(drift.topic()))
                .map(drift -> new TopicChanges.LeftOut(drift, isUnwanted ? NOT_AT_START : MISSING))
                .forEach(leftOut::add);
        return new TopicChanges(
                changes.clusterId(),
                PlannedSteps.partOf(
                        changes.steps(),
                        changes.steps().stream()
                                .filter(step -> !replicas.contains(step))
                                .toList()),
                leftOut);
    }

    private synchronized Optional<TopicReassigner> engine() {
        if (engine == null) {
            engine = ServiceLoader.load(TopicReassigner.class, TopicReassigner.class.getClassLoader())
                    .findFirst()
                    .orElse(null);
        }
        return Optional.ofNullable(engine);
    }

    Duration within() {
        return within;
    }

    synchronized Optional<TopicReassignment> running() {
        return Optional.ofNullable(running);
    }

    /** Begins what is wanted, waits as long as was asked for, and says how each step stands. */
    List<StepResult> reassign(List<TopicStep.ChangeReplicationFactor> steps) {
        if (steps.isEmpty()) {
            return List.of();
        }
        Map<String, Integer> wanted = steps.stream()
                .collect(Collectors.toMap(
                        TopicStep.ChangeReplicationFactor::topic, TopicStep.ChangeReplicationFactor::to));
        TopicReassignment reassignment;
        try {
            reassignment = start(wanted);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException | IllegalArgumentException | IllegalStateException e) {
            return results(steps, Outcome.NOT_REASSIGNED, Reasons.causedBy(String.valueOf(e.getMessage()), e));
        }
        Optional<TopicReassignment.Result> end = reassignment.await(within);
        Map<String, String> refused = reassignment.refused();
        return steps.stream()
                .map(step -> Optional.ofNullable(refused.get(step.topic()))
                        .map(why -> new StepResult(step, Outcome.NOT_REASSIGNED, why))
                        .orElseGet(() -> end.map(result -> ended(step, result))
                                .orElseGet(() -> new StepResult(
                                        step,
                                        Outcome.REASSIGNING,
                                        reassignment.progress().describe()))))
                .toList();
    }

    /** One that failed does not undo the others. */
    private static StepResult ended(TopicStep step, TopicReassignment.Result result) {
        String why = result.undone().get(step.topic());
        return why != null
                ? new StepResult(step, Outcome.NOT_REASSIGNED, why)
                : new StepResult(
                        step,
                        result.isDone() || !result.undone().isEmpty() ? Outcome.DONE : Outcome.NOT_REASSIGNED,
                        result.describe());
    }

    /** Whoever applies the same again while it is being done joins in. */
    private synchronized TopicReassignment start(Map<String, Integer> wanted) {
        if (running != null && running.await(Duration.ZERO).isEmpty()) {
            if (factors.entrySet().containsAll(wanted.entrySet())) {
                return running;
            }
            throw new IllegalStateException(
                    "Replicas of other topics are being reassigned; apply again when that has finished");
        }
        TopicReassignment begun = starts.apply(engine().orElseThrow(() -> new IllegalStateException(MISSING)), wanted);
        running = begun;
        factors = wanted;
        return begun;
    }

    private static List<StepResult> results(List<? extends TopicStep> steps, Outcome outcome, String detail) {
        return steps.stream().map(step -> new StepResult(step, outcome, detail)).toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.error.RefusedException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult.Changed;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.StepResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the steps that change replication factors, by handing them to a {@link TopicReassigner} (the engine). All such steps of a
 * plan form one reassignment. Each {@link TopicReconciler} has one instance, which runs one reassignment at a time.
 */
final class ReplicaSteps {
    private static final String ENGINE_MISSING =
            "io.quorate:quorate-reassignment is not on the class path; add it to your dependencies";
    private static final String NOT_AT_START = "the start-up check reassigns replicas only if the reconciler"
            + " is built with reassignWithin; use apply instead";

    private final BiFunction<TopicReassigner, Map<String, Integer>, TopicReassignment> starts;
    private final Duration reassignWithin;
    private @Nullable TopicReassigner engine;
    private @Nullable TopicReassignment latestReassignment;
    private Map<String, Integer> latestFactors = Map.of();

    /** Whether policies are applied by a start-up check, which must not wait for hours, or by any other call. */
    enum Occasion {
        START_UP,
        ANY_TIME
    }

    /** Without an engine, the one on the class path is used. */
    ReplicaSteps(
            @Nullable TopicReassigner engine,
            BiFunction<TopicReassigner, Map<String, Integer>, TopicReassignment> starts,
            Duration reassignWithin) {
        this.engine = engine;
        this.starts = starts;
        this.reassignWithin = reassignWithin;
    }

    /**
     * Returns the plan without its changes of replication factors if they cannot run: there is no engine, or this is a start-up check
     * without {@code reassignWithin}. Their drifts are listed as left out, so the plan gives the reason before anything is changed.
     */
    TopicChanges withoutImpossibleSteps(TopicReport report, TopicChanges changes, Occasion occasion) {
        Set<TopicStep> replicas = changes.steps().stream()
                .filter(TopicStep.ChangeReplicationFactor.class::isInstance)
                .collect(Collectors.toSet());
        boolean isStartUpWithoutWait = occasion == Occasion.START_UP && reassignWithin.isZero();
        if (replicas.isEmpty() || (!isStartUpWithoutWait && engine().isPresent())) {
            return changes;
        }
        Set<String> topics = replicas.stream().map(TopicStep::topic).collect(Collectors.toSet());
        return changes.leavingOut(
                replicas,
                report.drifts().stream()
                        .filter(drift ->
                                drift instanceof TopicDrift.ReplicationFactor && topics.contains(drift.topic()))
                        .map(drift -> new TopicChanges.LeftOut(
                                drift,
                                Reason.of(
                                        Problem.Kind.UNSUPPORTED,
                                        new Subject.Topic(drift.topic()),
                                        isStartUpWithoutWait ? NOT_AT_START : ENGINE_MISSING)))
                        .toList());
    }

    private synchronized Optional<TopicReassigner> engine() {
        if (engine == null) {
            engine = ServiceLoader.load(TopicReassigner.class, TopicReassigner.class.getClassLoader())
                    .findFirst()
                    .orElse(null);
        }
        return Optional.ofNullable(engine);
    }

    Duration reassignWithin() {
        return reassignWithin;
    }

    synchronized Optional<TopicReassignment> latestReassignment() {
        return Optional.ofNullable(latestReassignment);
    }

    /**
     * Starts one reassignment for all steps, waits up to {@code reassignWithin} for its end, and returns the outcome of each step so far.
     */
    List<StepResult> reassign(List<TopicStep.ChangeReplicationFactor> steps) {
        if (steps.isEmpty()) {
            return List.of();
        }
        Map<String, Integer> wanted = steps.stream()
                .collect(Collectors.toMap(
                        TopicStep.ChangeReplicationFactor::topic, TopicStep.ChangeReplicationFactor::to));
        TopicReassignment reassignment;
        try {
            reassignment = startOrJoin(wanted);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException | IllegalArgumentException | IllegalStateException e) {
            Problem problem = Reason.causedBy(e, new Subject.Cluster(), String.valueOf(e.getMessage()));
            return steps.stream()
                    .map(step -> StepResult.notMade(step, Outcome.NOT_REASSIGNED, problem))
                    .toList();
        }
        Optional<TopicReassignment.Result> end = reassignment.await(reassignWithin);
        Map<String, Problem> refused = reassignment.refused();
        return steps.stream()
                .map(step -> Optional.ofNullable(refused.get(step.topic()))
                        .map(why -> StepResult.notMade(step, Outcome.NOT_REASSIGNED, why))
                        .orElseGet(() -> end.map(result -> resultAfterEnd(step, result))
                                .orElseGet(() -> StepResult.unfinished(
                                        step,
                                        Outcome.REASSIGNING,
                                        Changed.PART,
                                        Reason.of(
                                                Problem.Kind.CONFLICT,
                                                new Subject.Topic(step.topic()),
                                                reassignment.progress().describe())))))
                .toList();
    }

    /** Returns the result of a step whose reassignment has ended. If the result names failed topics, all other topics have succeeded. */
    private static StepResult resultAfterEnd(TopicStep step, TopicReassignment.Result result) {
        Problem why = result.undone().get(step.topic());
        if (why == null && (result.isDone() || !result.undone().isEmpty())) {
            return StepResult.done(step, result.describe());
        }
        Problem problem =
                why != null ? why : result.decisiveProblem().orElseThrow().withMessage(result.describe());
        // The result does not tell which topics its finished moves belong to.
        Changed changed = result.changed() == Changed.NOTHING ? Changed.NOTHING : Changed.UNKNOWN;
        return StepResult.unfinished(step, Outcome.NOT_REASSIGNED, changed, problem);
    }

    /** Starts a reassignment, or returns the running one if it covers all wanted factors. Throws if a different one is running. */
    private synchronized TopicReassignment startOrJoin(Map<String, Integer> wanted) {
        if (latestReassignment != null
                && latestReassignment.await(Duration.ZERO).isEmpty()) {
            if (latestFactors.entrySet().containsAll(wanted.entrySet())) {
                return latestReassignment;
            }
            throw refusal(
                    Problem.Kind.CONFLICT,
                    "Replicas of other topics are being reassigned; apply again when that has finished");
        }
        TopicReassignment begun =
                starts.apply(engine().orElseThrow(() -> refusal(Problem.Kind.UNSUPPORTED, ENGINE_MISSING)), wanted);
        latestReassignment = begun;
        latestFactors = wanted;
        return begun;
    }

    private static RefusedException refusal(Problem.Kind kind, String message) {
        return new RefusedException(
                message, List.of(new Reason(kind, new Subject.Cluster(), message, Optional.empty())));
    }
}

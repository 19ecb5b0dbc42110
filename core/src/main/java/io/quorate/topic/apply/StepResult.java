// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import io.quorate.topic.TopicStep;
import java.util.List;

/**
 * The result of applying a {@link TopicStep}, which is one planned change to one topic.
 *
 * @param step the step
 * @param outcome the outcome
 * @param detail the broker's error message, or the observed state
 * @param changed whether this run has changed the topic, or the offsets of its groups
 * @param problems why the step is not a success; empty if it is one
 * @param unverified the groups that may skip records of new partitions without failing the step, and why groups could not be read
 */
public record StepResult(
        TopicStep step,
        Outcome outcome,
        String detail,
        Changed changed,
        List<Problem> problems,
        List<Problem> unverified)
        implements OperationResult {
    /** The outcome of a step. */
    public enum Outcome {
        /** Applied, and the topic is usable: it has leaders, and enough in-sync replicas to accept writes. */
        DONE,
        /**
         * Another client made the change first. If that client created a topic that differs from the plan, {@code detail} describes the
         * difference, and the step is not a success.
         */
        DONE_BY_ANOTHER,
        /** Applied, but the topic has no leader yet, or too few in-sync replicas to accept writes. */
        NOT_USABLE_YET,
        /** The partitions were added, but a group that was stopped got no offset in them. The problems name the group and the remedy. */
        GROUPS_NOT_MOVED,
        /** Not applied: the topic has changed since planning, or the step is unsafe in the topic's current state. */
        REFUSED_STALE,
        /** Not applied: the brokers rejected the change. */
        REFUSED_BY_BROKER,
        /** Not applied: the principal is not authorized. */
        DENIED,
        /** No broker responded in time. If it was the write that got no response, {@code changed} is {@code UNKNOWN}. */
        UNREACHABLE,
        /** In progress: replicas are being copied, and {@link TopicReconciler#reassignment()} reports the progress. */
        REASSIGNING,
        /** Some partitions do not have the requested replication factor: the reassignment was refused, was cancelled, or failed. */
        NOT_REASSIGNED
    }

    /** Copies the problems. */
    public StepResult {
        problems = List.copyOf(problems);
        unverified = List.copyOf(unverified);
    }

    static StepResult done(TopicStep step, String detail) {
        return new StepResult(step, Outcome.DONE, detail, Changed.ALL, List.of(), List.of());
    }

    static StepResult doneByAnother(TopicStep step) {
        return new StepResult(step, Outcome.DONE_BY_ANOTHER, "", Changed.NOTHING, List.of(), List.of());
    }

    /** The result of a step that was not written, or whose write has failed or got no response. */
    static StepResult notMade(TopicStep step, Outcome outcome, Problem problem) {
        return unfinished(step, outcome, Changed.of(0, List.of(problem)), problem);
    }

    static StepResult unfinished(TopicStep step, Outcome outcome, Changed changed, Problem problem) {
        Problem ofStep =
                problem.withMessage(describe(step, outcome, problem.message())).about(new Subject.Topic(step.topic()));
        return new StepResult(step, outcome, problem.message(), changed, List.of(ofStep), List.of());
    }

    /** {@return a human-readable description of the result} */
    @Override
    public String describe() {
        return describe(step, outcome, detail);
    }

    private static String describe(TopicStep step, Outcome outcome, String detail) {
        return outcome + ": " + step.describe() + (detail.isEmpty() ? "" : " (" + detail + ")");
    }

    @Override
    public boolean isSuccess() {
        return problems.isEmpty();
    }
}

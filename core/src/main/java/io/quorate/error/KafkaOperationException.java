// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a Kafka cluster failed, and the caller cannot continue as if it had succeeded.
 *
 * <p>Expected outcomes are returned as values, not thrown. {@link #problems()} says by type what went wrong. The message names the failed operation, the affected resource,
 * the observed state and the remedy.
 *
 * <p>An operation can fail because a resource already exists or is missing, invalid, in use or unreachable, or because access is denied. In
 * these cases, {@link #getCause()} has the exception type that {@code Admin} throws for the same problem. The type is the same even if
 * Quorate detected the problem before a broker did.
 *
 * <p>If an operation is refused because a group is still active, the cause is a {@code GroupNotEmptyException}. If a change has a risk that
 * the caller has not accepted, the cause is a {@link ConsentRequiredException}. If the planned changes are out of date, the cause is an
 * {@link OutdatedPlanException}. If an operation has several failures, the cause describes only one of them. Rely only on the type of the
 * cause, not on its message. If Quorate refuses an operation for a reason not listed here, the cause may be {@code null}.
 */
public class KafkaOperationException extends RuntimeException implements HasProblems {
    private static final long serialVersionUID = 1L;

    /** Null after deserialization. */
    private final transient @Nullable List<Problem> problems;

    /**
     * Creates an exception whose cause follows from its {@linkplain #decisiveProblem() decisive problem}.
     *
     * @param message the failed operation, the observed state and the remedy
     * @param problems what went wrong
     */
    public KafkaOperationException(String message, List<? extends Problem> problems) {
        this(message, problems, null);
    }

    /**
     * Creates an exception.
     *
     * @param message the failed operation, the observed state and the remedy
     * @param problems what went wrong
     * @param cause the underlying exception; if {@code null}, the cause follows from the decisive problem
     */
    public KafkaOperationException(String message, List<? extends Problem> problems, @Nullable Throwable cause) {
        List<Problem> copy = List.copyOf(problems);
        HasProblems listed = () -> copy;
        super(
                message,
                cause != null
                        ? cause
                        : listed.decisiveProblem()
                                .map(problem -> Causes.of(problem, message))
                                .orElse(null));
        this.problems = copy;
    }

    /**
     * Creates an exception whose one problem follows from its cause, and is about the cluster.
     *
     * @param message the failed operation, the observed state and the remedy
     * @param cause the underlying exception, or {@code null} for a problem of the kind {@code FAILED}
     */
    protected KafkaOperationException(String message, @Nullable Throwable cause) {
        this(message, List.of(problemFrom(message, cause)), cause);
    }

    /** For the exceptions that are themselves the cause for a problem, and so end the chain. */
    KafkaOperationException(Problem problem) {
        super(problem.message(), null);
        this.problems = List.of(problem);
    }

    private static Problem problemFrom(String message, @Nullable Throwable cause) {
        return cause == null
                ? new Reason(Problem.Kind.FAILED, new Subject.Cluster(), message, Optional.empty())
                : Reason.causedBy(cause, new Subject.Cluster(), message);
    }

    /** {@return what went wrong; never empty} After Java deserialization, this is one problem that follows from the cause. */
    @Override
    public final List<Problem> problems() {
        return problems == null || problems.isEmpty()
                ? List.of(problemFrom(String.valueOf(getMessage()), getCause()))
                : problems;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.internal.text.Reasons;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a Kafka cluster failed, and the caller cannot continue as if it had succeeded.
 *
 * <p>Expected outcomes are returned as values, not thrown. The message of each subclass names the failed operation, the affected resource,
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
public abstract class KafkaOperationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the failed operation, the observed state and the remedy
     * @param cause the underlying Kafka exception, or {@code null}
     */
    protected KafkaOperationException(String message, @Nullable Throwable cause) {
        super(message, cause != null ? cause : Reasons.cause(message));
    }
}

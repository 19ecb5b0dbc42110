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
 * <p>If a resource already exists, or is missing, denied, invalid, in use or unreachable, {@link #getCause()} has the exception type that
 * {@code Admin} throws for that problem, even if Quorate detected the problem before a broker did. For an active group, the cause is a
 * {@code GroupNotEmptyException}. For a missing consent it is a {@link ConsentRequiredException}, and for a stale plan it is an
 * {@link OutdatedPlanException}. If there are several such failures, the first one is the cause. Rely only on the type of the cause. Other
 * refusals may have no cause.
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

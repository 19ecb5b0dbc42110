// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.internal.text.Reasons;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a Kafka cluster failed, and the caller cannot continue as if it had succeeded.
 *
 * <p>Expected outcomes are values, not exceptions. The message of each subclass says what was not done and to what, what
 * was seen, and what to do about it.
 *
 * <p>If something exists, or is missing, denied, invalid, in use or unreachable, {@link #getCause()} has the type that
 * {@code Admin} uses for that, even if Quorate noticed first; for an active group, {@code GroupNotEmptyException}. A missing
 * consent is a {@link ConsentRequiredException}, and a stale plan an {@link OutdatedPlanException}. Of several such
 * failures, the first is the cause. Rely only on its type. Other refusals may have no cause.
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

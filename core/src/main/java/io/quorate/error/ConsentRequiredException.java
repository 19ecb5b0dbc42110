// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;

/**
 * Indicates that a change was refused because it has a risk, such as data loss, that the caller has not explicitly accepted. Quorate does
 * not throw this exception directly: catch {@link KafkaOperationException} and look at its {@code getCause()}. If the operation failed for
 * several reasons, {@code getCause()} may return one of the other failures instead.
 */
public final class ConsentRequiredException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what was not done, and why
     */
    public ConsentRequiredException(String message) {
        this(Reason.needsConsent(new Subject.Cluster(), message));
    }

    ConsentRequiredException(Problem problem) {
        super(problem);
    }
}

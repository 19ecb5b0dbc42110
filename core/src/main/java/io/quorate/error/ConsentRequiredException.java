// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/**
 * Indicates that a change has a risk, such as data loss, that the caller has not explicitly accepted. If Quorate throws an exception for
 * the refused change, {@code getCause()} returns this exception. If the operation has several failures, the cause may describe another one.
 */
public final class ConsentRequiredException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what was not done, and why
     */
    public ConsentRequiredException(String message) {
        super(message, null);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/**
 * Indicates that a change was refused because it has a risk, such as data loss, that the caller has not explicitly accepted. This exception
 * is the cause of the exception that the operation throws. If the operation fails for several reasons, the cause may be another exception.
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

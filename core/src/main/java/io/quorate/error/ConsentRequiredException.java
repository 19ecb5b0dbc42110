// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/**
 * Indicates that a change was refused because it has a risk, such as data loss, that the caller has not explicitly accepted. This exception
 * is attached as the cause of the operation's failure. If the operation has several failures, only the first one becomes the cause.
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

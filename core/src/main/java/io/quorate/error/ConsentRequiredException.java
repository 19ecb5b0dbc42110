// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/** The cause of a failure if a change has a risk that the caller has not consented to. */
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

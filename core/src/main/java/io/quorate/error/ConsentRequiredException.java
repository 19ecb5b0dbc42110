// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/** Indicates that the caller has not explicitly accepted a risk of a change. The operation's failure has this exception as its cause. */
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

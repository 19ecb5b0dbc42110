// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/**
 * A plan no longer matches the cluster or the approved plan, so plan again. This exception is attached as the cause of the operation's
 * failure.
 */
public final class OutdatedPlanException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what was not done, and why
     */
    public OutdatedPlanException(String message) {
        super(message, null);
    }
}

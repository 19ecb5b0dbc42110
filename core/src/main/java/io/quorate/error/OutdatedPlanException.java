// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/** The cause of a failure if a plan no longer matches the cluster or its approval. Plan again. */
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

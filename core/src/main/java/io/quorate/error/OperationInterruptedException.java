// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

/**
 * Thrown when the calling thread is interrupted while it waits for the cluster. The thread's interrupt flag is set again. Operations
 * already started on the cluster continue.
 */
public final class OperationInterruptedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param what a description of what the thread was waiting for
     */
    public OperationInterruptedException(String what) {
        super(
                "Interrupted while waiting for " + what + ". Operations already started on the cluster continue.",
                (Throwable) null); // BRIDGE
    }
}

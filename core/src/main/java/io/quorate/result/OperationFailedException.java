// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.error.KafkaOperationException;

/** Thrown by {@link OperationResult#requireSuccess()}. */
public final class OperationFailedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient OperationResult result;

    /**
     * Creates an exception with the text and the problems of a result.
     *
     * @param result a result that is no success
     */
    public OperationFailedException(OperationResult result) {
        super(result instanceof CombinedResult combined ? combined.shortened() : result.describe(), result.problems());
        this.result = result;
    }

    /** {@return the result of the operation} */
    public OperationResult result() {
        return result;
    }
}

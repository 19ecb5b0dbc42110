// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

/**
 * The result of an operation on a cluster. A refusal or a failure is a result, not an exception, so check it: call
 * {@link #throwIfFailed()}, or branch on {@link #isSuccess()}.
 */
public interface OperationResult {
    /** {@return whether the operation reached its goal; {@code false} if it was refused, failed, or is only partly done} */
    boolean isSuccess();

    /** {@return human-readable text: what was done, and for each failure the reason, as the broker gave it} */
    String describe();

    /**
     * Throws unless the operation {@linkplain #isSuccess() succeeded}.
     *
     * @throws OperationFailedException with {@link #describe()} as its message
     */
    default void throwIfFailed() {
        if (!isSuccess()) {
            throw new OperationFailedException(this);
        }
    }
}

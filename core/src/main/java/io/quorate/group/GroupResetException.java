// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.error.KafkaOperationException;

/** Thrown if an offset reset was refused or not fully applied. */
public final class GroupResetException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient ResetResult result;

    /**
     * Creates an exception.
     *
     * @param result a result with problems
     */
    public GroupResetException(ResetResult result) {
        super(result.describe(), (Throwable) null); // BRIDGE
        this.result = result;
    }

    /** {@return the result, which shows which offsets were committed and which were not} */
    public ResetResult result() {
        return result;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import org.jspecify.annotations.Nullable;

/** Thrown if a fault, such as a node crash, could not be injected or undone, or the cluster did not recover from it. */
public final class FaultException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FaultException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import org.jspecify.annotations.Nullable;

/** A workload or a delivery check could not run, or a workload's report is not clean. */
public class WorkloadException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WorkloadException(String message) {
        super(message);
    }

    /**
     * Creates an exception.
     *
     * @param message what failed, and what to do
     * @param cause the underlying error, if there is one
     */
    public WorkloadException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}

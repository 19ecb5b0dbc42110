// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link Workload} (test traffic that tracks every record) or a delivery check (a fault-injection test of an application)
 * cannot run. {@link WorkloadReport#throwIfNotClean()} also throws this exception if the workload's results are incomplete or contain an
 * anomaly, such as a lost record.
 */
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

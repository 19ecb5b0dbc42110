// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import java.util.List;

/** Thrown if a run is not started, because of the problems of its plan or the state of the cluster. Nothing was changed, unless the message says so. */
public final class RefusedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what was not done, why, and the remedy
     * @param problems what stands in the way
     */
    public RefusedException(String message, List<? extends Problem> problems) {
        super(message, problems);
    }
}

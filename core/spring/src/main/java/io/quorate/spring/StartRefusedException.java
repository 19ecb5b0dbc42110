// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;
import org.jspecify.annotations.Nullable;

/** Stops the application from starting. {@link StartRefusedAnalyzer} lets Spring Boot show what is wrong and what to do. */
final class StartRefusedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    StartRefusedException(String problem, String action) {
        this(problem, action, null);
    }

    StartRefusedException(String problem, String action, @Nullable Throwable cause) {
        super(Reasons.from(problem + "\n\n" + action, problem), cause);
        this.problem = problem;
        this.action = action;
    }

    String problem() {
        return problem;
    }

    String action() {
        return action;
    }
}

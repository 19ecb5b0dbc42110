// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;

/** Stops the application from starting. {@link StartRefusedAnalyzer} lets Spring Boot show what is wrong and what to do. */
final class StartRefusedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String action;

    StartRefusedException(String problem, String action) {
        this(
                problem,
                action,
                List.of(new Reason(Problem.Kind.INVALID, new Subject.Cluster(), problem, Optional.empty())));
    }

    StartRefusedException(String problem, String action, List<Problem> problems) {
        super(problem + "\n\n" + action, problems);
        this.problem = problem;
        this.action = action;
    }

    StartRefusedException(String problem, String action, Throwable cause) {
        super(problem + "\n\n" + action, cause);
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

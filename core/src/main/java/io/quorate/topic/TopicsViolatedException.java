// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import java.util.List;

/** Thrown if topics violate your declarations. The application should not start. The message lists each violation and its remedy. */
public final class TopicsViolatedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient TopicReport report;

    /**
     * Creates the exception.
     *
     * @param report the differences between the declared topics and the cluster
     * @param details the violations, and why any attempt to fix them failed
     * @param problems why the topics are not as declared
     */
    public TopicsViolatedException(TopicReport report, String details, List<? extends Problem> problems) {
        super("Topics are not as declared: " + details, problems);
        this.report = report;
    }

    /** {@return the differences between the declared topics and the cluster} */
    public TopicReport report() {
        return report;
    }
}

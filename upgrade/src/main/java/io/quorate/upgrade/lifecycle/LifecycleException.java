// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when a node cannot be stopped, changed or started as requested. Call {@link BrokerLifecycle#status} to get the node's state. */
public class LifecycleException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /** Which node. */
    private final int nodeId;

    /**
     * Creates an exception.
     *
     * @param nodeId the node id
     * @param message the operation that failed, what was observed, and the remedy
     * @param cause the cause, or {@code null}
     */
    public LifecycleException(int nodeId, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.nodeId = nodeId;
    }

    /**
     * Creates an exception whose problem has a kind that does not follow from its cause.
     *
     * @param nodeId the node id
     * @param kind what went wrong
     * @param message the operation that failed, what was observed, and the remedy
     * @param cause the cause, or {@code null}
     */
    public LifecycleException(int nodeId, Problem.Kind kind, String message, @Nullable Throwable cause) {
        super(message, List.of(Reason.of(kind, new Subject.Other("node " + nodeId), message)), cause);
        this.nodeId = nodeId;
    }

    /** {@return the id of the affected node} */
    public int nodeId() {
        return nodeId;
    }
}

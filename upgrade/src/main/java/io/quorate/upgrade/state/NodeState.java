// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.state;

import java.time.Instant;
import java.util.Objects;

/**
 * The state of a node's restart.
 *
 * @param nodeId the node
 * @param stage the current stage
 * @param since when the node entered the stage
 * @param detail the reason for a wait or failure; may be empty
 */
public record NodeState(int nodeId, NodeStage stage, Instant since, String detail) {
    /** Validates the components. */
    public NodeState {
        Objects.requireNonNull(stage, "stage");
        Objects.requireNonNull(since, "since");
        Objects.requireNonNull(detail, "detail");
    }

    /**
     * Returns the state of a node whose restart has not begun.
     *
     * @param nodeId the node
     * @param now when the node entered the stage
     * @return a state in stage {@code WAITING}
     */
    public static NodeState waiting(int nodeId, Instant now) {
        return new NodeState(nodeId, NodeStage.WAITING, now, "");
    }

    /**
     * Returns the state after a transition to another stage.
     *
     * @param next the next stage
     * @param now when the node entered the stage
     * @param why the reason for a wait or failure; may be empty
     * @return the new state
     * @throws IllegalStateException if the transition is invalid
     */
    public NodeState to(NodeStage next, Instant now, String why) {
        if (!stage.mayBecome(next)) {
            throw new IllegalStateException("Node " + nodeId + " cannot go from " + stage + " to " + next);
        }
        return new NodeState(nodeId, next, now, why);
    }

    /**
     * Returns a copy with a different detail message.
     *
     * @param why the reason for waiting
     * @return the state
     */
    public NodeState saying(String why) {
        return new NodeState(nodeId, stage, since, why);
    }

    /** {@return the state as human-readable text} */
    public String describe() {
        return "node " + nodeId + ": " + stage.describe() + (detail.isEmpty() ? "" : ", " + detail);
    }
}

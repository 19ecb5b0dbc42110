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

    /** {@return the state as human-readable text} */
    public String describe() {
        return "node " + nodeId + ": " + stage.describe() + (detail.isEmpty() ? "" : ", " + detail);
    }
}

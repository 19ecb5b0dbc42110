// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import static io.quorate.upgrade.state.NodeStage.COOLING_DOWN;
import static io.quorate.upgrade.state.NodeStage.DONE;
import static io.quorate.upgrade.state.NodeStage.FAILED;
import static io.quorate.upgrade.state.NodeStage.LEADERS_RETURNING;
import static io.quorate.upgrade.state.NodeStage.REJOINING;
import static io.quorate.upgrade.state.NodeStage.SELECTED;
import static io.quorate.upgrade.state.NodeStage.STARTING;
import static io.quorate.upgrade.state.NodeStage.STOPPING;
import static io.quorate.upgrade.state.NodeStage.SWAPPING;
import static io.quorate.upgrade.state.NodeStage.WAITING;

import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.NodeState;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/** The transitions between the stages of a node's restart, which {@link ProgressTracker} makes. */
final class NodeStates {
    private static final Map<NodeStage, Set<NodeStage>> NEXT = Map.of(
            WAITING, Set.of(SELECTED, STOPPING, SWAPPING, STARTING, REJOINING, DONE),
            SELECTED, Set.of(STOPPING, SWAPPING, WAITING),
            STOPPING, Set.of(SWAPPING, STARTING, FAILED),
            SWAPPING, Set.of(STOPPING, STARTING, FAILED),
            STARTING, Set.of(REJOINING, FAILED),
            REJOINING, Set.of(STARTING, LEADERS_RETURNING, FAILED),
            LEADERS_RETURNING, Set.of(COOLING_DOWN, FAILED),
            COOLING_DOWN, Set.of(DONE, FAILED),
            DONE, Set.of(WAITING),
            FAILED, Set.of(WAITING));

    private NodeStates() {}

    /** Returns the state of a node whose restart has not begun. */
    static NodeState waiting(int nodeId, Instant now) {
        return new NodeState(nodeId, WAITING, now, "");
    }

    /**
     * Returns the state after a transition to another stage.
     *
     * @throws IllegalStateException if that stage may not follow the present one
     */
    static NodeState advance(NodeState state, NodeStage next, Instant now, String detail) {
        if (!NEXT.getOrDefault(state.stage(), Set.of()).contains(next)) {
            throw new IllegalStateException(
                    "Node " + state.nodeId() + " cannot go from " + state.stage() + " to " + next);
        }
        return new NodeState(state.nodeId(), next, now, detail);
    }

    static NodeState withDetail(NodeState state, String detail) {
        return new NodeState(state.nodeId(), state.stage(), state.since(), detail);
    }
}

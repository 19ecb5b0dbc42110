// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.NodeState;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class NodeStatesTest {
    private static final Instant NOW = Instant.EPOCH;

    private static NodeState after(int nodeId, NodeStage... stages) {
        NodeState state = NodeStates.waiting(nodeId, NOW);
        for (NodeStage stage : stages) {
            state = NodeStates.advance(state, stage, NOW, "");
        }
        return state;
    }

    @Test
    void goesThroughItsTurnInOrder() {
        NodeState done = after(
                2,
                NodeStage.SELECTED,
                NodeStage.STOPPING,
                NodeStage.SWAPPING,
                NodeStage.STARTING,
                NodeStage.REJOINING,
                NodeStage.LEADERS_RETURNING,
                NodeStage.COOLING_DOWN,
                NodeStage.DONE);

        assertThat(done.describe()).isEqualTo("node 2: done");
    }

    @Test
    void isNeverDoneBeforeItIsBack() {
        NodeState starting = after(2, NodeStage.STARTING);

        assertThatThrownBy(() -> NodeStates.advance(starting, NodeStage.DONE, NOW, ""))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Node 2")
                .hasMessageContaining("STARTING")
                .hasMessageContaining("DONE");
    }

    @Test
    void isOutFromItsStopUntilItIsBackInSync() {
        assertThat(NodeStage.values())
                .filteredOn(NodeStage::isOut)
                .containsExactly(
                        NodeStage.STOPPING,
                        NodeStage.SWAPPING,
                        NodeStage.STARTING,
                        NodeStage.REJOINING,
                        NodeStage.FAILED);
    }

    @Test
    void saysWhatItWaitsFor() {
        NodeState joining = NodeStates.withDetail(after(1, NodeStage.REJOINING), "broker 1 is fenced");

        assertThat(joining.describe()).isEqualTo("node 1: rejoining, broker 1 is fenced");
    }
}

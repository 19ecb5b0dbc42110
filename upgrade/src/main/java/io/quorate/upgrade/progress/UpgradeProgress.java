// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.NodeState;
import io.quorate.upgrade.state.RunControl;
import io.quorate.upgrade.state.RunPhase;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A snapshot of the progress of a run, which is one execution of an upgrade, a rolling restart, a rollback or a migration.
 *
 * @param at the time of the snapshot
 * @param phase the current phase
 * @param control whether the run is proceeding, paused or waiting
 * @param waitingFor the reason for waiting; empty if the run is not waiting
 * @param nodes the restart state of each node, ordered by node id
 */
public record UpgradeProgress(
        Instant at, RunPhase phase, RunControl control, String waitingFor, List<NodeState> nodes) {
    /** Copies the nodes. */
    public UpgradeProgress {
        nodes = List.copyOf(nodes);
    }

    /** {@return the number of nodes that have completed their restart in the current rolling restart of the cluster} */
    public int done() {
        return (int)
                nodes.stream().filter(node -> node.stage() == NodeStage.DONE).count();
    }

    /** {@return the progress as human-readable text: a summary line, followed by a line for each node} */
    public String describe() {
        return DisplayNames.of(phase) + (control == RunControl.RUNNING ? "" : " (" + DisplayNames.of(control) + ")")
                + ", " + done()
                + " of " + Text.count(nodes.size(), "node") + " done"
                + (waitingFor.isEmpty() ? "" : ", waiting for: " + Text.printable(waitingFor))
                + nodes.stream().map(node -> "\n  " + node.describe()).collect(Collectors.joining());
    }

    /** {@return a JSON object with {@code at}, {@code phase}, {@code control}, {@code waitingFor}, {@code nodes} and {@code text}} */
    public String toJson() {
        return JsonWriter.lines(JsonObject.of("at", at)
                .put("phase", phase)
                .put("control", control)
                .put("waitingFor", waitingFor)
                .put(
                        "nodes",
                        JsonParts.array(
                                nodes,
                                node -> JsonObject.of("nodeId", node.nodeId())
                                        .put("stage", node.stage())
                                        .put("since", node.since())
                                        .put("detail", node.detail())))
                .put("text", describe()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.List;

/**
 * The finding that the quorum survives the loss of a rack only if the controllers without a known rack are elsewhere.
 * {@link FailureTolerance} creates it. It is not a warning, because no change to a running cluster would clear it. It is not a
 * {@link ControllerFinding}, because a new subtype would break users' exhaustive switches over those.
 */
record UnknownControllerRacks(List<Integer> nodeIds) implements NodeFinding {
    @Override
    public Severity severity() {
        return Severity.INFO;
    }

    @Override
    public String message() {
        return "no rack is known for " + Text.named("controller", nodeIds)
                + ": if a rack holds at least half of the controllers, its loss stops the quorum and the writes,"
                + " and if it holds all, the topics are at risk too";
    }

    @Override
    public String remedy() {
        return "Kafka does not report the racks of dedicated controllers, so check a topology that declares them.";
    }
}

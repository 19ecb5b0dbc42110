// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.Objects;

/**
 * A fencing token that identifies the coordinator, which is the process that runs an upgrade. The token lets nodes reject a coordinator
 * that was replaced. Each coordinator that takes over gets a higher token than all previous ones. A call with a lower token comes from a
 * zombie coordinator and must change nothing.
 *
 * @param runId the id of the upgrade run, unchanged after a resume
 * @param token the fencing token, which is at least 1 and increases each time a coordinator takes over the run
 */
public record Fence(String runId, long token) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the run id is blank or the token is not positive
     */
    public Fence {
        Objects.requireNonNull(runId, "runId");
        if (runId.isBlank() || token < 1) {
            throw new IllegalArgumentException("Invalid fence: run '" + runId + "', token " + token
                    + ". Expected a run id that is not blank and a token of at least 1.");
        }
    }

    @Override
    public String toString() {
        return runId + "/" + token;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.journal.JournalException;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import io.quorate.reassignment.journal.ReassignmentJournal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * An interrupted run as its journal records it, from which the executors resume it.
 *
 * @param stored the rest of its plan, see {@link StoredPlan#forJournal}
 */
record UnfinishedRun(String planId, String stored, RunHistory history) {
    // The fields that a durability run adds to the stored plan of each step.
    static final String DURABILITY = "durability";
    static final String DURABILITY_RUN = "durabilityRunId";

    /** Finds the latest interrupted run, because that one has taken over from the others. */
    static Optional<UnfinishedRun> find(ReassignmentJournal journal, String clusterId) {
        List<String> plans = new ArrayList<>(journal.unfinished(clusterId));
        Collections.reverse(plans);
        for (String planId : plans) {
            try (JournalSession session = journal.open(clusterId, planId)) {
                RunHistory history = RunHistory.of(session);
                JournalState state = history.state();
                if (state.isInterrupted()) {
                    return Optional.of(new UnfinishedRun(
                            planId,
                            state.storedPlan()
                                    .orElseThrow(() -> new JournalException(
                                            "Cannot resume plan " + planId
                                                    + " from the journal alone, because an earlier release began it."
                                                    + " Start the same plan again, or a new plan for the same goal.",
                                            null)),
                            history));
                }
            }
        }
        return Optional.empty();
    }

    Optional<String> field(String name) {
        return StoredPlanJson.read(stored, json -> json.get(name).mapIfPresent(JsonTree::text));
    }
}

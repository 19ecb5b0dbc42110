// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import java.util.Map;

/**
 * The durability run that a reassignment is a step of. The stored plan of each step has it, so that any step can resume the whole run.
 *
 * @param approvedPlan the JSON of the durability plan
 */
record ParentRun(String approvedPlan, String runId) {
    // The names of its fields in the stored plan of a step.
    static final String PLAN_FIELD = "durability";
    static final String RUN_ID_FIELD = "durabilityRunId";

    Map<String, String> toFields() {
        return Map.of(PLAN_FIELD, approvedPlan, RUN_ID_FIELD, runId);
    }
}

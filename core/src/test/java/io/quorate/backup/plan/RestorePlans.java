// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.internal.planning.Approval;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Assembles restore plans without a planner, for tests of their texts and tickets. */
public final class RestorePlans {
    private RestorePlans() {}

    public static RestorePlan of(
            ClusterBackup backup, String targetId, RestoreOptions options, List<RestoreStep> steps, List<String> kept) {
        return new RestorePlan(
                backup,
                targetId,
                options,
                steps,
                kept,
                new RestoreFacts(Map.of(), List.of(), Map.of(), List.of()),
                Approval::new,
                Set::of);
    }
}

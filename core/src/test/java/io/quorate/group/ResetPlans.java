// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.PlanOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assembles reset plans without a cluster, for tests of their texts and tickets. */
public final class ResetPlans {
    private ResetPlans() {}

    static ResetPlan withOrigin(ResetPlan plan, PlanOrigin origin) {
        return new ResetPlan(
                plan.request(),
                plan.basis().withOrigin(Optional.of(origin)),
                plan.changes(),
                plan.problems(),
                plan.typedNotes());
    }

    public static ResetPlan of(
            ResetRequest request, List<OffsetChange> changes, List<ResetProblem> problems, List<String> notes) {
        return new ResetPlan(
                request,
                ResetBasis.of(Map.of(), Map.of()),
                changes,
                problems,
                notes.stream()
                        .map(note -> ResetNotes.parse(request.groupId(), note))
                        .toList());
    }
}

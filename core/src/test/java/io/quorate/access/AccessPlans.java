// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.internal.planning.Approval;
import java.util.List;
import java.util.Set;

/** Assembles access plans without a planner. Their own result is their target, and every consent counts as given. */
public final class AccessPlans {
    private AccessPlans() {}

    public static AccessChanges of(String clusterId, List<AccessStep> steps, List<AccessChanges.LeftOut> leftOut) {
        return new AccessChanges(
                clusterId,
                steps,
                leftOut,
                new AccessPlanBasis(AclGuard.after(List.of(), steps), Set.of(), _ -> true),
                _ -> new Approval(),
                Approval::new,
                Set::of);
    }
}

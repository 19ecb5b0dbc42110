// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.planning.Approval;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Assembles topic plans without a planner, for tests of their texts and tickets. They cannot be applied. */
public final class TopicPlans {
    private TopicPlans() {}

    public static TopicChanges of(String clusterId, List<TopicStep> steps, List<TopicChanges.LeftOut> leftOut) {
        return new TopicChanges(
                clusterId,
                steps,
                leftOut,
                new TopicPlanBasis(Set.of(), Map.of(), Map.of(), Map.of()),
                _ -> new Approval(),
                Approval::new,
                Set::of);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Observed;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Deletion plans for the tests of other packages. */
public final class Deletions {
    private Deletions() {}

    public static RecordDeletionPlan ofRecords(List<Cut> cuts, List<AffectedGroup> groups) {
        return new RecordDeletionPlan("c", Map.of(), cuts, Observed.present(groups), List.of(), false);
    }

    public static TopicDeletionPlan ofTopic(List<AffectedGroup> groups) {
        return new TopicDeletionPlan(
                "orders",
                ofRecords(List.of(), groups),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Instant.EPOCH);
    }
}

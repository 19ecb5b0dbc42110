// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;

/** The one answer to a plan that was made for another cluster. An {@code apply} puts it into its result, and a {@code start} throws it. */
public final class ClusterMismatch {
    private ClusterMismatch() {}

    /** Returns the reason for the refusal; empty if the ids are equal. */
    public static Optional<Reason> find(String plannedClusterId, String actualClusterId) {
        return plannedClusterId.equals(actualClusterId)
                ? Optional.empty()
                : Optional.of(Reason.outdated(
                        new Subject.Cluster(),
                        "the plan is for cluster " + plannedClusterId + ", but this is cluster " + actualClusterId
                                + "; check bootstrap.servers, or plan again"));
    }
}

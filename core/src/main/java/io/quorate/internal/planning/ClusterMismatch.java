// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.internal.text.Reasons;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;

/** The one answer to a plan that was made for another cluster. An {@code apply} puts it into its result, and a {@code start} throws it. */
public final class ClusterMismatch {
    private ClusterMismatch() {}

    /** Returns the reason for the refusal; empty if the ids are equal. */
    public static Optional<Reason> findProblem(String plannedClusterId, String actualClusterId) {
        return plannedClusterId.equals(actualClusterId)
                ? Optional.empty()
                : Optional.of(Reason.outdated(
                        new Subject.Cluster(),
                        "the plan is for cluster " + plannedClusterId + ", but this is cluster " + actualClusterId
                                + "; check bootstrap.servers, or plan again"));
    }

    /** Like {@link #findProblem}, as a typed string. */
    public static Optional<String> find(String plannedClusterId, String actualClusterId) {
        return findProblem(plannedClusterId, actualClusterId).map(Reasons::carry); // BRIDGE
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;

/** Restores tickets for tests in which the age of the records does not matter. */
public final class Tickets {
    private Tickets() {}

    public static ReassignmentPlan restore(String json, ClusterState state) {
        return StoredPlan.restore(json, state, ReceiverRetention::leaveRecordsToStart);
    }
}

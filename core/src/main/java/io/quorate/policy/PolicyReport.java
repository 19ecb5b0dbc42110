// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessReport;
import io.quorate.topic.TopicReport;

/**
 * All differences between a cluster and its policy, which declares the cluster's topics, ACLs, quotas and users.
 *
 * @param topics the differences in topics
 * @param access the differences in ACLs, quotas and users
 */
public record PolicyReport(TopicReport topics, AccessReport access) {
    /** {@return whether the cluster matches its policy} Differences that are reported only for information do not count. */
    public boolean isAsDeclared() {
        return topics.isAsDeclared() && access.isAsDeclared();
    }

    /** {@return a human-readable report} */
    public String describe() {
        return topics.describe() + "\n" + access.describe();
    }
}

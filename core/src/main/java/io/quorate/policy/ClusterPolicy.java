// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessPolicy;
import io.quorate.topic.TopicPolicies;

/**
 * The declared state of a cluster: topics, ACLs, quotas and users. {@code ClusterPolicyFile} reads it from one or more files, and
 * {@code Quorate.policy()} compares it with a cluster.
 *
 * @param topics the declared topics
 * @param access the declared ACLs, quotas and users; its owned names also apply to topics
 */
public record ClusterPolicy(TopicPolicies topics, AccessPolicy access) {
    /**
     * Makes the topic policies {@linkplain TopicPolicies#exactFor exact} for the owned names: an undeclared topic with such a name is a
     * violation.
     */
    public ClusterPolicy {
        topics = topics.exactFor(access.owned());
    }
}

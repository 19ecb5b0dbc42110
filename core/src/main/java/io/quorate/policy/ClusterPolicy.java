// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessPolicy;
import io.quorate.topic.TopicPolicies;

/**
 * What is declared about a cluster: its topics, and who may use them. {@code ClusterPolicyFile} reads it from one file or several,
 * {@code Quorate.policy()} compares it with a cluster.
 *
 * @param topics what the topics should be like
 * @param access who may do what, and how much of it; names that it owns are owned of topics, too
 */
public record ClusterPolicy(TopicPolicies topics, AccessPolicy access) {
    /** Makes the policies of topics {@linkplain TopicPolicies#exactFor exact} for what is owned. */
    public ClusterPolicy {
        topics = topics.exactFor(access.owned());
    }
}

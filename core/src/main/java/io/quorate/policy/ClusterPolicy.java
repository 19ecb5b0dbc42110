// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessPolicy;
import io.quorate.topic.TopicPolicies;

/**
 * The declared state of a cluster: topics, ACLs, quotas and users. {@code ClusterPolicyFile} reads it from one or more files, and
 * {@code Quorate.policy()} compares it with a cluster.
 *
 * @param topics the declared topics
 * @param access the declared ACLs, quotas and users. If the access policy {@linkplain io.quorate.topic.Ownership owns a name}, the policy
 *     manages all resources with that name. If {@code topics} declares no owned names, it inherits those of the access policy
 */
public record ClusterPolicy(TopicPolicies topics, AccessPolicy access) {
    /**
     * Creates a policy. If an existing topic has an {@linkplain io.quorate.topic.Ownership owned name} but is not declared, the topic
     * violates the policy. See {@link TopicPolicies#exactFor}.
     */
    public ClusterPolicy {
        topics = topics.exactFor(access.owned());
    }
}

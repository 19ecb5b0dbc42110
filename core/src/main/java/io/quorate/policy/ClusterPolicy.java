// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessPolicy;
import io.quorate.topic.TopicPolicies;

/**
 * The declared state of a cluster: topics, ACLs, quotas and users. {@code ClusterPolicyFile} reads it from one or more files, and
 * {@code Quorate.policy()} compares it with a cluster.
 *
 * @param topics the declared topics
 * @param access the declared ACLs, quotas and users. Both {@code access} and {@code topics} can list {@linkplain io.quorate.topic.Ownership
 *     owned names}: the names and prefixes of the resources that the policy manages. If {@code topics} lists no owned names, the owned
 *     names of {@code access} apply to topics too
 */
public record ClusterPolicy(TopicPolicies topics, AccessPolicy access) {
    /**
     * Creates a policy. An existing topic violates the policy if it matches a {@linkplain io.quorate.topic.Ownership name or prefix that
     * the policy manages} but is not declared. See {@link TopicPolicies#exactFor}.
     */
    public ClusterPolicy {
        topics = topics.exactFor(access.owned());
    }
}

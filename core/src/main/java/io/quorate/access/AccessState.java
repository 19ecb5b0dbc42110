// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.backup.AccessBackup;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import java.util.Collection;
import org.apache.kafka.common.acl.AclBinding;

/**
 * The ACLs, quotas and users that were read from a cluster.
 *
 * @param clusterId the cluster id
 * @param access its ACLs, quotas and SCRAM users
 * @param withoutAcls what brokers do with resources that have no ACL at all
 */
public record AccessState(String clusterId, AccessBackup access, WithoutAcls withoutAcls) {
    /**
     * Compares individual ACLs with the cluster's ACLs. Each difference is an {@link AccessDrift}. The {@linkplain AccessDrift#risk() risk
     * of fixing a difference} is the same as in a comparison with an {@link AccessPolicy}. Makes no calls to the cluster.
     *
     * @param present the ACLs that should exist
     * @param absent the ACLs that should not exist
     * @param features the cluster's finalized features, which determine whether a host may be a CIDR range
     * @return a drift for each ACL to add or remove, and for each ALLOW that an existing DENY cancels
     * @throws IllegalArgumentException if an ACL that should exist could never match a request
     */
    public AccessReport compareAcls(
            Collection<AclBinding> present, Collection<AclBinding> absent, Observed<ClusterFeatures> features) {
        return AclEdits.compare(this, present, absent, HostRanges.of(features));
    }

    /** What brokers do with resources that have no ACL ({@code allow.everyone.if.no.acl.found}). */
    public enum WithoutAcls {
        /** Only super users may use resources that have no ACL. This is Kafka's default. */
        DENIED,
        /**
         * Resources that have no ACL may be open to everyone. Quorate assumes that they are open if {@code allow.everyone.if.no.acl.found}
         * is set to any value, because brokers do not expose the value. It assumes the same if the broker configs could not be read. If
         * such resources are open, the first ACL on a resource revokes access for all other principals.
         */
        PERHAPS_ALLOWED
    }
}

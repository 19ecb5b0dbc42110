// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclHosts;
import io.quorate.internal.acl.AclText;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;

/**
 * Whether a plan may create and rely on an ACL whose host is a CIDR range (KIP-1276). Brokers before Kafka 4.4 store such an ACL and never
 * match it. Later ones match it at any {@code metadata.version}, but their controller rejects a new one below 4.4-IV1. So a lower level
 * does not show that a stored range has no effect: a plan never relies on it, and never takes it for harmless.
 */
enum HostRanges {
    SUPPORTED,
    NOT_KNOWN_TO_WORK;

    static HostRanges of(Observed<ClusterFeatures> features) {
        return AclHosts.areRangesSupported(features) ? SUPPORTED : NOT_KNOWN_TO_WORK;
    }

    boolean mayIgnore(AclBinding acl) {
        return this != SUPPORTED && AclHosts.isRange(acl.entry().host());
    }

    /**
     * The drift for an ACL that brokers may never match. Its step is never planned: the step only tells {@link AccessPlanning} which ACL
     * other steps must not rely on, even if that ACL exists.
     */
    static AccessDrift drift(AclBinding acl) {
        return drift(acl, "brokers may never match " + AclText.of(acl));
    }

    /** As {@link #drift(AclBinding)}, for a stored DENY ACL that overlaps a declared grant. */
    static AccessDrift driftOfBlockingDenial(AclBinding denial, String grant) {
        return drift(denial, AclText.of(denial) + " may block " + grant + " on brokers of Kafka 4.4 or later");
    }

    private static AccessDrift drift(AclBinding acl, String seen) {
        return new AccessDrift(
                Kind.UNSUPPORTED_HOST,
                acl.entry().principal(),
                seen,
                "use single IP addresses: a new CIDR range needs metadata.version 4.4-IV1, and this cluster's is lower or unknown;"
                        + " brokers of Kafka 4.4 or later enforce a stored range anyway, and earlier ones ignore it",
                List.of(new AccessStep.CreateAcl(acl)));
    }
}

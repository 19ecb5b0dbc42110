// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerRelease;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;

/** Whether brokers match an ACL whose host is a CIDR range (KIP-1276). Older brokers store such an ACL and never match it. */
enum HostRanges {
    SUPPORTED,
    NOT_KNOWN_TO_WORK;

    /** The level of {@code metadata.version} 4.4-IV1, see Kafka's {@code MetadataVersion.isCidrAclSupported}. */
    private static final int FIRST_LEVEL = 32;

    static HostRanges of(Observed<ClusterFeatures> features) {
        return BrokerRelease.finalizedMetadataVersion(features) >= FIRST_LEVEL ? SUPPORTED : NOT_KNOWN_TO_WORK;
    }

    static boolean isRange(String host) {
        return host.contains("/");
    }

    boolean mayIgnore(AclBinding acl) {
        return this != SUPPORTED && isRange(acl.entry().host());
    }

    /**
     * The drift for an ACL that brokers may never match. Its step is never planned: the step only tells {@link AccessPlanning} which ACL
     * other steps must not rely on, even if that ACL exists.
     */
    static AccessDrift drift(AclBinding acl) {
        return new AccessDrift(
                Kind.UNSUPPORTED_HOST,
                acl.entry().principal(),
                "brokers may never match " + AclText.of(acl),
                "use single IP addresses: a CIDR range needs metadata.version 4.4-IV1 (Kafka 4.4), and this cluster's is"
                        + " lower or unknown",
                List.of(new AccessStep.CreateAcl(acl)));
    }
}

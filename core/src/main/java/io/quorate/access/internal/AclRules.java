// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.quorate.internal.acl.AclHosts;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;

/** The matching rules of Kafka's authorizer for operations and hosts. {@link AclIndex} matches principals and resources. */
public final class AclRules {
    private static final String ANYWHERE = "*";
    private static final Set<AclOperation> IMPLY_DESCRIBE = Set.of(READ, WRITE, DELETE, ALTER);

    private AclRules() {}

    public static boolean allows(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }

    /** Whether an ALLOW for the operation {@code allowed} also allows {@code wanted}. */
    public static boolean implies(AclOperation allowed, AclOperation wanted) {
        return allowed == wanted
                || allowed == ALL
                || (wanted == DESCRIBE && IMPLY_DESCRIBE.contains(allowed))
                || (wanted == DESCRIBE_CONFIGS && allowed == ALTER_CONFIGS);
    }

    /** Whether the first gives all that the second gives, apart from principal and resource. */
    public static boolean implies(AclBinding one, AclBinding other) {
        return allows(one) && implies(one.entry().operation(), other.entry().operation()) && coversHost(one, other);
    }

    /** Whether the first is certain to match every address that the second matches. */
    public static boolean coversHost(AclBinding one, AclBinding other) {
        return one.entry().host().equals(ANYWHERE)
                || one.entry().host().equals(other.entry().host());
    }

    /**
     * Whether the DENY blocks some of what the ALLOW grants, ignoring principal and resource. A DENY of DESCRIBE also blocks READ and
     * WRITE, because clients first ask for the topic's partitions.
     */
    public static boolean beats(AclBinding denial, AclBinding allowed) {
        return !allows(denial) && overlap(denial, allowed);
    }

    /** Whether both match the operation and host of some request. Only an ALLOW matches implied operations. */
    public static boolean overlap(AclBinding one, AclBinding other) {
        return (matches(one, other.entry().operation())
                        || matches(other, one.entry().operation()))
                && hostsMayOverlap(one.entry().host(), other.entry().host());
    }

    public static boolean matches(AclBinding acl, AclOperation operation) {
        AclOperation named = acl.entry().operation();
        return allows(acl) ? implies(named, operation) : named == operation || named == ALL;
    }

    /** Whether two ACL hosts may match the same address. CIDR ranges are not evaluated: a range is assumed to overlap every host. */
    public static boolean hostsMayOverlap(String one, String other) {
        return one.equals(ANYWHERE)
                || other.equals(ANYWHERE)
                || one.equals(other)
                || AclHosts.isRange(one)
                || AclHosts.isRange(other);
    }
}

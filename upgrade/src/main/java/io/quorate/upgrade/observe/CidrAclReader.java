// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;

/** Lists the ACLs whose host is a CIDR range. {@link UpgradeObserver} uses it. */
final class CidrAclReader {
    private CidrAclReader() {}

    static Observed<List<AclBinding>> read(AdminCalls calls) {
        try {
            // A filter compares hosts only for equality, so all ACLs are read.
            return Observed.present(calls.access().describeAcls(AclBindingFilter.ANY).get().stream()
                    .filter(acl -> acl.entry().host().contains("/"))
                    .toList());
        } catch (KafkaException e) {
            // A cluster without an authorizer enforces no ACL, whatever its release.
            return AdminErrors.isSecurityDisabled(e)
                    ? Observed.present(List.of())
                    : Observed.unavailable(AdminErrors.gap("ACLs", e));
        }
    }
}

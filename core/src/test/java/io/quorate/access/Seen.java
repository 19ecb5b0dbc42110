// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclText;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** What a cluster may look like. */
final class Seen {
    private Seen() {}

    static AccessState acls(Collection<AclBinding> acls) {
        return state(acls, List.of(), WithoutAcls.DENIED);
    }

    static AccessState state(Collection<AclBinding> acls, List<QuotaBackup> quotas, WithoutAcls without) {
        return new AccessState(
                "here",
                new AccessBackup(
                        Observed.present(List.copyOf(acls)), Observed.present(quotas), Observed.present(Map.of())),
                without);
    }

    static AclBinding allow(String principal, AclOperation operation, String topic) {
        return acl(principal, operation, AclPermissionType.ALLOW, ResourceType.TOPIC, topic);
    }

    static AclBinding deny(String principal, AclOperation operation, String topic) {
        return acl(principal, operation, AclPermissionType.DENY, ResourceType.TOPIC, topic);
    }

    static AclBinding onCluster(String principal, AclOperation operation) {
        return acl(principal, operation, AclPermissionType.ALLOW, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    static AclBinding acl(
            String principal, AclOperation operation, AclPermissionType permission, ResourceType type, String name) {
        return new AclBinding(
                AclText.pattern(type, name), new AccessControlEntry(principal, "*", operation, permission));
    }

    static AclBinding from(String host, AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        return new AclBinding(
                acl.pattern(),
                new AccessControlEntry(entry.principal(), host, entry.operation(), entry.permissionType()));
    }

    static QuotaBackup quota(String user, double produced) {
        return new QuotaBackup(Map.of("user", Optional.of(user)), Map.of("producer_byte_rate", produced));
    }
}

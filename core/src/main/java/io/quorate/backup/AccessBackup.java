// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;

/**
 * The part of a backup that contains the ACLs, the quotas and the names of SCRAM users.
 *
 * @param acls the ACLs; unavailable ({@link Gap.Category#UNSUPPORTED}) if the cluster has no authorizer
 * @param quotas the client quotas
 * @param scramUsers the iteration count of each mechanism, by user name, for example {@code SCRAM-SHA-256 -> 4096}; brokers never expose
 *     passwords, salts or keys, so users must get new passwords after a restore
 */
public record AccessBackup(
        Observed<List<AclBinding>> acls,
        Observed<List<QuotaBackup>> quotas,
        Observed<Map<String, Map<String, Integer>>> scramUsers) {
    static final Comparator<AclBinding> ORDER = Comparator.comparing(
                    (AclBinding acl) -> acl.pattern().resourceType().name())
            .thenComparing(acl -> acl.pattern().name())
            .thenComparing(acl -> acl.pattern().patternType().name())
            .thenComparing(acl -> acl.entry().principal())
            .thenComparing(acl -> acl.entry().host())
            .thenComparing(acl -> acl.entry().operation().name())
            .thenComparing(acl -> acl.entry().permissionType().name());

    /** Makes sorted copies of the ACLs, quotas and SCRAM users. */
    public AccessBackup {
        acls = acls.map(all -> all.stream().distinct().sorted(ORDER).toList());
        quotas = quotas.map(all -> all.stream().sorted(QuotaBackup.ORDER).toList());
        scramUsers = scramUsers.map(all -> Sections.mapValues(all, Sections::sorted));
    }

    /** {@return an instance whose ACLs, quotas and SCRAM users are all marked as not requested} */
    public static AccessBackup notAsked() {
        return new AccessBackup(
                Observed.unavailable(Sections.notAsked("acls")),
                Observed.unavailable(Sections.notAsked("quotas")),
                Observed.unavailable(Sections.notAsked("scramUsers")));
    }
}

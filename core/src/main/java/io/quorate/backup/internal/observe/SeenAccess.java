// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.admin.AdminCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Reads ACLs, quotas and SCRAM users in backup form. */
public final class SeenAccess {
    private final AdminCalls calls;
    /**
     * @param calls the calls to the cluster
     */
    public SeenAccess(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Reads a cluster's ACLs, quotas and SCRAM users. Changes nothing.
     *
     * @return its ACLs, quotas and SCRAM users
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public AccessBackup observe() {
        return startReading(calls).get();
    }

    /** Sends all three requests at once, and returns a supplier that waits for the responses. */
    static Supplier<AccessBackup> startReading(AdminCalls calls) {
        var acls = calls.access()
                .describeAcls(AclBindingFilter.ANY)
                .map(List::copyOf)
                .observedLater("ACLs");
        var quotas = calls.access().describeQuotas().map(SeenAccess::quotas).observedLater("quotas");
        var users = calls.access().describeScramUsers().map(SeenAccess::users).observedLater("SCRAM users");
        return () -> new AccessBackup(acls.get(), quotas.get(), users.get());
    }

    private static List<QuotaBackup> quotas(Map<ClientQuotaEntity, Map<String, Double>> entities) {
        List<QuotaBackup> quotas = new ArrayList<>();
        entities.forEach((entity, limits) -> quotas.add(QuotaBackup.of(entity, limits)));
        return quotas;
    }

    private static Map<String, Map<String, Integer>> users(Map<String, UserScramCredentialsDescription> described) {
        Map<String, Map<String, Integer>> users = new TreeMap<>();
        described.forEach((name, user) -> {
            Map<String, Integer> iterations = new TreeMap<>();
            user.credentialInfos()
                    .forEach(info -> iterations.put(info.mechanism().mechanismName(), info.iterations()));
            users.put(name, iterations);
        });
        return users;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.access.LimitChange;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.text.Text;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Plans the ACL, quota and SCRAM sections for {@link RestorePlanner}. Missing ACLs are created, and missing or different quotas are set. A
 * missing SCRAM credential is only reported, because a backup has no passwords.
 */
final class AccessRestoreRules {
    private AccessRestoreRules() {}

    static void planAcls(AccessBackup backup, RestoreTarget cluster, Steps steps) {
        AccessBackup target = cluster.cluster().access();
        RestoreSection section = RestoreSection.ACLS;
        var saved = steps.savedOrReportGaps(section, backup.acls()).filter(acls -> !acls.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.acls()).ifPresent(acls -> {
            Set<AclBinding> there = new HashSet<>(acls);
            Set<ResourcePattern> created = new LinkedHashSet<>();
            saved.get().forEach(acl -> {
                RestoreItem item = new RestoreItem.OfAcl(acl);
                if (there.remove(acl)) {
                    steps.addSame(item);
                } else if (steps.confirmAbsentOrRefuse(item, target.acls())) {
                    steps.add(new RestoreStep.CreateAcl(acl));
                    created.add(acl.pattern());
                }
            });
            acls.stream().filter(there::contains).forEach(acl -> steps.keep(Phrases.acl(acl)));
            // A resource without ACLs may be open to everyone. Its first ACL then locks all other principals out.
            List<ResourcePattern> gettingFirstAcl = created.stream()
                    .filter(new FirstAcls(acls)::wouldBeFirstAclOn)
                    .toList();
            if (!gettingFirstAcl.isEmpty() && FirstAcls.mayBeOpenWithoutAcls(cluster.state())) {
                List<String> names = gettingFirstAcl.stream()
                        .map(one -> (one.patternType() + " " + one.resourceType() + " ").toLowerCase(Locale.ROOT)
                                + Text.printable(one.name()))
                        .toList();
                steps.warn(
                        new RestoreItem.Other(section, "acls"),
                        "the first ACL on " + Text.list(names) + " " + FirstAcls.describeLockoutRisk(gettingFirstAcl));
            }
        });
    }

    static void planQuotas(AccessBackup backup, RestoreTarget cluster, RestoreOptions options, Steps steps) {
        AccessBackup target = cluster.cluster().access();
        Predicate<RestoreItem> mayLower =
                item -> cluster.isEmpty() || options.acceptedRisks(item).contains(Risk.AVAILABILITY);
        RestoreSection section = RestoreSection.QUOTAS;
        var saved = steps.savedOrReportGaps(section, backup.quotas()).filter(quotas -> !quotas.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.quotas()).ifPresent(quotas -> {
            Map<RestoreItem, QuotaBackup> there = new LinkedHashMap<>();
            quotas.forEach(quota -> there.put(item(quota, Optional.empty()), quota));
            saved.get().forEach(quota -> {
                RestoreItem item = item(quota, Optional.empty());
                QuotaBackup now = there.remove(item);
                if (now != null) {
                    planQuotaLimits(quota, now.limits(), mayLower, steps);
                } else if (steps.confirmAbsentOrRefuse(item, target.quotas())) {
                    steps.add(new RestoreStep.SetQuota(quota, Map.of()));
                }
            });
            there.keySet().forEach(item -> steps.keep(item.subject()));
        });
    }

    private static RestoreItem item(QuotaBackup quota, Optional<String> key) {
        return new RestoreItem.OfQuota(quota.entity(), key);
    }

    private static void planQuotaLimits(
            QuotaBackup quota, Map<String, Double> now, Predicate<RestoreItem> mayLower, Steps steps) {
        Map<String, Double> set = new TreeMap<>();
        Map<String, Double> before = new TreeMap<>();
        LimitChange.of(quota.limits(), now).forEach((key, change) -> {
            Double there = now.get(key);
            Double limit = quota.limits().getOrDefault(key, 0.0);
            RestoreItem item = item(quota, Optional.of(key));
            if (change == LimitChange.LOWERED && !mayLower.test(item)) {
                steps.refuse(
                        item,
                        "it is " + there + ", but the backup has " + limit
                                + "; clients that are within the current quota would be throttled",
                        Steps.consentRemedy(item, List.of(Risk.AVAILABILITY)));
            } else if (change != LimitChange.SAME) {
                set.put(key, limit);
                if (there != null) {
                    before.put(key, there);
                }
            }
        });
        if (!set.isEmpty()) {
            steps.add(new RestoreStep.SetQuota(new QuotaBackup(quota.entity(), set), before));
        } else if (quota.limits().entrySet().stream().anyMatch(now.entrySet()::contains)) {
            steps.addSame(item(quota, Optional.empty()));
        }
        keepTargetOnlyKeys(quota.subject(), now.keySet(), quota.limits().keySet(), steps);
    }

    /** Lists as kept the keys that are set at the target but not in the backup. */
    static void keepTargetOnlyKeys(String subject, Collection<String> there, Collection<String> saved, Steps steps) {
        there.stream().filter(key -> !saved.contains(key)).forEach(key -> steps.keep(key + " in " + subject));
    }

    static void planScramUsers(AccessBackup backup, AccessBackup target, Steps steps) {
        RestoreSection section = RestoreSection.SCRAM_USERS;
        var saved = steps.savedOrReportGaps(section, backup.scramUsers()).filter(users -> !users.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.scramUsers()).ifPresent(there -> saved.get()
                .forEach((user, byMechanism) -> byMechanism.forEach((mechanism, any) -> {
                    RestoreItem item = new RestoreItem.OfScramUser(user, mechanism);
                    if (there.getOrDefault(user, Map.of()).containsKey(mechanism)) {
                        steps.addSame(item);
                    } else if (steps.confirmAbsentOrRefuse(item, target.scramUsers())) {
                        steps.addNotPossible(
                                item,
                                "backups contain no credentials; set a password with quorate.access().setPassword(...)");
                    }
                })));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.access.internal.AclCreationOrder;
import io.quorate.access.internal.QuotaChange;
import io.quorate.access.internal.QuotaEffect;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.AclHosts;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.text.EncodedUserNames;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.topic.Risk;
import java.util.ArrayList;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Plans the ACL, quota and SCRAM sections for {@link RestorePlanner}. Missing ACLs are created, and missing or different quotas are set. On
 * a target with topics, the changes that need consent in a policy need it here too: a first ACL, a DENY ACL, and a quota that tightens a
 * client's limit. Unlike a policy, a backup does not say what is wanted today, so an ALLOW ACL and a raised quota need consent as well.
 * A missing SCRAM credential is only reported, because a backup has no passwords.
 */
final class AccessRestoreRules {
    private static final String ACCEPT_ALL = "RestoreOptions.Builder.acceptAccessRisks()";

    private final AccessBackup backup;
    private final RestoreTarget cluster;
    private final AccessBackup target;
    private final RestoreOptions options;
    private final boolean isTargetEmpty;
    /** Whether only one of the two clusters is known to enforce the ACLs whose host is a CIDR range. */
    private final boolean mayTreatRangesDifferently;

    AccessRestoreRules(ClusterBackup backup, RestoreTarget cluster, RestoreOptions options) {
        this.backup = backup.access();
        this.cluster = cluster;
        this.target = cluster.cluster().access();
        this.options = options;
        this.isTargetEmpty = cluster.isEmpty();
        this.mayTreatRangesDifferently = AclHosts.areRangesSupported(backup.features())
                != AclHosts.areRangesSupported(cluster.cluster().features());
    }

    void planAcls(Steps steps) {
        RestoreSection section = RestoreSection.ACLS;
        var saved = steps.savedOrReportGaps(section, backup.acls()).filter(acls -> !acls.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.acls()).ifPresent(acls -> planAcls(saved.get(), acls, steps));
    }

    private void planAcls(List<AclBinding> saved, List<AclBinding> current, Steps steps) {
        // A resource without ACLs may be open to everyone. Its first ACL then locks all other principals out.
        Predicate<ResourcePattern> getsFirstAcl = FirstAcls.mayBeOpenWithoutAcls(cluster.state())
                ? new FirstAcls(current)::wouldBeFirstAclOn
                : _ -> false;
        Set<AclBinding> there = new HashSet<>(current);
        Map<AclBinding, String> waiting = allowsWaitingForRefusedDenials(
                saved.stream().filter(acl -> !there.contains(acl)).toList());
        Set<ResourcePattern> created = new LinkedHashSet<>();
        for (AclBinding acl : saved) {
            RestoreItem item = new RestoreItem.OfAcl(acl);
            if (there.remove(acl)) {
                steps.addSame(item);
            } else if (steps.confirmAbsentOrRefuse(item, target.acls())) {
                Optional<String> lockOut = describeLockOut(acl, getsFirstAcl);
                lockOut.ifPresent(_ -> steps.addRiskyAccess(item));
                List<String> harms = Stream.of(describeGrant(acl), lockOut, describeRange(acl))
                        .flatMap(Optional::stream)
                        .toList();
                String wait = waiting.get(acl);
                if (wait != null) {
                    refuseWaitingAllow(item, wait, harms, steps);
                } else if (confirmConsentOrRefuse(item, harms, steps)) {
                    steps.add(new RestoreStep.CreateAcl(acl));
                    created.add(acl.pattern());
                }
            }
        }
        current.stream().filter(there::contains).forEach(acl -> steps.keep(Phrases.acl(acl)));
        warnOfFirstAcls(created.stream().filter(getsFirstAcl).toList(), steps);
    }

    /** Returns why each ALLOW ACL must wait that would grant more than in the backup, because a DENY ACL lacks its consent. */
    private Map<AclBinding, String> allowsWaitingForRefusedDenials(List<AclBinding> missing) {
        List<AclBinding> allowsAndRefusedDenials = missing.stream()
                .filter(acl -> !isDenial(acl)
                        || ((!isTargetEmpty || describeRange(acl).isPresent())
                                && lacksConsent(new RestoreItem.OfAcl(acl))))
                .toList();
        return new AclCreationOrder(allowsAndRefusedDenials).findWaiting(List.of());
    }

    private static void refuseWaitingAllow(RestoreItem item, String wait, List<String> harms, Steps steps) {
        steps.refuse(
                item,
                Problem.Kind.NEEDS_CONSENT,
                Stream.concat(Stream.of(wait), harms.stream()).collect(Collectors.joining("; ")),
                "consent to that DENY ACL" + (harms.isEmpty() ? "" : " and to this one") + ", or use " + ACCEPT_ALL);
    }

    private Optional<String> describeGrant(AclBinding acl) {
        return isTargetEmpty || isDenial(acl)
                ? Optional.empty()
                : Optional.of("it grants access that may have been revoked on purpose");
    }

    /** This also counts on an empty target, where an ACL that never had an effect could let somebody in, or one that had could stop. */
    private Optional<String> describeRange(AclBinding acl) {
        return mayTreatRangesDifferently && AclHosts.isRange(acl.entry().host())
                ? Optional.of(
                        "its CIDR range may have an effect in only one of the two clusters, because brokers ignore ranges before Kafka 4.4")
                : Optional.empty();
    }

    private Optional<String> describeLockOut(AclBinding acl, Predicate<ResourcePattern> getsFirstAcl) {
        if (isTargetEmpty) {
            return Optional.empty();
        }
        List<String> harms = new ArrayList<>();
        if (isDenial(acl)) {
            harms.add("it may revoke access that is in use");
        }
        if (getsFirstAcl.test(acl.pattern())) {
            harms.add(describeFirstAcls(List.of(acl.pattern())));
        }
        return harms.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", harms));
    }

    private static boolean isDenial(AclBinding acl) {
        return acl.entry().permissionType() != AclPermissionType.ALLOW;
    }

    private static void warnOfFirstAcls(List<ResourcePattern> patterns, Steps steps) {
        if (!patterns.isEmpty()) {
            steps.warn(new RestoreItem.Other(RestoreSection.ACLS, "acls"), describeFirstAcls(patterns));
        }
    }

    private static String describeFirstAcls(List<ResourcePattern> patterns) {
        List<String> names = patterns.stream()
                .map(one -> (one.patternType() + " " + one.resourceType() + " ").toLowerCase(Locale.ROOT)
                        + Text.printable(one.name()))
                .toList();
        return "the first ACL on " + Text.list(names) + " " + FirstAcls.describeLockoutRisk(patterns);
    }

    /** Returns whether the item may be written. If it can do harm and lacks its consent, adds a refusal and returns false. */
    private boolean confirmConsentOrRefuse(RestoreItem item, List<String> harms, Steps steps) {
        if (harms.isEmpty() || !lacksConsent(item)) {
            return true;
        }
        steps.refuse(
                item,
                Problem.Kind.NEEDS_CONSENT,
                String.join("; ", harms),
                steps.askForConsent(item, List.of(Risk.AVAILABILITY)) + ", or " + ACCEPT_ALL
                        + " for all ACLs and quotas, for example to finish an interrupted restore to a new cluster");
        return false;
    }

    private boolean lacksConsent(RestoreItem item) {
        return !options.acceptedRisks(item).contains(Risk.AVAILABILITY);
    }

    void planQuotas(Steps steps) {
        RestoreSection section = RestoreSection.QUOTAS;
        var saved = steps.savedOrReportGaps(section, backup.quotas()).filter(quotas -> !quotas.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.quotas()).ifPresent(quotas -> {
            QuotaEffect effect = new QuotaEffect(quotas, List.of());
            Map<RestoreItem, QuotaBackup> there = new LinkedHashMap<>();
            quotas.forEach(quota -> there.put(item(quota, Optional.empty()), quota));
            saved.get().forEach(quota -> {
                RestoreItem item = item(quota, Optional.empty());
                QuotaBackup now = there.remove(item);
                if (now != null || steps.confirmAbsentOrRefuse(item, target.quotas())) {
                    planQuotaLimits(quota, now == null ? Map.of() : now.limits(), effect, steps);
                }
            });
            there.keySet().forEach(item -> steps.keep(item.subject().text()));
        });
    }

    private static RestoreItem item(QuotaBackup quota, Optional<String> key) {
        return new RestoreItem.OfQuota(quota.entity(), key);
    }

    private void planQuotaLimits(QuotaBackup quota, Map<String, Double> now, QuotaEffect effect, Steps steps) {
        Map<String, Double> set = new TreeMap<>();
        Map<String, Double> before = new TreeMap<>();
        LimitChange.of(quota.limits(), now).forEach((key, change) -> {
            Double there = now.get(key);
            Double limit = quota.limits().getOrDefault(key, 0.0);
            Optional<String> harm = switch (change) {
                case SAME -> Optional.empty();
                case RAISED ->
                    Optional.of("it is " + there + ", but the backup has " + limit
                            + "; it may have been lowered on purpose, to stop a client");
                case LOWERED ->
                    Optional.of("it is " + there + ", but the backup has " + limit
                            + "; clients that are within the current quota would be throttled");
                case MISSING ->
                    effect.tightening(new QuotaChange(quota.entity(), key, Optional.empty(), Optional.of(limit)));
            };
            RestoreItem item = item(quota, Optional.of(key));
            List<String> harms = isTargetEmpty ? List.of() : harm.stream().toList();
            if (!harms.isEmpty() && change != LimitChange.RAISED) {
                steps.addRiskyAccess(item);
            }
            if (change != LimitChange.SAME && confirmConsentOrRefuse(item, harms, steps)) {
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

    void planScramUsers(Steps steps) {
        RestoreSection section = RestoreSection.SCRAM_USERS;
        var saved = steps.savedOrReportGaps(section, backup.scramUsers()).filter(users -> !users.isEmpty());
        if (saved.isEmpty()) {
            return;
        }
        steps.observedOrRefuse(section, target.scramUsers())
                .ifPresent(there -> saved.get()
                        .forEach((user, byMechanism) -> byMechanism.forEach((mechanism, _) -> {
                            RestoreItem item = new RestoreItem.OfScramUser(user, mechanism);
                            String name = EncodedUserNames.resolveStoredName(user, there.keySet());
                            if (there.getOrDefault(name, Map.of()).containsKey(mechanism)) {
                                steps.addSame(item);
                            } else if (steps.confirmAbsentOrRefuse(item, target.scramUsers())) {
                                steps.addNotPossible(
                                        item,
                                        "backups contain no credentials; unless the user was removed on purpose,"
                                                + " set a password with quorate.access().setPassword(...)");
                            }
                        })));
    }
}

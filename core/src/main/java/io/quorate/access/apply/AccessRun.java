// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.Caller;
import io.quorate.access.LockOut;
import io.quorate.access.apply.AccessStepResult.Outcome;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.observe.SeenAccess;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the changes of one plan: refuses what is stale, then creates ACLs, changes quotas, and removes ACLs last. */
final class AccessRun {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRun.class);

    private final AdminCalls calls;
    private final AccessState now;
    private final Map<AccessStep, AccessStepResult> results = new HashMap<>();

    AccessRun(AdminCalls calls, AccessState now) {
        this.calls = calls;
        this.now = now;
    }

    List<AccessStepResult> change(AccessChanges changes, Caller caller) {
        LockOut lockOut = changes.lockOut(now, caller);
        Set<AclBinding> there = new HashSet<>(now.access().acls().orElse(List.of()));
        List<AclBinding> created = new ArrayList<>();
        List<AclBinding> removed = new ArrayList<>();
        List<ChangeLimit> limits = new ArrayList<>();
        for (AccessStep step : changes.steps()) {
            Optional<Gap> unseen = unseen(step, now.access());
            if (unseen.isPresent()) {
                end(
                        step,
                        outcome(unseen.get()),
                        "it is not known what is there now: " + unseen.get().describe());
            } else if (lockOut.steps().contains(step)) {
                end(step, Outcome.REFUSED_STALE, lockOut.reason());
            } else if (step instanceof CreateAcl acl) {
                take(step, acl.acl(), !there.contains(acl.acl()), created);
            } else if (step instanceof RemoveAcl acl) {
                take(step, acl.acl(), there.contains(acl.acl()), removed);
            } else if (step instanceof ChangeLimit limit) {
                take(limit, limits);
            }
        }
        // At no point may a principal do what neither the old state nor the plan allows: DENYs come first and go last.
        create(created, AclPermissionType.DENY);
        if (isDone(step -> step instanceof CreateAcl acl && !allows(acl.acl()))) {
            create(created, AclPermissionType.ALLOW);
        } else {
            skip(
                    created.stream().filter(AccessRun::allows).map(CreateAcl::new),
                    "a DENY ACL of the plan was not created");
        }
        write(limits, this::alter);
        // Somebody may need the right that was to be given in place of this one.
        if (isDone(CreateAcl.class::isInstance)) {
            remove(removed, AclPermissionType.ALLOW);
            if (isDone(step -> step instanceof RemoveAcl acl && allows(acl.acl()))) {
                remove(removed, AclPermissionType.DENY);
            } else {
                skip(
                        removed.stream().filter(acl -> !allows(acl)).map(RemoveAcl::new),
                        "an ALLOW ACL of the plan was not removed");
            }
        }
        return changes.steps().stream()
                .map(step -> results.getOrDefault(
                        step,
                        new AccessStepResult(
                                step,
                                Outcome.REFUSED_STALE,
                                "not every right was given, so none was taken; see to that, and plan again")))
                .toList();
    }

    private static boolean allows(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }

    /** Whether none of these steps has failed so far. */
    private boolean isDone(Predicate<AccessStep> steps) {
        return results.values().stream().noneMatch(result -> steps.test(result.step()) && !result.isDone());
    }

    private void skip(Stream<AccessStep> steps, String reason) {
        steps.forEach(step -> end(step, Outcome.REFUSED_STALE, reason + "; fix that, and plan again"));
    }

    private void create(List<AclBinding> acls, AclPermissionType type) {
        write(
                acls.stream()
                        .filter(acl -> acl.entry().permissionType() == type)
                        .map(CreateAcl::new)
                        .toList(),
                steps -> AdminCalls.byKey(
                        steps,
                        CreateAcl::acl,
                        calls.access()
                                .createAcls(steps.stream().map(CreateAcl::acl).toList())));
    }

    private void remove(List<AclBinding> acls, AclPermissionType type) {
        write(
                acls.stream()
                        .filter(acl -> acl.entry().permissionType() == type)
                        .map(RemoveAcl::new)
                        .toList(),
                steps -> AdminCalls.byKey(
                        steps,
                        RemoveAcl::acl,
                        calls.access()
                                .deleteAcls(steps.stream().map(RemoveAcl::acl).toList())));
    }

    /** What may not be seen is not gone. */
    private static Optional<Gap> unseen(AccessStep step, AccessBackup access) {
        Observed<?> section = step instanceof ChangeLimit ? access.quotas() : access.acls();
        return section.gaps().stream().findFirst();
    }

    private void take(AccessStep step, AclBinding acl, boolean isOpen, List<AclBinding> todo) {
        if (isOpen) {
            todo.add(acl);
        } else {
            end(step, Outcome.DONE_BY_ANOTHER, "");
        }
    }

    private void take(ChangeLimit step, List<ChangeLimit> todo) {
        Optional<Double> seen = limit(step, now.access());
        if (seen.equals(step.from())) {
            todo.add(step);
        } else if (seen.equals(step.to())) {
            end(step, Outcome.DONE_BY_ANOTHER, "");
        } else {
            end(
                    step,
                    Outcome.REFUSED_STALE,
                    "it is " + seen.map(String::valueOf).orElse("not set") + " now; plan again");
        }
    }

    private static Optional<Double> limit(ChangeLimit step, AccessBackup access) {
        String subject = new QuotaBackup(step.entity(), Map.of()).subject();
        return access.quotas().orElse(List.of()).stream()
                .filter(quota -> quota.subject().equals(subject))
                .findFirst()
                .map(quota -> quota.limits().get(step.key()));
    }

    /** Steps that are done and not seen; what cannot be read says nothing. */
    static List<String> unseen(List<AccessStep> done, AccessBackup access) {
        Set<AclBinding> there = new HashSet<>(access.acls().orElse(List.of()));
        return done.stream()
                .filter(step -> !isApplied(step, there, access))
                .map(step -> "not seen yet: " + step.describe())
                .toList();
    }

    private static boolean isApplied(AccessStep step, Set<AclBinding> acls, AccessBackup access) {
        return (step instanceof CreateAcl created && acls.contains(created.acl()))
                || (step instanceof RemoveAcl removed && !acls.contains(removed.acl()))
                || (step instanceof ChangeLimit limit && limit(limit, access).equals(limit.to()));
    }

    /** The brokers take all limits of an entity or none, so they travel together. */
    private Map<ChangeLimit, KafkaException> alter(List<ChangeLimit> steps) {
        Function<ChangeLimit, ClientQuotaEntity> entity =
                step -> new QuotaBackup(step.entity(), Map.of()).kafkaEntity();
        var changes = steps.stream()
                .collect(Collectors.groupingBy(entity, Collectors.mapping(AccessRun::operation, Collectors.toList())));
        return AdminCalls.byKey(steps, entity, calls.access().alterQuotas(changes, WriteMode.APPLY));
    }

    @SuppressWarnings("NullAway") // null removes the limit
    private static ClientQuotaAlteration.Op operation(ChangeLimit step) {
        return new ClientQuotaAlteration.Op(step.key(), step.to().orElse(null));
    }

    private <S extends AccessStep> void write(List<S> steps, Function<List<S>, Map<S, KafkaException>> write) {
        if (steps.isEmpty()) {
            return;
        }
        Map<S, KafkaException> failures = AdminCalls.writeAndRecheck(steps, write, unsure -> {
            AccessBackup access = SeenAccess.observe(calls.admin(), calls.callTimeout());
            Set<AclBinding> acls = new HashSet<>(access.acls().orElse(List.of()));
            return step -> unseen(step, access).isPresent()
                    ? Recheck.UNKNOWN
                    : Recheck.of(
                            isApplied(step, acls, access),
                            !(step instanceof ChangeLimit quota)
                                    || limit(quota, access).equals(quota.from()));
        });
        for (S step : steps) {
            KafkaException error = failures.get(step);
            if (error == null) {
                LOG.info("Changed access: {}", step.describe());
                end(step, Outcome.DONE, "");
            } else {
                Gap gap = AdminErrors.gap(step.describe(), error);
                end(step, outcome(gap), gap.cause());
            }
        }
    }

    private static Outcome outcome(Gap gap) {
        return switch (gap.kind()) {
            case DENIED -> Outcome.DENIED;
            case UNREACHABLE -> Outcome.UNREACHABLE;
            default -> Outcome.REFUSED_BY_BROKER;
        };
    }

    private void end(AccessStep step, Outcome outcome, String detail) {
        results.put(step, new AccessStepResult(step, outcome, detail));
    }
}

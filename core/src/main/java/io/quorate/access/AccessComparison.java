// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Reasons;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Compares what is declared with what was seen: ACLs in {@link AclComparison}, quotas in {@link QuotaComparison}, users here. */
final class AccessComparison {
    private final AccessPolicy policy;
    private final List<AccessDrift> drifts = new ArrayList<>();

    private AccessComparison(AccessPolicy policy) {
        this.policy = policy;
    }

    static AccessReport compare(AccessPolicy policy, AccessState state, HostRanges ranges) {
        AccessComparison comparison = new AccessComparison(policy);
        boolean owns = !policy.owned().names().isEmpty();
        comparison.with(
                state.access().acls(),
                owns || !policy.grants().isEmpty(),
                acls -> comparison.drifts.addAll(
                        new AclComparison(policy, acls, state.withoutAcls(), ranges).drifts()));
        comparison.with(
                state.access().quotas(),
                owns || !policy.quotas().isEmpty(),
                quotas -> comparison.drifts.addAll(QuotaComparison.drifts(policy, quotas)));
        comparison.with(state.access().scramUsers(), owns || !policy.users().isEmpty(), comparison::users);
        return new AccessReport(state, comparison.drifts);
    }

    /** What nobody could see is no drift of single things: it is not known whether they differ. */
    private <T> void with(Observed<T> seen, boolean isDeclared, Consumer<T> compare) {
        if (!isDeclared) {
            return;
        }
        if (seen.isComplete()) {
            seen.value().ifPresent(compare);
            return;
        }
        for (Gap gap : seen.gaps()) {
            drifts.add(new AccessDrift(
                    Kind.NOT_READABLE,
                    gap.subject(),
                    Reasons.from("could not be read: " + gap.kind() + " (" + gap.cause() + ")", gap.cause()),
                    remedy(gap),
                    List.of()));
        }
    }

    private static String remedy(Gap gap) {
        if (gap.needsNewerClient()) {
            return "use a newer kafka-clients";
        }
        return switch (gap.kind()) {
            case DENIED -> "use a principal with DESCRIBE and DESCRIBE_CONFIGS on the cluster";
            case UNSUPPORTED ->
                "enable it on the brokers (ACLs require authorizer.class.name)," + " or remove it from the policy";
            default -> "retry when the brokers respond";
        };
    }

    private void users(Map<String, Map<String, Integer>> seen) {
        policy.users().forEach((name, mechanisms) -> {
            Set<String> there = seen.getOrDefault(name, Map.of()).keySet();
            boolean isThere = mechanisms.isEmpty() ? !there.isEmpty() : there.containsAll(mechanisms);
            if (!isThere) {
                String wanted = mechanisms.isEmpty() ? "SCRAM-SHA-512" : String.join(", ", mechanisms);
                drifts.add(new AccessDrift(
                        Kind.MISSING_USER,
                        "user " + name,
                        "cannot log in with " + (mechanisms.isEmpty() ? "SCRAM" : wanted),
                        "set a password for " + wanted + " with quorate.access().setPassword(...)",
                        List.of()));
            }
        });
        seen.forEach((name, mechanisms) -> {
            if (!policy.users().containsKey(name) && policy.owned().owns(name)) {
                drifts.add(new AccessDrift(
                        Kind.UNDECLARED_USER,
                        "user " + name,
                        "can log in with " + String.join(", ", mechanisms.keySet()) + ", but is not declared",
                        "declare it, or delete its credentials manually: a deleted password cannot be restored",
                        List.of()));
            }
        });
    }
}

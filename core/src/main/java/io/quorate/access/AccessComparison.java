// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.text.EncodedUserNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the drifts for {@link AccessPolicy#validate}. Compares SCRAM users itself, ACLs through {@link AclComparison} and quotas through
 * {@link QuotaComparison}.
 */
final class AccessComparison {
    private final AccessPolicy policy;
    private final List<AccessDrift> drifts = new ArrayList<>();

    private AccessComparison(AccessPolicy policy) {
        this.policy = policy;
    }

    static AccessReport compare(AccessPolicy policy, AccessState state, HostRanges ranges) {
        AccessComparison comparison = new AccessComparison(policy);
        comparison.compareSection(
                state.access().acls(),
                !policy.grants().isEmpty(),
                "set authorizer.class.name on the brokers and controllers",
                acls -> comparison.drifts.addAll(AclComparison.findDrifts(policy, acls, state.withoutAcls(), ranges)));
        comparison.compareSection(
                state.access().quotas(),
                !policy.quotas().isEmpty(),
                "use brokers that offer the quota API (Kafka 2.6 or later)",
                quotas -> comparison.drifts.addAll(QuotaComparison.drifts(policy, quotas)));
        comparison.compareSection(
                state.access().scramUsers(),
                !policy.users().isEmpty(),
                "use brokers that offer the SCRAM API (Kafka 2.7 or later, 3.5 with KRaft)",
                comparison::addUserDrifts);
        return new AccessReport(state, comparison.drifts);
    }

    /**
     * Compares one section (ACLs, quotas or users), unless the policy neither declares anything in it nor owns names. An incomplete section
     * is not compared: its gaps are reported instead, because it is unknown whether its entries differ.
     */
    private <T> void compareSection(Observed<T> seen, boolean isDeclared, String howToEnable, Consumer<T> compare) {
        if (!isDeclared && policy.owned().names().isEmpty()) {
            return;
        }
        if (seen.isComplete()) {
            seen.value().ifPresent(compare);
            return;
        }
        for (Gap gap : seen.gaps()) {
            // Owning names does not require a feature that the cluster lacks.
            if (!isDeclared && gap.category() == Gap.Category.UNSUPPORTED && !gap.needsNewerClient()) {
                continue;
            }
            drifts.add(AccessDrift.notReadable(gap, remedy(gap, howToEnable)));
        }
    }

    private static String remedy(Gap gap, String howToEnable) {
        if (gap.needsNewerClient()) {
            return "use a newer kafka-clients";
        }
        return switch (gap.category()) {
            case DENIED ->
                FailedLogins.remedyForDenial(gap, "use a principal with DESCRIBE and DESCRIBE_CONFIGS on the cluster");
            case UNSUPPORTED -> howToEnable + ", or remove them from the policy";
            default -> "retry when the brokers respond";
        };
    }

    private void addUserDrifts(Map<String, Map<String, Integer>> seen) {
        policy.users().forEach((name, mechanisms) -> {
            Set<String> there = seen.getOrDefault(EncodedUserNames.resolveStoredName(name, seen.keySet()), Map.of())
                    .keySet();
            // A user that is declared without mechanisms may have a password of any mechanism.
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
        Set<String> declared = policy.users().keySet().stream()
                .map(name -> EncodedUserNames.resolveStoredName(name, seen.keySet()))
                .collect(Collectors.toSet());
        seen.forEach((name, mechanisms) -> {
            if (!declared.contains(name) && policy.owned().owns(name)) {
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

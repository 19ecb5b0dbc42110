// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.internal.QuotaEffect;
import io.quorate.backup.QuotaBackup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares declared quotas with those of a cluster, and judges each difference by its effect on clients. */
final class QuotaComparison {
    private QuotaComparison() {}

    /** Prepares to judge the quota steps among these, in a cluster that has the given quotas. */
    static QuotaEffect effectOf(List<QuotaBackup> seen, List<? extends AccessStep> steps) {
        return new QuotaEffect(
                seen,
                steps.stream()
                        .filter(ChangeLimit.class::isInstance)
                        .map(ChangeLimit.class::cast)
                        .map(ChangeLimit::toQuotaChange)
                        .toList());
    }

    static List<AccessDrift> drifts(AccessPolicy policy, List<QuotaBackup> seen) {
        List<ChangeLimit> differences = differences(policy, seen);
        QuotaEffect effect = effectOf(
                seen,
                differences.stream().filter(step -> problem(step).isEmpty()).toList());
        return differences.stream().map(step -> drift(step, effect)).toList();
    }

    static String subject(ChangeLimit step) {
        return new QuotaBackup(step.entity(), Map.of()).subject();
    }

    private static List<ChangeLimit> differences(AccessPolicy policy, List<QuotaBackup> seen) {
        Map<String, Map<String, Double>> existing = limitsBySubject(seen);
        Map<String, Map<String, Double>> declared = limitsBySubject(policy.quotas());
        List<ChangeLimit> steps = new ArrayList<>();
        for (QuotaBackup quota : policy.quotas()) {
            Map<String, Double> there = existing.getOrDefault(quota.subject(), Map.of());
            quota.limits().forEach((key, limit) -> {
                if (!limit.equals(there.get(key))) {
                    steps.add(new ChangeLimit(
                            quota.entity(), key, Optional.ofNullable(there.get(key)), Optional.of(limit)));
                }
            });
        }
        for (QuotaBackup quota : seen) {
            Map<String, Double> wanted = declared.getOrDefault(quota.subject(), Map.of());
            quota.limits().forEach((key, limit) -> {
                if (!wanted.containsKey(key) && isOwned(policy, quota)) {
                    steps.add(new ChangeLimit(quota.entity(), key, Optional.of(limit), Optional.empty()));
                }
            });
        }
        return steps;
    }

    private static Map<String, Map<String, Double>> limitsBySubject(List<QuotaBackup> quotas) {
        Map<String, Map<String, Double>> limits = new HashMap<>();
        quotas.forEach(quota -> limits.put(quota.subject(), quota.limits()));
        return limits;
    }

    /** A default entity applies to all clients, so only a policy that owns all names owns its quota. */
    private static boolean isOwned(AccessPolicy policy, QuotaBackup quota) {
        return policy.owned().ownsAll()
                || quota.entity().values().stream()
                        .allMatch(name -> name.filter(policy.owned()::owns).isPresent());
    }

    /** Checked when planning, not when reading: older brokers accepted more, and their exported files must still open. */
    private static Optional<String> problem(ChangeLimit step) {
        return step.to().flatMap(limit -> QuotaRules.problem(step.entity(), step.key(), limit));
    }

    private static AccessDrift drift(ChangeLimit step, QuotaEffect effect) {
        Optional<String> problem = problem(step);
        if (problem.isPresent()) {
            return new AccessDrift(
                    Kind.INVALID_LIMIT,
                    subject(step),
                    difference(step),
                    "correct the declaration, which brokers would reject: " + problem.get(),
                    List.of());
        }
        // An empty "to" removes the limit, and an empty "from" adds one. Either can tighten a client's limit, because
        // it can change which entity's quota applies to that client.
        if (step.to().isEmpty()) {
            String remedy = "declare it, or remove it with consent";
            return effect.tightening(step.toQuotaChange())
                    .map(how -> drift(
                            step, Kind.UNDECLARED_HIGHER_LIMIT, remedy + " to UNKNOWN_OWNER and AVAILABILITY: " + how))
                    .orElseGet(() -> drift(step, Kind.UNDECLARED_LIMIT, remedy));
        }
        if (step.from().isEmpty()) {
            return effect.tightening(step.toQuotaChange())
                    .map(how -> drift(step, Kind.MISSING_LOWER_LIMIT, "set it with consent: " + how))
                    .orElseGet(() -> drift(step, Kind.MISSING_LIMIT, "set it"));
        }
        return step.to().get() > step.from().get()
                ? drift(step, Kind.LOW_LIMIT, "raise it")
                : drift(
                        step,
                        Kind.HIGH_LIMIT,
                        "lower it with consent: clients that are within their current quota would be throttled");
    }

    private static AccessDrift drift(ChangeLimit step, Kind kind, String remedy) {
        return new AccessDrift(kind, subject(step), difference(step), remedy, List.of(step));
    }

    private static String difference(ChangeLimit step) {
        String found = step.from().map(String::valueOf).orElse("none");
        return step.to()
                .map(limit -> "expected " + step.key() + "=" + limit + ", found " + found)
                .orElse("undeclared quota: " + step.key() + "=" + found);
    }
}

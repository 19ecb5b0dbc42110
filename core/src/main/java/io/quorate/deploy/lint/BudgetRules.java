// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.Manifests.Resource;
import io.quorate.internal.text.Text;
import java.util.List;

/** Disruption budgets that are missing, too lax or overlapping: K22. */
final class BudgetRules implements Rules {
    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            List<Resource> matchingBudgets = cluster.resources("PodDisruptionBudget").stream()
                    .filter(budget -> maySelect(budget, workload))
                    .toList();
            if (matchingBudgets.isEmpty()
                    && (workload.replicas() > 1 || cluster.workloads().size() > 1)) {
                findings.warning(
                        LintRule.K22,
                        workload.place(workload.document()),
                        "no PodDisruptionBudget selects the pods of " + workload.name()
                                + ": draining two machines can evict two nodes at once",
                        cluster.workloads().size() == 1
                                ? "Add a PodDisruptionBudget with maxUnavailable: 1 for these pods"
                                : "Add one PodDisruptionBudget for all pods that share a role, with minAvailable one below their number");
            }
            checkOverlap(workload, matchingBudgets, findings);
            matchingBudgets.forEach(budget -> checkEvictionLimit(workload, budget, cluster, findings));
        }
    }

    /** Compares only {@code matchLabels}. That is enough not to warn of a missing budget; other findings use {@link #selects}. */
    private static boolean maySelect(Resource budget, Workload workload) {
        return workload.isSelectedBy(budget.document().at("spec", "selector", "matchLabels"));
    }

    /**
     * Whether the budget is known to select the workload's pods. A budget with {@code matchExpressions} is not, because they are not
     * evaluated. If only one of the two documents names a namespace, both are assumed to be in it.
     */
    private static boolean selects(Resource budget, Workload workload) {
        Yaml namespace = budget.document().at("metadata", "namespace");
        Yaml ofPods = workload.document().at("metadata", "namespace");
        return maySelect(budget, workload)
                && budget.document()
                        .at("spec", "selector", "matchExpressions")
                        .items()
                        .isEmpty()
                && (namespace.isMissing() || ofPods.isMissing() || namespace.is(ofPods.textOr("")));
    }

    private static void checkOverlap(Workload workload, List<Resource> matchingBudgets, LintFindingCollector findings) {
        List<String> names = matchingBudgets.stream()
                .filter(budget -> selects(budget, workload))
                .map(Resource::name)
                .distinct()
                .toList();
        if (names.size() > 1) {
            findings.warning(
                    LintRule.K22,
                    workload.place(workload.document()),
                    "PodDisruptionBudgets " + Text.and(names) + " select the pods of " + workload.name()
                            + ": Kubernetes refuses to evict a pod that has more than one",
                    "Extend one budget to the pods of the others, with minAvailable one below the total, then delete the others");
        }
    }

    private static void checkEvictionLimit(
            Workload workload, Resource budget, LintedCluster cluster, LintFindingCollector findings) {
        int pods = cluster.workloads().stream()
                .filter(other -> selects(budget, other))
                .mapToInt(Workload::replicas)
                .sum();
        Yaml spec = budget.document().at("spec");
        Yaml max = spec.at("maxUnavailable");
        Yaml min = spec.at("minAvailable");
        // A lax budget may allow two evictions at once. Any percentage in maxUnavailable counts as lax.
        boolean isLax = (!max.isMissing() && !max.is("1") && !max.is("0"))
                || min.is("0")
                || min.is("0%")
                || min.number().orElse(pods) < pods - 1;
        // Kubernetes derives the expected number of pods from the owners of the pods that exist. While the only pod of
        // a workload is gone, maxUnavailable therefore does not count it as unavailable.
        boolean missesAPod = max.is("1") && workload.replicas() == 1 && pods > 1;
        // A lax budget over a single pod cannot evict two.
        if ((isLax && pods != 1) || missesAPod) {
            findings.warning(
                    LintRule.K22,
                    budget.place(spec),
                    "PodDisruptionBudget " + budget.name()
                            + (missesAPod
                                    ? " allows another eviction while the only pod of " + workload.name()
                                            + " is missing"
                                    : " allows more than one node of " + workload.name() + " to be evicted at once"),
                    "Replace its limit with a minAvailable that is one below the number of pods that it selects");
        }
    }
}

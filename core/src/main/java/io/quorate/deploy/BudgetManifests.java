// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ProcessRole;
import io.quorate.topology.TopologyNode;
import java.util.List;

/**
 * The PodDisruptionBudgets of {@link KubernetesManifests}. Each pod has exactly one, because Kubernetes refuses to evict a pod that has
 * two.
 */
record BudgetManifests(ClusterTopology topology, String namespace, boolean forbidsEvictions) {
    List<YamlMap> budgets() {
        if (topology.controllers().stream().noneMatch(TopologyNode::isBroker)) {
            return List.of(
                    ofRole(ProcessRole.BROKER, topology.brokers().size()),
                    ofRole(ProcessRole.CONTROLLER, topology.controllers().size()));
        }
        // A node with both roles would match both budgets, so one budget covers all pods. It has the name of the
        // brokers' budget, so that applying it replaces that one.
        return List.of(budget(
                ProcessRole.BROKER,
                evictionLimit(topology.nodes().size())
                        .put(
                                "selector",
                                YamlMap.of("matchLabels", Labels.of(topology)),
                                "Covers all pods. After you apply this, delete the budget "
                                        + name(ProcessRole.CONTROLLER) + " if it exists.")));
    }

    private YamlMap ofRole(ProcessRole role, int pods) {
        return budget(role, evictionLimit(pods).put("selector", YamlMap.of("matchLabels", Labels.of(topology, role))));
    }

    private YamlMap evictionLimit(int pods) {
        if (forbidsEvictions) {
            // Unlike a minimum, this also holds while the pods of retiring nodes still run.
            return new YamlMap()
                    .put(
                            "maxUnavailable",
                            0,
                            "No evictions: cordon the machine, and move its pods with UpgradeRequest.restart().onlyNodes(...).");
        }
        // Not maxUnavailable: 1, for which Kubernetes counts only the StatefulSets that still have a pod.
        return new YamlMap()
                .put(
                        "minAvailable",
                        pods - 1,
                        "All pods but one, in sync or not. While retiring nodes still run, generate this file with forbidEvictions().");
    }

    private YamlMap budget(ProcessRole role, YamlMap spec) {
        return YamlMap.of("apiVersion", "policy/v1")
                .put("kind", "PodDisruptionBudget")
                .put("metadata", Labels.metadata(topology, namespace, name(role)))
                .put("spec", spec);
    }

    private String name(ProcessRole role) {
        return topology.name() + "-" + role.configValue() + "s";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.OpenControllerListeners;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Warns of a controller listener in properties files that bypasses the brokers' login: K27. Containers are left out, because a port that no
 * file publishes stays inside their network, and {@link KubernetesServiceRules} reports a Service that exposes a controller.
 */
final class ControllerAccessRules implements Rules {
    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        List<KafkaNode> files = cluster.nodesWithPeers().stream()
                .filter(node -> node.origin == KafkaNode.Origin.FILE)
                .toList();
        List<Map<String, String>> all =
                files.stream().map(ControllerAccessRules::settings).toList();
        if (OpenControllerListeners.find(all).isEmpty()) {
            return;
        }
        // The warning stands in the files of the open controllers, or in those of the brokers if no controller's file
        // was passed.
        boolean includesController = files.stream().anyMatch(KafkaNode::isController);
        for (KafkaNode node : includesController ? cluster.controllers() : cluster.nodes()) {
            Set<String> open = OpenControllerListeners.findOn(List.of(settings(node)), all);
            if (!open.isEmpty()) {
                findings.warning(
                        LintRule.K27,
                        node,
                        "controller.listener.names",
                        OpenControllerListeners.describe(open),
                        OpenControllerListeners.REMEDY);
            }
        }
    }

    private static Map<String, String> settings(KafkaNode node) {
        Map<String, String> values = new HashMap<>();
        node.settings.forEach(
                (key, setting) -> values.put(key, setting.value().orElse(OpenControllerListeners.UNKNOWN_VALUE)));
        if (node.isController() && !node.isComplete) {
            values.putIfAbsent(NodeListeners.PROTOCOL_MAP, OpenControllerListeners.UNKNOWN_VALUE);
        }
        return values;
    }
}

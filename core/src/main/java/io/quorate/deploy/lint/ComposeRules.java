// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks Compose services for port conflicts, {@code depends_on}, replicas and a missing stop grace period: K26, K28. */
final class ComposeRules implements Rules {
    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Map<String, String> ports = new HashMap<>();
        Set<String> names =
                cluster.composeNodes().stream().map(node -> node.name).collect(Collectors.toSet());
        for (KafkaNode node : cluster.composeNodes()) {
            checkPortConflicts(node, ports, findings);
            Yaml depends = node.service.at("depends_on");
            boolean onKafka = depends.items().stream().anyMatch(name -> names.contains(name.textOr("")));
            if (onKafka) {
                findings.warning(
                        LintRule.K28,
                        node,
                        depends.place(),
                        "depends_on waits only until the other containers have started, not until Kafka is ready",
                        "Remove it, since nodes retry until they find each other, or use condition:"
                                + " service_healthy with a health check");
            }
            Yaml replicas = node.service.at("deploy", "replicas");
            if (replicas.number().orElse(1) > 1) {
                findings.error(
                        LintRule.K28,
                        node,
                        replicas.place(),
                        "all replicas of a service have the same id and the same disk",
                        "Define a separate service for each node");
            }
            if (node.service.at("stop_grace_period").isMissing()) {
                findings.warning(
                        LintRule.K26,
                        node,
                        node.place,
                        "stop_grace_period is not set, so Kafka is killed after 10 s: a slower shutdown causes"
                                + " log recovery on the next start",
                        "Set stop_grace_period: 2m");
            }
        }
    }

    private static void checkPortConflicts(KafkaNode node, Map<String, String> taken, LintFindingCollector findings) {
        for (Yaml port : node.service.at("ports").items()) {
            String published = port.text()
                    .filter(text -> text.contains(":"))
                    .map(text -> text.substring(0, text.lastIndexOf(':')))
                    .map(text -> text.substring(text.lastIndexOf(':') + 1))
                    .orElse(port.at("published").textOr(""));
            String other =
                    published.isEmpty() || published.contains("$") ? null : taken.putIfAbsent(published, node.name);
            if (other != null && !other.equals(node.name)) {
                findings.error(
                        LintRule.K28,
                        port.place(),
                        node.name + " and " + other + " both publish port " + published
                                + ": the second one does not start",
                        "Publish each node on a different port");
            }
        }
    }
}

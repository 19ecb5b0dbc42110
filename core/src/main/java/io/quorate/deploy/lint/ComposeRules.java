// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks Compose services for port conflicts, {@code depends_on}, replicas and a missing stop grace period: K26, K28. */
final class ComposeRules implements Rules {
    /** An entry of a service's {@code ports}. An empty address stands for every address of the host. */
    private record Binding(String service, String address, String published, String target, String protocol) {
        static Binding of(String service, Yaml port) {
            if (port.text().isEmpty()) {
                return new Binding(
                        service,
                        port.at("host_ip").textOr(""),
                        port.at("published").textOr(""),
                        port.at("target").textOr(""),
                        port.at("protocol").textOr("tcp"));
            }
            List<String> fields = ComposeShortSyntax.fields(port.textOr(""));
            int last = fields.size() - 1;
            String[] target = fields.get(last).split("/", 2);
            return new Binding(
                    service,
                    String.join(":", fields.subList(0, Math.max(0, last - 1))).replaceAll("[\\[\\]]", ""),
                    last > 0 ? fields.get(last - 1) : "",
                    target[0],
                    target.length > 1 ? target[1] : "tcp");
        }

        /** Docker chooses a free port if none is given, as by a variable without a default, or if one target has a range. */
        boolean hasFixedPort() {
            return published.matches("\\d+|\\$\\{\\w+:?-\\d+}")
                    || (published.matches("\\d+-\\d+") && target.matches("\\d+-\\d+"));
        }

        boolean includesAddressOf(Binding other) {
            return address.isEmpty()
                    || Hosts.canonical(address).equals(Hosts.canonical(other.address))
                    || (address.equals("0.0.0.0") && Hosts.isIpv4(other.address))
                    || (address.equals("::") && Hosts.isIpv6(other.address));
        }
    }

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Map<String, List<Binding>> ports = new HashMap<>();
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

    private static void checkPortConflicts(
            KafkaNode node, Map<String, List<Binding>> taken, LintFindingCollector findings) {
        for (Yaml port : node.service.at("ports").items()) {
            Binding own = Binding.of(node.name, port);
            if (!own.hasFixedPort()) {
                continue;
            }
            List<Binding> earlier =
                    taken.computeIfAbsent(own.published() + "/" + own.protocol(), _ -> new ArrayList<>());
            earlier.stream()
                    .filter(other -> !other.service().equals(node.name))
                    .filter(other -> own.includesAddressOf(other) || other.includesAddressOf(own))
                    .findFirst()
                    .ifPresent(other -> findings.error(
                            LintRule.K28,
                            port.place(),
                            node.name + " and " + other.service() + " both publish port " + own.published()
                                    + ": the second one does not start",
                            "Publish each node on a different port"));
            earlier.add(own);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.VoterEntry;
import io.quorate.internal.text.Hosts;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Voters that share a machine: K08. Other rules do not count the nodes of a properties file, because it describes only
 * one. These are warnings, as such a cluster works and is usual for development.
 */
final class VoterMachines implements Rules {
    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            if (node.origin == KafkaNode.Origin.FILE) {
                Map<String, Set<String>> idsByMachine = new TreeMap<>();
                Voters.of(node)
                        .forEach(voter -> idsByMachine
                                .computeIfAbsent(machine(voter), _ -> new TreeSet<>())
                                .add(voter.id()));
                idsByMachine.forEach((machine, ids) -> {
                    if (ids.size() > 1) {
                        reportSharedMachine(node, machine, ids, findings);
                    }
                });
            }
        }
    }

    private static String machine(VoterEntry voter) {
        String host = voter.host().toLowerCase(Locale.ROOT);
        return Hosts.isLoopback(host) ? "localhost" : host;
    }

    private static void reportSharedMachine(
            KafkaNode node, String machine, Set<String> ids, LintFindingCollector findings) {
        int voters = node.list(Voters.KEY).size();
        findings.warning(
                LintRule.K08,
                node,
                Voters.KEY,
                "voters " + String.join(", ", ids) + " are on one machine, " + machine + ": "
                        + (2 * ids.size() >= voters ? "losing it loses the quorum" : "they fail together")
                        + (voters == 2 ? ", and two controllers tolerate no failure" : ""),
                LintRemedies.ofQuorum(
                        "run three or five controllers, each on its own machine, unless it is for development only"));
    }
}

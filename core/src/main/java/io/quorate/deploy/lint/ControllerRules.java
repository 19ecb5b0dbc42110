// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks that there is an odd number of controllers, at least three, and that they are not all in one zone: K08. */
final class ControllerRules implements Rules {
    private static final String ROLES = "process.roles";
    private static final String ZONE = "topology.kubernetes.io/zone";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        List<KafkaNode> controllers = cluster.controllers();
        if (!cluster.isWhole() || controllers.isEmpty()) {
            return;
        }
        int count = controllers.size();
        if (count == 1) {
            reportSingleController(cluster, findings);
        } else if (count == 2) {
            findings.error(
                    LintRule.K08,
                    controllers.getFirst().placeOf(ROLES),
                    "there are two controllers: losing either one loses the quorum, which is worse than having one",
                    LintRemedies.ofQuorum("run three or five controllers"));
        } else if (count % 2 == 0) {
            findings.warning(
                    LintRule.K08,
                    controllers.getFirst().placeOf(ROLES),
                    count + " controllers tolerate no more failures than " + (count - 1),
                    LintRemedies.ofQuorum("run " + (count - 1) + " controllers, or " + (count + 1)));
        } else {
            checkZones(controllers, findings);
        }
    }

    private static void reportSingleController(LintedCluster cluster, LintFindingCollector findings) {
        boolean alone = cluster.nodes().size() == 1;
        findings.warning(
                LintRule.K08,
                cluster.controllers().getFirst().placeOf(ROLES),
                alone
                        ? "there is one node: nothing can be read or written while it restarts, and losing its"
                                + " disk loses all data"
                        : "there is one controller: no leader elections or metadata changes are possible while it"
                                + " restarts, and losing its disk loses the cluster",
                LintRemedies.ofQuorum(
                        alone
                                ? "run three nodes, unless it is for development only"
                                : "run three or five controllers"));
    }

    private static void checkZones(List<KafkaNode> controllers, LintFindingCollector findings) {
        Set<String> zones = new TreeSet<>();
        controllers.forEach(controller ->
                zones.add(controller.workload.map(ControllerRules::zone).orElse("")));
        if (zones.size() == 1 && !zones.contains("")) {
            findings.warning(
                    LintRule.K08,
                    controllers.getFirst().place,
                    "all controllers are in zone " + zones.iterator().next() + ": a zone outage loses the quorum",
                    LintRemedies.ofQuorum("spread the controllers over three zones"));
        }
    }

    private static String zone(Workload workload) {
        String selector = workload.pod().at("nodeSelector", ZONE).textOr("");
        if (!selector.isEmpty()) {
            return selector;
        }
        for (Yaml term : workload.pod()
                .at("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
                .items()) {
            for (Yaml expression : term.at("matchExpressions").items()) {
                if (expression.at("key").is(ZONE)
                        && expression.at("values").items().size() == 1) {
                    return expression.at("values").words().strip();
                }
            }
        }
        return "";
    }
}

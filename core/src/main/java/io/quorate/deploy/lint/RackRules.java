// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** If any broker has a {@code broker.rack}, checks that all have one, and that it is neither empty nor the same on all: K24. */
final class RackRules implements Rules {
    private static final String RACK = "broker.rack";
    private static final String FIX = "Set broker.rack on every broker to its rack or zone" + LintRemedies.REASSIGN;

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        List<KafkaNode> brokers = cluster.brokers();
        List<KafkaNode> withRack =
                brokers.stream().filter(node -> node.isSet(RACK)).toList();
        if (withRack.isEmpty() || !cluster.isWhole()) {
            return;
        }
        Set<String> racks = withRack.stream()
                .flatMap(node -> node.value(RACK).stream())
                .collect(Collectors.toCollection(TreeSet::new));
        boolean known = withRack.stream().allMatch(node -> node.value(RACK).isPresent());
        if (withRack.size() < brokers.size()) {
            warn(
                    withRack,
                    "only " + withRack.size() + " of " + brokers.size() + " brokers "
                            + Text.plural(withRack.size(), "has", "have")
                            + " a broker.rack: replicas of a partition can share a rack",
                    findings);
        } else if (racks.contains("")) {
            warn(
                    withRack,
                    "broker.rack is empty, which Kafka treats as a rack name: replicas are not spread",
                    findings);
        } else if (racks.size() == 1 && brokers.size() >= DurabilityRules.RECOMMENDED_REPLICAS && known) {
            warn(
                    withRack,
                    "broker.rack is " + racks.iterator().next() + " on every broker: replicas are not spread",
                    findings);
        }
    }

    private static void warn(List<KafkaNode> withRack, String breaks, LintFindingCollector findings) {
        findings.warning(LintRule.K24, withRack.getFirst().placeOf(RACK), breaks, FIX);
    }
}

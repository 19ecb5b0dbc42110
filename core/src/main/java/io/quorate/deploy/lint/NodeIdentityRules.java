// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Checks that node ids are numeric, consistent and unique (K01, K31), and that containers have the settings required to start (K04). */
final class NodeIdentityRules implements Rules {
    private static final List<String> NEEDED = List.of("node.id", "controller.listener.names");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Map<String, KafkaNode> seen = new HashMap<>();
        for (KafkaNode node : cluster.nodes()) {
            checkIdIsNumericAndUnique(node, seen, findings);
            checkNodeIdMatchesBrokerId(node, findings);
            boolean inContainer = node.origin == KafkaNode.Origin.COMPOSE || node.origin == KafkaNode.Origin.KUBERNETES;
            if (inContainer) {
                checkRequiredSettings(node, findings);
            }
        }
    }

    private static void checkIdIsNumericAndUnique(
            KafkaNode node, Map<String, KafkaNode> seen, LintFindingCollector findings) {
        String key = node.isSet("node.id") ? "node.id" : "broker.id";
        Optional<String> id = node.value(key);
        if (id.isEmpty() || id.get().equals("-1")) { // with ZooKeeper, -1 lets the broker choose
            return;
        }
        if (!id.get().matches("\\d{1,9}")) {
            if (!id.get().contains("$")) { // K02 reports an unexpanded variable
                findings.error(
                        LintRule.K01,
                        node.placeOf(key),
                        key + " of " + node.name + " is \"" + id.get()
                                + "\", but must be a number: the node does not start",
                        node.workload.isPresent()
                                ? "Use the pod's ordinal, from the label apps.kubernetes.io/pod-index or"
                                        + " ${HOSTNAME##*-} in a shell"
                                : "Set it to a number");
            }
            return;
        }
        KafkaNode other = seen.putIfAbsent(id.get(), node);
        if (other == null) {
            return;
        }
        if (node.workload.isPresent() && node.workload.equals(other.workload)) {
            findings.error(
                    LintRule.K01,
                    node.placeOf(key),
                    "all pods of " + node.workload.get().name() + " have " + key + "=" + id.get()
                            + ": the second pod is rejected by the controllers, or replaces the first",
                    "Give each pod its own id");
        } else {
            findings.error(
                    LintRule.K31,
                    node.placeOf(key),
                    node.name + " and " + other.name + " both have " + key + "=" + id.get()
                            + ": brokers and controllers share one id space",
                    "Give each node its own id");
        }
    }

    private static void checkNodeIdMatchesBrokerId(KafkaNode node, LintFindingCollector findings) {
        OptionalInt nodeId = node.number("node.id");
        OptionalInt brokerId = node.number("broker.id");
        // Kafka compares them since release 3.1.
        boolean areCompared = node.getsAsWritten("node.id", "broker.id")
                && node.image
                        .kafkaRelease()
                        .filter(kafka -> kafka.isBefore(3, 1))
                        .isEmpty()
                && !node.mayTakeIdFromCommand();
        if (areCompared && nodeId.isPresent() && brokerId.isPresent() && !nodeId.equals(brokerId)) {
            findings.error(
                    LintRule.K01,
                    node,
                    "broker.id",
                    "node.id is " + nodeId.getAsInt() + ", but broker.id is " + brokerId.getAsInt()
                            + ": Kafka does not start",
                    "Set both to the same id; an existing node must keep the one in its meta.properties");
        }
    }

    private static void checkRequiredSettings(KafkaNode node, LintFindingCollector findings) {
        boolean variablesReplaceDefaults = node.stockEntryPoint && node.image.name.isOf("apache/kafka");
        if (node.isSet("process.roles")) {
            List<String> missing = NEEDED.stream()
                    .filter(node::isKnownUnset)
                    .filter(key -> !key.equals("node.id") || !node.isSet("broker.id"))
                    .toList();
            if (!missing.isEmpty()) {
                findings.error(
                        LintRule.K04,
                        node,
                        "process.roles",
                        String.join(" and ", missing) + Text.plural(missing.size(), " is", " are")
                                + " not set: Kafka does not" + " start"
                                + (variablesReplaceDefaults
                                        ? ", because variables replace the image's entire default configuration"
                                        : ""),
                        "Set " + String.join(" and ", missing));
            }
        } else if (variablesReplaceDefaults && !node.usesZooKeeper() && node.isKnownUnset("process.roles")) {
            findings.error(
                    LintRule.K04,
                    node,
                    node.place,
                    "process.roles is not set: any KAFKA_* variable makes the image drop its default"
                            + " configuration, so Kafka does not start",
                    "Set process.roles, " + String.join(", ", NEEDED) + " and controller.quorum.voters, or no KAFKA_*"
                            + " variable at all");
        }
    }
}

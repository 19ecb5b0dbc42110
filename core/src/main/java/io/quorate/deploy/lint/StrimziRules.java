// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.Manifests.Resource;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Checks the parts of Strimzi's resources that the other rules do not: storage, listeners, ZooKeeper replicas, keys that the operator
 * overrides, and topics. Reports K08, K11, K12, K17, K27, K29 and K32.
 */
final class StrimziRules implements Rules {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final Set<String> OUTSIDE = Set.of("loadbalancer", "nodeport", "route", "ingress");
    /** The operator sets these itself and drops them from {@code config} (strimzi: KafkaClusterSpec, FORBIDDEN_PREFIXES). */
    private static final List<String> OPERATOR_KEY_PREFIXES = List.of(
            "listeners",
            "advertised.",
            "listener.",
            "inter.broker.listener.name",
            "log.dir",
            "zookeeper.connect",
            "node.id",
            "process.roles",
            "broker.id",
            "broker.rack",
            "controller.quorum.voters",
            "controller.listener.names",
            "authorizer.",
            "super.user");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            if (node.origin == KafkaNode.Origin.STRIMZI) {
                checkStorage(node, findings);
            }
        }
        for (Resource kafka : StrimziReader.resources(cluster.found(), "Kafka")) {
            if (cluster.nodes().stream().anyMatch(node -> node.cluster.equals(kafka.name()))) {
                checkKafkaResource(kafka, findings);
                StrimziReader.resources(cluster.found(), "KafkaTopic").stream()
                        .filter(topic -> StrimziReader.clusterOf(topic).equals(kafka.name()))
                        .forEach(topic -> checkTopic(
                                topic, OptionalInt.of(cluster.brokers().size()), findings));
            }
        }
    }

    private static void checkStorage(KafkaNode node, LintFindingCollector findings) {
        boolean ephemeral = node.storage.at("type").is("ephemeral")
                || node.storage.at("volumes").items().stream()
                        .anyMatch(volume -> volume.at("type").is("ephemeral"));
        if (ephemeral) {
            findings.error(
                    LintRule.K17,
                    node,
                    node.storage.at("type").place(),
                    "storage is ephemeral: the records of a node are lost with its pod",
                    LintRemedies.afterDrain("set type: persistent-claim, with a size"));
        }
    }

    private static void checkKafkaResource(Resource kafka, LintFindingCollector findings) {
        Yaml zooKeepers = kafka.document().at("spec", "zookeeper", "replicas");
        if (zooKeepers.is("1") || zooKeepers.is("2")) {
            findings.warning(
                    LintRule.K08,
                    zooKeepers.place(),
                    "with fewer than three ZooKeeper servers, no leader elections or metadata changes are"
                            + " possible while one restarts",
                    "Set replicas: 3 under zookeeper");
        }
        for (Yaml listener : kafka.document().at("spec", "kafka", "listeners").items()) {
            if (OUTSIDE.contains(listener.at("type").textOr(""))
                    && !listener.at("tls").isTrue()) {
                findings.warning(
                        LintRule.K27,
                        listener.place(),
                        "listener " + listener.at("name").textOr("")
                                + " is exposed outside the cluster without encryption",
                        "For a new listener, set tls: true" + LintRemedies.ADD_LISTENER);
            }
        }
        kafka.document().at("spec", "kafka", "config").entries().forEach((key, value) -> {
            if (OPERATOR_KEY_PREFIXES.stream().anyMatch(key::startsWith)) {
                findings.warning(
                        LintRule.K29,
                        value.place(),
                        key + " has no effect: Strimzi sets it itself",
                        "Remove it, and use the fields of spec.kafka");
            }
        });
    }

    /** Checks a topic's replicas and min ISR. The number of brokers is empty if its cluster is not among the files. */
    static void checkTopic(Resource topic, OptionalInt brokers, LintFindingCollector findings) {
        Yaml replicas = topic.document().at("spec", "replicas");
        Yaml minIsr = topic.document().at("spec", "config", MIN_ISR);
        int count = replicas.number().orElse(-1);
        if (count < 1) {
            return;
        }
        if (brokers.isPresent() && count > brokers.getAsInt()) {
            findings.error(
                    LintRule.K32,
                    replicas.place(),
                    "topic " + topic.name() + " requests " + count + " replicas, but the cluster has "
                            + Text.count(brokers.getAsInt(), "broker") + ": it cannot be created",
                    "Set replicas: " + brokers.getAsInt() + ", or run " + count + " brokers");
        } else if (count == 1 && brokers.orElse(0) != 1) {
            findings.warning(
                    LintRule.K12,
                    replicas.place(),
                    "topic " + topic.name()
                            + " has one replica: it is offline while that broker restarts, and lost if its disk fails",
                    "Set replicas: " + Math.min(3, brokers.orElse(3))
                            + "; an existing topic also needs a reassignment, unless the operator uses Cruise Control");
        }
        if (count > 1 && minIsr.number().orElse(0) >= count) {
            findings.error(
                    LintRule.K11,
                    minIsr.place(),
                    "topic " + topic.name() + " has " + MIN_ISR + "=" + minIsr.textOr("") + " and " + count
                            + " replicas: every broker restart stops writes with acks=all",
                    "Set " + MIN_ISR + ": " + (count - 1));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** Checks that the cluster id of containers is set, valid, not a well-known sample, and the same on all KRaft nodes: K03. */
final class ClusterIdRules implements Rules {
    private static final String KEY = "CLUSTER_ID";
    /** Cluster ids that images use by default, or that appear in their examples and in tutorials. */
    private static final Set<String> SAMPLE_IDS = Set.of(
            "5L6g3nShT-eMCtK--X86sw",
            "4L6g3nShT-eMCtK--X86sw",
            "MkU3OEVBNTcwNTJENDM2Qk",
            "MkU3OEVBNTcwNTJENDM2Qg",
            "abcdefghijklmnopqrstuv",
            "r4zt_wrqTRuT7W2NJsB_GA",
            "Some_Cluster_Id_1234567");

    private static final String GENERATE_ID_FIX =
            "For a new cluster, generate an id once with kafka-storage random-uuid, and set it on all nodes"
                    + LintRemedies.KEEP_ID;

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Set<String> distinctIds = new TreeSet<>();
        for (KafkaNode node : cluster.nodes()) {
            if (node.usesZooKeeper()
                    || node.origin == KafkaNode.Origin.FILE
                    || node.origin == KafkaNode.Origin.STRIMZI) {
                continue;
            }
            Optional<LintedSetting> id = node.clusterId;
            if (id.isEmpty()) {
                checkMissingId(node, cluster.nodes().size(), findings);
                continue;
            }
            Optional<String> value = id.get().value();
            value.ifPresent(text -> checkIdValue(text, node, id.get(), findings));
            value.ifPresent(distinctIds::add);
            if (distinctIds.size() > 1) {
                findings.error(
                        LintRule.K03,
                        id.get().place(),
                        "nodes have different cluster ids, " + String.join(" and ", distinctIds)
                                + ": they reject each other",
                        "For a new cluster, set the same id on all nodes; an existing node starts only with the cluster.id in"
                                + " its meta.properties, so replace a node of another cluster with a new one");
                return;
            }
        }
    }

    /** Reports a missing cluster id if the image's entry point then uses a default id, or generates one for each node. */
    private static void checkMissingId(KafkaNode node, int nodes, LintFindingCollector findings) {
        if (!node.stockEntryPoint || !node.isComplete) {
            return;
        }
        if (node.image.name.isOf("apache/kafka") || node.image.name.isOf("confluentinc/confluent-local")) {
            findings.warning(
                    LintRule.K03,
                    node,
                    node.place,
                    KEY
                            + " is not set: the image uses a well-known default, so a node can join the wrong cluster unnoticed",
                    GENERATE_ID_FIX);
        } else if (node.image.isBitnami() && nodes > 1) {
            findings.error(
                    LintRule.K03,
                    node,
                    node.place,
                    "KAFKA_KRAFT_CLUSTER_ID is not set: each node generates its own, and the nodes reject each other",
                    GENERATE_ID_FIX);
        }
    }

    private static void checkIdValue(
            String value, KafkaNode node, LintedSetting setting, LintFindingCollector findings) {
        if (value.contains("random-uuid")) {
            findings.error(
                    LintRule.K03,
                    node,
                    setting.place(),
                    "a new cluster id is generated on every start: nodes get different ids, and a formatted node"
                            + " rejects its own storage",
                    GENERATE_ID_FIX);
        } else if (SAMPLE_IDS.contains(value)) {
            findings.warning(
                    LintRule.K03,
                    node,
                    setting.place(),
                    setting.key() + "=" + value
                            + " is a sample id that many clusters use: a node can join the wrong cluster unnoticed",
                    GENERATE_ID_FIX);
        } else if (!isUuid(value)) {
            // StorageTool of 3.8.1 refuses it, that of 3.9.2 does not.
            boolean isRefused = node.image
                    .kafkaRelease()
                    .filter(kafka -> kafka.isBefore(3, 9))
                    .isPresent();
            String what = setting.key() + "=" + value + " is not a valid Kafka UUID";
            if (isRefused) {
                findings.error(
                        LintRule.K03,
                        node,
                        setting.place(),
                        what + ": the node does not start with it",
                        GENERATE_ID_FIX);
            } else {
                findings.warning(
                        LintRule.K03,
                        node,
                        setting.place(),
                        what + ": releases before 3.9 do not start with it",
                        GENERATE_ID_FIX);
            }
        }
    }

    private static boolean isUuid(String text) {
        try {
            Uuid.fromString(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}

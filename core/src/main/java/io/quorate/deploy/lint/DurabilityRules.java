// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.OptionalInt;

/**
 * Checks the default replication factor, the min ISR and unclean leader election: K11, K12, K16, K32. The suggested values depend on the
 * number of brokers.
 */
final class DurabilityRules implements Rules {
    static final int RECOMMENDED_REPLICAS = 3;
    private static final String REPLICAS = "default.replication.factor";
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        OptionalInt brokers = cluster.exactBrokerCount();
        for (KafkaNode node : cluster.brokers()) {
            if (node.isTrue(UNCLEAN)) {
                findings.error(
                        LintRule.K16,
                        node,
                        UNCLEAN,
                        UNCLEAN
                                + "=true: an out-of-sync replica can become leader, which loses the acknowledged"
                                + " records that it lacks",
                        "Set " + UNCLEAN + "=false");
            }
            boolean exceedsBrokers = reportIfReplicasExceedBrokers(node, brokers, findings);
            if (brokers.orElse(0) == 1) {
                reportSingleBroker(node, cluster, findings);
            } else {
                checkReplicationFactor(node, cluster, findings);
            }
            // The fix of K32 lowers a min ISR that is too high, but raises none.
            if (!exceedsBrokers || node.number(MIN_ISR, 1).orElse(2) < 2) {
                checkMinIsr(node, brokers, findings);
            }
        }
    }

    /** Reports a default replication factor above the number of brokers, and returns whether it did. */
    private static boolean reportIfReplicasExceedBrokers(
            KafkaNode node, OptionalInt brokers, LintFindingCollector findings) {
        int replicas = node.number(REPLICAS).orElse(1);
        if (brokers.isEmpty() || replicas <= brokers.getAsInt()) {
            return false;
        }
        findings.error(
                LintRule.K32,
                node,
                REPLICAS,
                REPLICAS + " is " + replicas + ", but the cluster has " + Text.count(brokers.getAsInt(), "broker")
                        + ": topics that use the default replication factor cannot be created",
                "Run " + replicas + " brokers, or set " + REPLICAS + "=" + brokers.getAsInt()
                        + (node.number(MIN_ISR).orElse(1) >= Math.max(2, brokers.getAsInt())
                                ? " and " + MIN_ISR + "=" + Math.max(1, brokers.getAsInt() - 1)
                                : ""));
        return true;
    }

    /** Stays silent if there is exactly one controller, because {@link ControllerRules} then warns already (K08). */
    private static void reportSingleBroker(KafkaNode node, LintedCluster cluster, LintFindingCollector findings) {
        if (cluster.controllers().size() != 1) {
            findings.warning(
                    LintRule.K12,
                    node,
                    node.place,
                    "there is one broker: nothing can be read or written while it restarts, and losing its disk"
                            + " loses all records",
                    "Run three brokers, unless it is for development only; to grow an existing cluster, follow docs/one-to-three.md");
        }
    }

    private static void checkReplicationFactor(KafkaNode node, LintedCluster cluster, LintFindingCollector findings) {
        OptionalInt brokers = cluster.exactBrokerCount();
        int wanted = Math.min(RECOMMENDED_REPLICAS, brokers.orElse(RECOMMENDED_REPLICAS));
        OptionalInt replicas = node.number(REPLICAS, 1);
        if (replicas.orElse(wanted) < wanted) {
            findings.warning(
                    LintRule.K12,
                    node,
                    REPLICAS,
                    node.describeValue(REPLICAS, replicas.getAsInt())
                            + ": topics that use the default replication factor can be lost with a single broker",
                    (brokers.isPresent() ? "Set " : "If there are three brokers or more, set ") + REPLICAS + "="
                            + wanted + LintRemedies.REASSIGN
                            + InternalTopicRules.adviceForThreeReplicas(node, cluster));
        }
    }

    private static void checkMinIsr(KafkaNode node, OptionalInt brokers, LintFindingCollector findings) {
        OptionalInt minIsr = node.number(MIN_ISR, 1);
        OptionalInt replicas = node.number(REPLICAS, 1);
        if (minIsr.isEmpty() || replicas.isEmpty()) {
            return;
        }
        // A replication factor of 1 is a finding of its own, so the min ISR is compared with the recommended factor.
        int effectiveReplicas = replicas.getAsInt() > 1
                ? replicas.getAsInt()
                : Math.min(RECOMMENDED_REPLICAS, brokers.orElse(RECOMMENDED_REPLICAS));
        if (minIsr.getAsInt() > 1 && minIsr.getAsInt() >= effectiveReplicas) {
            findings.error(
                    LintRule.K11,
                    node,
                    MIN_ISR,
                    MIN_ISR + " is " + minIsr.getAsInt()
                            + (effectiveReplicas == 1
                                    ? ", but there is one broker: writes with acks=all fail up to Kafka 3.6, and later it has"
                                            + " no effect"
                                    : " of " + effectiveReplicas
                                            + " replicas: every broker restart stops writes with acks=all"),
                    "Set " + MIN_ISR + "=" + Math.max(1, effectiveReplicas - 1) + LintRemedies.STORED_MIN_ISR);
        } else if (minIsr.getAsInt() < 2 && brokers.orElse(RECOMMENDED_REPLICAS) >= RECOMMENDED_REPLICAS) {
            findings.warning(
                    LintRule.K12,
                    node,
                    MIN_ISR,
                    node.describeValue(MIN_ISR, minIsr.getAsInt())
                            + ": a record can be acknowledged while only one broker has it",
                    (brokers.isPresent() ? "Set " : "If there are three brokers or more, set ") + MIN_ISR
                            + "=2, once topics have three replicas" + LintRemedies.STORED_MIN_ISR);
        }
    }
}

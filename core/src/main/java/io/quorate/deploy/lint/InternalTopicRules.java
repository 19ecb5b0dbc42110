// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Checks the replication factor and min ISR of Kafka's internal topics (K13, K14), and automatic topic creation (K15). */
final class InternalTopicRules implements Rules {
    private static final String AUTO_CREATE = "auto.create.topics.enable";
    private static final int DEFAULT_REPLICAS = 3;
    private static final int DEFAULT_MIN_ISR = 2;

    private static final List<InternalTopic> TOPICS = List.of(
            new InternalTopic(
                    "__consumer_offsets",
                    "offsets.topic.replication.factor",
                    "",
                    "consumer groups",
                    new MinorRelease(0, 0)),
            new InternalTopic(
                    "__transaction_state",
                    "transaction.state.log.replication.factor",
                    "transaction.state.log.min.isr",
                    "transactions",
                    new MinorRelease(0, 0)),
            new InternalTopic(
                    "__share_group_state",
                    "share.coordinator.state.topic.replication.factor",
                    "share.coordinator.state.topic.min.isr",
                    "share groups",
                    new MinorRelease(4, 2)));

    /**
     * An internal topic: its name, the keys of its replication factor and min ISR (empty if it has none), the feature that needs it, and
     * the release from which that feature is on by default.
     */
    private record InternalTopic(String name, String replicas, String minIsr, String users, MinorRelease since) {
        /** Whether the topic belongs to a new feature, without which most clusters work. */
        boolean isRare() {
            return since.major() > 0;
        }

        boolean appliesTo(KafkaNode node) {
            return !isRare()
                    || node.isSet(replicas)
                    || node.image
                            .kafkaRelease()
                            .filter(kafka -> kafka.compareTo(since) >= 0)
                            .isPresent();
        }

        OptionalInt minIsr(KafkaNode node) {
            return minIsr.isEmpty() ? OptionalInt.empty() : node.number(minIsr, DEFAULT_MIN_ISR);
        }

        boolean hasOneReplica(KafkaNode node) {
            return node.number(replicas, DEFAULT_REPLICAS).orElse(DEFAULT_REPLICAS) == 1;
        }

        /** Returns the key to report for too little redundancy: that of the replication factor if it is 1, and otherwise of the min ISR. */
        String keyToReport(KafkaNode node) {
            return hasOneReplica(node) ? replicas : minIsr;
        }
    }

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        int brokers = cluster.exactBrokerCount().orElseGet(cluster::knownBrokers);
        for (KafkaNode node : cluster.brokers()) {
            if (node.isKnownUnset(AUTO_CREATE) || node.isTrue(AUTO_CREATE)) {
                findings.warning(
                        LintRule.K15,
                        node,
                        AUTO_CREATE,
                        AUTO_CREATE + (node.isSet(AUTO_CREATE) ? "=true" : " is true by default")
                                + ": a misspelled name creates a new topic",
                        "Set " + AUTO_CREATE + "=false, once no application relies on it");
            }
            checkInternalTopics(node, brokers, cluster.hasAllNodes(), findings);
        }
    }

    /**
     * Reports each internal topic that has more replicas than there are brokers, a min ISR above its replication factor, or too little
     * redundancy. Topics whose values come from the same defaults share one finding.
     *
     * <p>{@code targetReplicas} is 3 if three brokers are known, and 1 for a whole cluster with fewer, which is not asked for more. For a
     * partial cluster, it is the number of brokers that the node's settings imply, up to 3.
     */
    private static void checkInternalTopics(
            KafkaNode node, int brokers, boolean hasAllNodes, LintFindingCollector findings) {
        Map<String, List<InternalTopic>> tooMany = new LinkedHashMap<>();
        Map<String, List<InternalTopic>> tooFew = new LinkedHashMap<>();
        boolean hasThreeBrokers = brokers >= DEFAULT_REPLICAS;
        int targetReplicas =
                hasThreeBrokers ? DEFAULT_REPLICAS : hasAllNodes ? 1 : Math.min(DEFAULT_REPLICAS, impliedBrokers(node));
        for (InternalTopic topic : TOPICS) {
            OptionalInt replicas = node.number(topic.replicas(), DEFAULT_REPLICAS);
            if (!topic.appliesTo(node) || replicas.isEmpty()) {
                continue;
            }
            OptionalInt minIsr = topic.minIsr(node);
            if (hasAllNodes && replicas.getAsInt() > brokers) {
                tooMany.computeIfAbsent(valueSource(node, topic.replicas()), _ -> new ArrayList<>())
                        .add(topic);
            } else if (hasAllNodes
                    && minIsr.orElse(1) > replicas.getAsInt()
                    && !node.image
                            .kafkaRelease()
                            .filter(kafka -> !kafka.isBefore(3, 7))
                            .isPresent()) {
                // The release is before 3.7, or unknown.
                reportMinIsrAboveReplicas(node, topic, replicas.getAsInt(), hasThreeBrokers, findings);
                continue;
            }
            if ((targetReplicas > 1 && replicas.getAsInt() == 1)
                    || (targetReplicas == DEFAULT_REPLICAS && minIsr.orElse(2) == 1)) {
                tooFew.computeIfAbsent(valueSource(node, topic.keyToReport(node)), _ -> new ArrayList<>())
                        .add(topic);
            }
        }
        tooMany.values().forEach(topics -> reportTooManyReplicas(node, topics, brokers, findings));
        tooFew.values()
                .forEach(topics -> reportTooLittleRedundancy(node, topics, targetReplicas, hasThreeBrokers, findings));
    }

    /** How many brokers a node's own settings suggest: by the replicas that it asks for, or by the peers of a combined node. */
    private static int impliedBrokers(KafkaNode node) {
        return Stream.concat(
                        Stream.of("default.replication.factor"), TOPICS.stream().map(InternalTopic::replicas))
                .mapToInt(key -> node.number(key).orElse(1))
                .reduce(node.isController() ? Voters.hosts(node).size() : 1, Math::max);
    }

    /** Returns the key by which findings are grouped: one for Kafka's defaults, one for the image's, and one for each explicit setting. */
    private static String valueSource(KafkaNode node, String key) {
        LintedSetting setting = node.settings.get(key);
        return setting == null ? "Kafka" : setting.ofImage() ? "image" : key;
    }

    private static String describeValues(KafkaNode node, List<String> keys) {
        return node.describeValue(keys, node.number(keys.getFirst()).orElse(DEFAULT_REPLICAS));
    }

    private static String dependentFeatures(List<InternalTopic> topics) {
        return Text.and(topics.stream().map(InternalTopic::users).toList());
    }

    private static void reportTooManyReplicas(
            KafkaNode node, List<InternalTopic> topics, int brokers, LintFindingCollector findings) {
        List<String> keys = topics.stream().map(InternalTopic::replicas).toList();
        int replicas = node.number(keys.getFirst()).orElse(DEFAULT_REPLICAS);
        int enough = Math.max(1, brokers - 1);
        List<String> fixes = new ArrayList<>();
        for (InternalTopic topic : topics) {
            fixes.add(topic.replicas() + "=" + brokers);
            if (topic.minIsr(node).orElse(1) > enough) {
                fixes.add(topic.minIsr() + "=" + enough);
            }
        }
        String breaks = describeValues(node, keys) + ", but the cluster has " + Text.count(brokers, "broker") + ": "
                + dependentFeatures(topics) + " cannot work";
        String fix = "Set " + Text.and(fixes) + ", or run " + replicas + " brokers";
        if (topics.stream().allMatch(topic -> topic.isRare() && !node.isSet(topic.replicas()))) {
            findings.warning(LintRule.K14, node, keys.getFirst(), breaks, fix);
        } else {
            findings.error(LintRule.K14, node, keys.getFirst(), breaks, fix);
        }
    }

    private static void reportMinIsrAboveReplicas(
            KafkaNode node, InternalTopic topic, int replicas, boolean hasThreeBrokers, LintFindingCollector findings) {
        // A lower min ISR would leave too little redundancy for three brokers, which K13 would report next.
        String fix = hasThreeBrokers
                ? "Set " + topic.replicas() + "=" + Math.max(replicas, DEFAULT_REPLICAS) + " and " + topic.minIsr()
                        + "=" + DEFAULT_MIN_ISR + reassignmentAdvice(DEFAULT_REPLICAS)
                : "Set " + topic.minIsr() + "=" + Math.max(1, replicas - 1);
        findings.error(
                LintRule.K14,
                node,
                topic.minIsr(),
                node.describeValue(topic.minIsr(), topic.minIsr(node).orElse(DEFAULT_MIN_ISR)) + ", but the topic has "
                        + Text.count(replicas, "replica") + ": " + topic.users() + " cannot work before Kafka 3.7",
                fix + existingTopicsAdvice(List.of(topic.name())));
    }

    /** Examples for one broker set these to 1, and so do some images. */
    private static void reportTooLittleRedundancy(
            KafkaNode node,
            List<InternalTopic> topics,
            int targetReplicas,
            boolean hasThreeBrokers,
            LintFindingCollector findings) {
        List<String> keys =
                topics.stream().map(topic -> topic.keyToReport(node)).toList();
        String breaks = describeValues(node, keys) + ": the loss of one broker breaks " + dependentFeatures(topics);
        String fix = redundantSettings(node, topics, targetReplicas);
        if (hasThreeBrokers) {
            findings.error(LintRule.K13, node, keys.getFirst(), breaks, "Set " + fix);
        } else {
            findings.warning(
                    LintRule.K13,
                    node,
                    keys.getFirst(),
                    breaks,
                    "If there are " + targetReplicas + " brokers or more, set " + fix);
        }
    }

    /**
     * Returns what to add to the advice to use three replicas by default. While nothing suggests three brokers, K13 does not ask for as many
     * replicas, so it would otherwise do so only after that advice was followed.
     */
    static String adviceForThreeReplicas(KafkaNode node, LintedCluster cluster) {
        if (cluster.hasAllNodes() || Math.max(impliedBrokers(node), cluster.knownBrokers()) >= DEFAULT_REPLICAS) {
            return "";
        }
        List<InternalTopic> topics = TOPICS.stream()
                .filter(topic -> topic.appliesTo(node))
                .filter(topic -> topic.hasOneReplica(node) || topic.minIsr(node).orElse(DEFAULT_MIN_ISR) == 1)
                .toList();
        return topics.isEmpty() ? "" : "; in that case, also set " + redundantSettings(node, topics, DEFAULT_REPLICAS);
    }

    private static String redundantSettings(KafkaNode node, List<InternalTopic> topics, int targetReplicas) {
        List<String> fixes = new ArrayList<>();
        List<String> altered = new ArrayList<>();
        for (InternalTopic topic : topics) {
            if (node.number(topic.replicas()).orElse(targetReplicas) < targetReplicas) {
                fixes.add(topic.replicas() + "=" + targetReplicas);
            }
            if (targetReplicas == DEFAULT_REPLICAS && topic.minIsr(node).orElse(DEFAULT_MIN_ISR) == 1) {
                fixes.add(topic.minIsr() + "=" + DEFAULT_MIN_ISR);
                altered.add(topic.name());
            }
        }
        return Text.and(fixes) + reassignmentAdvice(targetReplicas) + existingTopicsAdvice(altered);
    }

    private static String reassignmentAdvice(int replicas) {
        return "; if an existing topic has fewer than " + replicas + " replicas, add them with a reassignment";
    }

    /** Kafka copies the min ISR into an internal topic when it creates it. */
    private static String existingTopicsAdvice(List<String> names) {
        return names.isEmpty()
                ? ""
                : "; then also set min.insync.replicas on " + Text.and(names)
                        + " with configs(), because an existing topic keeps its value";
    }
}

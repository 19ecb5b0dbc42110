// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Topics that Kafka makes for itself: K13, K14; and topics that appear by mistake, K15. */
final class InternalTopicRules implements Rules {
    private static final String AUTO_CREATE = "auto.create.topics.enable";
    private static final int USUAL_REPLICAS = 3;
    private static final int USUAL_MIN_ISR = 2;

    private static final List<InternalTopic> TOPICS = List.of(
            new InternalTopic(
                    "__consumer_offsets", "offsets.topic.replication.factor", "", "consumer groups", new Release(0, 0)),
            new InternalTopic(
                    "__transaction_state",
                    "transaction.state.log.replication.factor",
                    "transaction.state.log.min.isr",
                    "transactions",
                    new Release(0, 0)),
            new InternalTopic(
                    "__share_group_state",
                    "share.coordinator.state.topic.replication.factor",
                    "share.coordinator.state.topic.min.isr",
                    "share groups",
                    new Release(4, 2)));

    /** A topic, the properties for its replicas, who needs it, and since which release of Kafka everybody has it. */
    private record InternalTopic(String name, String replicas, String minIsr, String users, Release since) {
        /** Few use it yet, so most clusters work without. */
        boolean isRare() {
            return since.major() > 0;
        }

        boolean isThere(KafkaNode node) {
            return !isRare()
                    || node.isSet(replicas)
                    || node.image
                            .kafka()
                            .filter(kafka -> kafka.compareTo(since) >= 0)
                            .isPresent();
        }

        OptionalInt minIsr(KafkaNode node) {
            return minIsr.isEmpty() ? OptionalInt.empty() : node.number(minIsr, USUAL_MIN_ISR);
        }

        boolean hasOne(KafkaNode node) {
            return node.number(replicas, USUAL_REPLICAS).orElse(USUAL_REPLICAS) == 1;
        }

        /** The property that makes it weak. */
        String weak(KafkaNode node) {
            return hasOne(node) ? replicas : minIsr;
        }
    }

    @Override
    public void check(Cluster cluster, Findings findings) {
        int brokers = cluster.size().orElseGet(cluster::knownBrokers);
        for (KafkaNode node : cluster.brokers()) {
            if (node.leavesOut(AUTO_CREATE) || node.isTrue(AUTO_CREATE)) {
                findings.warning(
                        LintRule.K15,
                        node,
                        AUTO_CREATE,
                        AUTO_CREATE + (node.isSet(AUTO_CREATE) ? "=true" : " is true by default")
                                + ": a misspelled name creates a new topic",
                        "Set " + AUTO_CREATE + "=false, once no application relies on it");
            }
            topics(node, brokers, cluster.isWhole(), findings);
        }
    }

    /** What several topics have in common stands once: none of their properties is set, and one default is wrong for all. */
    private static void topics(KafkaNode node, int brokers, boolean isWhole, Findings findings) {
        Map<String, List<InternalTopic>> tooMany = new LinkedHashMap<>();
        Map<String, List<InternalTopic>> tooFew = new LinkedHashMap<>();
        boolean isCertain = brokers >= USUAL_REPLICAS;
        int wanted = isCertain ? USUAL_REPLICAS : isWhole ? 1 : Math.min(USUAL_REPLICAS, impliedBrokers(node));
        for (InternalTopic topic : TOPICS) {
            OptionalInt replicas = node.number(topic.replicas(), USUAL_REPLICAS);
            if (!topic.isThere(node) || replicas.isEmpty()) {
                continue;
            }
            OptionalInt minIsr = topic.minIsr(node);
            if (isWhole && replicas.getAsInt() > brokers) {
                tooMany.computeIfAbsent(origin(node, topic.replicas()), any -> new ArrayList<>())
                        .add(topic);
            } else if (isWhole
                    && minIsr.orElse(1) > replicas.getAsInt()
                    && !node.image
                            .kafka()
                            .filter(kafka -> !kafka.isBefore(3, 7))
                            .isPresent()) {
                stuck(node, topic, replicas.getAsInt(), findings);
            } else if ((wanted > 1 && replicas.getAsInt() == 1)
                    || (wanted == USUAL_REPLICAS && minIsr.orElse(2) == 1)) {
                tooFew.computeIfAbsent(origin(node, topic.weak(node)), any -> new ArrayList<>())
                        .add(topic);
            }
        }
        tooMany.values().forEach(topics -> tooMany(node, topics, brokers, findings));
        tooFew.values().forEach(topics -> tooFew(node, topics, wanted, isCertain, findings));
    }

    /** How many brokers a node's own settings suggest: by the replicas that it asks for, or by the peers of a combined node. */
    private static int impliedBrokers(KafkaNode node) {
        return Stream.concat(
                        Stream.of("default.replication.factor"), TOPICS.stream().map(InternalTopic::replicas))
                .mapToInt(key -> node.number(key).orElse(1))
                .reduce(node.isController() ? Voter.hosts(node).size() : 1, Math::max);
    }

    /** Defaults of Kafka or of the image are one cause; what somebody has set is one each. */
    private static String origin(KafkaNode node, String key) {
        Setting setting = node.settings.get(key);
        return setting == null ? "Kafka" : setting.ofImage() ? "image" : key;
    }

    private static String says(KafkaNode node, List<String> keys) {
        return node.says(keys, node.number(keys.get(0)).orElse(USUAL_REPLICAS));
    }

    private static String users(List<InternalTopic> topics) {
        return Text.and(topics.stream().map(InternalTopic::users).toList());
    }

    private static void tooMany(KafkaNode node, List<InternalTopic> topics, int brokers, Findings findings) {
        List<String> keys = topics.stream().map(InternalTopic::replicas).toList();
        int replicas = node.number(keys.get(0)).orElse(USUAL_REPLICAS);
        int enough = Math.max(1, brokers - 1);
        List<String> fixes = new ArrayList<>();
        for (InternalTopic topic : topics) {
            fixes.add(topic.replicas() + "=" + brokers);
            if (topic.minIsr(node).orElse(1) > enough) {
                fixes.add(topic.minIsr() + "=" + enough);
            }
        }
        String breaks = says(node, keys) + ", but the cluster has " + Text.count(brokers, "broker") + ": "
                + users(topics) + " cannot work";
        String fix = "Set " + Text.and(fixes) + ", or run " + replicas + " brokers";
        if (topics.stream().allMatch(topic -> topic.isRare() && !node.isSet(topic.replicas()))) {
            findings.warning(LintRule.K14, node, keys.get(0), breaks, fix);
        } else {
            findings.error(LintRule.K14, node, keys.get(0), breaks, fix);
        }
    }

    private static void stuck(KafkaNode node, InternalTopic topic, int replicas, Findings findings) {
        findings.error(
                LintRule.K14,
                node,
                topic.minIsr(),
                node.says(topic.minIsr(), topic.minIsr(node).orElse(USUAL_MIN_ISR)) + ", but the topic has "
                        + Text.count(replicas, "replica") + ": " + topic.users() + " cannot work before Kafka 3.7",
                "Set " + topic.minIsr() + "=" + Math.max(1, replicas - 1) + alsoInTopics(List.of(topic.name())));
    }

    /** Examples for one broker set these to 1, and so do some images. */
    private static void tooFew(
            KafkaNode node, List<InternalTopic> topics, int wanted, boolean isCertain, Findings findings) {
        List<String> keys = topics.stream().map(topic -> topic.weak(node)).toList();
        List<String> fixes = new ArrayList<>();
        List<String> altered = new ArrayList<>();
        for (InternalTopic topic : topics) {
            if (node.number(topic.replicas()).orElse(wanted) < wanted) {
                fixes.add(topic.replicas() + "=" + wanted);
            }
            if (wanted == USUAL_REPLICAS && topic.minIsr(node).orElse(USUAL_MIN_ISR) == 1) {
                fixes.add(topic.minIsr() + "=" + USUAL_MIN_ISR);
                altered.add(topic.name());
            }
        }
        String breaks = says(node, keys) + ": the loss of one broker breaks " + users(topics);
        String fix = Text.and(fixes) + "; if an existing topic has fewer than " + wanted
                + " replicas, add them with a reassignment" + alsoInTopics(altered);
        if (isCertain) {
            findings.error(LintRule.K13, node, keys.get(0), breaks, "Set " + fix);
        } else {
            findings.warning(
                    LintRule.K13, node, keys.get(0), breaks, "If there are " + wanted + " brokers or more, set " + fix);
        }
    }

    /** Kafka copies the min ISR into an internal topic when it creates it. */
    private static String alsoInTopics(List<String> names) {
        return names.isEmpty()
                ? ""
                : "; then also set min.insync.replicas on " + Text.and(names)
                        + " with configs(), because an existing topic keeps its value";
    }
}

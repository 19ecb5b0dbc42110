// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.policy.ClusterPolicy;
import io.quorate.topic.PartitionRange;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes policies as the YAML that {@link PolicyReader} reads. */
final class PolicyWriter {
    /** Also tells this file from an {@link #isEarlierExport export without a comment}, so that whatever is added to it is checked. */
    private static final String HEADER = "# A policy file for Quorate.\n";

    private PolicyWriter() {}

    static String write(TopicPolicies policies) {
        return text(root(policies));
    }

    static String write(ClusterPolicy policy) {
        return HEADER + text(root(policy));
    }

    private static String text(Map<String, Object> root) {
        List<String> doubtful = PolicyReader.likelyMistakes(root);
        if (!doubtful.isEmpty()) {
            root.put(Verbatim.KEY, doubtful);
        }
        return YamlPolicyText.of(root);
    }

    /**
     * Returns whether a text is, line for line, what releases without {@code verbatim} wrote for the policy that it declares. The values of
     * such an export came from a cluster, so they are not refused as likely mistakes. Those files have no marker, so only their layout
     * identifies them.
     */
    static boolean isEarlierExport(String text, ClusterPolicy policy) {
        return comparable(text).equals(comparable(YamlPolicyText.ofEarlierReleases(root(policy))));
    }

    /** Returns the lines of a text, sorted from {@code quotas:} on, because an export without a comment has a quota's keys in any order. */
    private static List<String> comparable(String text) {
        List<String> lines =
                new ArrayList<>(text.replace("\uFEFF", "").strip().lines().toList());
        int quotas = lines.indexOf("quotas:");
        if (quotas >= 0) {
            List<String> rest = lines.subList(quotas, lines.size());
            rest.replaceAll(line -> line.replaceFirst("^  - ", "    "));
            Collections.sort(rest);
        }
        return lines;
    }

    private static Map<String, Object> root(ClusterPolicy policy) {
        Map<String, Object> root = root(policy.topics());
        AccessWriter.write(policy.access(), root);
        return root;
    }

    private static Map<String, Object> root(TopicPolicies policies) {
        if (policies.hasMultipleOwners()) {
            throw new IllegalArgumentException(
                    "Cannot write one policy file: the policies were merged from several files whose"
                            + " patterns and rules apply to different names. Write each file separately.");
        }
        Map<String, Object> root = new LinkedHashMap<>();
        policies.clusterId().ifPresent(id -> root.put("clusterId", id));
        if (!policies.owned().names().isEmpty()) {
            root.put("owns", List.copyOf(policies.owned().names()));
        }
        Map<String, Object> rules = rules(strictest(policies));
        if (!rules.isEmpty()) {
            root.put("rules", rules);
        }
        List<Map<String, Object>> topics =
                policies.policies().stream().map(PolicyWriter::topic).toList();
        Map<String, Object> defaults = SharedTopicValues.extractDefaults(
                topics.stream().filter(topic -> topic.containsKey("name")).toList());
        if (!defaults.isEmpty()) {
            root.put("defaults", defaults);
        }
        root.put("topics", topics);
        return root;
    }

    /** A file has one rule set, which must not accept a topic that another one rejects. */
    private static TopicRules strictest(TopicPolicies policies) {
        List<TopicRules> sets = policies.ruleSets();
        // The empty rule set is a candidate for the case that there is no other.
        return Stream.concat(sets.stream(), Stream.of(TopicRules.none()))
                .filter(one -> sets.stream().allMatch(other -> implies(one, other)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Cannot write one policy file: the policies were merged from declarations with different rules, "
                                + sets.stream().map(PolicyWriter::rules).toList()
                                + ". Give one declaration all the rules, or write each separately."));
    }

    /** Whether {@code one} is at least as strict as {@code other} in every rule. */
    private static boolean implies(TopicRules one, TopicRules other) {
        PartitionRange any = new PartitionRange(1, Integer.MAX_VALUE);
        PartitionRange inner = one.partitions().orElse(any);
        PartitionRange outer = other.partitions().orElse(any);
        // The rules that are not numbers have no order of strictness, so both sets must have the same value.
        Map<String, Object> unordered = rules(other);
        unordered.keySet().removeAll(List.of("minReplicationFactor", "minInSyncReplicas", "partitions"));
        return one.minReplicationFactor().orElse(1)
                        >= other.minReplicationFactor().orElse(1)
                && one.minInSyncReplicas().orElse(0)
                        >= other.minInSyncReplicas().orElse(0)
                && inner.minimum() >= outer.minimum()
                && inner.maximum() <= outer.maximum()
                && rules(one).entrySet().containsAll(unordered.entrySet());
    }

    static Map<String, Object> rules(TopicRules rules) {
        Map<String, Object> words = new LinkedHashMap<>();
        rules.minReplicationFactor().ifPresent(least -> words.put("minReplicationFactor", least));
        rules.minInSyncReplicas().ifPresent(least -> words.put("minInSyncReplicas", least));
        if (rules.forbidsUncleanLeaderElection()) {
            words.put("uncleanLeaderElection", false);
        }
        if (rules.wantsRacksSpanned()) {
            words.put("racksSpanned", true);
        }
        rules.namePattern().ifPresent(pattern -> words.put("namePattern", pattern.pattern()));
        rules.partitions().ifPresent(range -> words.put("partitions", partitions(range)));
        return words;
    }

    private static Map<String, Object> topic(TopicPolicy policy) {
        Map<String, Object> words = new LinkedHashMap<>();
        policy.topic()
                .ifPresentOrElse(
                        name -> words.put("name", name),
                        () -> words.put("matching", policy.subject().replaceAll("^/|/$", "")));
        policy.partitions().ifPresent(range -> words.put("partitions", partitions(range)));
        policy.replicationFactor().ifPresent(replicas -> words.put("replicationFactor", replicas));
        if (policy.usesDefaultReplicationFactor()) {
            words.put("replicationFactor", "default");
        }
        if (!policy.coPartitionedWith().isEmpty()) {
            words.put("coPartitionedWith", List.copyOf(policy.coPartitionedWith()));
        }
        Map<String, String> configs = new TreeMap<>(policy.configs());
        moveConfigToShorthand(configs, "min.insync.replicas", words, "minInSyncReplicas");
        if ("-1".equals(configs.get("retention.ms")) && "-1".equals(configs.get("retention.bytes"))) {
            words.put("retention", "forever");
            configs.keySet().removeAll(List.of("retention.ms", "retention.bytes"));
        } else if (configs.getOrDefault("retention.ms", "").matches("[1-9]\\d{0,17}")) {
            words.put("retention", DurationText.format(Long.parseLong(configs.getOrDefault("retention.ms", ""))));
            configs.remove("retention.ms");
        }
        moveConfigToShorthand(configs, "cleanup.policy", words, "cleanupPolicy");
        moveConfigToShorthand(configs, "compression.type", words, "compression");
        if (!configs.isEmpty()) {
            Map<String, Object> rest = new LinkedHashMap<>();
            configs.forEach((key, text) -> rest.put(key, value(text)));
            words.put("configs", rest);
        }
        if (policy.isKeyed() && !EffectiveConfigs.of(policy.configs()).compacts()) {
            words.put("keyed", true);
        }
        if (policy.isExact()) {
            words.put("exact", true);
        }
        if (policy.pinsDefaults()) {
            words.put("pinDefaults", true);
        }
        policy.id().ifPresent(id -> words.put("id", id.toString()));
        if (!policy.owner().isEmpty()) {
            words.put("owner", policy.owner());
        }
        return words;
    }

    private static void moveConfigToShorthand(
            Map<String, String> configs, String key, Map<String, Object> words, String word) {
        String text = configs.remove(key);
        if (text != null) {
            words.put(word, value(text));
        }
    }

    /** Formats a range in the syntax of files ({@code 12..24}). {@link PartitionRange#toString} is for messages ("12 to 24"). */
    private static Object partitions(PartitionRange range) {
        if (range.maximum() == Integer.MAX_VALUE) {
            return range.minimum() + "..";
        }
        return range.minimum() == range.maximum() ? (Object) range.minimum() : range.minimum() + ".." + range.maximum();
    }

    /** Returns an integer as a number, which YAML writes without quotes, if it reads back as the same text. */
    private static Object value(String text) {
        return text.matches("-?(0|[1-9]\\d{0,17})") ? (Object) Long.valueOf(text) : text;
    }
}

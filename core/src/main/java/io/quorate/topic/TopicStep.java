// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.risk.ConfigRules;
import io.quorate.internal.text.Text;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/** One planned change to one topic. The step is refused if the topic has changed since planning. */
public sealed interface TopicStep {
    /** {@return the topic} */
    String topic();

    /** {@return a human-readable description of the change} */
    String describe();

    /**
     * Creates a topic. This step sets {@code min.insync.replicas} to 2 if that config is not declared, the cluster's default is below 2,
     * and the topic has three or more replicas.
     *
     * @param topic the topic name
     * @param partitions the partition count
     * @param replicationFactor the replication factor, or {@link #CHOSEN} or {@link #CLUSTER_DEFAULT}
     * @param configs the topic configs
     * @param minReplicationFactor the fewest replicas that a {@link #CHOSEN} factor may fall to if the cluster rejects the first choice; 0 if
     *     no rule has a minimum
     */
    record Create(
            String topic, int partitions, int replicationFactor, Map<String, String> configs, int minReplicationFactor)
            implements TopicStep {
        /**
         * Quorate chooses the replication factor when it creates the topic. It chooses {@code max(3, min.insync.replicas + 1)}, capped at
         * the number of brokers that accept new replicas, which a cordoned broker does not. If the cluster's default replication factor is
         * higher than that choice, the default is used.
         */
        public static final int CHOSEN = 0;

        /** The cluster's default replication factor is used. */
        public static final int CLUSTER_DEFAULT = -1;

        /** Copies the configs. */
        public Create {
            configs = Map.copyOf(configs);
        }

        @Override
        public String describe() {
            String factor = switch (replicationFactor) {
                case CHOSEN -> "a replication factor that fits the cluster";
                case CLUSTER_DEFAULT -> "the cluster's default replication factor";
                default -> "replication factor " + replicationFactor;
            };
            return Text.printable(
                    "create topic " + topic + " with " + Text.count(partitions, "partition") + ", " + factor
                            + (configs.isEmpty() ? "" : ", " + new TreeMap<>(configs))
                            + (EffectiveConfigs.of(configs).is(EffectiveConfigs.CLEANUP_POLICY, "")
                                    ? "; warning: " + ConfigRules.NO_CLEANUP
                                    : ""));
        }
    }

    /**
     * Adds partitions to a topic, and gives the stopped groups that read the topic offset 0 in them.
     *
     * @param topic the topic name
     * @param id the topic id at planning time
     * @param from the partition count at planning time
     * @param to the new partition count
     */
    record GrowPartitions(String topic, Uuid id, int from, int to) implements TopicStep {
        @Override
        public String describe() {
            return "increase topic " + topic + " from " + from + " to " + to + " partitions";
        }
    }

    /**
     * Changes the replication factor of a topic.
     *
     * @param topic the topic name
     * @param id the topic id at planning time
     * @param from for each replication factor, the number of partitions that had it at planning time
     * @param to the new replication factor of all partitions
     */
    record ChangeReplicationFactor(String topic, Uuid id, SortedMap<Integer, Integer> from, int to)
            implements TopicStep {
        /** Copies the counts. */
        public ChangeReplicationFactor {
            from = Collections.unmodifiableSortedMap(new TreeMap<>(from));
        }

        @Override
        public String describe() {
            return "change the replication factor of topic " + topic + " from "
                    + from.keySet().stream().map(String::valueOf).collect(Collectors.joining(" and ")) + " to " + to;
        }
    }

    /**
     * Sets and removes topic configs atomically.
     *
     * @param topic the topic name
     * @param id the topic id at planning time
     * @param set the configs to set
     * @param removed the keys that revert to the broker default
     * @param before the effective values, at planning time, of the changed configs, and of related configs that affect whether the change
     *     is safe, such as {@code cleanup.policy}
     * @param brokerDefaults for each config of {@code before} that the topic inherits or the step removes, the defaults of the brokers, if
     *     known. There are several if brokers differ
     */
    record AlterConfigs(
            String topic,
            Uuid id,
            Map<String, String> set,
            Set<String> removed,
            Map<String, String> before,
            Map<String, List<String>> brokerDefaults)
            implements TopicStep {
        /** Copies the maps. */
        public AlterConfigs {
            set = Map.copyOf(set);
            removed = Set.copyOf(removed);
            before = Map.copyOf(before);
            brokerDefaults = brokerDefaults.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> List.copyOf(entry.getValue())));
        }

        @Override
        public String describe() {
            StringBuilder text = new StringBuilder("alter topic " + topic + ":");
            new TreeMap<>(set)
                    .forEach((key, value) -> text.append(" set ")
                            .append(key)
                            .append(' ')
                            .append(current(key))
                            .append(" -> ")
                            .append(value)
                            .append(','));
            new TreeSet<>(removed)
                    .forEach(key -> text.append(" remove ")
                            .append(key)
                            .append(inherits(key))
                            .append(','));
            return Text.printable(text.substring(0, text.length() - 1)
                    + cleanupPolicyWarning()
                            .map(warning -> "; warning: " + warning)
                            .orElse(""));
        }

        /** Returns the warning about a change of cleanup.policy, as far as the values that this step records show one. */
        Optional<String> cleanupPolicyWarning() {
            Map<String, String> after = new HashMap<>(before);
            after.putAll(set);
            removed.forEach(
                    key -> after.compute(key, (_, _) -> describeDefaults(key).orElse(null)));
            return ConfigRules.cleanupPolicyWarning(EffectiveConfigs.of(before), EffectiveConfigs.of(after));
        }

        /** Names every default if brokers differ, because the change may shorten the retention on only one of them. */
        private String current(String key) {
            return describeDefaults(key)
                    .filter(_ -> brokerDefaults.getOrDefault(key, List.of()).size() > 1)
                    .orElse(String.valueOf(before.get(key)));
        }

        private String inherits(String key) {
            return describeDefaults(key)
                    .map(inherited -> " (" + before.get(key) + " -> " + inherited + ")")
                    .orElse("");
        }

        /** The facts of a plan have this text, so it must not change. */
        Optional<String> describeDefaults(String key) {
            return Optional.ofNullable(brokerDefaults.get(key)).map(defaults -> String.join(" or ", defaults));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The configs that a topic inherits from brokers, by their topic-level names. Each broker applies its own defaults, so there may be
 * several answers.
 *
 * <p>They come from the brokers' configs, because the synonyms in a topic's description leave out {@code log.retention.hours}.
 */
public final class InheritedConfigs {
    /** Stands for the topics that were not seen, in the state in which a change does most harm. */
    public static final Topic UNSEEN = Topic.builder("unseen")
            .partition(Partition.builder(0)
                    .replicas(List.of(0))
                    .isr(List.of())
                    .leader(Partition.NO_LEADER)
                    .build())
            .build();

    private static final String DEFAULT_OF = "default of ";

    /** The broker configs behind each topic config, strongest first, as in Kafka's {@code ServerTopicConfigSynonyms}. */
    private static final Map<String, List<String>> SYNONYMS = synonyms();

    /** These have no broker config. */
    private static final Set<String> OFF_UNLESS_SET = Set.of(
            "remote.storage.enable",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "errors.deadletterqueue.group.enable");

    private final Map<Integer, Map<String, String>> brokers = new TreeMap<>();
    private final List<Map<String, String>> distinct;

    public InheritedConfigs(ClusterState state) {
        state.brokerConfigs().orElse(Map.of()).forEach((broker, configs) -> brokers.put(broker, of(configs)));
        this.distinct = brokers.values().stream().distinct().toList();
    }

    private static Map<String, List<String>> synonyms() {
        Map<String, List<String>> all = new HashMap<>();
        for (String key : List.of(
                "cleanup.policy",
                "index.interval.bytes",
                "local.retention.bytes",
                "local.retention.ms",
                "message.downconversion.enable",
                "message.format.version",
                "message.timestamp.after.max.ms",
                "message.timestamp.before.max.ms",
                "message.timestamp.difference.max.ms",
                "message.timestamp.type",
                "preallocate",
                "remote.copy.lag.bytes",
                "remote.copy.lag.ms",
                "retention.bytes",
                "segment.bytes")) {
            all.put(key, List.of("log." + key));
        }
        for (String key : List.of(
                "compression.type",
                "compression.gzip.level",
                "compression.lz4.level",
                "compression.zstd.level",
                "max.decompressed.message.bytes",
                "min.insync.replicas",
                "unclean.leader.election.enable")) {
            all.put(key, List.of(key));
        }
        for (String key : List.of("delete.retention.ms", "max.compaction.lag.ms", "min.compaction.lag.ms")) {
            all.put(key, List.of("log.cleaner." + key));
        }
        all.put("file.delete.delay.ms", List.of("log.segment.delete.delay.ms"));
        all.put("flush.messages", List.of("log.flush.interval.messages"));
        all.put("flush.ms", List.of("log.flush.interval.ms", "log.flush.scheduler.interval.ms"));
        all.put("max.message.bytes", List.of("message.max.bytes"));
        all.put("min.cleanable.dirty.ratio", List.of("log.cleaner.min.cleanable.ratio"));
        all.put("retention.ms", List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"));
        all.put("segment.index.bytes", List.of("log.index.size.max.bytes"));
        all.put("segment.jitter.ms", List.of("log.roll.jitter.ms", "log.roll.jitter.hours"));
        all.put("segment.ms", List.of("log.roll.ms", "log.roll.hours"));
        return Map.copyOf(all);
    }

    /** Why there may be more topics. */
    public static Optional<Gap> unseen(ClusterState state) {
        return state.topics().gaps().stream()
                .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                .findFirst()
                .or(() -> state.topicVisibility().gap());
    }

    /** The brokers with a replica; all if the cluster does not report replicas. */
    public static Set<Integer> hosts(Topic topic, Set<Integer> all) {
        Set<Integer> hosts = new TreeSet<>();
        topic.partitions().forEach(partition -> hosts.addAll(partition.replicas()));
        return hosts.isEmpty() || topic.replicaGap().isPresent() ? all : hosts;
    }

    /** The broker configs that topics inherit. */
    public static Set<String> brokerKeys() {
        return SYNONYMS.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /** What topics inherit from a broker with these effective configs; a key that is missing is unknown. */
    public static Map<String, String> of(ConfigSet broker) {
        Map<String, String> values = new HashMap<>();
        withSources(broker).forEach((key, value) -> values.put(key, value.value()));
        return values;
    }

    /** The topic configs that follow a broker config. */
    public static Set<String> topicKeys() {
        return SYNONYMS.keySet();
    }

    /** The topic config that follows a broker config. */
    public static Optional<String> topicKey(String brokerKey) {
        return SYNONYMS.entrySet().stream()
                .filter(entry -> entry.getValue().contains(brokerKey))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** The broker configs that mean the same as this one, with it, strongest first. */
    public static List<String> synonyms(String brokerKey) {
        return topicKey(brokerKey).map(SYNONYMS::get).orElse(List.of(brokerKey));
    }

    /** The strongest broker config behind a topic config. */
    public static Optional<String> brokerKey(String topicKey) {
        return SYNONYMS.getOrDefault(topicKey, List.of()).stream().findFirst();
    }

    /** The topic configs that are {@code false} unless the topic has a value. */
    public static Set<String> offUnlessSet() {
        return OFF_UNLESS_SET;
    }

    /** As {@link #of}, with the source of each value. */
    public static Map<String, ConfigValue> withSources(ConfigSet broker) {
        Map<String, ConfigValue> values = new HashMap<>();
        SYNONYMS.forEach((key, names) -> names.stream()
                .flatMap(name -> Optional.ofNullable(broker.values().get(name))
                        .map(value -> new ConfigValue(converted(name, value.value()), value.source()))
                        .stream())
                .findFirst()
                .ifPresent(value -> values.put(key, value)));
        return values;
    }

    /** A broker config's value in the unit of the topic config. Synonyms show it as the file spells it, with any trailing space. */
    public static String converted(String name, String value) {
        String number = value.strip();
        if (name.startsWith("log.retention.") && !name.endsWith(".bytes") && number.matches("-\\d+")) {
            return "-1";
        }
        long unit = name.endsWith(".hours") ? 3_600_000 : name.endsWith(".minutes") ? 60_000 : 1;
        return unit > 1 && number.matches("\\+?0*\\d{1,10}") ? String.valueOf(unit * Long.parseLong(number)) : value;
    }

    /** The different sets of defaults. An empty one stands for the brokers of the topic whose configs were not read. */
    public List<Map<String, String>> alternatives(Topic topic) {
        List<Map<String, String>> all = new ArrayList<>(distinct);
        if (all.isEmpty() || !unread(topic).isEmpty()) {
            all.add(Map.of());
        }
        return all;
    }

    /** The brokers of the topic whose configs were not read. */
    public List<Integer> unread(Topic topic) {
        return topic.partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .filter(broker -> !brokers.containsKey(broker))
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether defaults could be read, but from no replica of some partition. */
    public boolean missesPartitionOf(Topic topic) {
        return !brokers.isEmpty()
                && topic.partitions().stream()
                        .anyMatch(one -> !one.replicas().isEmpty()
                                && one.replicas().stream().noneMatch(brokers::containsKey));
    }

    /** Each default of a config that was read, with the brokers that have it. */
    public Map<String, List<Integer>> known(String key) {
        Map<String, List<Integer>> values = new TreeMap<>();
        brokers.forEach((broker, defaults) -> Optional.ofNullable(defaults.get(key))
                .ifPresent(value ->
                        values.computeIfAbsent(value, none -> new ArrayList<>()).add(broker)));
        return values;
    }

    /** Whether the topic is compacted, on any broker as far as is known. */
    public boolean compacts(ConfigSet topic) {
        String key = "cleanup.policy";
        ConfigValue own = topic.values().get(key);
        return own != null
                && (own.value().contains("compact")
                        || (own.source() != ConfigValue.Source.DYNAMIC_TOPIC
                                && known(key).keySet().stream().anyMatch(value -> value.contains("compact"))));
    }

    /** The value of a config without its override, given one of the {@link #alternatives}. */
    public static Optional<String> afterRemoval(Map<String, String> defaults, String key) {
        return OFF_UNLESS_SET.contains(key) ? Optional.of("false") : Optional.ofNullable(defaults.get(key));
    }

    /** The value of a config without its override, or all values if brokers differ; empty if one is unknown. */
    public Optional<String> describe(Topic topic, String key) {
        List<Optional<String>> values = alternatives(topic).stream()
                .map(defaults -> afterRemoval(defaults, key))
                .toList();
        return values.stream().anyMatch(Optional::isEmpty)
                ? Optional.empty()
                : Optional.of(values.stream()
                        .flatMap(Optional::stream)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(" or ")));
    }

    /** The name under which a step records the default that it was planned with. */
    public static String defaultOf(String key) {
        return DEFAULT_OF + key;
    }
}

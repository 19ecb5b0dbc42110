// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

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
 * Works out the configs that a topic inherits from its brokers if it has no override, that is, no value of its own. The static methods
 * translate between broker configs and topic configs, such as {@code log.retention.hours} and {@code retention.ms}. An instance holds the
 * defaults of the brokers in one cluster state.
 *
 * <p>Plans need these defaults to judge the removal of an override, or a change of a broker's config: either can shorten a topic's
 * retention. Each broker applies its own defaults to its replicas, so one topic can inherit several values for a key.
 *
 * <p>The defaults come from the brokers' configs, because the synonyms in a topic's description leave out {@code log.retention.hours}.
 */
public final class InheritedConfigs {
    /**
     * A stand-in for the topics that are hidden or could not be read. It has one replica, no leader and an empty ISR, the state in which a
     * change does most harm.
     */
    public static final Topic UNOBSERVED_TOPIC = Topic.builder("unseen")
            .partition(Partition.builder(0)
                    .replicas(List.of(0))
                    .isr(List.of())
                    .leader(Partition.NO_LEADER)
                    .build())
            .build();

    /** The broker configs behind each topic config, strongest first, as in Kafka's {@code ServerTopicConfigSynonyms}. */
    private static final Map<String, List<String>> BROKER_KEYS_BY_TOPIC_KEY = buildSynonymTable();

    /** These topic configs have no broker config behind them. */
    private static final Set<String> OFF_UNLESS_SET = Set.of(
            "remote.storage.enable",
            "remote.log.copy.disable",
            "remote.log.delete.on.disable",
            "errors.deadletterqueue.group.enable");

    /** The topic defaults of each broker whose configs were read, by node id. */
    private final Map<Integer, Map<String, String>> defaultsByBroker = new TreeMap<>();

    private final List<Map<String, String>> distinctDefaults;

    /** Whether a broker's default is compaction, as its own configs or a topic that it described show. */
    private final boolean hasCompactingDefault;

    public InheritedConfigs(ClusterState state) {
        state.brokerConfigs()
                .orElse(Map.of())
                .forEach((broker, configs) -> defaultsByBroker.put(broker, topicDefaults(configs)));
        this.distinctDefaults = defaultsByBroker.values().stream().distinct().toList();
        this.hasCompactingDefault =
                distinctDefaults.stream().map(EffectiveConfigs::of).anyMatch(EffectiveConfigs::compacts)
                        || state.describedTopicDefaults().values().stream()
                                .anyMatch(defaults ->
                                        EffectiveConfigs.of(defaults).compacts());
    }

    private static Map<String, List<String>> buildSynonymTable() {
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

    /**
     * Returns a gap that explains why the cluster may have more topics than the state shows; empty if the state has all of them. A topic
     * that was not found hides nothing.
     */
    public static Optional<Gap> gapThatMayHideTopics(ClusterState state) {
        return state.topics().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .findFirst()
                .or(() -> state.topicVisibility().gap());
    }

    /** Returns the brokers that have a replica of the topic, or {@code fallback} if the cluster does not report its replicas. */
    public static Set<Integer> replicaBrokers(Topic topic, Set<Integer> fallback) {
        Set<Integer> nodeIds = new TreeSet<>();
        topic.partitions().forEach(partition -> nodeIds.addAll(partition.replicas()));
        return nodeIds.isEmpty() || topic.replicaGap().isPresent() ? fallback : nodeIds;
    }

    /** Returns whether the topic has a partition without a leader, with a replica on a broker that is not among those that were read. */
    public static boolean hasOfflinePartitionOnUnreadBroker(Topic topic, Set<Integer> readBrokers) {
        return topic.partitions().stream()
                .anyMatch(partition -> partition.isOffline() && !readBrokers.containsAll(partition.replicas()));
    }

    /** Returns a topic's effective values without those that come from a broker, given the keys that are set on the topic itself. */
    public static <V> Map<String, V> withoutInheritedValues(Map<String, V> effective, Set<String> overriddenKeys) {
        Map<String, V> values = new HashMap<>(effective);
        values.keySet().removeIf(key -> topicKeys().contains(key) && !overriddenKeys.contains(key));
        return values;
    }

    /** Returns the keys of all broker configs that topics inherit. */
    public static Set<String> brokerKeys() {
        return BROKER_KEYS_BY_TOPIC_KEY.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    /** Returns what topics inherit from a broker with these effective configs, by the keys of topic configs. A missing key is unknown. */
    public static Map<String, String> topicDefaults(ConfigSet broker) {
        Map<String, String> values = new HashMap<>();
        topicDefaultsWithSources(broker).forEach((key, value) -> values.put(key, value.value()));
        return values;
    }

    /** Returns the keys of all topic configs whose default comes from a broker config. */
    public static Set<String> topicKeys() {
        return BROKER_KEYS_BY_TOPIC_KEY.keySet();
    }

    /** Returns the topic config that takes its default from this broker config; empty if topics do not inherit it. */
    public static Optional<String> topicKeyOf(String brokerKey) {
        return BROKER_KEYS_BY_TOPIC_KEY.entrySet().stream()
                .filter(entry -> entry.getValue().contains(brokerKey))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns all broker configs that set the same topic default as this one, including itself, strongest first. For example,
     * {@code log.roll.hours} gives {@code log.roll.ms} and {@code log.roll.hours}. Any other key is its only synonym.
     */
    public static List<String> synonyms(String brokerKey) {
        return topicKeyOf(brokerKey).map(BROKER_KEYS_BY_TOPIC_KEY::get).orElse(List.of(brokerKey));
    }

    /** Returns the strongest broker config behind a topic config; empty if it has none. */
    public static Optional<String> strongestBrokerKeyOf(String topicKey) {
        return BROKER_KEYS_BY_TOPIC_KEY.getOrDefault(topicKey, List.of()).stream()
                .findFirst();
    }

    /** Returns the topic configs that are {@code false} unless the topic has an override. */
    public static Set<String> offUnlessSet() {
        return OFF_UNLESS_SET;
    }

    /** Like {@link #topicDefaults}, with the source of each value. The strongest synonym that has a value wins, whatever its source. */
    public static Map<String, ConfigValue> topicDefaultsWithSources(ConfigSet broker) {
        Map<String, ConfigValue> values = new HashMap<>();
        BROKER_KEYS_BY_TOPIC_KEY.forEach((topicKey, brokerKeys) -> brokerKeys.stream()
                .flatMap(brokerKey -> Optional.ofNullable(broker.values().get(brokerKey))
                        .map(value -> new ConfigValue(toTopicUnit(brokerKey, value.value()), value.source()))
                        .stream())
                .findFirst()
                .ifPresent(value -> values.put(topicKey, value)));
        return values;
    }

    /**
     * Converts a broker config's value to the unit of its topic config: hours and minutes become milliseconds, and any negative retention
     * time becomes -1 (unlimited). Every other value is returned as it is.
     */
    public static String toTopicUnit(String brokerKey, String value) {
        // Synonyms show a value as the broker's file spells it, with any trailing space.
        String number = value.strip();
        if (brokerKey.startsWith("log.retention.") && !brokerKey.endsWith(".bytes") && number.matches("-\\d+")) {
            return "-1";
        }
        long millisPerUnit = brokerKey.endsWith(".hours") ? 3_600_000 : brokerKey.endsWith(".minutes") ? 60_000 : 1;
        return millisPerUnit > 1 && number.matches("\\+?0*\\d{1,10}")
                ? String.valueOf(millisPerUnit * Long.parseLong(number))
                : value;
    }

    /**
     * Returns the distinct sets of defaults of all brokers that were read, not only of those with a replica of the topic. An empty set is
     * added for the unknown defaults if no broker was read, or if a broker with a replica was not.
     */
    public List<Map<String, String>> possibleDefaults(Topic topic) {
        List<Map<String, String>> all = new ArrayList<>(distinctDefaults);
        if (all.isEmpty() || !unreadBrokersOf(topic).isEmpty()) {
            all.add(Map.of());
        }
        return all;
    }

    /** Returns the brokers whose configs were read. */
    public Set<Integer> readBrokers() {
        return Set.copyOf(defaultsByBroker.keySet());
    }

    /** Returns the brokers that have a replica of the topic and whose configs were not read. */
    public List<Integer> unreadBrokersOf(Topic topic) {
        return topic.partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .filter(broker -> !defaultsByBroker.containsKey(broker))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns whether the topic has a partition none of whose brokers was read, although other brokers were. */
    public boolean hasPartitionOnlyOnUnreadBrokers(Topic topic) {
        return !defaultsByBroker.isEmpty()
                && topic.partitions().stream()
                        .anyMatch(partition -> !partition.replicas().isEmpty()
                                && partition.replicas().stream().noneMatch(defaultsByBroker::containsKey));
    }

    /** Returns each default that was read for a topic config, with the node ids of the brokers that have it. */
    public Map<String, List<Integer>> brokersByDefaultValue(String key) {
        Map<String, List<Integer>> values = new TreeMap<>();
        defaultsByBroker.forEach((broker, defaults) -> Optional.ofNullable(defaults.get(key))
                .ifPresent(value ->
                        values.computeIfAbsent(value, _ -> new ArrayList<>()).add(broker)));
        return values;
    }

    /**
     * Returns whether a topic with these effective configs is compacted on any broker, as far as is known. The configs are the view of one
     * broker, so without an override the defaults of the other brokers count too.
     */
    public boolean isCompactedOnAnyBroker(ConfigSet topicConfigs) {
        ConfigValue policy = topicConfigs.values().get(EffectiveConfigs.CLEANUP_POLICY);
        return policy != null
                && (EffectiveConfigs.of(topicConfigs).compacts()
                        || (policy.source() != ConfigValue.Source.DYNAMIC_TOPIC && hasCompactingDefault));
    }

    /** Returns whether a topic inherits no compaction from the broker that described it, but may from another. */
    public static boolean mayInheritCompactionElsewhere(ClusterState state, String topic) {
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .filter(configs -> !EffectiveConfigs.of(configs).compacts())
                .map(configs -> configs.values().get(EffectiveConfigs.CLEANUP_POLICY))
                .filter(policy -> policy.source() != ConfigValue.Source.DYNAMIC_TOPIC)
                .isPresent();
    }

    /** Returns the value that a topic config has without an override, given one of the {@link #possibleDefaults}; empty if it is unknown. */
    public static Optional<String> valueWithoutOverride(Map<String, String> defaults, String key) {
        return OFF_UNLESS_SET.contains(key) ? Optional.of("false") : Optional.ofNullable(defaults.get(key));
    }

    /**
     * Describes the value that a topic config has without an override. If brokers differ, their values are joined with "or". The result is
     * empty if any of the {@link #possibleDefaults} lacks the value.
     */
    public Optional<String> describeValueWithoutOverride(Topic topic, String key) {
        return valuesWithoutOverride(topic, key).map(values -> String.join(" or ", values));
    }

    /** Returns the values that {@link #describeValueWithoutOverride} names, in its order. */
    public Optional<List<String>> valuesWithoutOverride(Topic topic, String key) {
        List<Optional<String>> values = possibleDefaults(topic).stream()
                .map(defaults -> valueWithoutOverride(defaults, key))
                .toList();
        return values.stream().anyMatch(Optional::isEmpty)
                ? Optional.empty()
                : Optional.of(values.stream()
                        .flatMap(Optional::stream)
                        .distinct()
                        .sorted()
                        .toList());
    }
}

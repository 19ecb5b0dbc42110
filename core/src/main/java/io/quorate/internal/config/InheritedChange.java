// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.Tiering;
import io.quorate.topic.ConfigRisk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A config that a topic inherits, and that changes with the configs of its brokers. Each replica follows its own broker.
 *
 * @param topic {@link InheritedConfigs#UNSEEN} stands for those that are hidden
 * @param isRead whether the topic's own configs are known
 * @param isTiered whether they turn on tiered storage
 * @param key the topic config
 */
public record InheritedChange(
        Topic topic,
        boolean isRead,
        boolean isTiered,
        String key,
        Optional<ConfigValue> before,
        Optional<ConfigValue> after,
        List<ConfigRisk> risks) {

    /** What topics inherit from one broker. A missing key is unknown. */
    public record Defaults(Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        public static Defaults of(BrokerSettings before, BrokerSettings after) {
            return new Defaults(before.inherited(), after.inherited());
        }
    }

    /** The topic configs that follow these broker configs. */
    public static Set<String> topicKeys(Collection<String> brokerKeys) {
        return brokerKeys.stream()
                .flatMap(key -> InheritedConfigs.topicKey(key).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Finds and judges all of them.
     *
     * @param unlisted the defaults of a broker that has replicas and is not among the others; if empty, it is not judged
     */
    public static List<InheritedChange> of(
            ClusterState state, Set<String> keys, Map<Integer, Defaults> brokers, Optional<Defaults> unlisted) {
        List<InheritedChange> all = new ArrayList<>();
        if (keys.isEmpty()) {
            return all;
        }
        Map<String, ConfigSet> configs = state.topicConfigs().orElse(Map.of());
        for (Topic topic : new TreeMap<>(state.topics().orElse(Map.of())).values()) {
            Optional<Map<String, ConfigValue>> own =
                    Optional.ofNullable(configs.get(topic.name())).map(set -> overrides(set.values()));
            InheritedConfigs.hosts(topic, brokers.keySet()).stream()
                    .flatMap(nodeId -> Optional.ofNullable(brokers.get(nodeId)).or(() -> unlisted).stream())
                    .distinct()
                    .forEach(defaults ->
                            keys.forEach(key -> of(topic, own, defaults, key).ifPresent(all::add)));
        }
        if (InheritedConfigs.unseen(state).isPresent()) {
            brokers.values()
                    .forEach(
                            defaults -> keys.forEach(key -> of(InheritedConfigs.UNSEEN, Optional.empty(), defaults, key)
                                    .ifPresent(all::add)));
        }
        return all;
    }

    /** Judges one key of a topic with these overrides; empty if its value stays the same. */
    public static Optional<InheritedChange> of(
            Topic topic, Optional<Map<String, ConfigValue>> own, Defaults defaults, String key) {
        ConfigValue from = defaults.before().get(key);
        ConfigValue to = defaults.after().get(key);
        if (own.filter(values -> values.containsKey(key)).isPresent()
                || (from != null && to != null && !from.isHidden() && BrokerSettings.same(from.value(), to.value()))) {
            return Optional.empty();
        }
        // Where the overrides are unknown, so is every other config.
        UnaryOperator<Map<String, ConfigValue>> effective = inherited -> own.map(values -> merged(inherited, values))
                .orElseGet(() -> inherited.containsKey(key)
                        ? Map.of(key, Objects.requireNonNull(inherited.get(key)))
                        : Map.of());
        return Optional.of(new InheritedChange(
                topic,
                own.isPresent(),
                own.filter(Tiering::isTiered).isPresent(),
                key,
                Optional.ofNullable(from),
                Optional.ofNullable(to),
                judge(topic, key, effective.apply(defaults.before()), effective.apply(defaults.after()))));
    }

    /** Whether it is about the topics that are hidden or could not be read. */
    @SuppressWarnings("ReferenceEquality") // a real topic may have the same name
    public boolean isOfUnseenTopics() {
        return topic == InheritedConfigs.UNSEEN;
    }

    /**
     * Whether a change that risks data loss has a victim in a log that is not empty.
     *
     * @param oldest the time of its first record
     * @param exceeds whether its local part is larger than so many bytes. No request tells the size of a remote part, so a tiered log
     *     may exceed any limit.
     */
    public boolean losesRecords(Instant oldest, Instant now, LongPredicate exceeds) {
        Optional<Long> limit = numberAfter();
        if (key.equals("retention.ms") && limit.isPresent()) {
            return limit.get() >= 0 && oldest.toEpochMilli() < now.toEpochMilli() - limit.get();
        } else if (key.equals("retention.bytes") && limit.isPresent()) {
            return limit.get() >= 0 && (isTiered || exceeds.test(limit.get()));
        }
        return before.isPresent();
    }

    /** Whether it limits the size of a tiered log, which is unknown. */
    public boolean limitsRemoteSize() {
        return isTiered && key.equals("retention.bytes");
    }

    /** The new value, if it is a known number. */
    public Optional<Long> numberAfter() {
        return after.map(known -> known.value().strip())
                .filter(text -> text.matches("-?\\d{1,18}"))
                .map(Long::valueOf);
    }

    /** The risks of one key, given all effective values. */
    public static List<ConfigRisk> judge(
            Topic topic, String key, Map<String, ConfigValue> before, Map<String, ConfigValue> after) {
        return ConfigRisk.between(topic, key, texts(before), texts(after));
    }

    /** The effective values of a topic. */
    public static Map<String, ConfigValue> merged(Map<String, ConfigValue> inherited, Map<String, ConfigValue> own) {
        Map<String, ConfigValue> all = new HashMap<>(inherited);
        InheritedConfigs.offUnlessSet()
                .forEach(key -> all.put(key, new ConfigValue("false", ConfigValue.Source.DEFAULT)));
        all.putAll(own);
        return all;
    }

    /** Those of a topic's values that are set on it. */
    public static Map<String, ConfigValue> overrides(Map<String, ConfigValue> values) {
        Map<String, ConfigValue> own = new HashMap<>(values);
        own.values().removeIf(value -> value.source() != ConfigValue.Source.DYNAMIC_TOPIC);
        return own;
    }

    private static Map<String, String> texts(Map<String, ConfigValue> values) {
        Map<String, String> texts = new HashMap<>();
        values.forEach((key, value) -> {
            if (!value.isHidden()) {
                texts.put(key, value.value().strip());
            }
        });
        return texts;
    }
}

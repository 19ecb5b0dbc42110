// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Which {@code min.insync.replicas} holds for the partitions of a topic. What is set on the topic holds everywhere. Where nothing is,
 * each leader enforces the value of its own broker (Kafka 4.3.1, {@code Partition.effectiveMinIsr}), and brokers may differ unless
 * the cluster keeps eligible leader replicas. A topic whose configs were read and no broker's has the one value that was read.
 */
public final class MinIsr {
    private static final String KEY = "min.insync.replicas";

    private final Map<String, ConfigSet> topics;
    private final Map<Integer, ConfigSet> brokers;
    private final OptionalInt lowest;
    private final OptionalInt highest;

    MinIsr(Map<String, ConfigSet> topics, Map<Integer, ConfigSet> brokers) {
        this.topics = topics;
        this.brokers = brokers;
        int[] own = brokers.values().stream()
                .flatMapToInt(configs -> configs.intValue(KEY).stream())
                .sorted()
                .toArray();
        this.lowest = own.length == 0 ? OptionalInt.empty() : OptionalInt.of(own[0]);
        this.highest = own.length == 0 ? OptionalInt.empty() : OptionalInt.of(own[own.length - 1]);
    }

    /**
     * Returns the brokers that have a value of their own, set while they run: it beats the default of all brokers.
     *
     * @return the values by node id, in ascending order
     */
    public Map<Integer, Integer> ownValues() {
        Map<Integer, Integer> own = new TreeMap<>();
        brokers.forEach((nodeId, configs) -> {
            ConfigValue seen = configs.values().get(KEY);
            if (seen != null && seen.source() == ConfigValue.Source.DYNAMIC_BROKER) {
                own.put(nodeId, Integer.parseInt(seen.value()));
            }
        });
        return own;
    }

    /**
     * Returns the lowest value among brokers that would follow a default of all brokers: those without a value of their own.
     *
     * @return empty if there is no such broker, or no broker's configs were read
     */
    public OptionalInt lowestDefault() {
        Map<Integer, Integer> own = ownValues();
        return brokers.entrySet().stream()
                .filter(broker -> !own.containsKey(broker.getKey()))
                .flatMapToInt(broker -> broker.getValue().intValue(KEY).stream())
                .min();
    }

    /**
     * Tells whether the cluster omits {@code min.insync.replicas} from a topic's configs, as Redpanda does.
     *
     * @param topic the topic name
     * @return a gap if the configs were read and lack it; empty if they contain it or were not read
     */
    public Optional<Gap> unreported(String topic) {
        ConfigSet configs = topics.get(topic);
        return configs == null || configs.values().containsKey(KEY)
                ? Optional.empty()
                : Optional.of(new Gap(KEY, Gap.Kind.UNSUPPORTED, "the cluster does not report it"));
    }

    /**
     * Returns how many in-sync replicas a write can be sure of, whoever leads.
     *
     * @param topic the topic's name
     * @return the lowest value that a leader may enforce; empty if the topic's configs were not read
     */
    public OptionalInt lowest(String topic) {
        return inherited(topic, lowest);
    }

    /**
     * Returns how many in-sync replicas keep writes going, whoever leads.
     *
     * @param topic the topic's name
     * @return the highest value that a leader may enforce; empty if the topic's configs were not read
     */
    public OptionalInt highest(String topic) {
        return inherited(topic, highest);
    }

    /**
     * Returns what one leader enforces.
     *
     * @param topic the topic's name
     * @param leader the node id of the broker that leads
     * @return its value; empty if the topic's configs were not read
     */
    public OptionalInt of(String topic, int leader) {
        ConfigSet own = brokers.get(leader);
        return inherited(topic, own == null ? OptionalInt.empty() : own.intValue(KEY));
    }

    private OptionalInt inherited(String topic, OptionalInt ofBrokers) {
        ConfigSet configs = topics.get(topic);
        ConfigValue seen = configs == null ? null : configs.values().get(KEY);
        if (configs == null || seen == null) {
            return OptionalInt.empty();
        }
        return seen.source() == ConfigValue.Source.DYNAMIC_TOPIC || ofBrokers.isEmpty()
                ? configs.intValue(KEY)
                : ofBrokers;
    }
}

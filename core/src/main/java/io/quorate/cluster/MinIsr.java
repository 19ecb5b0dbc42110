// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.problem.Subject;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The effective {@code min.insync.replicas} of a topic's partitions. A topic-level value applies on every broker. If the topic has no value
 * of its own, each leader enforces its broker-level value (see {@code Partition.effectiveMinIsr} in the source of Kafka 4.3.1). Brokers can
 * have different values only if eligible leader replicas are disabled. If no broker configs were read, the value reported for the topic is
 * used.
 *
 * <p>Since Kafka 3.7, with KRaft and with ZooKeeper, a leader caps the value at the number of replicas. An older leader rejects every write
 * with {@code acks=all} to a partition that has fewer replicas than {@code min.insync.replicas}. The leader's Kafka release is inferred
 * from the finalized features or the leader's configs.
 */
public final class MinIsr {
    private static final String KEY = "min.insync.replicas";
    /** The level of {@code metadata.version} 3.7-IV0, which no older broker can join. */
    private static final int FIRST_CAPPING_LEVEL = 15;

    private final boolean allCap;
    private final Map<String, ConfigSet> topics;
    private final Map<Integer, ConfigSet> brokers;
    private final OptionalInt lowest;
    private final OptionalInt highest;

    MinIsr(Map<String, ConfigSet> topics, Map<Integer, ConfigSet> brokers, Observed<ClusterFeatures> features) {
        this.allCap = features.value()
                .filter(read -> read.level("metadata.version").orElse(0) >= FIRST_CAPPING_LEVEL)
                .isPresent();
        this.topics = topics;
        this.brokers = brokers;
        int[] own = brokers.values().stream()
                .flatMapToInt(configs -> configs.intValue(KEY).stream())
                .sorted()
                .toArray();
        this.lowest = own.length == 0 ? OptionalInt.empty() : OptionalInt.of(own[0]);
        this.highest = own.length == 0 ? OptionalInt.empty() : OptionalInt.of(own[own.length - 1]);
    }

    /** {@return the dynamic per-broker values, by node id in ascending order} These values override the cluster-wide default. */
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
     * {@return the lowest value among the brokers that have no dynamic per-broker value} A cluster-wide default affects only these brokers.
     * The result is empty if there is no such broker, or if no broker's configs were read.
     */
    public OptionalInt lowestDefault() {
        Map<Integer, Integer> own = ownValues();
        return brokers.entrySet().stream()
                .filter(broker -> !own.containsKey(broker.getKey()))
                .flatMapToInt(broker -> broker.getValue().intValue(KEY).stream())
                .min();
    }

    /**
     * Checks whether the cluster omits {@code min.insync.replicas} from a topic's configs, as Redpanda does.
     *
     * @param topic the topic name
     * @return a {@link Gap} (a description of missing data) if the topic's configs were read and do not include
     *     {@code min.insync.replicas}; otherwise empty
     */
    public Optional<Gap> unreported(String topic) {
        ConfigSet configs = topics.get(topic);
        return configs == null || configs.values().containsKey(KEY)
                ? Optional.empty()
                : Optional.of(new Gap(KEY, Gap.Category.UNSUPPORTED, "the cluster does not report it"));
    }

    /**
     * Returns the lowest {@code min.insync.replicas} that any broker has for a topic. The result is not capped at the number of replicas;
     * pass it to {@link #required} to apply that cap.
     *
     * @param topic the topic's name
     * @return the lowest configured value; empty if the topic's configs were not read
     */
    public OptionalInt lowest(String topic) {
        return topicValueOrInherited(topic, lowest);
    }

    /**
     * Returns the highest {@code min.insync.replicas} that any broker has for a topic. With this many in-sync replicas, a partition accepts
     * writes whichever broker is the leader. The result is not capped at the number of replicas; see {@link #required}.
     *
     * @param topic the topic's name
     * @return the highest configured value; empty if the topic's configs were not read
     */
    public OptionalInt highest(String topic) {
        return topicValueOrInherited(topic, highest);
    }

    /**
     * Returns the given leader's {@code min.insync.replicas} for a topic, before the cap that {@link #required} applies.
     *
     * @param topic the topic's name
     * @param leader the node id of the broker that leads
     * @return the leader's value; empty if the topic's configs were not read
     */
    public OptionalInt of(String topic, int leader) {
        ConfigSet own = brokers.get(leader);
        return topicValueOrInherited(topic, own == null ? OptionalInt.empty() : own.intValue(KEY));
    }

    /**
     * Returns how many in-sync replicas the leader of a partition needs to accept a write with {@code acks=all}.
     *
     * @param topic the topic
     * @param partition the index of the partition
     * @param configured the configured value of {@code min.insync.replicas}
     * @return {@code configured} if the leader is known to be older than Kafka 3.7; otherwise the smaller of {@code configured} and the
     *     number of replicas. If {@link #unknownCap} reports a gap, the result is only a lower bound
     */
    public int required(Topic topic, int partition, int configured) {
        int replicas = topic.replicationFactor(partition);
        return configured <= replicas
                        || capsAtReplicaCount(topic.leader(partition)).orElse(true)
                ? Math.min(configured, replicas)
                : configured;
    }

    /**
     * Reports a topic that may reject writes with {@code acks=all} because a leader may be older than Kafka 3.7.
     *
     * @param topic the topic
     * @return a {@link Gap} if a partition has fewer replicas than {@code min.insync.replicas}, and it is unknown whether the leader caps
     *     that value at the number of replicas
     */
    public Optional<Gap> unknownCap(Topic topic) {
        int most = allCap ? 0 : highest(topic.name()).orElse(0);
        for (int index = 0; most > 1 && index < topic.partitionCount(); index++) {
            int replicas = topic.replicationFactor(index);
            int leader = topic.leader(index);
            if (replicas > 0
                    && replicas < most
                    && leader != Partition.NO_LEADER
                    && replicas < of(topic.name(), leader).orElse(0)
                    && capsAtReplicaCount(leader).isEmpty()) {
                return Optional.of(new Gap(
                        new Subject.Part("effective " + KEY, new Subject.Topic(topic.name())),
                        Gap.Category.FAILED,
                        "it is set above the replication factor of " + replicas + ", so brokers before Kafka 3.7 reject"
                                + " every write with acks=all, and the release of broker " + leader + " is unknown;"
                                + " lower it, or allow DESCRIBE_CONFIGS on the cluster"));
            }
        }
        return Optional.empty();
    }

    /** {@return whether every broker whose configs were read is known to cap the value at the number of replicas} */
    public boolean isCapped() {
        return allCap
                || (!brokers.isEmpty()
                        && brokers.keySet().stream()
                                .allMatch(id -> capsAtReplicaCount(id).orElse(false)));
    }

    /**
     * Returns whether a broker caps {@code min.insync.replicas} at the number of replicas; empty if that is unknown. The config
     * {@code telemetry.max.bytes} exists since Kafka 3.7, as the cap does. Its absence shows an older broker only if
     * {@code inter.broker.protocol.version} is reported, because a broker may also hide its configs.
     */
    private Optional<Boolean> capsAtReplicaCount(int broker) {
        ConfigSet own = brokers.get(broker);
        Map<String, ConfigValue> configs = own == null ? Map.of() : own.values();
        if (allCap || configs.containsKey("telemetry.max.bytes")) {
            return Optional.of(true);
        }
        return configs.containsKey("inter.broker.protocol.version") ? Optional.of(false) : Optional.empty();
    }

    private OptionalInt topicValueOrInherited(String topic, OptionalInt ofBrokers) {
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

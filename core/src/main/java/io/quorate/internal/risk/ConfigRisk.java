// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The risk of changing one config. Quorate uses this assessment when it applies topic declarations, changes configs through
 * {@code Quorate.configs()}, or restores a backup.
 *
 * @param risk the risk category
 * @param certainty how sure Quorate is of the consequence
 * @param consequence what the change does
 */
public record ConfigRisk(Risk risk, Certainty certainty, String consequence) {

    /** How sure Quorate is of a consequence. */
    public enum Certainty {
        /** It follows from what Quorate knows of the config. */
        KNOWN,
        /** Quorate does not know the config, and assumes the worst. */
        ASSUMED,
        /** It is unlikely to cause harm, and needs no approval. */
        WARNING
    }

    /**
     * Creates a known risk.
     *
     * @param risk the risk category
     * @param consequence what the change does
     */
    public ConfigRisk(Risk risk, String consequence) {
        this(risk, Certainty.KNOWN, consequence);
    }

    /** {@return the consequence as plans show it, which says if it is only a warning} */
    public String reason() {
        return certainty == Certainty.WARNING ? "warning: " + consequence : consequence;
    }

    /** {@return the warning, if any, for a change that is unlikely to cause harm and therefore does not need your approval} */
    public Optional<String> warning() {
        return certainty == Certainty.WARNING ? Optional.of(consequence) : Optional.empty();
    }

    /** {@return whether the risk is only assumed, because Quorate does not know the config} */
    public boolean isAssumed() {
        return certainty == Certainty.ASSUMED;
    }

    /**
     * Assesses a change without knowing the topic's other configs. For {@code segment.bytes}, the largest record batch is assumed to be 1
     * MiB, which is the default {@code max.request.size} of producers. Has no side effects.
     *
     * @param topic the observed topic
     * @param key the Kafka config name
     * @param seen the effective value before the change
     * @param declared the new value, which Kafka must be able to parse
     * @return the most severe risk of the change. If Quorate does not know the config, the risk is {@link Risk#DATA_LOSS}
     */
    public static ConfigRisk of(Topic topic, String key, String seen, String declared) {
        Map<String, String> after = key.equals("segment.bytes")
                ? Map.of(key, declared, EffectiveConfigs.MAX_MESSAGE_BYTES, "1048576")
                : Map.of(key, declared);
        return between(topic, key, Map.of(key, seen), after).getFirst();
    }

    /**
     * Assesses the risks of changing one config when several configs change together. To find all risks of the whole change, call this
     * method for each config that changes. Has no side effects.
     *
     * @param topic the observed topic
     * @param key the Kafka config name
     * @param before the effective configs now. A config that is missing from the map is unknown, and is assumed to have the value that
     *     makes the change riskiest
     * @param after the effective configs after the whole change. A missing config is also assumed to have the riskiest value
     * @return one {@link Risk#SAFE} entry, or every risk with the most severe first
     */
    public static List<ConfigRisk> between(
            Topic topic, String key, Map<String, String> before, Map<String, String> after) {
        return List.copyOf(new ConfigRules(topic, EffectiveConfigs.of(before), EffectiveConfigs.of(after)).of(key));
    }

    /**
     * {@return the risks of changing a broker config} A safe change may still have a {@link #warning}. The effect on topics that inherit
     * the config is assessed by {@link #between}.
     * @param key the config name
     * @param before the effective value now; empty if there is none, or it is unknown
     * @param after the effective value afterwards; empty if there is none, or it is unknown
     */
    public static List<ConfigRisk> ofBroker(String key, Optional<String> before, Optional<String> after) {
        return BrokerConfigRules.of(key, before, after);
    }

    /**
     * Assesses the risk of losing eligible leader replicas, which the controller clears when {@code min.insync.replicas} is written.
     *
     * @param state the observed cluster state, which must include topics and features
     * @param resource the resource to change
     * @param keys the config names that would be written
     * @return {@link Risk#DATA_LOSS} if an affected partition has no leader or was not observed, or {@link Risk#DURABILITY} if the ISR of
     *     an affected partition is not full. Otherwise, the result is empty
     */
    public static Optional<ConfigRisk> ofEligibleLeaders(
            ClusterState state, ConfigResource resource, Set<String> keys) {
        ElrImpact impact = ElrImpact.of(state, resource, keys);
        boolean allLed = impact.gaps().isEmpty()
                && impact.partitions().stream()
                        .allMatch(one ->
                                state.topic(one.topic()).orElseThrow().leader(one.partition()) != Partition.NO_LEADER);
        return impact.isHarmless()
                ? Optional.empty()
                : Optional.of(new ConfigRisk(allLed ? Risk.DURABILITY : Risk.DATA_LOSS, impact.describe()));
    }

    /**
     * Assesses what a change of a topic's config risks in addition, because the defaults of one of its brokers were not read.
     *
     * @param topic the observed topic
     * @param readBrokers the brokers whose defaults were read
     * @param known the risks if the unread defaults are those that came with the topic's description
     * @param worst the risks if all inherited values are unknown
     * @return the risks that only the worst case has. They are {@linkplain #warning warnings}, except for {@link Risk#DATA_LOSS} while a
     *     partition on an unread broker has no leader
     */
    public static List<ConfigRisk> ofUnreadDefaults(
            Topic topic, Set<Integer> readBrokers, List<ConfigRisk> known, List<ConfigRisk> worst) {
        return UnseenSettingRules.ofUnreadDefaults(topic, readBrokers, known, worst);
    }

    /**
     * Assesses a write that may turn on unclean elections in the controller, whatever the topic's brokers report.
     *
     * @param topic an observed topic that the write reaches
     * @return {@link Risk#DATA_LOSS} if a partition has no leader, and otherwise a {@link #warning}
     */
    public static ConfigRisk ofElectionByController(Topic topic) {
        return UnseenSettingRules.ofElectionByController(topic);
    }

    /** {@return the names of the configs whose values are needed to assess changes to other configs} */
    public static Set<String> contextKeys() {
        return Set.of(
                EffectiveConfigs.CLEANUP_POLICY,
                EffectiveConfigs.REMOTE_STORAGE,
                EffectiveConfigs.TIMESTAMP_TYPE,
                EffectiveConfigs.SEGMENT_BYTES,
                EffectiveConfigs.SEGMENT_MS,
                "retention.ms",
                "retention.bytes");
    }

    /**
     * Returns whether two values of a config are equivalent. Comparing the strings is not enough, because Kafka reports numbers in
     * normalised form, and reports list elements in the order in which they were written.
     *
     * @param key the config name
     * @param one the first value
     * @param other the second value
     * @return {@code true} if both values have the same effect
     */
    public static boolean isSame(String key, String one, String other) {
        return ConfigType.same(key, one, other);
    }
}

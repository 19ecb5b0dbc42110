// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells config plans, topic policies and restores whether a write may make the controller begin unclean leader elections.
 *
 * <p>The controller takes the first that exists of: the topic's override, the dynamic value of its own node, the cluster's dynamic default,
 * and its own file. So with KRaft, what brokers report from their files says nothing about elections. The value of the controller's node
 * is not read, and is assumed not to contradict a cluster default.
 */
public final class ControllerElections {
    public static final String CONFIG = EffectiveConfigs.UNCLEAN_ELECTION;

    public static final String RISK_TO_UNOBSERVED_TOPICS =
            "the controller may begin unclean elections, and a hidden or unreadable topic may have a partition without a leader";

    private ControllerElections() {}

    /** Returns a value that a broker reports if the controller has it too: an override of the topic, or the cluster's default. */
    public static Optional<String> sharedWithController(Optional<ConfigValue> reported) {
        return reported.filter(value -> value.source() == ConfigValue.Source.DYNAMIC_TOPIC
                        || value.source() == ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)
                .map(ConfigValue::value);
    }

    /** Returns the cluster's dynamic default, if a broker that was read reports one. */
    public static Optional<String> clusterDefault(ClusterState state) {
        return state.brokerConfigs().orElse(Map.of()).values().stream()
                .flatMap(broker ->
                        sharedWithController(Optional.ofNullable(broker.values().get(CONFIG))).stream())
                .findFirst();
    }

    /**
     * Returns whether a write to a topic or to the cluster's defaults may turn elections on in a KRaft controller.
     *
     * @param before the topic's override or the cluster's default; empty if the controller's own settings decide
     * @param after the same after the write
     */
    public static boolean mayTurnOn(ClusterState state, Optional<String> before, Optional<String> after) {
        return !usesZooKeeper(state) && mayTurnOn(before, after);
    }

    /**
     * Returns whether a write to one node may turn elections on for all topics, because the node may be or become the controller.
     *
     * @param roles the node's {@code process.roles}. With ZooKeeper there are none, and any broker can be the controller.
     * @param before the node's effective value; empty if it is unknown
     * @param after the same after the write
     */
    public static boolean mayTurnOnAtNode(Optional<String> roles, Optional<String> before, Optional<String> after) {
        return !roles.orElse("").strip().equalsIgnoreCase("broker") && mayTurnOn(before, after);
    }

    /** Returns the observed topics that have no override, or whose configs were not read, in the order of their names. */
    public static List<Topic> inheritingTopics(ClusterState state) {
        return new TreeMap<>(state.topics().orElse(Map.of()))
                .values().stream()
                        .filter(topic -> !TopicOverrides.of(state, topic.name()).containsKey(CONFIG))
                        .toList();
    }

    private static boolean mayTurnOn(Optional<String> before, Optional<String> after) {
        return !new EffectiveConfigs(key -> before).allowsUncleanElection()
                && !new EffectiveConfigs(key -> after).is(CONFIG, "false");
    }

    /** Only KRaft has a metadata version, and brokers that cannot describe features are older than KRaft. */
    private static boolean usesZooKeeper(ClusterState state) {
        return state.features()
                .value()
                .map(features -> features.level("metadata.version").isEmpty())
                .orElseGet(() ->
                        state.features().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED));
    }
}

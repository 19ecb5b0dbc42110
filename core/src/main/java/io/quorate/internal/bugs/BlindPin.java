// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;
import static io.quorate.internal.bugs.RetentionReset.RETENTION_KEY;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.text.Text;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A new retention pin on the cluster that also overrides the files of brokers which have replicas and could not be read. If such a file
 * has a longer retention, the broker deletes records when it returns. Config plans and restores ask for consent, and a durability plan
 * postpones the write. {@link RetentionPins} explains pins.
 *
 * @param millis the pinned retention
 * @param brokers the node ids of the brokers that were not read, in order
 */
public record BlindPin(long millis, Set<Integer> brokers) {
    /**
     * Returns the blind pin among the pins of a change. These are harmless: an unlimited retention, a roll time, a pin on a single broker,
     * and a pin that replaces a cluster default, which has overridden the files already.
     */
    public static Optional<BlindPin> find(RetentionPins pins, ClusterState state) {
        String pinned =
                pins.byResource().getOrDefault(RetentionPins.CLUSTER, Map.of()).get(RETENTION_KEY);
        if (pinned == null || Long.parseLong(pinned) < 0 || hasClusterRetention(pins, state)) {
            return Optional.empty();
        }
        Set<Integer> unread = brokersWithReplicas(state);
        unread.removeAll(pins.settingsBefore().keySet());
        return unread.isEmpty() ? Optional.empty() : Optional.of(new BlindPin(Long.parseLong(pinned), unread));
    }

    /** A config plan reads the cluster's defaults as the brokers' synonyms, and other plans as a section of the state. */
    private static boolean hasClusterRetention(RetentionPins pins, ClusterState state) {
        return state.clusterDefaults().orElse(new ConfigSet(Map.of())).values().containsKey(RETENTION_KEY)
                || pins.settingsBefore().values().stream()
                        .anyMatch(broker -> broker.valueFrom(DYNAMIC_CLUSTER_DEFAULT, RETENTION_KEY)
                                .isPresent());
    }

    /** Before Kafka 4.0, a broker that is down appears only in replica lists. If those may be incomplete, every listed broker counts. */
    private static Set<Integer> brokersWithReplicas(ClusterState state) {
        Set<Integer> listed = new TreeSet<>();
        state.brokers().value().ifPresent(brokers -> brokers.forEach(broker -> listed.add(broker.nodeId())));
        Set<Integer> hosts =
                new TreeSet<>(InheritedConfigs.gapThatMayHideTopics(state).isPresent() ? listed : Set.of());
        state.topics()
                .orElse(Map.of())
                .values()
                .forEach(topic -> hosts.addAll(InheritedConfigs.replicaBrokers(topic, listed)));
        return hosts;
    }

    /** Describes the harm and how to avoid it, without a final period. */
    public String describe() {
        String named = Text.named("broker", brokers);
        return "records may be deleted on " + named
                + ", which could not be read, because the change pins a retention of "
                + RetentionReset.describeRetention(millis)
                + " on the cluster, and that overrides a longer one in a broker's file: start "
                + named + " first";
    }
}

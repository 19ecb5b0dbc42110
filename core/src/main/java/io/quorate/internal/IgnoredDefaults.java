// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the dynamic configs that a running broker does not use, whatever the cause; {@link ThreadCounts} is a known one. A
 * change that is still spreading looks the same, so read again before acting on the result.
 */
public final class IgnoredDefaults {
    public static final String REMEDY = "look for a rejected config in the broker's log. If it is a thread count ("
            + ThreadCounts.BUG + "), set it dynamically to between half and twice the value in the broker's file, which"
            + " needs no restart, or put the count into that file and restart the broker";

    private IgnoredDefaults() {}

    /** The keys by node id, for the brokers that lack any. What could not be read is not judged. */
    public static SortedMap<Integer, List<String>> byBroker(ClusterState state) {
        SortedMap<Integer, List<String>> brokers = new TreeMap<>();
        ConfigSet defaults = state.clusterDefaults().orElse(new ConfigSet(Map.of()));
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, inUse) -> brokers.put(nodeId, of(defaults, inUse)));
        brokers.values().removeIf(List::isEmpty);
        return brokers;
    }

    /**
     * The sorted keys of the cluster's defaults that one broker lacks.
     *
     * @param inUse as in {@link ClusterState#brokerConfigs()}. Synonyms will not do, because they also list rejected values.
     */
    public static List<String> of(ConfigSet defaults, ConfigSet inUse) {
        return defaults.values().entrySet().stream()
                .filter(entry -> entry.getValue().source() == ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)
                .filter(entry -> !entry.getValue().isHidden()
                        && lacks(inUse, entry.getKey(), entry.getValue().value()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /**
     * The sorted keys of the cluster's defaults and of its own dynamic values that one broker lacks.
     *
     * @param configured read with synonyms, which are the only place where a broker reports an own value that it has rejected
     */
    public static List<String> includingOwn(ConfigSet defaults, ConfigSet inUse, BrokerSettings configured) {
        SortedSet<String> keys = new TreeSet<>(of(defaults, inUse));
        for (String key : configured.values().keySet()) {
            ConfigValue value = inUse.values().get(key);
            configured
                    .at(ConfigValue.Source.DYNAMIC_BROKER, key)
                    .filter(own -> !own.isHidden() && !BrokerKeys.hasVariable(own.value()))
                    .filter(own -> value == null || differs(value, own.value()))
                    .ifPresent(own -> keys.add(key));
        }
        return List.copyOf(keys);
    }

    private static boolean lacks(ConfigSet inUse, String key, String expected) {
        ConfigValue value = inUse.values().get(key);
        if (value == null) {
            // A time in milliseconds has no value until it is set. Other keys may be unknown to the broker's release.
            return !inUse.values().isEmpty() && InheritedConfigs.synonyms(key).size() > 1;
        }
        return value.source() != ConfigValue.Source.DYNAMIC_BROKER && differs(value, expected);
    }

    private static boolean differs(ConfigValue value, String expected) {
        return !value.isHidden()
                && !BrokerSettings.same(value.value(), expected)
                && !isRounded(value.value(), expected);
    }

    /** A broker reports a config of type double with less precision than it may have been written with. */
    private static boolean isRounded(String inUse, String expected) {
        try {
            return inUse.contains(".") && Double.valueOf(inUse).equals(Double.valueOf(expected));
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** Says what a broker lacks, without the {@link #REMEDY}. */
    public static String describe(int nodeId, Collection<String> keys) {
        return "broker " + nodeId + " does not use the cluster's dynamic "
                + Text.plural(keys.size(), "default", "defaults") + " of " + Text.list(keys);
    }
}

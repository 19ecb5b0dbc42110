// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the dynamic configs that a running broker does not use, by comparing what is set with the values that the broker reports as in use.
 * It finds them whatever the cause; {@link ThreadCounts} and {@link StaleCordon} describe known ones.
 *
 * <p>Health checks, reassignment plans and a roll's check of a restarted broker use it. Otherwise a broker could run unnoticed with the
 * retention or {@code min.insync.replicas} of its file instead of the cluster's.
 *
 * <p>A change that is still spreading to the brokers looks the same, so read again before acting on the result.
 */
public final class IgnoredDefaults {
    public static final String REMEDY = "look for a rejected config in the broker's log. If it is a thread count ("
            + ThreadCounts.BUG + "), set it dynamically to between half and twice the value in the broker's file, which"
            + " needs no restart, or put the count into that file and restart the broker. If " + StaleCordon.KEY
            + " names a directory that the broker no longer has, take it out of that config";

    private IgnoredDefaults() {}

    /**
     * Returns the keys of the ignored cluster defaults by node id, only for the brokers that ignore any. What could not be read is not
     * judged.
     */
    public static SortedMap<Integer, List<String>> ignoredKeysByBroker(ClusterState state) {
        SortedMap<Integer, List<String>> brokers = new TreeMap<>();
        ConfigSet defaults = state.clusterDefaults().orElse(new ConfigSet(Map.of()));
        state.brokerConfigs()
                .orElse(Map.of())
                .forEach((nodeId, inUse) -> brokers.put(nodeId, ignoredDefaultKeys(defaults, inUse)));
        brokers.values().removeIf(List::isEmpty);
        return brokers;
    }

    /**
     * Returns the sorted keys of the cluster's dynamic defaults that one broker ignores. Hidden values cannot be compared, and are skipped.
     *
     * @param inUse the broker's effective values, as in {@link ClusterState#brokerConfigs()}. Do not take them from the synonyms of its
     *     configs, which also list the values that the broker has rejected.
     */
    public static List<String> ignoredDefaultKeys(ConfigSet defaults, ConfigSet inUse) {
        return defaults.values().entrySet().stream()
                .filter(entry -> entry.getValue().source() == ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)
                .filter(entry -> !entry.getValue().isHidden()
                        && ignoresDefault(
                                inUse, entry.getKey(), entry.getValue().value()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /**
     * Like {@link #ignoredDefaultKeys}, and adds the keys of the broker's own dynamic values that it ignores. An own value that is hidden or has a variable
     * cannot be compared, and is skipped.
     *
     * @param configured read with synonyms, which are the only place where a broker reports an own value that it has rejected
     */
    public static List<String> ignoredDefaultAndOwnKeys(
            ConfigSet defaults, ConfigSet inUse, BrokerSettings configured) {
        SortedSet<String> keys = new TreeSet<>(ignoredDefaultKeys(defaults, inUse));
        keys.addAll(ignoredOwnKeys(inUse, configured));
        return List.copyOf(keys);
    }

    /** Returns only the sorted keys of the broker's own dynamic values that it ignores; see {@link #ignoredDefaultAndOwnKeys}. */
    public static List<String> ignoredOwnKeys(ConfigSet inUse, BrokerSettings configured) {
        SortedSet<String> keys = new TreeSet<>();
        for (String key : configured.values().keySet()) {
            ConfigValue valueInUse = inUse.values().get(key);
            configured
                    .valueFrom(ConfigValue.Source.DYNAMIC_BROKER, key)
                    .filter(own -> !own.isHidden() && !BrokerKeys.hasVariable(own.value()))
                    .filter(own -> valueInUse == null || isKnownToDiffer(valueInUse, own.value()))
                    .ifPresent(own -> keys.add(key));
        }
        return List.copyOf(keys);
    }

    private static boolean ignoresDefault(ConfigSet inUse, String key, String clusterDefault) {
        ConfigValue valueInUse = inUse.values().get(key);
        if (valueInUse == null) {
            // A time in milliseconds that has weaker synonyms has no value until it is set, so here the default was
            // not applied. Any other missing key may just be unknown to the broker's release, and a broker that
            // reported no values is not judged.
            return !inUse.values().isEmpty() && InheritedConfigs.synonyms(key).size() > 1;
        }
        // A broker's own dynamic value rightly overrides the cluster's default.
        return valueInUse.source() != ConfigValue.Source.DYNAMIC_BROKER && isKnownToDiffer(valueInUse, clusterDefault);
    }

    private static boolean isKnownToDiffer(ConfigValue value, String expected) {
        return !value.isHidden()
                && !BrokerSettings.isSameValue(value.value(), expected)
                && !isSameDouble(value.value(), expected);
    }

    /** A broker reports a config of type double with less precision than it may have been written with. */
    private static boolean isSameDouble(String inUse, String expected) {
        try {
            return inUse.contains(".") && Double.valueOf(inUse).equals(Double.valueOf(expected));
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /** Returns a clause that says which defaults a broker ignores, without the {@link #REMEDY}. */
    public static String describe(int nodeId, Collection<String> keys) {
        return "broker " + nodeId + " does not use the cluster's dynamic "
                + Text.plural(keys.size(), "default", "defaults") + " of " + Text.list(keys);
    }
}

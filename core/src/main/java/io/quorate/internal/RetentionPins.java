// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_BROKER;
import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The values in milliseconds that a change of dynamic broker configs must also set, so that no broker loses its retention
 * ({@link RetentionReset}). A pin replaces the removal of its key, which would trigger the bug too.
 *
 * <p>A change of the cluster's defaults pins the longest time there, which also protects brokers that are down or join later. Brokers
 * with a shorter time first get their own. Each write is safe on its own, so a process may die between them.
 */
public final class RetentionPins {
    /** The resource name of the cluster's defaults. */
    public static final String CLUSTER = "";

    private final Map<Integer, BrokerSettings> before;
    private final Map<Integer, BrokerSettings> after;
    private final Map<String, Map<String, String>> pins = new TreeMap<>();

    private RetentionPins(Map<Integer, BrokerSettings> brokers) {
        this.before = new TreeMap<>(brokers);
        this.after = new TreeMap<>(brokers);
    }

    /**
     * Finds the pins.
     *
     * @param brokers those that could be read; with synonyms if a key is removed
     * @param changes the edits by resource name, those of the cluster being written first; an empty value removes the key
     */
    public static RetentionPins of(
            Map<Integer, BrokerSettings> brokers, Map<String, Map<String, Optional<String>>> changes) {
        RetentionPins all = new RetentionPins(brokers);
        new TreeMap<>(changes).forEach(all::change);
        return all;
    }

    /** Finds the pins for values that a plan sets, by resource name. */
    public static RetentionPins of(ClusterState state, Map<String, Map<String, String>> values) {
        Map<String, Map<String, Optional<String>>> changes = new HashMap<>();
        values.forEach((name, set) -> set.forEach((key, value) ->
                changes.computeIfAbsent(name, any -> new HashMap<>()).put(key, Optional.of(value))));
        return of(BrokerSettings.byBroker(state), changes);
    }

    /** Whether a pin would replace the removal of a broker's own value. */
    public static boolean replacesRemoval(BrokerSettings broker, String key) {
        return RetentionReset.KEYS.contains(key) && needsPin(List.of(withoutOwn(broker, key)), key);
    }

    private void change(String name, Map<String, Optional<String>> edits) {
        edits.forEach((key, value) -> edit(name, key, value));
        if (edits.keySet().stream().noneMatch(RetentionReset::isTrigger)) {
            return;
        }
        for (String key : RetentionReset.KEYS) {
            Map<Integer, BrokerSettings> reached = new TreeMap<>(after);
            reached.keySet().removeIf(nodeId -> !reaches(name, nodeId));
            if (name.equals(CLUSTER)) {
                // A broker's own value does not protect one that joins later with the same file.
                reached.replaceAll((nodeId, broker) -> withoutOwn(broker, key));
            }
            if (needsPin(reached.values(), key)) {
                pin(name, key, reached);
            }
        }
    }

    private static BrokerSettings withoutOwn(BrokerSettings broker, String key) {
        return broker.with(DYNAMIC_BROKER, Map.of(key, Optional.empty()));
    }

    /** If one broker reports a cluster default, the others only lag behind, and a pin would overwrite it. */
    private static boolean needsPin(Collection<BrokerSettings> brokers, String key) {
        return brokers.stream()
                        .anyMatch(broker -> RetentionReset.mayAffect(broker) && RetentionReset.isAtRisk(broker, key))
                && brokers.stream().allMatch(broker -> broker.at(DYNAMIC_CLUSTER_DEFAULT, key)
                        .isEmpty());
    }

    private void pin(String name, String key, Map<Integer, BrokerSettings> brokers) {
        Map<Integer, Long> times = new TreeMap<>();
        brokers.forEach(
                (nodeId, broker) -> RetentionReset.millis(broker, key).ifPresent(time -> times.put(nodeId, time)));
        long longest = times.containsValue(-1L) ? -1 : Collections.max(times.values());
        times.forEach((nodeId, time) -> {
            if (time != longest && !Objects.requireNonNull(after.get(nodeId)).isDynamic(key)) {
                add(nodeId.toString(), key, time);
            }
        });
        add(name, key, longest);
    }

    private void add(String name, String key, long time) {
        pins.computeIfAbsent(name, any -> new TreeMap<>()).put(key, String.valueOf(time));
        edit(name, key, Optional.of(String.valueOf(time)));
    }

    private void edit(String name, String key, Optional<String> value) {
        ConfigValue.Source level = name.equals(CLUSTER) ? DYNAMIC_CLUSTER_DEFAULT : DYNAMIC_BROKER;
        after.replaceAll((nodeId, broker) -> reaches(name, nodeId)
                ? broker.with(level, Map.of(key, value.map(text -> new ConfigValue(text, level))))
                : broker);
    }

    private static boolean reaches(String name, Integer nodeId) {
        return name.equals(CLUSTER) || name.equals(nodeId.toString());
    }

    /** The pins by resource name. */
    public Map<String, Map<String, String>> values() {
        return Collections.unmodifiableMap(pins);
    }

    /** The edits of a resource together with its pins. */
    public Map<String, Optional<String>> addTo(ConfigResource resource, Map<String, Optional<String>> edits) {
        Map<String, Optional<String>> all = new TreeMap<>(edits);
        pins.getOrDefault(resource.name(), Map.of()).forEach((key, value) -> all.put(key, Optional.of(value)));
        return all;
    }

    Map<Integer, BrokerSettings> before() {
        return before;
    }

    /** The brokers' settings after the changes and the pins. */
    public Map<Integer, BrokerSettings> after() {
        return Collections.unmodifiableMap(after);
    }

    /** Why later pins must not be written in place of these: they do not know a broker's own time, and would change it. */
    public Optional<String> outdatedBy(RetentionPins later) {
        Set<Integer> unread = new TreeSet<>(before.keySet());
        unread.removeAll(later.before.keySet());
        return unread.isEmpty() || pins.equals(later.pins)
                ? Optional.empty()
                : Optional.of(Text.named("broker", unread)
                        + " can no longer be read, so the retention there would not be kept: start the broker");
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        Map<String, List<String>> brokers = new LinkedHashMap<>();
        pins.forEach((name, values) -> {
            String text = Text.and(values.entrySet());
            if (name.equals(CLUSTER)) {
                parts.add(text + " on the cluster");
            } else {
                brokers.computeIfAbsent(text, any -> new ArrayList<>()).add(name);
            }
        });
        brokers.forEach((text, ids) -> parts.add(text + " on " + Text.named("broker", ids)));
        return String.join(", ", parts);
    }
}

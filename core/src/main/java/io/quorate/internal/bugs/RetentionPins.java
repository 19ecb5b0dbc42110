// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_BROKER;
import static io.quorate.cluster.ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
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
 * Works out the pins that a change of dynamic broker configs needs. A pin is a dynamic {@code log.retention.ms} or {@code log.roll.ms} that
 * repeats the time which a broker's file gives in hours or minutes. Without the pin, the change makes a broker with the bug in
 * {@link RetentionReset} use seven days instead, and so delete records early or keep them too long.
 *
 * <p>Plans compute the pins to show them, and the code that writes log defaults sends them together with the change. This class writes
 * nothing. If the change removes a key that needs a pin, the pin is written instead, because the removal would trigger the bug too.
 *
 * <p>A change of the cluster's defaults pins the longest time of any broker as a cluster default, which also reaches brokers that join later
 * or are down (see {@link BlindPin}). Brokers with a shorter time get their own pin. For example, if the files of brokers 1 and 2 have a retention of 30 days and
 * that of broker 3 has 14, broker 3 gets a pin of 14 days, and the cluster one of 30. {@code LogDefaultWrites} decides the order of the
 * writes.
 *
 * <p>A resource name is a broker's node id, or {@link #CLUSTER}.
 */
public final class RetentionPins {
    /** The resource name of the cluster's defaults. */
    public static final String CLUSTER = "";

    private final Map<Integer, BrokerSettings> brokersBefore;
    private final Map<Integer, BrokerSettings> brokersAfter;

    /** The pinned milliseconds, by resource name and then by key. */
    private final Map<String, Map<String, String>> pins = new TreeMap<>();

    private RetentionPins(Map<Integer, BrokerSettings> brokers) {
        this.brokersBefore = new TreeMap<>(brokers);
        this.brokersAfter = new TreeMap<>(brokers);
    }

    /**
     * Finds the pins by simulating the changes, those of the cluster's defaults first, which is the order in which they are written.
     *
     * @param brokers the settings of the brokers that could be read. If a key is removed, they must have been read with synonyms, which
     *     show the value that applies afterwards.
     * @param changes the edits by resource name and then by key; an empty value removes the key
     */
    public static RetentionPins of(
            Map<Integer, BrokerSettings> brokers, Map<String, Map<String, Optional<String>>> changes) {
        RetentionPins all = new RetentionPins(brokers);
        // Sorting puts CLUSTER, the empty name, first.
        new TreeMap<>(changes).forEach(all::simulateEditsAndAddPins);
        return all;
    }

    /** Finds the pins for a plan that only sets values, which are given by resource name and then by key. */
    public static RetentionPins of(ClusterState state, Map<String, Map<String, String>> values) {
        Map<String, Map<String, Optional<String>>> changes = new HashMap<>();
        values.forEach((resourceName, set) -> set.forEach((key, value) ->
                changes.computeIfAbsent(resourceName, _ -> new HashMap<>()).put(key, Optional.of(value))));
        return of(BrokerSettings.byBroker(state), changes);
    }

    /** Returns whether a request to remove a broker's own dynamic value of this key would write a pin instead. */
    public static boolean pinReplacesRemoval(BrokerSettings broker, String key) {
        return RetentionReset.RESET_KEYS.contains(key) && needsPin(List.of(withoutOwnDynamicValue(broker, key)), key);
    }

    /**
     * Applies the edits of one resource to the simulated settings. If they can trigger the bug, adds the pins that the brokers then need.
     */
    private void simulateEditsAndAddPins(String resourceName, Map<String, Optional<String>> edits) {
        edits.forEach((key, value) -> simulateEdit(resourceName, key, value));
        if (edits.keySet().stream().noneMatch(RetentionReset::isTrigger)) {
            return;
        }
        for (String key : RetentionReset.RESET_KEYS) {
            Map<Integer, BrokerSettings> brokersInScope = new TreeMap<>(brokersAfter);
            brokersInScope.keySet().removeIf(nodeId -> !appliesToBroker(resourceName, nodeId));
            if (resourceName.equals(CLUSTER)) {
                // Judge each broker without its own dynamic value, because that value does not protect a broker that
                // joins later with the same file.
                brokersInScope.replaceAll((nodeId, broker) -> withoutOwnDynamicValue(broker, key));
            }
            if (needsPin(brokersInScope.values(), key)) {
                addPinsForKey(resourceName, key, brokersInScope);
            }
        }
    }

    private static BrokerSettings withoutOwnDynamicValue(BrokerSettings broker, String key) {
        return broker.withEdits(DYNAMIC_BROKER, Map.of(key, Optional.empty()));
    }

    /**
     * Returns whether some broker may have the bug and would lose its time for this key, and no broker reports a cluster default for the
     * key. If one broker does report such a default, the others have just not received it yet, and a pin would overwrite it.
     */
    private static boolean needsPin(Collection<BrokerSettings> brokers, String key) {
        return brokers.stream()
                        .anyMatch(broker -> RetentionReset.mayAffect(broker) && RetentionReset.isAtRisk(broker, key))
                && brokers.stream()
                        .allMatch(broker ->
                                broker.valueFrom(DYNAMIC_CLUSTER_DEFAULT, key).isEmpty());
    }

    /**
     * Pins the longest time of these brokers on the resource. That would lengthen the time of the other brokers, so each of them gets a pin
     * of its own, unless it already has a dynamic value.
     */
    private void addPinsForKey(String resourceName, String key, Map<Integer, BrokerSettings> brokers) {
        Map<Integer, Long> millisByBroker = new TreeMap<>();
        brokers.forEach((nodeId, broker) ->
                RetentionReset.configuredMillis(broker, key).ifPresent(time -> millisByBroker.put(nodeId, time)));
        // -1 means unlimited, which is longer than any time.
        long longest = millisByBroker.containsValue(-1L) ? -1 : Collections.max(millisByBroker.values());
        millisByBroker.forEach((nodeId, time) -> {
            if (time != longest
                    && !Objects.requireNonNull(brokersAfter.get(nodeId)).isDynamic(key)) {
                addPin(nodeId.toString(), key, time);
            }
        });
        addPin(resourceName, key, longest);
    }

    /** Records a pin, and applies it to the simulated settings. */
    private void addPin(String resourceName, String key, long time) {
        pins.computeIfAbsent(resourceName, _ -> new TreeMap<>()).put(key, String.valueOf(time));
        simulateEdit(resourceName, key, Optional.of(String.valueOf(time)));
    }

    /** Sets a key in the simulated settings, or removes it if the value is empty, on each broker to which the resource applies. */
    private void simulateEdit(String resourceName, String key, Optional<String> value) {
        ConfigValue.Source source = resourceName.equals(CLUSTER) ? DYNAMIC_CLUSTER_DEFAULT : DYNAMIC_BROKER;
        brokersAfter.replaceAll((nodeId, broker) -> appliesToBroker(resourceName, nodeId)
                ? broker.withEdits(source, Map.of(key, value.map(text -> new ConfigValue(text, source))))
                : broker);
    }

    private static boolean appliesToBroker(String resourceName, Integer nodeId) {
        return resourceName.equals(CLUSTER) || resourceName.equals(nodeId.toString());
    }

    /** Returns the pinned milliseconds, by resource name and then by key; empty if the change needs no pin. */
    public Map<String, Map<String, String>> byResource() {
        return Collections.unmodifiableMap(pins);
    }

    /** Returns a copy of a resource's edits with its pins added. A pin replaces an edit of the same key. */
    public Map<String, Optional<String>> editsWithPins(ConfigResource resource, Map<String, Optional<String>> edits) {
        Map<String, Optional<String>> all = new TreeMap<>(edits);
        pins.getOrDefault(resource.name(), Map.of()).forEach((key, value) -> all.put(key, Optional.of(value)));
        return all;
    }

    Map<Integer, BrokerSettings> settingsBefore() {
        return brokersBefore;
    }

    /** Returns the brokers' settings as they will be after the changes and the pins. */
    public Map<Integer, BrokerSettings> settingsAfter() {
        return Collections.unmodifiableMap(brokersAfter);
    }

    /**
     * Compares the pins of a plan with those computed again just before it is applied, and returns a reason to refuse the plan if the pins
     * differ and a broker that was read for the plan can no longer be read. The fresh pins were computed without that broker's time, and
     * could change it.
     */
    public Optional<String> staleReason(RetentionPins fresh) {
        Set<Integer> noLongerRead = new TreeSet<>(brokersBefore.keySet());
        noLongerRead.removeAll(fresh.brokersBefore.keySet());
        return noLongerRead.isEmpty() || pins.equals(fresh.pins)
                ? Optional.empty()
                : Optional.of(Text.named("broker", noLongerRead)
                        + " can no longer be read, so the retention there would not be kept: start the broker");
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        Map<String, List<String>> brokersByPinText = new LinkedHashMap<>();
        pins.forEach((resourceName, values) -> {
            String text = Text.and(values.entrySet());
            if (resourceName.equals(CLUSTER)) {
                parts.add(text + " on the cluster");
            } else {
                brokersByPinText.computeIfAbsent(text, _ -> new ArrayList<>()).add(resourceName);
            }
        });
        brokersByPinText.forEach((text, ids) -> parts.add(text + " on " + Text.named("broker", ids)));
        return String.join(", ", parts);
    }
}

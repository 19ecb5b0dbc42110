// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Decides what a request does to dynamic retention and roll times. Plans and runs both ask, because a stored plan or journal may hold
 * changes that these rules forbid.
 *
 * <ol>
 *   <li>Only a pin changes, and only to a time that the request states. Removing a line states none.
 *   <li>It changes where it is set, once all brokers that use it have that time in their files. No broker gets a value of its own,
 *       which would hide later changes of the cluster's default.
 *   <li>It gets shorter only if the request states the time for each of those brokers.
 * </ol>
 *
 * @param brokers their settings with the request's changes of the files
 * @param changes the request's change of each broker's file
 */
public record PinRules(Map<Integer, BrokerSettings> brokers, IntFunction<ConfigChange> changes) {
    /** Whether a broker config is a retention or roll time, in any unit. */
    public static boolean isTime(String key) {
        return PinChange.KEYS.contains(InheritedConfigs.synonyms(key).get(0));
    }

    /**
     * The pins that change with the files.
     *
     * @param before the settings before the request, of the brokers that were read with synonyms
     */
    public List<PinChange> find(Map<Integer, BrokerSettings> before) {
        List<PinChange> found = new ArrayList<>();
        for (String key : PinChange.KEYS) {
            before.forEach((node, broker) -> PinChange.dynamic(broker, key)
                    .filter(from -> PinChange.inFile(broker, key).equals(Optional.of(from)))
                    .flatMap(from -> stated(node, key)
                            .map(to -> new PinChange(PinChange.scopeOf(node, broker, key), key, from, to)))
                    .ifPresent(found::add));
        }
        return found.stream()
                .distinct()
                .filter(pin -> pin.from() != pin.to() && allows(pin))
                .toList();
    }

    /** Whether a change meets the second and the third rule. */
    public boolean allows(PinChange pin) {
        Optional<Long> time = Optional.of(pin.to());
        return brokers.entrySet().stream()
                .filter(broker -> pin.reaches(broker.getKey(), broker.getValue()))
                .allMatch(broker -> PinChange.inFile(broker.getValue(), pin.key())
                                .equals(time)
                        && (pin.isRaise() || stated(broker.getKey(), pin.key()).equals(time)));
    }

    /** The time that the request writes into a broker's file. */
    public Optional<Long> stated(int nodeId, String key) {
        return PinChange.inFile(Changes.applied(changes.apply(nodeId), new BrokerSettings(Map.of())), key);
    }

    /** A sentence with a remedy for each time that the request sets or removes without effect. */
    public List<String> withoutEffect() {
        Map<String, Set<Integer>> remarks = new LinkedHashMap<>();
        brokers.forEach((node, broker) -> PinChange.KEYS.stream()
                .flatMap(key -> withoutEffect(node, broker, key).stream())
                .forEach(text ->
                        remarks.computeIfAbsent(text, any -> new TreeSet<>()).add(node)));
        return remarks.entrySet().stream()
                .map(remark -> "On " + Text.named("broker", remark.getValue()) + ", " + remark.getKey())
                .toList();
    }

    private List<String> withoutEffect(int nodeId, BrokerSettings broker, String key) {
        ConfigChange change = changes.apply(nodeId);
        Set<String> edited = Changes.keys(change);
        edited.retainAll(InheritedConfigs.synonyms(key));
        List<String> remarks = new ArrayList<>();
        for (String name : edited) {
            PinChange.withoutDynamic(broker, key)
                    .overriding(name)
                    .ifPresent(other -> remarks.add(name + " has no effect, because the file also has "
                            + other.getKey() + "=" + other.getValue().value() + ", which overrides the " + name
                            + ". Set or remove " + other.getKey() + " in the request"));
        }
        Optional<Long> dynamic = PinChange.dynamic(broker, key);
        Optional<Long> file = PinChange.inFile(broker, key);
        if (!edited.isEmpty() && remarks.isEmpty() && dynamic.isPresent() && !dynamic.equals(file)) {
            String scope = PinChange.scopeOf(nodeId, broker, key);
            remarks.add("the change of the file has no effect: the dynamic " + key + "=" + dynamic.get()
                    + ", which overrides the " + Text.and(edited) + " there, stays. "
                    + file.map(time -> new PinChange(scope, key, dynamic.get(), time).remedy())
                            .orElse("Change it with quorate.configs()"));
        }
        return remarks;
    }
}

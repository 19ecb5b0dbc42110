// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.util.ArrayList;
import java.util.Comparator;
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
 *   <li>It changes where it is set. No broker gets a value of its own, which would hide later changes of the cluster's default.
 *   <li>It rises to the longest stated time. It gets shorter only if the request states that time for each broker that uses it.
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
                    .flatMap(from -> toStatedTime(PinChange.scopeOf(node, broker, key), key, from))
                    .filter(pin -> stated(node, key).isPresent())
                    .ifPresent(found::add));
        }
        return found.stream().distinct().toList();
    }

    /** The change that the request makes to a pin with this value, if any. */
    public Optional<PinChange> toStatedTime(String scope, String key, long from) {
        return brokers.keySet().stream()
                .flatMap(node -> stated(node, key).stream())
                .distinct()
                .map(to -> new PinChange(scope, key, from, to))
                .filter(pin -> pin.to() != from && allows(pin))
                // Unlimited is -1, the largest unsigned number.
                .max(Comparator.comparing(PinChange::to, Long::compareUnsigned));
    }

    /** Whether the request gives the new time to one broker that uses the pin, or to all of them if it is shorter. */
    public boolean allows(PinChange pin) {
        Optional<Long> time = Optional.of(pin.to());
        List<Boolean> given = brokers.entrySet().stream()
                .filter(broker -> pin.reaches(broker.getKey(), broker.getValue()))
                .map(broker -> stated(broker.getKey(), pin.key()).equals(time)
                        && PinChange.inFile(broker.getValue(), pin.key()).equals(time))
                .toList();
        return given.contains(true) && (pin.isRaise() || !given.contains(false));
    }

    /** The brokers that a raised pin reaches although their files have another time. */
    public List<Integer> alsoRaisedBy(PinChange pin) {
        return brokers.entrySet().stream()
                .filter(broker -> pin.reaches(broker.getKey(), broker.getValue())
                        && !PinChange.inFile(broker.getValue(), pin.key()).equals(Optional.of(pin.to())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The time that the request writes into a broker's file. */
    private Optional<Long> stated(int nodeId, String key) {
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
        Optional<Long> wanted = stated(nodeId, key).or(() -> PinChange.inFile(broker, key));
        if (!edited.isEmpty() && dynamic.isPresent() && !dynamic.equals(wanted)) {
            String scope = PinChange.scopeOf(nodeId, broker, key);
            remarks.add("the change of the file has no effect: the dynamic " + key + "=" + dynamic.get()
                    + ", which overrides the " + Text.and(edited) + " there, stays. If that is intended, do nothing. "
                    + wanted.map(time -> new PinChange(scope, key, dynamic.get(), time).remedy())
                            .orElse("Change it with quorate.configs()"));
        }
        return remarks;
    }
}

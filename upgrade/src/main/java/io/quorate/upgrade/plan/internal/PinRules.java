// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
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
 * Decides which pins a request changes, and to what time. A pin is a dynamic retention or roll time that repeats the time in a broker's
 * file (see {@link PinChange}). If it stayed, a new time in the file would have no effect. If it were shortened too freely, brokers that
 * were to keep their time would delete records.
 *
 * <p>The planner uses these rules to find the changes. The run asks again after its restarts, because a stored plan or journal may hold
 * changes that the rules forbid. A time is <em>stated</em> if the request sets it in a broker's file, in any unit.
 *
 * <ol>
 *   <li>Only a pin changes, not any other dynamic time, and only to a stated time. Removing a key from the file states no time.
 *   <li>A pin changes in the scope where it is set. No broker gets a value of its own, which would hide later changes of the cluster's
 *       default.
 *   <li>A pin rises to the longest stated time. It gets shorter only if the request states that time for every broker that uses it.
 * </ol>
 *
 * <p>For example, brokers 1 and 2 use a cluster-wide pin of 14 days. Stating 30 days for broker 1 raises the pin for both. Stating 3 days
 * for broker 1 leaves the pin, with a warning. Stating 3 days for both shortens it.
 *
 * @param brokers each broker's settings after the request has changed its file
 * @param changes returns the request's change of a broker's file, by node id
 */
public record PinRules(Map<Integer, BrokerSettings> brokers, IntFunction<ConfigChange> changes) {
    /** Whether a broker config is a retention or roll time, in any unit. */
    public static boolean isRetentionOrRollTime(String key) {
        return PinChange.KEYS.contains(InheritedConfigs.synonyms(key).getFirst());
    }

    /**
     * Returns the changes of pins that go with the request's changes of the files.
     *
     * @param before the settings before the request, of the brokers that were read with synonyms
     */
    public List<PinChange> findPinChanges(Map<Integer, BrokerSettings> before) {
        List<PinChange> found = new ArrayList<>();
        for (String key : PinChange.KEYS) {
            // A dynamic time is a pin only if it equals the file's time on a broker for which a time is stated.
            before.forEach((node, broker) -> PinChange.dynamicMillis(broker, key)
                    .filter(from -> PinChange.millisInFile(broker, key).equals(Optional.of(from)))
                    .flatMap(from -> changeToStatedTime(PinChange.scopeOf(node, broker, key), key, from))
                    .filter(pin -> statedTime(node, key).isPresent())
                    .ifPresent(found::add));
        }
        return found.stream().distinct().toList();
    }

    /** Returns the change of a pin to the longest stated time that the rules allow; empty if there is none. */
    public Optional<PinChange> changeToStatedTime(String scope, String key, long from) {
        return brokers.keySet().stream()
                .flatMap(node -> statedTime(node, key).stream())
                .distinct()
                .map(to -> new PinChange(scope, key, from, to))
                .filter(pin -> pin.to() != from && allows(pin))
                // Compare unsigned, so that -1 (unlimited) is the longest time.
                .max(Comparator.comparing(PinChange::to, Long::compareUnsigned));
    }

    /**
     * Whether rule 3 allows a change. A raise needs one broker that uses the pin and gets the new time; a shorter time needs all of them. A
     * broker gets the time if it is stated, and no synonym in the file overrides it.
     */
    public boolean allows(PinChange pin) {
        Optional<Long> time = Optional.of(pin.to());
        List<Boolean> getsNewTime = brokers.entrySet().stream()
                .filter(broker -> pin.appliesTo(broker.getKey(), broker.getValue()))
                .map(broker -> statedTime(broker.getKey(), pin.key()).equals(time)
                        && PinChange.millisInFile(broker.getValue(), pin.key()).equals(time))
                .toList();
        return getsNewTime.contains(true) && (pin.isRaise() || !getsNewTime.contains(false));
    }

    /** Returns the brokers that get the pin's new time although their files have another. */
    public List<Integer> brokersAlsoRaisedBy(PinChange pin) {
        return brokers.entrySet().stream()
                .filter(broker -> pin.appliesTo(broker.getKey(), broker.getValue())
                        && !PinChange.millisInFile(broker.getValue(), pin.key()).equals(Optional.of(pin.to())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the time that the request writes into a broker's file, in milliseconds; empty if it sets none. */
    private Optional<Long> statedTime(int nodeId, String key) {
        return PinChange.millisInFile(Changes.settingsAfter(changes.apply(nodeId), new BrokerSettings(Map.of())), key);
    }

    /** Returns a sentence with a remedy for each time that the request sets or removes without effect. */
    public List<String> describeIneffectiveTimes() {
        Map<String, Set<Integer>> remarks = new LinkedHashMap<>();
        brokers.forEach((node, broker) -> PinChange.KEYS.stream()
                .flatMap(key -> describeIneffectiveTimes(node, broker, key).stream())
                .forEach(text ->
                        remarks.computeIfAbsent(text, _ -> new TreeSet<>()).add(node)));
        return remarks.entrySet().stream()
                .map(remark -> "On " + Text.named("broker", remark.getValue()) + ", " + remark.getKey())
                .toList();
    }

    private List<String> describeIneffectiveTimes(int nodeId, BrokerSettings broker, String key) {
        ConfigChange change = changes.apply(nodeId);
        Set<String> changedSynonyms = Changes.keys(change);
        changedSynonyms.retainAll(InheritedConfigs.synonyms(key));
        List<String> remarks = new ArrayList<>();
        // The file has a stronger synonym, such as log.retention.ms beside a changed log.retention.hours.
        for (String name : changedSynonyms) {
            PinChange.withoutDynamic(broker, key)
                    .overrideOfFileValue(name)
                    .ifPresent(other -> remarks.add(name + " has no effect, because the file also has "
                            + other.getKey() + "=" + other.getValue().value() + ", which overrides the " + name
                            + ". Set or remove " + other.getKey() + " in the request"));
        }
        // A dynamic time stays, and overrides the file.
        Optional<Long> dynamicTime = PinChange.dynamicMillis(broker, key);
        Optional<Long> wantedTime = statedTime(nodeId, key).or(() -> PinChange.millisInFile(broker, key));
        if (!changedSynonyms.isEmpty() && dynamicTime.isPresent() && !dynamicTime.equals(wantedTime)) {
            String scope = PinChange.scopeOf(nodeId, broker, key);
            remarks.add("the change of the file has no effect: the dynamic " + key + "=" + dynamicTime.get()
                    + ", which overrides the " + Text.and(changedSynonyms)
                    + " there, stays. If that is intended, do nothing. "
                    + wantedTime
                            .map(time -> new PinChange(scope, key, dynamicTime.get(), time).remedy())
                            .orElse("Change it with quorate.configs()"));
        }
        return remarks;
    }
}

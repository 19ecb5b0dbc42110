// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a broker's properties file. Each key is <em>set</em> to a value, is known <em>not to be set</em>, or is <em>unknown</em>,
 * as when Kafka hides its value or the host cannot read it. The checks around a restart compare such values with {@link PendingEdits#between}.
 * Immutable.
 */
@CheckReturnValue
public final class FileValues {
    /** Every key is unknown. That is not a file without settings. */
    public static final FileValues UNKNOWN = of(Map.of());

    /** Has the known keys, with an empty value for one that is not set. */
    private final Map<String, Optional<String>> known;

    private FileValues(Map<String, Optional<String>> known) {
        this.known = Collections.unmodifiableMap(new TreeMap<>(known));
    }

    /** Takes the known keys, with an empty value for one that is not set. */
    public static FileValues of(Map<String, Optional<String>> known) {
        return new FileValues(known);
    }

    /** These keys are set, and all others are unknown. */
    public static FileValues setting(Map<String, String> values) {
        Map<String, Optional<String>> known = new TreeMap<>();
        values.forEach((key, value) -> known.put(key, Optional.of(value)));
        return of(known);
    }

    /** The keys that the change sets or removes, as they are after it. */
    public static FileValues writtenBy(ConfigChange change) {
        Map<String, Optional<String>> known = new TreeMap<>(setting(change.set()).known);
        change.unset().forEach(key -> known.put(key, Optional.empty()));
        return of(known);
    }

    /** The {@linkplain PendingEdits#COMPARED_KEYS compared keys} as a running broker read them from its file. */
    public static FileValues loadedBy(BrokerSettings broker) {
        return loadedBy(broker, PendingEdits.COMPARED_KEYS);
    }

    /** These keys as a running broker read them from its file when it started. Those that it does not disclose are unknown. */
    public static FileValues loadedBy(BrokerSettings broker, Set<String> keys) {
        Map<String, Optional<String>> known = new TreeMap<>();
        for (String key : keys) {
            Optional<ConfigValue> inFile = broker.valueFrom(ConfigValue.Source.STATIC_BROKER, key);
            if (inFile.filter(ConfigValue::isHidden).isEmpty()) {
                known.put(key, inFile.map(ConfigValue::value));
            }
        }
        return of(known);
    }

    /** These keys as a start has them. Those that are unreadable are unknown. */
    public static FileValues readableIn(NextStart start, Set<String> keys) {
        Map<String, Optional<String>> known = new TreeMap<>();
        keys.stream()
                .filter(key -> !start.unreadable().containsKey(key))
                .forEach(key ->
                        known.put(key, Optional.ofNullable(start.settings().get(key))));
        return of(known);
    }

    /** The {@linkplain PendingEdits#COMPARED_KEYS compared keys} as a start has them. Those that are unreadable or malformed are unknown. */
    public static FileValues validIn(NextStart start) {
        FileValues readable = readableIn(start, PendingEdits.COMPARED_KEYS);
        return readable.only(key -> readable.valueIfSet(key)
                .flatMap(text -> BrokerKeys.expectedIfInvalid(key, text))
                .isEmpty());
    }

    public boolean isNothingKnown() {
        return known.isEmpty();
    }

    public boolean isKnown(String key) {
        return known.containsKey(key);
    }

    /** Whether the key is known to have exactly this value, or, for an empty one, known not to be set. */
    public boolean isKnownAs(String key, Optional<String> value) {
        return value.equals(known.get(key));
    }

    public Set<String> knownKeys() {
        return known.keySet();
    }

    /** Returns the value of a key that is known to be set. */
    public Optional<String> valueIfSet(String key) {
        return known.getOrDefault(key, Optional.empty());
    }

    /** Takes an unknown key as set to {@link Secrets#HIDDEN}, so the result is empty only for a key that is known not to be set. */
    public Optional<String> valueOrHidden(String key) {
        return known.getOrDefault(key, Optional.of(Secrets.HIDDEN));
    }

    /** Visits the known keys in order, with an empty value for one that is not set. */
    public void forEach(BiConsumer<String, Optional<String>> action) {
        known.forEach(action);
    }

    /** Returns these values after the change. */
    public FileValues with(ConfigChange change) {
        return with(writtenBy(change));
    }

    /** Returns the keys that either knows. For a key that both know, the other's value wins. */
    public FileValues with(FileValues other) {
        Map<String, Optional<String>> merged = new TreeMap<>(known);
        merged.putAll(other.known);
        return of(merged);
    }

    /** Makes all other keys unknown. */
    public FileValues only(Predicate<String> isKept) {
        Map<String, Optional<String>> kept = new TreeMap<>(known);
        kept.keySet().removeIf(isKept.negate());
        return of(kept);
    }

    /** Makes these keys unknown. */
    public FileValues without(Set<String> keys) {
        return only(key -> !keys.contains(key));
    }

    /** Makes the keys unknown in which the other is known to be the same. */
    public FileValues withoutSameAs(FileValues other) {
        return only(key -> !other.isKnownAs(key, valueIfSet(key)));
    }

    /** Returns the change that gives a file the known values. */
    public ConfigChange asChange() {
        Map<String, String> set = new TreeMap<>();
        Set<String> unset = new TreeSet<>();
        known.forEach((key, value) -> value.ifPresentOrElse(text -> set.put(key, text), () -> unset.add(key)));
        return Changes.unchecked(set, unset);
    }

    /** Returns a {@link NextStart} with exactly these values. A compared key that is unknown is marked as unreadable. */
    public NextStart asNextStart() {
        Set<String> omitted = new TreeSet<>(PendingEdits.COMPARED_KEYS);
        omitted.removeAll(known.keySet());
        NextStart.Builder start = NextStart.builder().unreadable(omitted, "the broker does not report it");
        known.forEach((key, value) -> value.ifPresent(text -> start.setting(key, text)));
        return start.build();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FileValues values && known.equals(values.known);
    }

    @Override
    public int hashCode() {
        return known.hashCode();
    }
}

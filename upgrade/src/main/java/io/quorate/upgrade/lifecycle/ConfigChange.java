// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.secret.Secrets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change to a node's static configuration, which the node reads at startup.
 *
 * @param set the Kafka config keys to set, with their new values
 * @param unset the keys to remove, so that Kafka's defaults apply again
 */
public record ConfigChange(SortedMap<String, String> set, SortedSet<String> unset) {
    /** Changes nothing. */
    public static final ConfigChange NONE = new ConfigChange(new TreeMap<>(), new TreeSet<>());

    /**
     * Copies and validates the components.
     *
     * @throws IllegalArgumentException for the same mistakes as {@link #of}
     */
    public ConfigChange {
        set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
        unset = Collections.unmodifiableSortedSet(new TreeSet<>(unset));
        set.forEach(Secrets::requireNoMisplacedSecret);
        unset.forEach(key -> Secrets.requireNoMisplacedSecret(key, ""));
        Set<String> both = new TreeSet<>(set.keySet());
        both.retainAll(unset);
        if (!both.isEmpty()) {
            throw new IllegalArgumentException("Invalid config change: " + both + " cannot be both set and unset.");
        }
    }

    /**
     * Returns a change that sets and removes the given keys.
     *
     * @param set keys with their new values
     * @param unset the keys to remove
     * @return the change
     * @throws IllegalArgumentException if a key is both set and unset, or if a mistake has put a secret where plans and journals would
     *     store it: in a key, in the default of a shell variable, or in the place of a path
     */
    public static ConfigChange of(Map<String, String> set, Set<String> unset) {
        return new ConfigChange(new TreeMap<>(set), new TreeSet<>(unset));
    }

    /**
     * Returns a change that sets one key.
     *
     * @param key the key
     * @param value its new value
     * @return the change
     * @throws IllegalArgumentException for a misplaced secret, as {@link #of} does
     */
    public static ConfigChange setting(String key, String value) {
        return of(Map.of(key, value), Set.of());
    }

    /**
     * Returns a change that removes one key.
     *
     * @param key the key
     * @return the change
     */
    public static ConfigChange unsetting(String key) {
        return of(Map.of(), Set.of(key));
    }

    /** {@return whether this change sets no key and removes no key} */
    public boolean isEmpty() {
        return set.isEmpty() && unset.isEmpty();
    }

    /**
     * {@return the change as human-readable text, for example {@code set inter.broker.protocol.version=2.8}} Passwords, secret keys and
     * JAAS configs are shown as {@code [hidden]}.
     */
    public String describe() {
        if (isEmpty()) {
            return "no config changes";
        }
        List<String> parts = new ArrayList<>();
        Secrets.hide(set).forEach((key, value) -> parts.add("set " + key + "=" + value));
        unset.forEach(key -> parts.add("remove " + key));
        return Text.printable(String.join(", ", parts));
    }

    /** {@return the components, without secrets} */
    @Override
    public String toString() {
        return "ConfigChange[set=" + Secrets.hide(set) + ", unset=" + unset + "]";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** A set of config changes for one resource. Immutable: each method returns a new update. {@code toString()} omits values. */
public final class ConfigUpdate {
    private final ConfigResource resource;
    private final Map<String, Optional<String>> edits;
    private final Set<String> unchecked;
    private final boolean keepsOverrides;

    ConfigUpdate(
            ConfigResource resource,
            Map<String, Optional<String>> edits,
            Set<String> unchecked,
            boolean keepsOverrides) {
        this.resource = resource;
        this.edits = Collections.unmodifiableMap(new TreeMap<>(edits));
        this.unchecked = Set.copyOf(unchecked);
        this.keepsOverrides = keepsOverrides;
    }

    /**
     * Returns an empty update for a resource.
     *
     * @param resource the resource to change, for example {@link Configs#cluster()}
     * @return the update
     * @throws IllegalArgumentException if the resource has no valid name
     */
    public static ConfigUpdate of(ConfigResource resource) {
        return new ConfigUpdate(Resources.checked(resource), Map.of(), Set.of(), false);
    }

    /**
     * Sets a config, or the level of a logger.
     *
     * @param key the Kafka config name
     * @param value the value; lists are comma-separated, without brackets
     * @return a new update that includes this change
     * @throws IllegalArgumentException if the key is blank, or is already part of this update
     */
    public ConfigUpdate set(String key, String value) {
        return with(key, Optional.of(value));
    }

    /**
     * Sets a config that brokers do not describe, such as a plug-in's config. The key's spelling is not checked, and the value is treated
     * as sensitive. If you pass {@link #set} a topic config key that Quorate does not recognize, the plan reports a risk of data loss,
     * because Quorate cannot tell what the config does. With this method, an unrecognized key is not reported as a risk. Risks of
     * recognized keys are still reported, and you must accept them in {@link Configs#apply}.
     *
     * @param key the key
     * @param value the value
     * @return a new update that includes this change
     * @throws IllegalArgumentException if the key is blank, or is already part of this update
     */
    public ConfigUpdate setUnchecked(String key, String value) {
        Set<String> more = new HashSet<>(unchecked);
        more.add(key);
        return new ConfigUpdate(resource, set(key, value).edits, more, keepsOverrides);
    }

    /**
     * Removes a config, so that the source with the next lower precedence applies.
     *
     * @param key the Kafka config name
     * @return a new update that includes this change
     * @throws IllegalArgumentException if the key is blank, or is already part of this update
     */
    public ConfigUpdate remove(String key) {
        return with(key, Optional.empty());
    }

    /**
     * {@return a copy of this update that tolerates per-broker overrides} If a broker's own value would mask a new cluster-wide default,
     * Quorate normally refuses the plan. With the returned update, the plan only notes the override.
     */
    public ConfigUpdate keepBrokerOverrides() {
        return new ConfigUpdate(resource, edits, unchecked, true);
    }

    private ConfigUpdate with(String key, Optional<String> value) {
        if (key.isBlank() || edits.containsKey(key)) {
            throw new IllegalArgumentException(
                    key.isBlank() ? "Expected a config key, found a blank one" : "The update has " + key + " twice");
        }
        if (key.contains("=")) {
            // What follows may be a secret.
            throw new IllegalArgumentException("Expected a config key, found '" + key.substring(0, key.indexOf('='))
                    + "=...'; pass the key and the value separately");
        }
        Map<String, Optional<String>> more = new HashMap<>(edits);
        more.put(key, value);
        return new ConfigUpdate(resource, more, unchecked, keepsOverrides);
    }

    /** {@return the resource to change} */
    public ConfigResource resource() {
        return resource;
    }

    /** The new value by key; empty to remove it. */
    Map<String, Optional<String>> edits() {
        return edits;
    }

    boolean isUnchecked(String key) {
        return unchecked.contains(key);
    }

    boolean keepsOverrides() {
        return keepsOverrides;
    }

    @Override
    public String toString() {
        return "change of " + edits.keySet() + " on " + Resources.subject(resource);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigUpdate that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(resource, edits, unchecked, keepsOverrides);
    }
}

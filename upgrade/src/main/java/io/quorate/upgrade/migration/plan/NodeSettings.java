// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The static settings that a broker reports. For a secret, it reports only that it is set.
 *
 * @param values effective values by key, without secrets; for a setting that controllers inherit, without a cluster-wide dynamic value
 * @param inFile keys that its file has, secrets too
 */
public record NodeSettings(Map<String, String> values, Set<String> inFile) {
    /** Copies both. */
    public NodeSettings {
        values = Map.copyOf(values);
        inFile = Set.copyOf(inFile);
    }

    /**
     * Returns an effective value.
     *
     * @param key as Kafka spells it
     * @return the value, or nothing if there is none, or it is a secret
     */
    public Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.internal.config.ThrottleKeys;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The dynamic configs of one topic, broker, group or client metrics subscription. Inherited and static configs are excluded.
 *
 * @param values the config values, sorted by key
 * @param redacted the keys of the sensitive configs that are set; brokers do not expose their values
 */
public record ConfigBackup(Map<String, String> values, Set<String> redacted) {
    /** An instance with no configs. */
    public static final ConfigBackup NONE = new ConfigBackup(Map.of(), Set.of());

    /** The replication throttles. They belong to an ongoing reassignment rather than to the cluster's settings, so a backup omits them. */
    private static final Set<String> THROTTLES = Stream.concat(
                    ThrottleKeys.OF_TOPICS.stream(), ThrottleKeys.OF_BROKERS.stream())
            .collect(Collectors.toUnmodifiableSet());

    /** Makes sorted copies, and drops reassignment throttle configs. */
    public ConfigBackup {
        values = Collections.unmodifiableMap(values.entrySet().stream()
                .filter(entry -> !THROTTLES.contains(entry.getKey()))
                .collect(
                        Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, other) -> other, TreeMap::new)));
        redacted = sorted(redacted);
    }

    /**
     * Creates an instance without sensitive configs.
     *
     * @param values the config values, by key
     * @return the configs
     */
    public static ConfigBackup of(Map<String, String> values) {
        return new ConfigBackup(values, Set.of());
    }

    /** {@return whether there are neither config values nor redacted keys} */
    public boolean isEmpty() {
        return values.isEmpty() && redacted.isEmpty();
    }

    private static Set<String> sorted(Collection<String> keys) {
        return Collections.unmodifiableSet(new TreeSet<>(keys));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.upgrade.internal.secret.Secrets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings that a broker reports. For a secret, the broker reports only that a value is set.
 *
 * @param values effective values by key, without secrets. A migration to KRaft copies some settings, such as {@code num.partitions}, into
 *     the new controllers' properties files. For those settings, the map ignores a cluster-wide dynamic value, and has the static or
 *     default value. Otherwise, the migration would write the dynamic value into the files, where it would stay in effect even if you later
 *     deleted the dynamic config. Brokers do not report the values of {@code super.users} and {@code allow.everyone.if.no.acl.found}, so
 *     the map has those only if the lifecycle can read them from the broker's file
 * @param inFile the keys in the broker's properties file, including those of secrets
 */
public record NodeSettings(Map<String, String> values, Set<String> inFile) {
    /** Copies the values and the keys. */
    public NodeSettings {
        values = Map.copyOf(values);
        inFile = Set.copyOf(inFile);
    }

    /**
     * Returns an effective value.
     *
     * @param key the Kafka config key
     * @return the value, or empty if it is unset or a secret
     */
    public Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    }

    @Override
    public String toString() {
        return "NodeSettings[values=" + Secrets.hide(values) + ", inFile=" + inFile + "]";
    }
}

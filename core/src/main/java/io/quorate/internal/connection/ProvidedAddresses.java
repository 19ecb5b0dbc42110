// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/**
 * Keeps the bootstrap addresses of an {@link AdminConnection} up to date if they come from a config provider, so that the connection tests
 * the addresses that its next client would get. Thread-safe.
 */
final class ProvidedAddresses {
    private static final Set<String> ADDRESS_KEYS = Set.of(ClientSettings.BOOTSTRAP, "bootstrap.controllers");

    /** In an outage, every waiting call tests the addresses several times a second, which a remote provider should not notice. */
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    /** The user's settings without other variables than addresses, because a provider may issue new credentials whenever it is asked. */
    private final Map<String, Object> settingsToResolve;

    private final boolean hasVariable;
    private volatile Map<String, Object> latest = Map.of();
    private volatile Deadline nextRead = Deadline.after(Duration.ZERO);

    /** Takes the settings with the variables of config providers still in them. */
    ProvidedAddresses(Map<String, Object> given) {
        settingsToResolve = new HashMap<>(given);
        settingsToResolve
                .entrySet()
                .removeIf(entry -> isVariable(entry.getValue())
                        && !ADDRESS_KEYS.contains(entry.getKey())
                        && !entry.getKey().startsWith("config.providers"));
        hasVariable = ADDRESS_KEYS.stream().anyMatch(key -> isVariable(given.getOrDefault(key, "")));
    }

    private static boolean isVariable(Object value) {
        return value instanceof String text && text.contains("${");
    }

    /** Returns a copy of settings that were resolved earlier, with the latest valid addresses that the provider has given. */
    Map<String, Object> applyTo(Map<String, Object> resolved) {
        if (hasVariable && nextRead.hasPassed()) {
            nextRead = Deadline.after(MAX_AGE);
            latest = readOrKeepLatest();
        }
        Map<String, Object> updated = new HashMap<>(resolved);
        updated.putAll(latest);
        return updated;
    }

    private Map<String, Object> readOrKeepLatest() {
        try {
            Map<String, Object> addresses = new HashMap<>(KafkaClients.resolveAndCheck(settingsToResolve));
            addresses.keySet().retainAll(ADDRESS_KEYS);
            return BootstrapAddresses.validAddressesIn(addresses).isEmpty() ? latest : addresses;
        } catch (KafkaException _) {
            return latest; // the creation of the next client reports a provider that still fails
        }
    }
}

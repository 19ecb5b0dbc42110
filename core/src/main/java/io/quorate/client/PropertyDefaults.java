// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Gives the audit the entries that a client reads from {@link Properties}, whose defaults are not among the entries of its map. */
final class PropertyDefaults {
    private static final boolean CLIENT_READS_DEFAULTS = clientReadsDefaults();

    private PropertyDefaults() {}

    /** Returns the entries, together with the defaults if the kafka-clients on the class path reads them. */
    static Map<?, ?> applyTo(Map<?, ?> config) {
        if (!(config instanceof Properties properties) || !CLIENT_READS_DEFAULTS) {
            return config;
        }
        Map<Object, Object> all = new HashMap<>();
        // A default that is no string reaches the client as null.
        names(properties).forEach(name -> all.put(name, properties.getProperty(name)));
        all.putAll(properties);
        return all;
    }

    private static List<String> names(Properties properties) {
        try {
            return Collections.list(properties.propertyNames()).stream()
                    .map(String::valueOf)
                    .toList();
        } catch (ClassCastException _) {
            // A key is not a string. The audit reports that from the entries, and still needs the defaults.
            return List.copyOf(properties.stringPropertyNames());
        }
    }

    /** Older releases of kafka-clients ignore the defaults, so a safe value there would not protect the client. */
    private static boolean clientReadsDefaults() {
        Properties defaults = new Properties();
        defaults.setProperty("key", "value");
        return !new AbstractConfig(new ConfigDef(), new Properties(defaults), false)
                .originals()
                .isEmpty();
    }
}

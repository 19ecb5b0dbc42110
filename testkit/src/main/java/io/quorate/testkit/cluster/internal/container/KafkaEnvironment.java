// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes broker properties as the {@code KAFKA_*} environment variables that the official image turns back into properties (KIP-975). Used
 * by {@link ContainerPlan}.
 */
final class KafkaEnvironment {
    private static final String PREFIX = "KAFKA_";

    private KafkaEnvironment() {}

    static SortedMap<String, String> of(Map<String, String> properties) {
        SortedMap<String, String> environment = new TreeMap<>();
        // The image copies values unchanged into a properties file, where a backslash starts an escape.
        properties.forEach((key, value) -> environment.put(name(key), value.replace("\\", "\\\\")));
        return environment;
    }

    static String name(String key) {
        return PREFIX
                + key.replace("_", "__").replace("-", "___").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** The property key that the image derives from a variable name. */
    private static String key(String name) {
        return name.substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    /** Returns a problem for each property that the image would not read back unchanged. */
    static List<String> problems(Map<String, String> properties) {
        return new TreeMap<>(properties)
                .entrySet().stream()
                        .flatMap(property -> problem(property.getKey(), property.getValue()).stream())
                        .toList();
    }

    private static Optional<String> problem(String key, String value) {
        if (!key(name(key)).equals(key)) {
            return Optional.of(
                    "Property " + key + " cannot be passed to a container: the image would read the variable "
                            + name(key) + " as " + key(name(key)));
        }
        return value.contains("\n") || value.contains("\r")
                ? Optional.of("The value of property " + key
                        + " has more than one line, which cannot be passed to a container")
                : Optional.empty();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.Environment;

/** Where a property below {@code quorate} was set: its name, and the file and line if Spring Boot knows them. */
record PropertyPlaces(Environment environment) implements Function<List<String>, String> {
    private static final Pattern SIMPLE = Pattern.compile("[a-z][a-z0-9-]*");
    private static final Pattern DOTTED = Pattern.compile("[a-z][a-z0-9-]*(\\.[a-z][a-z0-9-]*)*");
    private static final Pattern HUMP = Pattern.compile("([A-Z])");
    /**
     * Positions in a path such as {@code topics.orders.configs.segment.ms}: the key at {@code ID} is chosen by the user, and the keys from
     * {@code OURS} on are Kafka's. Both keep their spelling, while Quorate's own keys are converted to kebab case.
     */
    private static final int ID = 1;

    private static final int OURS = 3;

    @Override
    public String apply(List<String> keys) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of("quorate");
        for (int depth = 0; depth < keys.size(); depth++) {
            name = name.append(element(keys, depth));
        }
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            Origin origin = Origin.from(source.getConfigurationProperty(name));
            if (origin != null) {
                return name + " (" + origin + ")";
            }
        }
        return name.toString();
    }

    private static String element(List<String> keys, int depth) {
        String key = keys.get(depth);
        if ((depth == ID && keys.get(0).equals("topics")) || depth >= OURS) {
            Pattern plain = depth == ID ? SIMPLE : DOTTED;
            return plain.matcher(key).matches() ? key : "[" + key + "]";
        }
        return HUMP.matcher(key).replaceAll("-$1").toLowerCase(Locale.ROOT);
    }
}

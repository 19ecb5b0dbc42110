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

/**
 * Names a setting in the error messages for {@link DeclaredTopics}: its property below {@code quorate}, and the file and line if Spring
 * Boot knows them.
 */
record PropertyPlaces(Environment environment) implements Function<List<String>, String> {
    private static final Pattern SIMPLE = Pattern.compile("[a-z][a-z0-9-]*");
    private static final Pattern DOTTED = Pattern.compile("[a-z][a-z0-9-]*(\\.[a-z][a-z0-9-]*)*");
    private static final Pattern CAPITAL_LETTER = Pattern.compile("([A-Z])");
    /** In a path such as {@code topics.orders.configs.segment.ms}, the position of the key that the user chose ({@code orders}). */
    private static final int TOPIC_KEY_DEPTH = 1;

    /** In the same path, the position from which the keys are Kafka's ({@code segment.ms}). */
    private static final int FIRST_KAFKA_KEY_DEPTH = 3;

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
        // The user's and Kafka's keys keep their spelling, in brackets unless they are plain property names. Quorate's
        // own keys are converted to kebab case.
        if ((depth == TOPIC_KEY_DEPTH && keys.get(0).equals("topics")) || depth >= FIRST_KAFKA_KEY_DEPTH) {
            Pattern plain = depth == TOPIC_KEY_DEPTH ? SIMPLE : DOTTED;
            return plain.matcher(key).matches() ? key : "[" + key + "]";
        }
        return CAPITAL_LETTER.matcher(key).replaceAll("-$1").toLowerCase(Locale.ROOT);
    }
}

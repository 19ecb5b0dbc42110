// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.ApplicationSettings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates {@code SPRING_KAFKA_*} environment variables to Spring Boot properties. {@code producer.batch-size} is written as
 * {@code PRODUCER_BATCHSIZE} or {@code PRODUCER_BATCH_SIZE}. In the keys of a map, each underscore is a dot (see
 * {@code SystemEnvironmentPropertyMapper}).
 */
final class SpringVariables {
    private static final String PREFIX = "SPRING_KAFKA_";
    private static final Pattern ITEM = Pattern.compile("(.+)_([0-9]+)");
    private static final Map<String, String> NAMES = new HashMap<>();

    static {
        SpringNames.documentedNames().forEach(name -> {
            String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
            NAMES.put(variable.replace("-", ""), name);
            NAMES.put(variable.replace('-', '_'), name);
        });
    }

    private SpringVariables() {}

    /** Returns the settings, overridden by the variables. Variables among the settings, as in an {@code .env} file, are translated too. */
    static ApplicationSettings withVariables(ApplicationSettings settings, Map<String, String> variables) {
        Map<String, String> all = new LinkedHashMap<>(variables);
        settings.asWritten().forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                all.put(name, value);
            }
        });
        Map<String, String> translated = new LinkedHashMap<>();
        all.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                translated.put(SpringNames.PREFIX + propertyName(name.substring(PREFIX.length())), value);
            } else if (name.startsWith(SpringNames.PREFIX)) {
                translated.put(name, value);
            }
        });
        return all.isEmpty() ? settings : settings.with(all, translated);
    }

    private static String propertyName(String variable) {
        Matcher item = ITEM.matcher(variable);
        if (item.matches() && NAMES.containsKey(item.group(1))) {
            return NAMES.get(item.group(1)) + "[" + item.group(2) + "]";
        }
        String known = NAMES.get(variable);
        return known != null ? known : variable.toLowerCase(Locale.ROOT).replace('_', '.');
    }
}

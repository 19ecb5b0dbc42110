// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.SecretKeys;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/** Writes the settings of a {@link ClientConfig} as the properties with which Spring Boot gives a client the same values. */
final class SpringProperties {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^{}]+}");

    private SpringProperties() {}

    static Map<String, String> of(ClientRole role, List<Setting> settings) {
        Set<String> keys = settings.stream().map(Setting::key).collect(Collectors.toSet());
        if (keys.contains("bootstrap.controllers")) {
            throw new IllegalStateException(
                    "Cannot write Spring properties for bootstrap.controllers: Spring Boot always"
                            + " adds bootstrap.servers, and the client refuses to have both. Pass asMap() to Admin.create instead");
        }
        boolean hasProviders = keys.contains("config.providers");
        Map<String, String> properties = new TreeMap<>();
        for (Setting setting : settings) {
            String text = text(setting.value());
            boolean isOnlyAReference = hasProviders && REFERENCE.matcher(text).matches();
            if (!isOnlyAReference && isSecret(role, setting)) {
                text = "${" + setting.key().replace('.', '_').toUpperCase(Locale.ROOT) + "}";
            } else if (hasProviders) {
                // Spring would take a provider's reference for a placeholder of its own, with a default.
                text = text.replace("${", "\\${");
            }
            properties.put(name(role, setting.key()), text);
        }
        return properties;
    }

    /** Boot overwrites three keys after it has applied the {@code properties} map, unless they are set by their own names. */
    private static String name(ClientRole role, String key) {
        String own = SpringNames.PREFIX + role.lowerCase() + ".";
        return switch (key) {
            case "bootstrap.servers" -> (role == ClientRole.ADMIN ? SpringNames.PREFIX : own) + "bootstrap-servers";
            case "security.protocol" -> own + key;
            case "application.id" -> own + (role == ClientRole.STREAMS ? "application-id" : "properties." + key);
            default -> own + "properties." + key;
        };
    }

    private static String text(Object value) {
        return value instanceof Collection<?> items
                ? items.stream().map(Secrets::text).collect(Collectors.joining(","))
                : Secrets.text(value);
    }

    /** Kafka's type decides for its own keys. Of a plugin's keys, a {@code credentials.source} only says where the secret is. */
    private static boolean isSecret(ClientRole role, Setting setting) {
        String key = setting.key();
        if (!(setting.value() instanceof String text)) {
            return setting.value() instanceof Password;
        }
        return KnownKeys.type(role, key)
                .map(type -> type == ConfigDef.Type.PASSWORD && Secrets.isSecret(key))
                .orElseGet(() -> SecretKeys.mayBeSecret(key, text) && !key.endsWith("credentials.source"));
    }
}

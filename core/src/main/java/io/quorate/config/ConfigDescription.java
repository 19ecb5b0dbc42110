// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The configs of one resource, as a broker reported them. Brokers withhold sensitive values. Immutable. */
public final class ConfigDescription {
    private final ConfigResource resource;
    private final List<ConfigEntry> entries;

    ConfigDescription(ConfigResource resource, Config config) {
        this.resource = resource;
        this.entries = config.entries().stream()
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
    }

    /** {@return the resource that the configs belong to} */
    public ConfigResource resource() {
        return resource;
    }

    /** {@return every config, sorted by key, with its source and synonyms} */
    public List<ConfigEntry> entries() {
        return entries;
    }

    /** {@return a copy with only the configs that are set on the resource itself} */
    public ConfigDescription overrides() {
        return new ConfigDescription(
                resource,
                new Config(entries.stream()
                        .filter(entry -> Resources.isSetOnResource(resource, entry.source()))
                        .toList()));
    }

    /**
     * Returns the value of a config.
     *
     * @param key the Kafka config name
     * @return the value; empty if there is none, or it is sensitive
     */
    public Optional<String> value(String key) {
        return entries.stream()
                .filter(entry -> entry.name().equals(key) && !entry.isSensitive())
                .findFirst()
                .map(ConfigEntry::value);
    }

    /** {@return a line for each config: its value, its source, and the values that it overrides} */
    public String describe() {
        StringBuilder text = new StringBuilder(
                Text.count(entries.size(), "config") + " of " + Text.printable(Resources.subject(resource)));
        for (ConfigEntry entry : entries) {
            text.append(Lines.next("  " + line(entry, entry.name(), entry.value(), entry.source())));
            // The first synonym is the value itself.
            entry.synonyms().stream()
                    .skip(1)
                    .forEach(weaker -> text.append(", overrides ")
                            .append(Text.printable(line(entry, weaker.name(), weaker.value(), weaker.source()))));
        }
        return text.toString();
    }

    private static String line(ConfigEntry entry, String key, @Nullable String value, ConfigEntry.ConfigSource source) {
        return key
                + ConfigCalls.toConfigValue(entry, value, source)
                        .map(known -> "=" + known.value() + " (" + source + ")")
                        .orElse(" is not set");
    }

    /**
     * Returns the configs as a JSON object with {@code type}, {@code name} and {@code configs}. Each element of {@code configs} has
     * {@code key}, {@code value}, {@code source}, {@code sensitive}, {@code readOnly} and {@code synonyms} ({@code key}, {@code value},
     * {@code source}). A value that is sensitive or not set is left out. Later releases may add fields.
     *
     * @return one JSON object
     */
    public String toJson() {
        return JsonWriter.lines(JsonObject.of("type", resource.type())
                .put("name", resource.name())
                .put("configs", entries.stream().map(ConfigDescription::json).toList()));
    }

    private static JsonObject json(ConfigEntry entry) {
        List<JsonObject> synonyms = entry.synonyms().stream()
                .map(synonym -> json(entry, synonym.name(), synonym.value(), synonym.source()))
                .toList();
        return json(entry, entry.name(), entry.value(), entry.source())
                .put("sensitive", entry.isSensitive())
                .put("readOnly", entry.isReadOnly())
                .put("synonyms", synonyms);
    }

    private static JsonObject json(
            ConfigEntry entry, String key, @Nullable String value, ConfigEntry.ConfigSource source) {
        return JsonObject.of("key", key)
                .put("value", Optional.ofNullable(entry.isSensitive() ? null : value))
                .put("source", source);
    }

    @Override
    public String toString() {
        return describe();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import static io.quorate.internal.file.TextFile.requireWithinLimits;

import io.quorate.internal.document.JsonInput;
import io.quorate.internal.file.EnvFile;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import io.quorate.internal.jar.OptionalJar;
import io.quorate.internal.yaml.YamlLoader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file formats from which settings can be read. */
public enum SettingsFormat {
    /** As {@link java.util.Properties} reads them. */
    PROPERTIES,
    /** YAML, as Spring Boot and Quarkus read it. */
    YAML,
    /** An object, as Kafka Connect takes it. */
    JSON,
    /** Variables of an environment, a line each. */
    VARIABLES;

    private static final Map<String, String> NOT_READ = Map.ofEntries(
            Map.entry("java", "Java source"),
            Map.entry("kt", "Kotlin source"),
            Map.entry("kts", "Kotlin source"),
            Map.entry("scala", "Scala source"),
            Map.entry("groovy", "Groovy source"),
            Map.entry("py", "Python source"),
            Map.entry("go", "Go source"),
            Map.entry("js", "JavaScript source"),
            Map.entry("ts", "TypeScript source"),
            Map.entry("cs", "C# source"),
            Map.entry("xml", "XML"),
            Map.entry("toml", "TOML"),
            Map.entry("class", "a compiled class"),
            Map.entry("jar", "an archive"));

    /** A file with another name, or a pipe, may have the JSON of a connector. It is tested in the form of properties. */
    private static final Pattern START_OF_JSON = Pattern.compile("(?:\u00EF\u00BB\u00BF)?\\s*+\\{");

    /**
     * Determines the format of a file from its name.
     *
     * @throws IllegalArgumentException if the extension is that of an unsupported kind of file, such as source code or XML
     */
    private static SettingsFormat of(Path file) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        String extension = name.substring(name.lastIndexOf('.') + 1);
        String what = NOT_READ.get(extension);
        if (what != null) {
            throw new IllegalArgumentException("it is " + what
                    + ". Write its settings as a .properties file, or audit the map that the client gets");
        }
        return switch (extension) {
            case "yml", "yaml" -> YAML;
            case "json" -> JSON;
            case "env" -> VARIABLES;
            default -> name.startsWith(".env") ? VARIABLES : PROPERTIES;
        };
    }

    static List<Document> documents(Path file) {
        return TextFile.withNameInErrors(file, () -> of(file).read(file));
    }

    /** Reads a file of environment variables, whatever its name. */
    public static Map<String, String> readVariables(Path file) {
        return TextFile.withNameInErrors(file, () -> VARIABLES.read(file))
                .getFirst()
                .asWritten();
    }

    private List<Document> read(Path file) throws IOException {
        byte[] bytes = TextFile.readBytes(file);
        return switch (this) {
            case YAML -> {
                OptionalJar.SNAKEYAML_ENGINE.require("it is YAML");
                yield YamlSettings.read(requireWithinLimits(YamlLoader.decode(bytes)));
            }
            case VARIABLES -> variables(requireWithinLimits(TextFile.decode(bytes)));
            case PROPERTIES, JSON -> {
                String text = requireWithinLimits(PropertiesEntry.decode(bytes));
                String name = String.valueOf(file.getFileName());
                yield this == JSON || START_OF_JSON.matcher(text).lookingAt()
                        ? json(bytes)
                        : properties(text, entries -> new SavedProperties(name, entries));
            }
        };
    }

    static List<Document> properties(String text, Function<List<PropertiesEntry>, SavedProperties> toSaved) {
        List<List<PropertiesEntry>> documents = PropertiesDocuments.split(text);
        SettingsLimits.requireDocumentsWithinLimit(documents.size());
        SettingsLimits limits = new SettingsLimits();
        List<Document> parsed = new ArrayList<>();
        for (List<PropertiesEntry> entries : documents) {
            Map<String, String> settings = PropertiesDocuments.parse(entries);
            settings.keySet().forEach(limits::count);
            parsed.add(new Document(settings, Set.of(), null, toSaved.apply(entries)));
        }
        return parsed;
    }

    private static List<Document> variables(String text) {
        Map<String, String> variables = new LinkedHashMap<>();
        EnvFile.parse(text).forEach(variable -> variables.put(variable.name(), variable.value()));
        variables.keySet().forEach(new SettingsLimits()::count);
        return List.of(new Document(variables));
    }

    private static List<Document> json(byte[] file) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        flatten("", JsonInput.read(new ByteArrayInputStream(file), Map.of()).value(), settings, new SettingsLimits());
        return List.of(new Document(settings));
    }

    private static void flatten(
            String name, @Nullable Object value, Map<String, String> settings, SettingsLimits limits) {
        if (value instanceof Map<?, ?> fields) {
            String prefix = name.isEmpty() ? "" : name + ".";
            fields.forEach((key, part) ->
                    flatten(SettingsLimits.requireNameWithinLimit(prefix + key), part, settings, limits));
        } else if (value != null && !name.isEmpty()) {
            limits.count(name);
            settings.put(name, value.toString());
        }
    }
}

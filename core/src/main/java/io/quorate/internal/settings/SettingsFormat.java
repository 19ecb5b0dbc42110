// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.file.TextFile;
import io.quorate.internal.jar.OptionalJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    /**
     * Determines the format of a file from its name.
     *
     * @throws IllegalArgumentException if the extension is that of an unsupported kind of file, such as source code or XML
     */
    public static SettingsFormat of(Path file) {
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

    static List<Document> documents(Path file) throws IOException {
        try {
            SettingsFormat format = of(file);
            String text =
                    format == PROPERTIES ? TextFile.readProperties(file) : TextFile.readReplacingInvalidBytes(file);
            boolean isJson = format == PROPERTIES && text.stripLeading().startsWith("{");
            return (isJson ? JSON : format).documents(text);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IllegalArgumentException("Could not read " + file + ": " + e.getMessage(), e);
        }
    }

    List<Document> documents(String text) {
        requireWithinLimits(text);
        return switch (this) {
            case PROPERTIES -> withinLimits(PropertiesDocuments.read(text));
            case YAML -> yaml(text);
            case JSON -> withinLimits(List.of(json(text)));
            case VARIABLES -> withinLimits(List.of(VariableLines.read(text)));
        };
    }

    private static List<Document> withinLimits(List<Map<String, String>> found) {
        SettingsLimits.requireDocumentsWithinLimit(found.size());
        SettingsLimits limits = new SettingsLimits();
        found.forEach(document -> document.keySet().forEach(limits::count));
        return found.stream().map(Document::new).toList();
    }

    static void requireWithinLimits(String text) {
        TextFile.sizeProblem(text).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });
    }

    private static List<Document> yaml(String text) {
        OptionalJar.SNAKEYAML_ENGINE.require("it is YAML");
        return YamlSettings.read(text);
    }

    private static Map<String, String> json(String text) {
        try (JsonParser json = JsonTree.parserFactoryBuilder().build().createParser(text)) {
            Map<String, String> settings = new LinkedHashMap<>();
            flatten("", JsonTree.parse(json).value(), settings, new SettingsLimits());
            return settings;
        } catch (JsonProcessingException e) {
            String where =
                    e.getLocation() == null ? "it" : "line " + e.getLocation().getLineNr();
            throw new IllegalArgumentException(where + " is not valid JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("it is not valid JSON", e);
        }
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

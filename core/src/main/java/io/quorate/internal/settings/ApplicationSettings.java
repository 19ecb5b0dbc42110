// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import io.quorate.internal.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The settings of an application with the order of precedence and the spellings of Spring Boot. Immutable. */
public final class ApplicationSettings {
    /** The strongest first. */
    private final List<Document> documents;

    private final Map<String, String> variables;
    private final Set<String> profiles;
    private final List<String> leftOut;

    private ApplicationSettings(
            List<Document> documents, Map<String, String> variables, Set<String> profiles, List<String> leftOut) {
        this.documents = List.copyOf(documents);
        this.variables = Map.copyOf(variables);
        this.profiles = Set.copyOf(profiles);
        this.leftOut = List.copyOf(leftOut);
        // Values are filled in when they are asked for; a file that would exceed the limits then is refused now.
        Placeholders all = new Placeholders(this::value);
        documents.forEach(document -> document.asWritten().values().forEach(all::fill));
    }

    static ApplicationSettings of(List<Document> weakestFirst, List<String> givenProfiles) {
        Profiles profiles = Profiles.of(weakestFirst, givenProfiles);
        List<Document> counting = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (Document document : weakestFirst) {
            if (document.countsUnder(profiles.asSet())) {
                counting.add(0, document);
            } else {
                others.addAll(document.profiles());
            }
        }
        return new ApplicationSettings(counting, Map.of(), profiles.asSet(), others);
    }

    /**
     * Reads a file and those beside it that count under some profiles.
     *
     * @param file the file
     * @param profiles what the application is started with; if there are none, those that the files name
     * @return the settings
     * @throws IOException if a file cannot be read
     * @throws IllegalArgumentException if a file is not in its format
     */
    public static ApplicationSettings read(Path file, List<String> profiles) throws IOException {
        return ApplicationFiles.read(file, profiles);
    }

    /**
     * Reads one file alone, without profiles.
     *
     * @param file the file
     * @return the settings
     * @throws IOException if it cannot be read
     * @throws IllegalArgumentException if it is not in its format
     */
    public static ApplicationSettings read(Path file) throws IOException {
        return ApplicationFiles.alone(file, List.of());
    }

    /**
     * Reads variables of an environment.
     *
     * @param file with a line for each
     * @return their values by their names
     * @throws IOException if it cannot be read
     * @throws IllegalArgumentException if a line is no variable
     */
    public static Map<String, String> readVariables(Path file) throws IOException {
        try {
            String text = TextFile.readAllOfIt(file);
            SettingsFormat.requireWithinLimits(text);
            return VariableLines.read(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Could not read " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Reads a text alone, without profiles.
     *
     * @param text what stands in a file
     * @param format its form
     * @return the settings
     * @throws IllegalArgumentException if it is not in this form
     */
    public static ApplicationSettings parse(String text, SettingsFormat format) {
        return of(format.documents(text), List.of());
    }

    /**
     * Adds the variables of the environment, which fill in placeholders.
     *
     * @param environment the variables by their names
     * @param settings what the application takes from them, by the names of settings; they win over those of files
     * @return all settings
     */
    public ApplicationSettings with(Map<String, String> environment, Map<String, String> settings) {
        List<Document> all = new ArrayList<>(documents);
        all.add(0, new Document(settings));
        return new ApplicationSettings(all, environment, profiles, leftOut);
    }

    /**
     * Returns the profiles that count.
     *
     * @return their names; {@code default} if there are no others
     */
    public Set<String> profiles() {
        return profiles;
    }

    /** {@return the profiles of documents that do not count} */
    public List<String> leftOut() {
        return leftOut;
    }

    /**
     * Returns everything that counts.
     *
     * @return the strongest setting for each name, by the name's plain spelling
     */
    public Map<String, Setting> all() {
        Map<String, Setting> all = new LinkedHashMap<>();
        documents.forEach(document -> document.settings().forEach(all::putIfAbsent));
        return all;
    }

    /**
     * Returns everything that counts, where each spelling is a name of its own.
     *
     * @return values by names as they are written
     */
    public Map<String, String> asWritten() {
        Map<String, String> all = new LinkedHashMap<>();
        documents.forEach(document -> document.asWritten().forEach(all::putIfAbsent));
        return all;
    }

    /**
     * Looks a setting up.
     *
     * @param name in any spelling
     * @return the setting, if there is one
     */
    public Optional<Setting> get(String name) {
        String plain = SettingName.of(name).plain();
        return documents.stream()
                .map(document -> document.settings().get(plain))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * Looks a list up, which stands whole in one document.
     *
     * @param name in any spelling
     * @return its items with their placeholders
     */
    public Optional<List<String>> list(String name) {
        return documents.stream()
                .flatMap(document -> document.list(name).stream())
                .findFirst();
    }

    /**
     * Looks a map up, to which all documents add.
     *
     * @param name in any spelling, without brackets
     * @return the strongest setting for each key
     */
    public Map<String, Setting> map(String name) {
        SettingName parent = SettingName.of(name);
        String prefix = parent.plain();
        Map<String, Setting> entries = new LinkedHashMap<>();
        for (Document document : documents) {
            document.settings().forEach((plain, setting) -> {
                if (plain.startsWith(prefix + ".")) {
                    entries.putIfAbsent(
                            setting.parsed().keyAfter(parent.elements().size()), setting);
                }
            });
        }
        return entries;
    }

    /**
     * Fills in placeholders such as {@code ${GROUP:billing}} from variables, the settings themselves, or their defaults.
     *
     * @param text with placeholders
     * @return the text; placeholders that nobody fills in stay in it
     */
    public Filled fill(String text) {
        return new Placeholders(this::value).fill(text);
    }

    private Optional<String> value(String name) {
        String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
        for (String spelling : List.of(name, variable.replace("-", ""), variable.replace('-', '_'))) {
            if (variables.containsKey(spelling)) {
                return Optional.ofNullable(variables.get(spelling));
            }
        }
        return get(name).map(Setting::value);
    }

    /**
     * A text whose placeholders were filled in.
     *
     * @param text the text
     * @param open whether somebody else has to fill in the rest
     */
    public record Filled(String text, boolean open) {}
}

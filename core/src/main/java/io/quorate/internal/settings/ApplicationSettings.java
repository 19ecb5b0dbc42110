// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import io.quorate.internal.file.TextFile;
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

/**
 * The settings in an application's configuration files, with Spring Boot's profiles, order of precedence and relaxed names. The audit of
 * client config files reads them through this class. Immutable.
 */
public final class ApplicationSettings {
    /** The active documents, with the highest precedence first. */
    private final List<Document> documents;

    private final Map<String, String> variables;
    private final Set<String> profiles;
    private final List<String> inactiveProfiles;

    private ApplicationSettings(
            List<Document> documents,
            Map<String, String> variables,
            Set<String> profiles,
            List<String> inactiveProfiles) {
        this.documents = List.copyOf(documents);
        this.variables = Map.copyOf(variables);
        this.profiles = Set.copyOf(profiles);
        this.inactiveProfiles = List.copyOf(inactiveProfiles);
        // Placeholders are resolved on demand. Resolve them all once here, to reject a file that exceeds the limits.
        Placeholders all = new Placeholders(this::value);
        documents.forEach(document -> document.asWritten().values().forEach(all::fill));
    }

    static ApplicationSettings of(List<Document> weakestFirst, List<String> givenProfiles) {
        Profiles profiles = Profiles.of(weakestFirst, givenProfiles);
        List<Document> activeStrongestFirst = new ArrayList<>();
        List<String> inactiveProfiles = new ArrayList<>();
        for (Document document : weakestFirst) {
            if (document.isActiveFor(profiles.asSet())) {
                activeStrongestFirst.add(0, document);
            } else {
                inactiveProfiles.addAll(document.profiles());
            }
        }
        return new ApplicationSettings(activeStrongestFirst, Map.of(), profiles.asSet(), inactiveProfiles);
    }

    /**
     * Reads a file together with its siblings, such as {@code application-prod.yml} if that profile is active.
     *
     * @param file the file
     * @param profiles the active profiles; if empty, those that the files activate
     * @return the settings
     * @throws IOException if a file cannot be read
     * @throws IllegalArgumentException if a file is malformed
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
        return ApplicationFiles.readAlone(file, List.of());
    }

    /**
     * Reads a file of environment variables.
     *
     * @param file a file with one {@code NAME=value} on each line
     * @return the values by name
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if a line has another form
     */
    public static Map<String, String> readVariables(Path file) throws IOException {
        try {
            String text = TextFile.readReplacingInvalidBytes(file);
            SettingsFormat.requireWithinLimits(text);
            return VariableLines.read(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Could not read " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Parses the content of one file, without profiles.
     *
     * @param text the content
     * @param format its format
     * @return the settings
     * @throws IllegalArgumentException if the text is not in this format
     */
    public static ApplicationSettings parse(String text, SettingsFormat format) {
        return of(format.documents(text), List.of());
    }

    /**
     * Returns a copy with environment variables, which resolve placeholders.
     *
     * @param environment the variables by name
     * @param settings the settings that the variables stand for; they override those of the files
     * @return the combined settings
     */
    public ApplicationSettings with(Map<String, String> environment, Map<String, String> settings) {
        List<Document> all = new ArrayList<>(documents);
        all.add(0, new Document(settings));
        return new ApplicationSettings(all, environment, profiles, inactiveProfiles);
    }

    /** {@return the active profiles; {@code default} if there are no others} */
    public Set<String> profiles() {
        return profiles;
    }

    /** {@return the profile expressions of the documents that are not active} */
    public List<String> inactiveProfiles() {
        return inactiveProfiles;
    }

    /** {@return the setting with the highest precedence for each name, by the name's {@link SettingName#plain()} form} */
    public Map<String, WrittenSetting> all() {
        Map<String, WrittenSetting> all = new LinkedHashMap<>();
        documents.forEach(document -> document.settings().forEach(all::putIfAbsent));
        return all;
    }

    /** {@return the values of the active documents by their names as written, so that two spellings of a name are two entries} */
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
    public Optional<WrittenSetting> get(String name) {
        String plain = SettingName.of(name).plain();
        return documents.stream()
                .map(document -> document.settings().get(plain))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * Looks up a list. It comes entirely from the document with the highest precedence that has it.
     *
     * @param name the name in any spelling
     * @return the items, with unresolved placeholders
     */
    public Optional<List<String>> list(String name) {
        return documents.stream()
                .flatMap(document -> document.list(name).stream())
                .findFirst();
    }

    /**
     * Looks up a map. Its entries are merged from all active documents.
     *
     * @param name the name in any spelling, without brackets
     * @return the setting with the highest precedence for each key
     */
    public Map<String, WrittenSetting> map(String name) {
        SettingName parent = SettingName.of(name);
        String prefix = parent.plain();
        Map<String, WrittenSetting> entries = new LinkedHashMap<>();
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
        return get(name).map(WrittenSetting::value);
    }

    /**
     * A text whose placeholders were resolved as far as possible.
     *
     * @param text the text
     * @param hasUnresolved whether an unresolved placeholder remains in it
     */
    public record Filled(String text, boolean hasUnresolved) {}
}

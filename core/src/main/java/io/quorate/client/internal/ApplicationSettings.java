// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.file.TextFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The settings in an application's configuration files, with Spring Boot's profiles, order of precedence and relaxed names. The audit of
 * client config files gets them from {@link ApplicationFiles}. Immutable.
 */
public final class ApplicationSettings {
    /** The active documents, with the highest precedence first. */
    private final List<Document> documents;

    private final Map<String, String> variables;
    private final Loading loading;

    /** What was found while the files were loaded. The accessors of {@link ApplicationSettings} describe the components. */
    private record Loading(
            Profiles profiles, List<String> inactiveProfiles, List<LoadFailure> failures, boolean hasAllFiles) {}

    private ApplicationSettings(List<Document> documents, Map<String, String> variables, Loading loading) {
        this.documents = List.copyOf(documents);
        this.variables = Map.copyOf(variables);
        this.loading = loading;
        // Placeholders are resolved on demand. Resolve them all once here, to reject a file that exceeds the limits.
        Placeholders all = new Placeholders(variables, documents);
        documents.forEach(document -> document.asWritten().values().forEach(all::fill));
    }

    static ApplicationSettings of(
            List<Document> weakestFirst, Profiles profiles, List<LoadFailure> failures, boolean hasAllFiles) {
        List<Document> activeStrongestFirst = new ArrayList<>();
        List<String> inactiveProfiles = new ArrayList<>();
        for (Document document : weakestFirst) {
            if (profiles.activate(document)) {
                activeStrongestFirst.add(0, document);
            } else {
                inactiveProfiles.addAll(document.profiles());
            }
        }
        return new ApplicationSettings(
                activeStrongestFirst,
                Map.of(),
                new Loading(profiles, List.copyOf(inactiveProfiles), List.copyOf(failures), hasAllFiles));
    }

    static ApplicationSettings ofOneFile(String file, List<Document> documents, Map<String, String> variables) {
        return of(documents, new Profiles(documents, variables), LoadFailure.ofCommonFile(file, documents), false);
    }

    /**
     * Parses the content of one properties file, without profiles.
     *
     * @param text the content
     * @return the settings
     * @throws IllegalArgumentException if the text is not in this format
     */
    public static ApplicationSettings parseProperties(String text) {
        List<Document> documents =
                SettingsFormat.properties(TextFile.requireWithinLimits(text), _ -> SavedProperties.NONE);
        return ofOneFile("the file", documents, Map.of());
    }

    /** {@return a copy whose properties files are decoded as Quarkus decodes them} */
    public ApplicationSettings withPropertiesInUtf8() {
        return new ApplicationSettings(
                documents.stream().map(Document::withPropertiesInUtf8).toList(), variables, loading);
    }

    /** {@return what the active documents of properties files have} */
    public List<SavedProperties> savedProperties() {
        return documents.stream().map(Document::saved).toList();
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
        return new ApplicationSettings(all, environment, loading);
    }

    /** {@return the active profiles; {@code default} if there are no others} */
    public Set<String> profiles() {
        return Set.copyOf(loading.profiles().inOrder());
    }

    /** {@return the profile expressions of the documents that are not active} */
    public List<String> inactiveProfiles() {
        return loading.inactiveProfiles();
    }

    /** {@return the values that select profiles but could not be resolved, so that the settings of those profiles are missing} */
    public List<String> unresolvedProfiles() {
        return loading.profiles().unresolved();
    }

    /** {@return the reasons for which Spring Boot would refuse the files} */
    public List<LoadFailure> loadFailures() {
        return loading.failures();
    }

    /** {@return whether no other profile, and no other file of the same directory, could add a setting} */
    public boolean isComplete() {
        return loading.hasAllFiles()
                && inactiveProfiles().isEmpty()
                && unresolvedProfiles().isEmpty();
    }

    /** {@return the environment variables, by name} */
    public Map<String, String> variables() {
        return variables;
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
     * Returns whether an active document has a setting together with one under a prefix.
     *
     * @param name the setting's name in any spelling
     * @param prefix the start of the other name, in the form of {@link SettingName#plain()}
     * @return whether there is such a document
     */
    public boolean hasDocumentWith(String name, String prefix) {
        return documents.stream()
                .filter(document -> document.get(name).isPresent())
                .anyMatch(
                        document -> document.settings().keySet().stream().anyMatch(plain -> plain.startsWith(prefix)));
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
        return new Placeholders(variables, documents).fill(text);
    }

    /**
     * A text whose placeholders were resolved as far as possible.
     *
     * @param text the text
     * @param hasUnresolved whether an unresolved placeholder remains in it
     */
    public record Filled(String text, boolean hasUnresolved) {}
}

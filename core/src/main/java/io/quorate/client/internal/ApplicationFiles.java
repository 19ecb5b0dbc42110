// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.file.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads an application's files in Spring Boot's order: {@code application.yml} and {@code application.properties}, then the files of each
 * active profile. A later file overrides an earlier one, and {@code .properties} overrides YAML (see
 * {@code StandardConfigDataLocationResolver}).
 */
public final class ApplicationFiles {
    private static final List<String> EXTENSIONS = List.of("yaml", "yml", "properties");

    private ApplicationFiles() {}

    /**
     * Reads a file together with its siblings. A file that is neither YAML nor {@code .properties} is read alone.
     *
     * @param variables the environment, which may select profiles, and resolves placeholders in their names
     */
    public static ApplicationSettings read(Path file, Map<String, String> variables) {
        String name = nameOf(file);
        int dot = name.lastIndexOf('.');
        if (!Files.isRegularFile(file) || !EXTENSIONS.contains(name.substring(dot + 1))) {
            return readAlone(file, variables);
        }
        String base = name.substring(0, dot);
        List<Document> documents = new ArrayList<>();
        List<LoadFailure> failures = new ArrayList<>();
        for (Path common : filesNamed(base, file)) {
            List<Document> own = SettingsFormat.documents(common);
            documents.addAll(own);
            failures.addAll(LoadFailure.ofCommonFile(nameOf(common), own));
        }
        Profiles profiles = TextFile.withNameInErrors(file, () -> new Profiles(documents, variables));
        Set<String> profileFiles = new HashSet<>();
        for (String profile : profiles.inOrder()) {
            for (Path ofProfile : filesNamed(base + "-" + profile, file)) {
                List<Document> own = SettingsFormat.documents(ofProfile);
                documents.addAll(own);
                failures.addAll(LoadFailure.ofProfileFile(nameOf(ofProfile), own));
                profileFiles.add(nameOf(ofProfile));
            }
        }
        // A file such as application-prod.yml is probably only a part of the configuration itself.
        boolean hasAllFiles = !base.contains("-") && !mayHaveOtherProfileFiles(file, base, profileFiles);
        return TextFile.withNameInErrors(
                file, () -> ApplicationSettings.of(documents, profiles, failures, hasAllFiles));
    }

    /** Reads one file, without the files of its profiles. */
    public static ApplicationSettings readAlone(Path file, Map<String, String> variables) {
        List<Document> documents = SettingsFormat.documents(file);
        return TextFile.withNameInErrors(file, () -> ApplicationSettings.ofOneFile(nameOf(file), documents, variables));
    }

    private static boolean mayHaveOtherProfileFiles(Path file, String base, Set<String> read) {
        try (Stream<Path> siblings = Files.list(file.resolveSibling("."))) {
            return siblings.map(ApplicationFiles::nameOf)
                    .anyMatch(name -> name.startsWith(base + "-") && !read.contains(name));
        } catch (IOException | UncheckedIOException _) {
            // A directory may allow its files to be read, but not to be listed.
            return true;
        }
    }

    private static List<Path> filesNamed(String base, Path beside) {
        return EXTENSIONS.stream()
                .map(extension -> beside.resolveSibling(base + "." + extension))
                .filter(Files::isRegularFile)
                .toList();
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}

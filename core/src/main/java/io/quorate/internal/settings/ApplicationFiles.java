// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads an application's files in Spring Boot's order: {@code application.yml} and {@code application.properties}, then the files of each
 * active profile. A later file overrides an earlier one, and {@code .properties} overrides YAML (see
 * {@code StandardConfigDataLocationResolver}).
 */
final class ApplicationFiles {
    private static final List<String> EXTENSIONS = List.of("yaml", "yml", "properties");

    private ApplicationFiles() {}

    /** Reads a file together with its siblings. A file that is neither YAML nor {@code .properties} is read alone. */
    static ApplicationSettings read(Path file, List<String> profiles) throws IOException {
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.');
        if (!Files.isRegularFile(file) || !EXTENSIONS.contains(name.substring(dot + 1))) {
            return readAlone(file, profiles);
        }
        String base = name.substring(0, dot);
        List<Document> documents = documents(file, base);
        for (String profile : withFileNameInErrors(file, () -> Profiles.of(documents, profiles))
                .inOrder()) {
            documents.addAll(documents(file, base + "-" + profile));
        }
        return withFileNameInErrors(file, () -> ApplicationSettings.of(documents, profiles));
    }

    static ApplicationSettings readAlone(Path file, List<String> profiles) throws IOException {
        List<Document> documents = SettingsFormat.documents(file);
        return withFileNameInErrors(file, () -> ApplicationSettings.of(documents, profiles));
    }

    private static <T> T withFileNameInErrors(Path file, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Could not read " + file + ": " + e.getMessage(), e);
        }
    }

    private static List<Document> documents(Path beside, String base) throws IOException {
        List<Document> documents = new ArrayList<>();
        for (String extension : EXTENSIONS) {
            Path file = beside.resolveSibling(base + "." + extension);
            if (Files.isRegularFile(file)) {
                documents.addAll(SettingsFormat.documents(file));
            }
        }
        return documents;
    }
}

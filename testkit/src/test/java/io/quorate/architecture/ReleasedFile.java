// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a released version wrote, from {@code src/test/resources/released} of the module that is tested. Every later version opens
 * it whole.
 *
 * @param path a file or a directory; never written to
 */
public record ReleasedFile(Path path) {
    /**
     * Returns one.
     *
     * @param name begins with the release, such as {@code 76c3d39/upgrade-plan.json}
     * @return what is there
     */
    public static ReleasedFile of(String name) {
        return new ReleasedFile(Path.of("src", "test", "resources", "released").resolve(name));
    }

    /** Returns the text of the file. */
    public String text() throws IOException {
        return Files.readString(path);
    }

    /** Copies it with all that is in it, for readers that write where they read, and returns the copy. */
    public Path copyTo(Path directory) throws IOException {
        Path copy = directory.resolve(path.getFileName());
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(path.relativize(file).toString()));
            }
        }
        return copy;
    }

    /**
     * Asserts that each line of every release's file of this name is among the current lines. {@code -Drecord.release=NAME} stores
     * the lines that no release has yet.
     */
    public static void assertLinesKept(String name, List<String> current) throws IOException {
        List<String> released = new ArrayList<>();
        try (Stream<Path> releases = Files.list(of("").path())) {
            for (Path file :
                    releases.map(one -> one.resolve(name)).filter(Files::exists).toList()) {
                released.addAll(Files.readAllLines(file));
            }
        }
        assertThat(released)
                .filteredOn(line -> !current.contains(line))
                .as("released in %s, and now changed or removed", name)
                .isEmpty();
        String release = System.getProperty("record.release");
        if (release == null) {
            assertThat(released).as("lines of %s", name).isNotEmpty();
        } else {
            Files.write(
                    Files.createDirectories(of(release).path()).resolve(name),
                    current.stream()
                            .filter(line -> !released.contains(line))
                            .sorted()
                            .toList(),
                    StandardOpenOption.CREATE_NEW);
        }
    }

    /** Asserts that JSON which was written anew has everything of the old one, in its order; it may have more. */
    public static void assertWhole(String old, String anew) {
        assertThat(words(anew)).containsSubsequence(words(old));
    }

    private static List<String> words(String json) {
        return Stream.of(json.split("[{}\\[\\],\\s]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares output with a file in {@code src/test/resources/golden}, so that a change of wording shows in a diff. */
public final class Golden {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "golden");

    private Golden() {}

    /** Asserts that the text is that of {@code NAME.txt}. With {@code -Dgolden.write=true}, writes the file instead. */
    public static void assertGolden(String name, String text) {
        Path file = DIRECTORY.resolve(name + ".txt");
        String actual = text.stripTrailing() + "\n";
        try {
            if (Boolean.getBoolean("golden.write")) {
                Files.createDirectories(DIRECTORY);
                Files.writeString(file, actual);
            }
            assertThat(actual)
                    .as("%s; to accept the new text, run with -Dgolden.write=true", file)
                    .isEqualToNormalizingNewlines(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

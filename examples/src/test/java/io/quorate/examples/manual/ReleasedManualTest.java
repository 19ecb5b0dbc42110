// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a program which follows the manual of the latest release still compiles, and finds its properties and flags. The current
 * manual cannot show that, because it is edited together with the code. So this test reads a frozen copy, which is replaced at each
 * release, and never edited to make a change pass.
 */
class ReleasedManualTest {
    private static final Path MANUAL = ReleasedFile.of("manual").path();

    @Test
    void itsSamplesCompile(@TempDir Path classes) throws IOException {
        List<String> samples;
        try (Stream<Path> files = Files.list(MANUAL.resolve("samples"))) {
            samples = files.map(Path::toString).toList();
        }
        Stream<String> options =
                Stream.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString());
        ByteArrayOutputStream messages = new ByteArrayOutputStream();

        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        messages,
                        messages,
                        Stream.concat(options, samples.stream()).toArray(String[]::new));

        assertThat(exitCode).as(messages.toString(UTF_8)).isZero();
    }

    @Test
    void itsTypesAndMembersExist() throws IOException {
        assertThat(new DocumentedNames(lines("names.txt")).missing()).isEmpty();
    }

    @Test
    void itsSpringPropertiesExist() throws IOException, ClassNotFoundException {
        assertThat(lines("properties.txt")).isSubsetOf(StarterSettings.namesAndValues());
    }

    @Test
    void itsCommandsAndFlagsExist() throws IOException {
        assertThat(lines("flags.txt")).isSubsetOf(ExampleCommands.namesAndValues());
    }

    private static List<String> lines(String name) throws IOException {
        List<String> lines = Files.readAllLines(MANUAL.resolve(name));
        assertThat(lines).as(name).isNotEmpty();
        return lines;
    }
}

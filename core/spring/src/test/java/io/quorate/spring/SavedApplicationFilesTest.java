// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientRole;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.FileSystemResource;

/** The audit decodes an application's files as Spring Boot's own loaders do. */
class SavedApplicationFilesTest {
    private static final String GROUP = "spring.kafka.consumer.group-id";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "properties, UTF-8, ''",
        "properties, windows-1252, ''",
        "properties, UTF-8, \uFEFF",
        "properties, UTF-8, \uFEFF#",
        "yml, UTF-8, ''",
        "yml, UTF-8, \uFEFF",
        "yml, UTF-16BE, \uFEFF",
        "yml, UTF-16LE, \uFEFF"
    })
    void aValueIsWhatSpringBootBinds(String extension, Charset charset, String start) throws IOException {
        Path file = Files.writeString(
                directory.resolve("application." + extension), start + GROUP + ": Müller€\n", charset);

        assertThat(ClientConfigFile.read(file).config(ClientRole.CONSUMER)).containsEntry("group.id", boundGroup(file));
    }

    @Test
    void yamlThatSpringBootCannotLoadIsRefused() throws IOException {
        Path file = Files.writeString(
                directory.resolve("application.yml"), "# für\n" + GROUP + ": a\n", Charset.forName("windows-1252"));

        assertThatThrownBy(() -> boundGroup(file)).hasRootCauseInstanceOf(CharacterCodingException.class);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(file))
                .withMessageContaining("Save the file as UTF-8");
    }

    private static String boundGroup(Path file) throws IOException {
        PropertySourceLoader loader = file.toString().endsWith(".yml")
                ? new YamlPropertySourceLoader()
                : new PropertiesPropertySourceLoader();
        return new Binder(ConfigurationPropertySources.from(loader.load("file", new FileSystemResource(file))))
                .bind(GROUP, String.class)
                .get();
    }
}

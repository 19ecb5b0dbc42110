// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
    private static final String TEXT = "# Zähler\nacks=1\n";

    @TempDir
    private Path directory = Path.of("");

    @Test
    void theTextIsTheSameInEachEncodingOfUnicode() throws IOException {
        List<byte[]> saved = List.of(
                TEXT.getBytes(UTF_8),
                ("\uFEFF" + TEXT).getBytes(UTF_8),
                TEXT.getBytes(UTF_16LE),
                TEXT.getBytes(UTF_16BE),
                ("\uFEFF" + TEXT).getBytes(UTF_16LE),
                ("\uFEFF" + TEXT).getBytes(UTF_16BE));

        for (byte[] bytes : saved) {
            Path file = Files.write(directory.resolve("file"), bytes);
            assertThat(TextFile.read(file)).isEqualTo(TEXT);
            assertThat(TextFile.readProperties(file)).isEqualTo(TEXT);
            try (InputStream in = TextFile.openAsUtf8(file)) {
                assertThat(in.readAllBytes()).isEqualTo(TEXT.getBytes(UTF_8));
            }
        }
    }

    @Test
    void propertiesMayBeInLatin1AndOtherFilesAreRefusedWithTheLine() throws IOException {
        Path file = Files.write(directory.resolve("file"), ("acks=1\n" + TEXT).getBytes(ISO_8859_1));

        assertThat(TextFile.readProperties(file)).isEqualTo("acks=1\n" + TEXT);
        assertThatThrownBy(() -> TextFile.read(file))
                .isInstanceOf(CharConversionException.class)
                .hasMessageStartingWith("line 2 is not valid UTF-8")
                .hasMessageEndingWith("Save the file as UTF-8");
    }

    @Test
    void shortFilesAreWhatTheyAre() throws IOException {
        for (String text : List.of("", "a", "ab", "é")) {
            Path file = Files.writeString(directory.resolve("file"), text);
            assertThat(TextFile.read(file)).isEqualTo(text);
            try (InputStream in = TextFile.openAsUtf8(file)) {
                assertThat(in.readAllBytes()).isEqualTo(text.getBytes(UTF_8));
            }
        }
    }

    @Test
    void marksThatJavaDoesNotKnowAreTold() throws IOException {
        assertThat(TextFile.hasByteOrderMarkOrIsUtf16(Files.writeString(directory.resolve("plain"), TEXT)))
                .isFalse();
        assertThat(TextFile.hasByteOrderMarkOrIsUtf16(Files.writeString(directory.resolve("marked"), "\uFEFF" + TEXT)))
                .isTrue();
        assertThat(TextFile.hasByteOrderMarkOrIsUtf16(Files.writeString(directory.resolve("wide"), TEXT, UTF_16LE)))
                .isTrue();
    }
}

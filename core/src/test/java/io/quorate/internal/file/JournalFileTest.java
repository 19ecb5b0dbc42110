// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFileTest {
    @TempDir
    private Path directory;

    @Test
    void keepsWholeLinesAndCutsOffWhatACrashHasLeft() throws IOException {
        try (JournalFile file = open()) {
            file.append(List.of("{\"a\":1}", "{\"ä\":2}"));
        }
        Files.writeString(path(), Files.readString(path()) + "01234567 {\"half");

        try (JournalFile file = open()) {
            file.append(List.of("{}"));
            assertThat(read(file)).containsExactly("{\"a\":1}", "{\"ä\":2}", "{}");
        }
    }

    @Test
    void refusesWhatWasChangedAndALineWithoutAChecksumBehindOneThatHasIt() throws IOException {
        for (String damage : List.of("{\"a\":2}\n", "x\n", "\n")) {
            Files.deleteIfExists(path());
            try (JournalFile file = open()) {
                file.append(List.of("{\"a\":1}"));
                Files.writeString(path(), Files.readString(path()) + damage);

                assertThatIllegalStateException()
                        .isThrownBy(() -> read(file))
                        .withMessageContaining("line 2 of " + path())
                        .withMessageContaining("checksum mismatch");
            }
        }
    }

    @Test
    void anUnfinishedLineIsIgnoredWhateverIsInItAndAnEndlessOneIsRefused() throws IOException {
        try (JournalFile file = open()) {
            file.append(List.of("{}"));
            byte[] torn = new byte[17 << 20];
            torn[torn.length - 1] = (byte) 0xC3;
            Files.write(path(), torn, StandardOpenOption.APPEND);
            assertThat(read(file)).containsExactly("{}");

            Files.writeString(path(), "\n", StandardOpenOption.APPEND);
            assertThatIllegalStateException()
                    .isThrownBy(() -> read(file))
                    .withMessageContaining("longer than 16777216 bytes");
        }
    }

    @Test
    void hasOneOwnerAtATimeAndNoneWhenItIsDeleted() throws IOException {
        JournalFile first = open();
        assertThatThrownBy(this::open).isInstanceOf(FileLease.HeldException.class);
        first.delete();
        assertThatIllegalStateException().isThrownBy(() -> first.append(List.of("{}")));
        assertThat(path()).doesNotExist();
        first.close();

        try (JournalFile second = open()) {
            assertThat(read(second)).isEmpty();
        }
    }

    @Test
    void namesOfIdsLeadNowhereElse() {
        assertThat(JournalFile.fileNameFor("../b*/c")).isEqualTo("%2E%2E%2Fb%2A%2Fc");
        assertThatIllegalArgumentException().isThrownBy(() -> JournalFile.fileNameFor(""));
    }

    private JournalFile open() throws IOException {
        return JournalFile.open(path(), "a test", IllegalStateException::new);
    }

    private Path path() {
        return directory.resolve("cluster").resolve("a.journal");
    }

    private static List<String> read(JournalFile file) {
        List<String> lines = new ArrayList<>();
        file.read((text, where) -> lines.add(text));
        return lines;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/wine} runs this in a Windows JVM, which refuses to delete read-only and open files. */
class FileDeletionTest {
    @Test
    void deletesReadOnlyFilesAndAcceptsAMissingTree(@TempDir Path temp) throws IOException {
        Path node = temp.resolve("node");
        readOnly(node.resolve("metadata/0.checkpoint"));

        FileDeletion.delete(node);

        assertThat(temp).isEmptyDirectory();
        assertThat(FileDeletion.tryDelete(node)).isTrue();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void followsNoLink(@TempDir Path temp) throws IOException {
        Path outside = temp.resolve("outside");
        Path kept = readOnly(outside.resolve("kept"));
        Path node = Files.createDirectory(temp.resolve("node"));
        Files.createSymbolicLink(node.resolve("to-directory"), outside);
        Files.createSymbolicLink(node.resolve("to-file"), kept);
        Files.createSymbolicLink(node.resolve("to-nothing"), temp.resolve("missing"));

        FileDeletion.delete(node);
        assertThat(FileDeletion.tryDelete(Files.createSymbolicLink(node, outside)))
                .isTrue();

        assertThat(node).doesNotExist();
        assertThat(Files.getPosixFilePermissions(kept)).doesNotContain(PosixFilePermission.OWNER_WRITE);
    }

    @Test
    @EnabledOnOs(OS.WINDOWS)
    void anOpenFileKeepsOnlyItselfAndTheMarker(@TempDir Path temp) throws IOException {
        Path cluster = temp.resolve("cluster");
        Path owner = readOnly(cluster.resolve("owner"));
        readOnly(cluster.resolve("node/0.checkpoint"));
        Path log = cluster.resolve("a.log");

        try (OutputStream open = new FileOutputStream(log.toFile())) {
            open.write(1);
            assertThat(FileDeletion.tryDelete(cluster, owner)).isFalse();
            assertThat(cluster.toFile().list()).containsExactlyInAnyOrder("a.log", "owner");
            assertThatIOException().isThrownBy(() -> FileDeletion.delete(log));
        }

        assertThat(FileDeletion.tryDelete(cluster, owner)).isTrue();
        assertThat(cluster).doesNotExist();
    }

    private static Path readOnly(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        assertThat(Files.createFile(file).toFile().setReadOnly()).isTrue();
        return file;
    }
}

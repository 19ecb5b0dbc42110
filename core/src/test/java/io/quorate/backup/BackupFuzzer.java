// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A target of {@code .ci/fuzz}: backups. Any exception but the documented one is a finding. */
public final class BackupFuzzer {
    private BackupFuzzer() {}

    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        Path file = Files.write(Files.createTempFile("backup", ".json"), data);
        try {
            ClusterBackup.readFrom(file);
        } catch (BackupException refused) {
            return;
        } finally {
            Files.delete(file);
        }
    }
}

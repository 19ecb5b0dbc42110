// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.backup;

import io.quorate.Quorate;
import io.quorate.backup.BackupException;
import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.Gap;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.PartialOutput;
import io.quorate.examples.connection.VisibilityOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code backup} command: saves a cluster's topics, configs, offsets, ACLs, quotas and users to a file. */
@Command(
        name = "backup",
        description = {
            "Saves topics, configs, offsets, ACLs, quotas and users as one JSON document.",
            "",
            "Records and secrets are not included. The output is deterministic, so two backups can be compared.",
            ""
        },
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:everything was saved",
            "1:something could not be read; the document lists it",
            "2:bad arguments"
        })
public final class Backup implements Callable<Integer> {
    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "the output file; a partial backup goes to FILE.partial if FILE is a complete one")
    private @Nullable Path out;

    /** Made by picocli. */
    public Backup() {}

    @Override
    public Integer call() throws Exception {
        Path requested = Objects.requireNonNull(out);
        try (Quorate quorate = connection.connect(visibility.connector())) {
            ClusterBackup backup = quorate.backup();
            boolean staysUnchanged = !backup.isComplete() && isCompleteBackup(requested);
            Path file = staysUnchanged ? PartialOutput.prepareBeside(requested) : requested;
            backup.writeTo(file);
            if (staysUnchanged) {
                System.out.println("Left " + requested + " unchanged, because the new backup is partial.");
            }
            System.out.printf(
                    "Saved cluster %s to %s (topics: %d, groups: %d).%n",
                    backup.clusterId(),
                    file,
                    backup.topics().orElse(Map.of()).size(),
                    backup.groups().orElse(Map.of()).size());
            for (Gap gap : backup.gaps()) {
                System.out.println("Not saved: " + gap.describe());
            }
            return backup.isComplete() ? 0 : 1;
        }
    }

    private static boolean isCompleteBackup(Path file) {
        try {
            return Files.isRegularFile(file) && ClusterBackup.readFrom(file).isComplete();
        } catch (BackupException _) {
            // If the file may be a backup, writeTo keeps it.
            return false;
        }
    }
}
